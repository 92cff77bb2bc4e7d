package io.ibid.server.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * A certificate chain with its private key, ready for handshakes. Each has its own session cache, so a client cannot
 * resume a session of a certificate that was replaced.
 */
public final class ServerCertificate {
    private final X509Certificate leaf;
    private final SSLContext context;

    /**
     * Prepares a certificate for handshakes.
     *
     * @param chain the server's certificate first, then each one's issuer
     * @throws GeneralSecurityException if the key does not belong to the first certificate
     */
    ServerCertificate(PrivateKey key, List<X509Certificate> chain) throws GeneralSecurityException, IOException {
        this(key, chain, new TrustManager[0]);
    }

    /**
     * Prepares a certificate for mutual TLS.
     *
     * @param trust verifies the certificates of the other side
     */
    ServerCertificate(PrivateKey key, List<X509Certificate> chain, TrustManager[] trust)
            throws GeneralSecurityException, IOException {
        this.leaf = chain.getFirst();
        if (!belongsTo(key, leaf)) {
            throw new InvalidKeyException(
                    "the key does not belong to the first certificate, " + leaf.getSubjectX500Principal());
        }
        // Unlike PKCS12, JKS does not spend thousands of hash rounds on a key that never leaves memory.
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("listener", key, noPassword, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, noPassword);
        this.context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust, null);
    }

    private static boolean belongsTo(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA" -> "EdDSA";
                    default ->
                        throw new InvalidKeyException(
                                key.getAlgorithm() + " keys are not supported; use RSA, EC or Ed25519");
                });
        signature.initSign(key);
        byte[] signed = signature.sign();
        try {
            signature = Signature.getInstance(signature.getAlgorithm());
            signature.initVerify(certificate.getPublicKey());
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException otherKindOfKey) {
            return false;
        }
    }

    @SuppressWarnings("JavaUtilDate") // certificates have dates
    Instant expiry() {
        return leaf.getNotAfter().toInstant();
    }

    SSLContext context() {
        return context;
    }
}
