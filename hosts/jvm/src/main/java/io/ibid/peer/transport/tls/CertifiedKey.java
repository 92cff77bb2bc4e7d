package io.ibid.peer.transport.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** What one side of a TLS handshake presents. */
public record CertifiedKey(PrivateKey key, X509Certificate certificate) {
    /** Without the key. */
    @Override
    public String toString() {
        return "CertifiedKey[" + certificate.getSerialNumber() + "]";
    }
}
