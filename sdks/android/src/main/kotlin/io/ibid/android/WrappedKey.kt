package io.ibid.android

import android.security.keystore.KeyGenParameterSpec
import android.security.keystore.KeyPermanentlyInvalidatedException
import android.security.keystore.KeyProperties
import io.ibid.core.error.ErrorCode
import io.ibid.core.error.IbidException
import io.ibid.peer.disk.DurableDirectory
import io.ibid.peer.disk.DurableFile
import java.io.File
import java.io.IOException
import java.io.RandomAccessFile
import java.nio.file.Files
import java.security.GeneralSecurityException
import java.security.KeyStore
import java.security.ProviderException
import java.security.SecureRandom
import javax.crypto.AEADBadTagException
import javax.crypto.Cipher
import javax.crypto.KeyGenerator
import javax.crypto.spec.GCMParameterSpec

/**
 * A random key in a file, encrypted with AES-GCM under a key that never leaves the Keystore. The file has a version byte, the nonce, the
 * ciphertext and its tag.
 *
 * The file is the commit point: no caller gets the key before the file is durable, and nothing is generated while it exists.
 */
internal class WrappedKey(root: File, private val name: String) {
    private val folder = File(root, "ibid_keys")
    private val file = File(folder, "$name.key")
    private val alias = "io.ibid.$name"

    init {
        if (!name.matches(Regex("[A-Za-z0-9_-]{1,64}"))) {
            throw IbidException(ErrorCode.VALIDATION, "The key name \"$name\" is not 1 to 64 letters, digits, hyphens and underscores")
        }
    }

    fun readOrCreate(): ByteArray = locked {
        if (Files.notExists(file.toPath())) {
            create()
        } else {
            DurableDirectory.sync(folder.toPath()) // its creator may have been killed before this fsync
        }
        if (file.length() != FILE_BYTES.toLong()) throw lost(ErrorCode.ENCRYPTION_METADATA_CORRUPT, "the file $file is damaged")
        unwrap(file.readBytes())
    }

    fun delete() = locked {
        Files.deleteIfExists(file.toPath())
        DurableDirectory.sync(folder.toPath())
        keystore().deleteEntry(alias)
    }

    private fun create() {
        val specification = KeyGenParameterSpec.Builder(alias, KeyProperties.PURPOSE_ENCRYPT or KeyProperties.PURPOSE_DECRYPT)
            .setKeySize(KEY_BYTES * 8)
            .setBlockModes(KeyProperties.BLOCK_MODE_GCM)
            .setEncryptionPaddings(KeyProperties.ENCRYPTION_PADDING_NONE)
            .build()
        val wrappingKey = KeyGenerator.getInstance("AES", PROVIDER).apply { init(specification) }.generateKey()
        val cipher = Cipher.getInstance(TRANSFORMATION).apply { init(Cipher.ENCRYPT_MODE, wrappingKey) }
        val key = ByteArray(KEY_BYTES).also(SecureRandom()::nextBytes)
        DurableFile.write(file.toPath(), byteArrayOf(VERSION) + cipher.iv + cipher.doFinal(key), true)
        key.fill(0)
    }

    private fun unwrap(wrapped: ByteArray): ByteArray {
        if (wrapped[0] != VERSION) {
            throw IbidException(ErrorCode.ENCRYPTION_UNSUPPORTED_SCHEME, "The file $file is damaged, or from a newer version of Ibid")
        }
        val invalid = ErrorCode.ENCRYPTION_KEY_INVALID
        val wrappingKey = keystore().getKey(alias, null) ?: throw lost(invalid, "the Keystore no longer has the entry $alias")
        try {
            val cipher = Cipher.getInstance(TRANSFORMATION)
            cipher.init(Cipher.DECRYPT_MODE, wrappingKey, GCMParameterSpec(TAG_BYTES * 8, wrapped, 1, NONCE_BYTES))
            return cipher.doFinal(wrapped, 1 + NONCE_BYTES, KEY_BYTES + TAG_BYTES)
        } catch (_: KeyPermanentlyInvalidatedException) {
            throw lost(invalid, "the Keystore has invalidated the entry $alias")
        } catch (_: AEADBadTagException) {
            throw lost(invalid, "the Keystore's entry $alias does not fit the file $file")
        }
    }

    private fun keystore() = KeyStore.getInstance(PROVIDER).apply { load(null) }

    private fun lost(code: ErrorCode, cause: String) = IbidException(
        code,
        "Cannot read the encryption key \"$name\": $cause. If that outlasts a restart of the device, its databases cannot be opened " +
            "again: call DittoFactory.deleteStore and DittoKeystore.deleteKey, and sync anew. Unsynced changes are then lost",
    )

    /** Excludes the app's other threads and processes. */
    private fun <T> locked(work: () -> T): T = synchronized(Companion) {
        try {
            DurableDirectory.create(folder.toPath())
            RandomAccessFile(File(folder, "lock"), "rw").use {
                it.channel.lock()
                work()
            }
        } catch (e: Exception) {
            if (e !is IOException && e !is GeneralSecurityException && e !is ProviderException) throw e
            throw IbidException(ErrorCode.STORE_BACKEND, "Cannot use the encryption key \"$name\" now; try again: $e", e)
        }
    }

    private companion object {
        const val PROVIDER = "AndroidKeyStore"
        const val TRANSFORMATION = "AES/GCM/NoPadding"
        const val VERSION: Byte = 1
        const val NONCE_BYTES = 12
        const val KEY_BYTES = 32
        const val TAG_BYTES = 16
        const val FILE_BYTES = 1 + NONCE_BYTES + KEY_BYTES + TAG_BYTES
    }
}
