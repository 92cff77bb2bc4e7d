package io.ibid.peer.radio;

/** Whether a database uses a kind of radio. */
public enum RadioMode {
    OFF,
    /** On, as the SDK's default is. A missing driver, adapter or permission causes no warning. */
    IF_AVAILABLE,
    REQUESTED
}
