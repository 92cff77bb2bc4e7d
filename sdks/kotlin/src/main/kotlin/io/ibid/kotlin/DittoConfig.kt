package io.ibid.kotlin

/**
 * Which database to open, where it is stored and how it connects.
 *
 * @property databaseId shared by all peers that sync with each other: 1 to 64 letters, digits, `_` and `-`
 * @property persistenceDirectory null means `ditto-<databaseId>`; a relative path starts at the platform's default directory
 * @property systemParameters settings by name, which apply before anything starts
 * @property serverCaPem the PEM text of a private CA, such as the `ca.pem` of `ibid serve`, to trust in place of the system's CAs
 */
data class DittoConfig @JvmOverloads constructor(
    val databaseId: String,
    val connect: Connect = Connect.SmallPeersOnly(),
    val persistenceDirectory: String? = null,
    val experimental: Experimental = Experimental(),
    val encryptionKey: DittoEncryptionKey? = null,
    val systemParameters: Map<String, Any> = emptyMap(),
    val serverCaPem: String? = null,
) {
    /** Which peers this peer trusts. */
    sealed class Connect {
        /** A server, and the peers that have logged in there. The [url] is `https`, unless the server runs on this machine. */
        data class Server(val url: String) : Connect()

        /** The peers with the same [privateKey], which `ibid keygen` makes. Without a key, peers meet only on loopback addresses. */
        data class SmallPeersOnly(val privateKey: String? = null) : Connect() {
            override fun toString(): String = "SmallPeersOnly(privateKey=${privateKey?.let { "[REDACTED]" }})"
        }
    }

    /** Ibid has no native core whose crashes could be bridged, so enabling that only logs a warning. */
    data class Experimental(val coreExceptionBridgingEnabled: Boolean = false)
}
