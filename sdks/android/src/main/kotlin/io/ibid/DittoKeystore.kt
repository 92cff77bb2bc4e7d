package io.ibid

import io.ibid.android.AndroidHost
import io.ibid.android.WrappedKey
import io.ibid.core.error.IbidException
import io.ibid.peer.platform.MainThread

/** Encryption keys that Android's Keystore guards, for the Java API. Its calls block. Kotlin's API has [io.ibid.kotlin.DittoKeystore]. */
object DittoKeystore {
    internal const val DEFAULT_NAME = "default"

    /**
     * Returns this installation's key of that name, which the first call creates.
     *
     * @throws DittoException an `EncryptionException` if the key is lost, or `store/backend` if the Keystore or the disk fails for now
     */
    @JvmStatic
    @JvmOverloads
    fun encryptionKey(name: String = DEFAULT_NAME): DittoEncryptionKey {
        val bytes = keyBytes(name)
        return DittoEncryptionKey.raw(bytes).also { bytes.fill(0) }
    }

    /** Deletes a key, if it exists. The databases that it encrypts can never be opened again. */
    @JvmStatic
    @JvmOverloads
    fun deleteKey(name: String = DEFAULT_NAME): Unit = withKey(name) { it.delete() }

    @JvmSynthetic
    internal fun keyBytes(name: String) = withKey(name) { it.readOrCreate() }

    private fun <T> withKey(name: String, work: (WrappedKey) -> T): T = try {
        MainThread.callOff { work(WrappedKey(AndroidHost.installed().rootDirectory(), name)) }
    } catch (e: IbidException) {
        throw DittoException.of(e)
    }
}
