package io.ibid.kotlin

import io.ibid.kotlin.platform.DittoPlatform
import java.net.InetAddress
import java.net.ServerSocket
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.cancel
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

/** The test's own thread stands for Android's main thread. */
@Tag("slow")
class MainThreadTest : Databases() {
    private fun onMain(body: suspend CoroutineScope.() -> Unit) {
        val main = Thread.currentThread()
        val before = DittoPlatform.current
        DittoPlatform.current = object : DittoPlatform {
            override val isMainThread get() = Thread.currentThread() == main
        }
        try {
            test(body)
        } finally {
            DittoPlatform.current = before
        }
    }

    @Test
    fun create_works_on_another_thread_and_throws_its_failures() = onMain {
        val key = DittoEncryptionKey.deferred { ByteArray(32).also { assertThat(DittoPlatform.current.isMainThread).isFalse() } }
        val encrypted = config().copy(encryptionKey = key)
        open(encrypted).use {
            it.store.insert("a")
            assertThat(assertThrows<DittoException.StoreException> { open(encrypted) }.reason)
                .isEqualTo(DittoException.StoreExceptionReason.PersistenceDirectoryLocked)
        }
        val rotated = DittoEncryptionKey.raw(ByteArray(32) { 1 })
        DittoFactory.changeEncryptionKey(encrypted, rotated)
        assertThat(assertThrows<DittoException.EncryptionException> { open(encrypted) }.reason)
            .isEqualTo(DittoException.EncryptionExceptionReason.KeyInvalid)
        DittoFactory.open(config().copy(encryptionKey = rotated)).use { assertThat(it.store.ids()).containsExactly("a") }
        key.destroy()
        assertThrows<IllegalStateException> { open(encrypted) }
        assertThrows<DittoException.ValidationException> { open(config().copy(systemParameters = mapOf("no_such" to 1))) }

        DittoFactory.deleteStore("shop", encrypted.persistenceDirectory)
        assertThat(store.ids()).isEmpty()
    }

    @Test
    fun a_cancelled_open_leaves_the_directory_unlocked() = onMain {
        launch { DittoFactory.open(config().copy(encryptionKey = DittoEncryptionKey.deferred { ByteArray(32).also { cancel() } })) }.join()
        assertThat(open(config().copy(encryptionKey = DittoEncryptionKey.raw(ByteArray(32)))).store.ids()).isEmpty()
    }

    @Test
    fun commands_return_while_the_store_is_busy() = onMain {
        val release = Job()
        holdWriteLock(store, release)
        launch(start = CoroutineStart.UNDISPATCHED) { store.insert("queued") }

        ditto.sync.start()
        assertThat(ditto.sync.isActive to ditto.javaInstance.isSyncActive).isEqualTo(true to false)
        ditto.updateTransportConfig { it.global.syncGroup = 7u }
        ditto.sync.registerSubscription("SELECT * FROM cars")
        store.registerObserver("SELECT * FROM cars") { }
        ditto.sync.stop()
        assertThat(ditto.sync.isActive).isFalse()
        ditto.close()

        release.complete()
        assertThat(open(config()).store.ids()).containsExactly("held", "queued")
        assertThat(ditto.backgroundFailures.replayCache).isEmpty()
    }

    @Test
    fun a_queued_start_reports_its_failure() = onMain {
        ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")).use { taken ->
            ditto.listenAt(taken.localPort)
            ditto.sync.start()
            ditto.updateTransportConfig { it.global.syncGroup = 7u }
            assertThat(ditto.backgroundFailures.first().code).isEqualTo("transport/listen-failed")
            assertThat(ditto.sync.isActive).isFalse()
            ditto.transportCondition.first { it.condition == DittoTransportCondition.TcpListenFailure }
            withContext(Dispatchers.IO) { assertThrows<DittoException.TransportException> { ditto.sync.start() } }
        }
    }

    @Test
    fun handlers_run_on_the_dispatcher_of_a_scope_even_if_it_is_cancelled() = onMain {
        val thread = CompletableDeferred<Thread>()
        val scope = CoroutineScope(coroutineContext + Job()).apply { cancel() }
        open(config(), scope).store.registerObserver("SELECT * FROM cars") { thread.complete(Thread.currentThread()) }
        assertThat(thread.await()).isSameAs(Thread.currentThread())
    }
}
