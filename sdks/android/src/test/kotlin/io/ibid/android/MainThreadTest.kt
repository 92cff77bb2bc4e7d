package io.ibid.android

import io.ibid.DittoConfig
import io.ibid.DittoException
import io.ibid.DittoFactory
import io.ibid.DittoKeystore
import io.ibid.DittoLogger
import io.ibid.transports.DittoTransportConfig
import java.io.File
import java.net.InetAddress
import java.net.ServerSocket
import java.nio.file.Files
import java.util.concurrent.CompletableFuture
import org.assertj.core.api.Assertions.assertThat
import org.junit.Assert.assertThrows
import org.junit.Test

class MainThreadTest : AndroidFixture() {
    private val photo = File(app.cacheDir, "photo").apply { writeBytes(ByteArray(300_000)) }

    @Test
    fun the_guard_sees_files_and_sockets() {
        assertThat(IoGuard.ioOf { photo.readBytes() }).isNotEmpty()
        assertThat(IoGuard.ioOf { Files.size(photo.toPath()) }).isNotEmpty()
        assertThat(IoGuard.ioOf { InetAddress.getByName("127.0.0.1") }).isNotEmpty()
        assertThat(IoGuard.ioOf { ServerSocket(0, 1, InetAddress.getLoopbackAddress()).close() }).isNotEmpty()
    }

    @Test
    fun the_java_api_does_no_io_on_the_main_thread() {
        val other = open("other").apply { startSync() }
        other.sync.registerSubscription("SELECT * FROM notes")
        val io = IoGuard.ioOf {
            val ditto = open { encryptionKey(DittoKeystore.encryptionKey()) }
            assertThrows(DittoException.StoreException::class.java) { open() }
            ditto.startSync()
            ditto.sync.registerSubscription("SELECT * FROM notes").close()
            ditto.store.newAttachment(photo).use {
                ditto.store.execute("INSERT INTO notes DOCUMENTS (:note)", mapOf("note" to mapOf("_id" to "hello", "photo" to it)))
                assertThat(it.data.size).isEqualTo(it.inputStream.use { content -> content.readBytes().size })
                it.copyToPath("$photo.copy")
            }
            waitUntil { "hello" in other.json("SELECT * FROM notes") }
            ditto.getStore().execute("ALTER SYSTEM SET power_profile = 'FOREGROUND'")
            ditto.collection("cars").upsert(mapOf("color" to "red"))
            ditto.collection("cars").findAll().exec()
            ditto.smallPeerInfo.metadataJsonString = "{}"
            ditto.presence.peerMetadataJsonString = "{}"
            ditto.presence.graph
            ditto.diskUsage.current
            log.warn("from the main thread")
            DittoLogger.exportToFileBlocking("$photo.log")
            ditto.transportConfig = DittoTransportConfig()
            app.onLowMemory()
            other.stopSync()
            ditto.close()
            DittoFactory.deleteStore("shop")
        }
        assertThat(io).isEmpty()
    }

    @Test
    fun neither_do_a_login_and_a_logout() {
        val closedPort = ServerSocket(0, 1, InetAddress.getLoopbackAddress()).use { it.localPort }
        val config = DittoConfig.Builder("shop").connect(DittoConfig.Connect.Server("http://127.0.0.1:$closedPort")).build()
        val io = IoGuard.ioOf {
            DittoFactory.create(config).use { ditto ->
                val auth = ditto.auth!!
                auth.setExpirationHandler { _, _ -> CompletableFuture.completedFuture(null) }
                ditto.startSync()
                auth.login("token", "development").toCompletableFuture().join()
                auth.status
                auth.logout()
            }
        }
        assertThat(io).isEmpty()
    }
}
