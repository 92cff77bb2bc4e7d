package io.ibid.android

import io.ibid.DittoException
import io.ibid.DittoFactory
import io.ibid.DittoKeystore
import java.io.File
import java.util.Base64
import java.util.concurrent.FutureTask
import javax.crypto.spec.SecretKeySpec
import org.assertj.core.api.Assertions.assertThat
import org.junit.Assert.assertThrows
import org.junit.Test

class KeystoreTest : AndroidFixture() {
    private val file = File(app.noBackupFilesDir, "ibid_keys/default.key")

    private fun openEncrypted() = open { encryptionKey(DittoKeystore.encryptionKey()) }

    private fun failure() = assertThrows(DittoException::class.java) { DittoKeystore.encryptionKey() }

    @Test
    fun the_key_opens_its_database_until_the_keystore_loses_it() {
        openEncrypted().use { it.json("INSERT INTO notes DOCUMENTS ({'text': 'confidential'})") }
        assertThat(app.dataDir.walk().filter { it.isFile && "confidential" in it.readText() }.toList()).isEmpty()
        openEncrypted().use { assertThat(it.json("SELECT * FROM notes")).contains("confidential") }

        keystore.secrets.clear()
        assertThat(failure()).isInstanceOf(DittoException.EncryptionException::class.java).hasMessageContaining("no longer has the entry")
        assertThat(keystore.secrets).isEmpty()
        DittoFactory.deleteStore("shop")
        DittoKeystore.deleteKey()
        assertThat(openEncrypted().json("SELECT * FROM notes")).isEmpty()
    }

    @Test
    fun neither_a_busy_keystore_nor_a_damaged_file_replaces_the_key() {
        val key = DittoKeystore.encryptionKey()
        keystore.isBusy = true
        assertThat(failure().code).isEqualTo("store/backend")
        keystore.isBusy = false
        val whole = file.readBytes()
        for (at in whole.indices) {
            file.writeBytes(whole.clone().also { it[at]++ })
            assertThat(failure().code).startsWith("encryption/")
            file.writeBytes(whole.copyOf(at))
            assertThat(failure().code).isEqualTo("encryption/metadata-corrupt")
        }
        file.writeBytes(whole)
        assertThat(DittoKeystore.encryptionKey()).isEqualTo(key)
    }

    @Test
    fun threads_agree_on_one_key_after_a_creation_that_a_kill_has_interrupted() {
        DittoKeystore.encryptionKey()
        check(file.renameTo(File("$file.new")))
        val keys = List(4) { FutureTask { DittoKeystore.encryptionKey() }.also { Thread(it).start() } }.map { it.get() }
        assertThat(keys).containsOnly(DittoKeystore.encryptionKey()).doesNotContain(DittoKeystore.encryptionKey("other"))
        assertThrows(DittoException.ValidationException::class.java) { DittoKeystore.encryptionKey("../other") }
    }

    @Test
    fun a_file_of_version_1_gives_its_key() {
        keystore.secrets["io.ibid.default"] = SecretKeySpec(ByteArray(32) { 1 }, "AES")
        file.parentFile.mkdirs()
        file.writeBytes(Base64.getDecoder().decode("AQICAgICAgICAgICAgTVykpJVML+0M+/y1+kwbGhttLs6LKOct6E4/h7+Hd8sSLWvPm8Zlsy5/FApW/fow=="))
        assertThat(DittoKeystore.keyBytes("default")).isEqualTo(ByteArray(32) { 3 })
    }
}
