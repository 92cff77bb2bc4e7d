package io.ibid.peer.transport.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** The private key and certificate with which one side of a TLS handshake authenticates. */
public record CertifiedKey(PrivateKey key, X509Certificate certificate) {
    /** Omits the key. */
    @Override
    public String toString() {
        return "CertifiedKey[" + certificate.getSerialNumber() + "]";
    }
}
