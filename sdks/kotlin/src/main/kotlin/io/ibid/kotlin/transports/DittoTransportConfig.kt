package io.ibid.kotlin.transports

/** How a peer meets others. A new configuration has everything off, while a new database has its peer-to-peer transports on. */
data class DittoTransportConfig(
    val peerToPeer: PeerToPeer = PeerToPeer(),
    val connect: Connect = Connect(),
    val listen: Listen = Listen(),
    val global: Global = Global(),
) {
    class Builder(config: DittoTransportConfig = DittoTransportConfig()) {
        var peerToPeer: PeerToPeer.Builder = PeerToPeer.Builder(config.peerToPeer)
        var connect: Connect.Builder = Connect.Builder(config.connect)
        var listen: Listen.Builder = Listen.Builder(config.listen)
        var global: Global.Builder = Global.Builder(config.global)

        fun peerToPeer(block: PeerToPeer.Builder.() -> Unit): Unit = peerToPeer.block()

        fun connect(block: Connect.Builder.() -> Unit): Unit = connect.block()

        fun listen(block: Listen.Builder.() -> Unit): Unit = listen.block()

        fun global(block: Global.Builder.() -> Unit): Unit = global.block()

        fun build(): DittoTransportConfig = DittoTransportConfig(peerToPeer.build(), connect.build(), listen.build(), global.build())
    }

    /** The transports that find nearby peers by themselves. */
    data class PeerToPeer(
        val bluetoothLe: BluetoothLE = BluetoothLE(),
        val lan: Lan = Lan(),
        val wifiAware: WifiAware = WifiAware(),
        val multicastBeta: MulticastBeta = MulticastBeta(),
    ) {
        class Builder(config: PeerToPeer = PeerToPeer()) {
            var bluetoothLe: BluetoothLE.Builder = BluetoothLE.Builder(config.bluetoothLe)
            var lan: Lan.Builder = Lan.Builder(config.lan)
            var wifiAware: WifiAware.Builder = WifiAware.Builder(config.wifiAware)
            var multicastBeta: MulticastBeta.Builder = MulticastBeta.Builder(config.multicastBeta)

            fun bluetoothLe(block: BluetoothLE.Builder.() -> Unit): Unit = bluetoothLe.block()

            fun lan(block: Lan.Builder.() -> Unit): Unit = lan.block()

            fun wifiAware(block: WifiAware.Builder.() -> Unit): Unit = wifiAware.block()

            fun multicastBeta(block: MulticastBeta.Builder.() -> Unit): Unit = multicastBeta.block()

            fun build(): PeerToPeer = PeerToPeer(bluetoothLe.build(), lan.build(), wifiAware.build(), multicastBeta.build())
        }

        /** On Android, and on Linux with `ibid-bluez`. Elsewhere the transport reports the condition `NoBleHardware`. */
        data class BluetoothLE(
            val enabled: Boolean = false,
            val advertisementPower: DittoAdvertisementPower = DittoAdvertisementPower.Medium,
            val advertisementInterval: DittoAdvertisementFrequency = DittoAdvertisementFrequency.High,
        ) {
            class Builder(config: BluetoothLE = BluetoothLE()) {
                var enabled: Boolean = config.enabled
                var advertisementPower: DittoAdvertisementPower = config.advertisementPower
                var advertisementInterval: DittoAdvertisementFrequency = config.advertisementInterval

                fun build(): BluetoothLE = BluetoothLE(enabled, advertisementPower, advertisementInterval)
            }
        }

        /** The local network. Only [mdnsEnabled] decides whether the peer multicasts; a different [multicastEnabled] logs a warning. */
        data class Lan(val enabled: Boolean = false, val mdnsEnabled: Boolean = true, val multicastEnabled: Boolean = true) {
            class Builder(config: Lan = Lan()) {
                var enabled: Boolean = config.enabled
                var mdnsEnabled: Boolean = config.mdnsEnabled
                var multicastEnabled: Boolean = config.multicastEnabled

                fun build(): Lan = Lan(enabled, mdnsEnabled, multicastEnabled)
            }
        }

        /** On Android devices that have it. Elsewhere the transport reports the condition `WifiDisabled`. */
        data class WifiAware(val enabled: Boolean = false) {
            class Builder(config: WifiAware = WifiAware()) {
                var enabled: Boolean = config.enabled

                fun build(): WifiAware = WifiAware(enabled)
            }
        }

        /** Ibid lacks this transport, and logs a warning if it is enabled. */
        data class MulticastBeta(
            val enabled: Boolean = false,
            val groupAddress: String = "",
            val port: UShort = 0u,
            val interfaceName: String? = null,
        ) {
            class Builder(config: MulticastBeta = MulticastBeta()) {
                var enabled: Boolean = config.enabled
                var groupAddress: String = config.groupAddress
                var port: UShort = config.port
                var interfaceName: String? = config.interfaceName

                fun build(): MulticastBeta = MulticastBeta(enabled, groupAddress, port, interfaceName)
            }
        }
    }

    /** The addresses to dial: [tcpServers] as `host:port`, and [websocketUrls] beside the server of the `DittoConfig`. */
    data class Connect(
        val tcpServers: Set<String> = emptySet(),
        val websocketUrls: Set<String> = emptySet(),
        val retryIntervalMs: Long = 5_000,
    ) {
        class Builder(config: Connect = Connect()) {
            var tcpServers: MutableSet<String> = config.tcpServers.toMutableSet()
            var websocketUrls: MutableSet<String> = config.websocketUrls.toMutableSet()
            var retryIntervalMs: Long = config.retryIntervalMs

            fun build(): Connect = Connect(tcpServers.toSet(), websocketUrls.toSet(), retryIntervalMs)
        }
    }

    /** The ports on which other peers can connect. */
    data class Listen(val tcp: TcpConfig = TcpConfig(), val http: HttpConfig = HttpConfig()) {
        class Builder(config: Listen = Listen()) {
            var tcp: TcpConfig.Builder = TcpConfig.Builder(config.tcp)
            var http: HttpConfig.Builder = HttpConfig.Builder(config.http)

            fun tcp(block: TcpConfig.Builder.() -> Unit): Unit = tcp.block()

            fun http(block: HttpConfig.Builder.() -> Unit): Unit = http.block()

            fun build(): Listen = Listen(tcp.build(), http.build())
        }

        /** Any address but loopback needs a shared key or a server. */
        data class TcpConfig(val enabled: Boolean = false, val interfaceIp: String = "[::]", val port: Int = 4040) {
            class Builder(config: TcpConfig = TcpConfig()) {
                var enabled: Boolean = config.enabled
                var interfaceIp: String = config.interfaceIp
                var port: Int = config.port

                fun build(): TcpConfig = TcpConfig(enabled, interfaceIp, port)
            }
        }

        /** Needs `ibid-server` on the class path, or starting sync fails. */
        data class HttpConfig(
            val enabled: Boolean = false,
            val interfaceIp: String = "[::]",
            val port: Int = 80,
            val websocketSync: Boolean = false,
            val tlsKeyPath: String? = null,
            val tlsCertificatePath: String? = null,
        ) {
            class Builder(config: HttpConfig = HttpConfig()) {
                var enabled: Boolean = config.enabled
                var interfaceIp: String = config.interfaceIp
                var port: Int = config.port
                var websocketSync: Boolean = config.websocketSync
                var tlsKeyPath: String? = config.tlsKeyPath
                var tlsCertificatePath: String? = config.tlsCertificatePath

                fun build(): HttpConfig = HttpConfig(enabled, interfaceIp, port, websocketSync, tlsKeyPath, tlsCertificatePath)
            }
        }
    }

    /** Peers discover only those with the same [syncGroup]. A [routingHint] goes into a header for load balancers. */
    data class Global(val syncGroup: UInt = 0u, val routingHint: UInt = 0u) {
        class Builder(config: Global = Global()) {
            var syncGroup: UInt = config.syncGroup
            var routingHint: UInt = config.routingHint

            fun build(): Global = Global(syncGroup, routingHint)
        }
    }

    internal companion object {
        val STANDARD = DittoTransportConfig(
            PeerToPeer(PeerToPeer.BluetoothLE(enabled = true), PeerToPeer.Lan(enabled = true), PeerToPeer.WifiAware(enabled = true)),
        )
    }
}

enum class DittoAdvertisementPower { VeryLow, Low, Medium, High }

enum class DittoAdvertisementFrequency { Low, Medium, High }
