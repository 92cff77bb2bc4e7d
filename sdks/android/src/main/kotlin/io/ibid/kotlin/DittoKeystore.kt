package io.ibid.kotlin

import io.ibid.DittoKeystore as JavaKeystore
import io.ibid.kotlin.platform.withKotlinErrors

/** Encryption keys that Android's Keystore guards: `DittoConfig(id, connect, encryptionKey = DittoKeystore.encryptionKey())`. */
object DittoKeystore {
    /**
     * Returns this installation's key of that name. It is read, or created, while a database opens with it. Opening
     * throws an `EncryptionException` if the key is lost, and a `StoreException` if the Keystore or the disk fails
     * temporarily.
     */
    @JvmStatic
    @JvmOverloads
    fun encryptionKey(name: String = JavaKeystore.DEFAULT_NAME) = DittoEncryptionKey.deferred { JavaKeystore.keyBytes(name) }

    /** Deletes a key, if it exists. The databases that it encrypts can never be opened again. Blocks. */
    @JvmStatic
    @JvmOverloads
    fun deleteKey(name: String = JavaKeystore.DEFAULT_NAME) = withKotlinErrors { JavaKeystore.deleteKey(name) }
}
