package io.ibid.kotlin

import io.ibid.DittoConditionSource

/** Whether a transport works, or why it does not. */
enum class DittoTransportCondition {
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
    TemporarilyUnavailable,
    ;

    /** WebSockets count as [Tcp], and Wi-Fi Aware as [Awdl]. */
    enum class Source { Bluetooth, Tcp, Awdl, Mdns }
}

/** The new [condition] of one transport. */
data class DittoTransportConditionEvent(val condition: DittoTransportCondition, val subsystem: DittoTransportCondition.Source) {
    internal constructor(event: io.ibid.DittoTransportConditionEvent) : this(
        DittoTransportCondition.valueOf(event.condition().name),
        when (event.source()) {
            DittoConditionSource.Bluetooth -> DittoTransportCondition.Source.Bluetooth
            DittoConditionSource.WifiAware -> DittoTransportCondition.Source.Awdl
            DittoConditionSource.Mdns -> DittoTransportCondition.Source.Mdns
            DittoConditionSource.Tcp, DittoConditionSource.WebSocket, DittoConditionSource.Unknown -> DittoTransportCondition.Source.Tcp
        },
    )
}
