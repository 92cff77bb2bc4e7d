package io.ibid.server.tls;

import static io.ibid.server.threshold.ListenerThreshold.HTTPS_PEM_FILE_BYTES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.transport.tls.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A certificate chain and its key in PEM files, reloaded when they change.
 *
 * <p>Both files are read and compared before each handshake. That costs far less than the handshake, and notices every
 * way of replacing a file: rewriting it, renaming over it, and swapping a symbolic link to it or to its folder.
 */
public final class CertificateFiles implements CertificateSource {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

    private final Path certificateFile;
    private final Path keyFile;
    private final Lock lock = new ReentrantLock();

    private ServerCertificate current;

    /** The contents of the files when they were last read, usable or not. */
    private Contents seen;

    /** Why the last reload failed, so that one cause is logged once. */
    private @Nullable String problem;

    private record Contents(String certificate, String key) {}

    /**
     * Loads the files, which may be one and the same.
     *
     * @throws IbidException {@code validation/invalid}, naming the files and the cause
     */
    public CertificateFiles(Path certificateFile, Path keyFile) {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        try {
            this.seen = new Contents(read(certificateFile), read(keyFile));
            this.current = parse(seen, certificateFile);
        } catch (IOException | GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot use the TLS certificate " + certificateFile + " with the key " + keyFile + ": "
                            + e.getMessage(),
                    e);
        }
    }

    @Override
    public ServerCertificate current() {
        lock.lock();
        try {
            reloadIfChanged();
            return current;
        } finally {
            lock.unlock();
        }
    }

    private void reloadIfChanged() {
        try {
            Contents now = new Contents(read(certificateFile), read(keyFile));
            if (!now.equals(seen)) {
                seen = now;
                current = parse(now, certificateFile);
                LOG.info("Reloaded the TLS certificate {}, which expires at {}", certificateFile, current.expiry());
            }
            problem = null;
        } catch (IOException | GeneralSecurityException e) {
            String cause = String.valueOf(e.getMessage());
            if (!cause.equals(problem)) {
                LOG.warn(
                        "Cannot reload the TLS certificate {} with the key {}: {}. The previous certificate stays in use",
                        certificateFile,
                        keyFile,
                        cause);
            }
            problem = cause;
        }
    }

    private static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(HTTPS_PEM_FILE_BYTES.intValue() + 1);
            if (HTTPS_PEM_FILE_BYTES.isExceededBy(bytes.length)) {
                throw new IOException(file + " is larger than " + HTTPS_PEM_FILE_BYTES.value() + " bytes");
            }
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to read " + file, e);
        }
    }

    private static ServerCertificate parse(Contents contents, Path certificateFile)
            throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = chain(contents.certificate());
        ServerCertificate certificate = new ServerCertificate(key(contents.key()), chain);
        if (certificate.expiry().isBefore(Instant.now())) {
            LOG.warn(
                    "The TLS certificate {} expired at {}; clients will reject it",
                    certificateFile,
                    certificate.expiry());
        }
        return certificate;
    }

    private static List<X509Certificate> chain(String pem) throws CertificateException {
        if (pem.lastIndexOf("-----BEGIN CERTIFICATE-----") > pem.lastIndexOf("-----END CERTIFICATE-----")) {
            throw new CertificateException("the certificate file ends in the middle of a certificate");
        }
        try {
            return Pem.certificates(pem);
        } catch (CertificateException e) {
            throw new CertificateException("the certificate file is invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Parses the first private key, in PKCS#8, PKCS#1 or SEC1. Certificates and EC parameters before it are skipped.
     */
    private static PrivateKey key(String pem) throws GeneralSecurityException {
        try (PEMParser parser = new PEMParser(new StringReader(pem))) {
            for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
                if (block instanceof PEMKeyPair pair) {
                    return key(pair.getPrivateKeyInfo());
                }
                if (block instanceof PrivateKeyInfo info) {
                    return key(info);
                }
                if (block instanceof PEMEncryptedKeyPair || block instanceof PKCS8EncryptedPrivateKeyInfo) {
                    throw new InvalidKeyException(
                            "the key has a passphrase; remove it with: openssl pkey -in KEY -out NEW_KEY");
                }
            }
        } catch (IOException | RuntimeException e) {
            // The parser's message may quote the file, so it is omitted.
            throw new InvalidKeyException("the key file is truncated or damaged");
        }
        throw new InvalidKeyException("the key file holds no PEM private key (-----BEGIN PRIVATE KEY-----)");
    }

    private static PrivateKey key(PrivateKeyInfo info) throws IOException, GeneralSecurityException {
        String algorithm = info.getPrivateKeyAlgorithm().getAlgorithm().getId();
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
    }
}
