package io.ibid;

/** The transport that a condition concerns. */
public enum DittoConditionSource {
    Bluetooth,
    Tcp,
    Mdns,
    WifiAware,
    WebSocket,
    Unknown
}
