package io.ibid.server.tls;

/**
 * Supplies the listener's certificate. It is called before each handshake, so reloading and renewal need no thread.
 * Thread-safe.
 */
public interface CertificateSource {
    /**
     * Returns the certificate for a handshake that begins now. If a newer one cannot be loaded, this is the last good
     * one.
     */
    ServerCertificate current();

    /** Returns whether clients must present a certificate that the context of {@link #current} trusts. */
    default boolean requiresClientCertificate() {
        return false;
    }
}
