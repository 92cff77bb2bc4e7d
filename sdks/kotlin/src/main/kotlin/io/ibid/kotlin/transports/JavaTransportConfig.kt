package io.ibid.kotlin.transports

import io.ibid.kotlin.DittoLog
import io.ibid.kotlin.LOG_TAG
import java.util.concurrent.ConcurrentHashMap

/** Converts and validates a configuration. It neither logs nor does I/O, so the main thread may call it. */
internal fun DittoTransportConfig.toJavaConfig(): io.ibid.transports.DittoTransportConfig = io.ibid.transports.DittoTransportConfig().also {
    it.peerToPeer.bluetoothLe.isEnabled = peerToPeer.bluetoothLe.enabled
    it.peerToPeer.bluetoothLe.advertisementPower = when (peerToPeer.bluetoothLe.advertisementPower) {
        DittoAdvertisementPower.VeryLow -> io.ibid.transports.DittoAdvertisementPower.VERY_LOW
        DittoAdvertisementPower.Low -> io.ibid.transports.DittoAdvertisementPower.LOW
        DittoAdvertisementPower.Medium -> io.ibid.transports.DittoAdvertisementPower.MEDIUM
        DittoAdvertisementPower.High -> io.ibid.transports.DittoAdvertisementPower.HIGH
    }
    it.peerToPeer.bluetoothLe.advertisementInterval = when (peerToPeer.bluetoothLe.advertisementInterval) {
        DittoAdvertisementFrequency.Low -> io.ibid.transports.DittoAdvertisementFrequency.LOW
        DittoAdvertisementFrequency.Medium -> io.ibid.transports.DittoAdvertisementFrequency.MEDIUM
        DittoAdvertisementFrequency.High -> io.ibid.transports.DittoAdvertisementFrequency.HIGH
    }
    it.peerToPeer.wifiAware.isEnabled = peerToPeer.wifiAware.enabled
    it.peerToPeer.lan.isEnabled = peerToPeer.lan.enabled
    it.peerToPeer.lan.isMdnsEnabled = peerToPeer.lan.mdnsEnabled

    it.connect.setTcpServers(connect.tcpServers)
    it.connect.setWebsocketUrls(connect.websocketUrls)
    require(connect.retryIntervalMs in 0..Int.MAX_VALUE) {
        "connect.retryIntervalMs must be from 0 to ${Int.MAX_VALUE}, not ${connect.retryIntervalMs}"
    }
    it.connect.retryIntervalMs = connect.retryIntervalMs.toInt()

    it.listen.tcp.isEnabled = listen.tcp.enabled
    it.listen.tcp.interfaceIp = listen.tcp.interfaceIp
    it.listen.tcp.port = port("listen.tcp.port", listen.tcp.port)

    it.listen.http.isEnabled = listen.http.enabled
    it.listen.http.interfaceIp = listen.http.interfaceIp
    it.listen.http.port = port("listen.http.port", listen.http.port)
    it.listen.http.isWebsocketSync = listen.http.websocketSync
    it.listen.http.tlsKeyPath = listen.http.tlsKeyPath
    it.listen.http.tlsCertificatePath = listen.http.tlsCertificatePath

    it.global.syncGroup = global.syncGroup.toLong()
    it.global.routingHint = global.routingHint.toLong()
}

private fun port(setting: String, port: Int) = port.also { require(it in 0..65_535) { "$setting must be from 0 to 65535, not $it" } }

/**
 * Warns once about each setting that requests a feature that Ibid lacks. Apps enable these without checking, so this
 * must not throw.
 */
internal class UnsupportedSettings {
    private val warned = ConcurrentHashMap.newKeySet<String>()

    fun warnOf(config: DittoTransportConfig) = with(config.peerToPeer) {
        warn(multicastBeta.enabled, "multicastBeta", "Ibid sends no documents by multicast")
        warn(lan.enabled && lan.multicastEnabled != lan.mdnsEnabled, "lan.multicastEnabled", "mdnsEnabled decides whether Ibid multicasts")
    }

    private fun warn(isSet: Boolean, setting: String, cause: String) {
        if (isSet && warned.add(setting)) DittoLog.w(LOG_TAG, "The setting peerToPeer.$setting has no effect: $cause")
    }
}
