package io.ibid.kotlin

import io.ibid.kotlin.serialization.toDittoJson
import io.ibid.kotlin.transports.DittoAdvertisementFrequency
import io.ibid.kotlin.transports.DittoAdvertisementPower
import io.ibid.kotlin.transports.toJavaConfig
import java.net.InetAddress
import java.net.ServerSocket
import java.nio.file.Files
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Job
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.filter
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.take
import kotlinx.coroutines.flow.toList
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

fun Ditto.listenAt(number: Int) = updateTransportConfig { config ->
    config.listen {
        tcp {
            enabled = true
            interfaceIp = "127.0.0.1"
            port = number
        }
    }
}

@Tag("slow")
class PeersTest : Databases() {
    @Test
    fun two_peers_connect_once_the_handler_allows_it() = test {
        val port = ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")).use { it.localPort }
        val denied = Job()
        ditto.listenAt(port)
        ditto.presence.connectionRequestHandler = DittoPresence.ConnectionRequestHandler { request ->
            val isTill = request.peerMetadata["role"].stringOrNull == "till"
            if (isTill) DittoConnectionRequestAuthorization.Allow else DittoConnectionRequestAuthorization.Deny.also { denied.complete() }
        }
        ditto.sync.start()
        val other = open(config("other"))
        other.deviceName = "Till 2"
        other.updateTransportConfig { it.connect.tcpServers.add("127.0.0.1:$port") }
        other.sync.registerSubscription("SELECT * FROM cars")
        other.sync.start()
        denied.join()
        other.presence.peerMetadata = mapOf("role" to "till").toDittoJson()

        val peer = ditto.presence.observe().first { graph -> graph.remotePeers.any { it.peerMetadata.isNotEmpty() } }.remotePeers.single()
        assertThat(peer.deviceName).isEqualTo("Till 2")
        assertThat(peer.peerMetadata.toString()).isEqualTo("{role=till}")
        assertThat(peer.connections.single().connectionType).isEqualTo(DittoConnectionType.AccessPoint)
        ditto.sync.awaitSynced(store.insert("a").commitId!!, peer.peerKey)
        other.store.observe("SELECT * FROM cars").first { it.ids == listOf("a") }
    }

    @Test
    fun a_transport_setting_reaches_the_java_sdk_or_is_warned_of() = test {
        assertThat(ditto.transportConfig.toJavaConfig()).isEqualTo(ditto.javaInstance.transportConfig)
        val warnings = async(start = CoroutineStart.UNDISPATCHED) {
            DittoLogger.observeLogEvents().filter { "has no effect" in it.message }.take(2).toList()
        }
        open(config("closed")).close()
        ditto.updateTransportConfig {
            it.peerToPeer.multicastBeta.enabled = true
            it.peerToPeer.lan.mdnsEnabled = false
            it.peerToPeer.bluetoothLe.advertisementPower = DittoAdvertisementPower.VeryLow
            it.peerToPeer.bluetoothLe.advertisementInterval = DittoAdvertisementFrequency.Medium
            it.connect.retryIntervalMs = 70
            it.global { syncGroup = UInt.MAX_VALUE }
        }
        assertThat(warnings.await().toString()).contains("Warning", "multicastBeta", "multicastEnabled")
        with(ditto.javaInstance.transportConfig) {
            assertThat(with(peerToPeer.bluetoothLe) { "$advertisementPower $advertisementInterval" }).isEqualTo("VERY_LOW MEDIUM")
            assertThat(
                Triple(peerToPeer.lan.isMdnsEnabled, connect.retryIntervalMs, global.syncGroup),
            ).isEqualTo(Triple(false, 70, 0xFFFF_FFFF))
        }
        assertThrows<IllegalArgumentException> { ditto.listenAt(70_000) }
        assertThat(ditto.transportConfig.listen.tcp.enabled).isFalse()
    }

    @Test
    fun a_device_reports_on_itself() = test {
        ditto.smallPeerInfo.setMetadata(mapOf("floor" to 2))
        assertThat(ditto.smallPeerInfo.metadata["floor"].int).isEqualTo(2)
        assertThrows<DittoException.SmallPeerInfoException> { ditto.smallPeerInfo.metadataJsonString = "[]" }
        assertThrows<DittoException.PresenceException> { ditto.presence.setPeerMetadata(mapOf("text" to "x".repeat(5000))) }
        assertThat(ditto.diskUsage.item.childItems!!.map { it.type }).contains(DittoFileSystemType.File, DittoFileSystemType.Directory)
        val log = folder.resolve("log.gz")
        assertThat(DittoLogger.exportToFile("$log").toLong()).isEqualTo(Files.size(log))
        assertThrows<DittoException.IoException> { DittoLogger.exportToFile("$log") }
    }

    @Test
    fun every_java_constant_has_a_kotlin_one() {
        assertThat(DittoTransportCondition.entries.map { it.name }).containsAll(io.ibid.DittoTransportCondition.entries.map { it.name })
        assertThat(DittoConnectionType.entries.map { it.name }).containsAll(io.ibid.DittoConnectionType.entries.map { it.jsonName() })
    }
}
