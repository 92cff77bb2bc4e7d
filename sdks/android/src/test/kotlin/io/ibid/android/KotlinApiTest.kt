package io.ibid.android

import io.ibid.kotlin.DittoConfig
import io.ibid.kotlin.DittoException
import io.ibid.kotlin.DittoFactory
import io.ibid.kotlin.DittoKeystore
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.junit.Assert.assertThrows
import org.junit.Test

class KotlinApiTest : AndroidFixture() {
    private fun create() = DittoFactory.create(
        DittoConfig("shop", DittoConfig.Connect.SmallPeersOnly(sharedKey), encryptionKey = DittoKeystore.encryptionKey()),
    )

    @Test
    fun the_main_thread_gets_the_results_and_does_no_io() {
        val other = open("other").apply { startSync() }
        other.sync.registerSubscription("SELECT * FROM notes")
        var handlerThread: Thread? = null
        val io = IoGuard.ioOf {
            val ditto = create()
            ditto.sync.start()
            ditto.sync.registerSubscription("SELECT * FROM notes")
            ditto.store.registerObserver("SELECT * FROM notes") { result ->
                if (result.items.any { "hello" in it.jsonString() }) handlerThread = Thread.currentThread()
            }
            runBlocking { ditto.store.execute("INSERT INTO notes DOCUMENTS ({'_id': 'hello'})") }
            waitUntil { handlerThread != null && "hello" in other.json("SELECT * FROM notes") }
            ditto.refreshPermissions()
            ditto.sync.stop()
            ditto.close()
            DittoFactory.deleteStore("shop")
        }
        assertThat(io).isEmpty()
        assertThat(handlerThread).isSameAs(Thread.currentThread())
    }

    @Test
    fun errors_of_the_keystore_are_those_of_the_kotlin_api() {
        create().close()
        keystore.secrets.clear()
        assertThrows(DittoException.EncryptionException::class.java) { create() }
        assertThrows(DittoException.ValidationException::class.java) { DittoKeystore.deleteKey("../other") }
    }
}
