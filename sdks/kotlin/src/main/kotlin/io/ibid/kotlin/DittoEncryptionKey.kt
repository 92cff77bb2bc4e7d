package io.ibid.kotlin

/** The key that encrypts a database at rest. */
class DittoEncryptionKey private constructor(@Volatile private var source: (() -> io.ibid.DittoEncryptionKey)?) {
    /** Drops this object's reference to the key, so that it opens nothing. Open databases keep working. */
    fun destroy() {
        source = null
    }

    internal fun toJava() = checkNotNull(source) { "The encryption key was destroyed; create another DittoEncryptionKey" }()

    override fun toString(): String = "DittoEncryptionKey([REDACTED])"

    companion object {
        private const val KEY_BYTES = 32

        /** A key of 32 random bytes. The array is not kept, so the caller may clear it. */
        @JvmStatic
        fun raw(bytes: ByteArray): DittoEncryptionKey {
            require(bytes.size == KEY_BYTES) { "An encryption key must have $KEY_BYTES bytes, not ${bytes.size}" }
            val key = io.ibid.DittoEncryptionKey.raw(bytes)
            return DittoEncryptionKey { key }
        }

        /** A key that is read whenever a database needs it, and never on Android's main thread. */
        @JvmStatic
        fun deferred(bytes: () -> ByteArray): DittoEncryptionKey = DittoEncryptionKey { raw(bytes()).toJava() }
    }
}
