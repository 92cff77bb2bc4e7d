package io.ibid.peer.transport.tls;

import io.ibid.runtime.login.PemBlocks;
import java.io.ByteArrayInputStream;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Certificates and private keys as PEM text. */
public final class Pem {
    static final String PRIVATE_KEY = "PRIVATE KEY";

    private Pem() {}

    public static String of(X509Certificate certificate) {
        try {
            return PemBlocks.write(PemBlocks.CERTIFICATE, certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalArgumentException("cannot encode the certificate", e);
        }
    }

    /** Encodes the key in PKCS#8. */
    public static String of(PrivateKey key) {
        return PemBlocks.write(PRIVATE_KEY, key.getEncoded());
    }

    /**
     * Reads the certificates of a string in their order, and skips everything else in it.
     *
     * @throws CertificateException if there is none, or one is damaged
     */
    public static List<X509Certificate> certificates(String text) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (byte[] der : PemBlocks.read(PemBlocks.CERTIFICATE, text)) {
                certificates.add(certificate(der));
            }
        } catch (IllegalArgumentException | CertificateException e) {
            throw new CertificateException("it holds a damaged certificate", e);
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("it holds no PEM certificate (-----BEGIN CERTIFICATE-----)");
        }
        return certificates;
    }

    static X509Certificate certificate(byte[] der) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
    }
}
