package io.ibid;

/** The state of a transport. */
public enum DittoTransportCondition {
    Unknown,
    Ok,
    GenericFailure,
    AppInBackground,
    MdnsFailure,
    TcpListenFailure,
    NoBleCentralPermission,
    NoBlePeripheralPermission,
    CannotEstablishConnection,
    BleDisabled,
    NoBleHardware,
    WifiDisabled,
    TemporarilyUnavailable
}
