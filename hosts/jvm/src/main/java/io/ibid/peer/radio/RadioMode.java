package io.ibid.peer.radio;

/** Whether a database uses a kind of radio. */
public enum RadioMode {
    OFF,
    /** The radio is on by the SDK's default. A missing driver, adapter or permission causes no warning. */
    IF_AVAILABLE,
    REQUESTED
}
