package io.ibid.peer.transport.tls;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.value.Sha256;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.login.Der;
import io.ibid.runtime.login.EncodedCredential;
import io.ibid.runtime.login.PemBlocks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The certificate authority of one server database. It issues the certificates of peers and of the HTTPS listener, and
 * signs revocations. The first authority's P-256 key and certificate are created at first use, and kept together in one
 * owner-only file. {@link Authorities} holds its successors. Thread-safe.
 */
public final class CertificateAuthority {
    /** The file, relative to the database's folder. */
    public static final String FILE = "ditto_auth/certificate_authority.pem";

    /** RFC 5280's date for a certificate that does not expire. */
    static final Instant NEVER = Instant.parse("9999-12-31T23:59:59Z");

    private static final SecureRandom RANDOM = new SecureRandom();

    private final String databaseId;
    private final PrivateKey privateKey;
    private final X509Certificate certificate;

    /** A certificate for an HTTPS listener, with its private key. */
    public record HostCertificate(PrivateKey privateKey, List<X509Certificate> chain) {
        /** Omits the key. */
        @Override
        public String toString() {
            return "HostCertificate[" + chain.getFirst().getSerialNumber() + "]";
        }
    }

    private CertificateAuthority(String databaseId, PrivateKey privateKey, X509Certificate certificate) {
        this.databaseId = databaseId;
        this.privateKey = privateKey;
        this.certificate = certificate;
    }

    /**
     * Reads the authority from the folder of an open database, or creates one there.
     *
     * @throws IbidException {@code store/corrupt} if its file is damaged, {@code store/backend} if the file cannot be
     *     read or written
     */
    public static synchronized CertificateAuthority open(Path folder, String databaseId, DataCipher cipher) {
        Path file = folder.resolve(FILE);
        try {
            if (Files.notExists(file)) {
                SealedFile.writeWhole(cipher, file, generate(databaseId));
            }
            return parse(new String(SealedFile.readWhole(cipher, file), StandardCharsets.ISO_8859_1), databaseId);
        } catch (BrokenSealException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the certificate authority " + file
                            + " is damaged; restore it from a backup, or delete it to create"
                            + " a new one, which every client must then trust anew",
                    e);
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot read or create the certificate authority " + file + ": " + e.getMessage(),
                    e);
        }
    }

    /** Returns the contents of {@link #FILE} for a new authority. */
    public static byte[] generate(String databaseId) {
        try {
            return create(databaseId).getBytes(StandardCharsets.US_ASCII);
        } catch (GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot create a certificate authority: " + e.getMessage(), e);
        }
    }

    private static String create(String databaseId) throws GeneralSecurityException {
        // The random part distinguishes the authorities of two servers with one database id in a trust store.
        byte[] name = CertificateBuilder.name(databaseId, "Ibid CA " + Long.toHexString(RANDOM.nextLong()));
        return create(databaseId, name).encode();
    }

    private static CertificateAuthority create(String databaseId, byte[] name) throws GeneralSecurityException {
        KeyPair pair = newKeyPair();
        return new CertificateAuthority(
                databaseId, pair.getPrivate(), authority(name, pair.getPublic()).sign(pair.getPrivate()));
    }

    private static CertificateBuilder authority(byte[] name, PublicKey key) throws GeneralSecurityException {
        return new CertificateBuilder(name, name, key, Instant.EPOCH, NEVER).asAuthority();
    }

    /**
     * Creates an authority with a new key. It keeps the name, so that its {@link #crossCertify cross-certificate} does
     * not count as an intermediate CA.
     */
    CertificateAuthority newSuccessor() {
        try {
            return create(databaseId, name());
        } catch (GeneralSecurityException e) {
            throw failed("create its successor", e);
        }
    }

    /** Issues the certificate by which a TLS client that trusts only this authority accepts the successor. */
    X509Certificate crossCertify(CertificateAuthority successor) {
        try {
            return authority(name(), successor.certificate.getPublicKey())
                    .authorityKey(certificate.getPublicKey())
                    .sign(privateKey);
        } catch (GeneralSecurityException e) {
            throw failed("certify its successor", e);
        }
    }

    /** Encodes the private key and the certificate for {@link #parse}. */
    String encode() {
        return Pem.of(privateKey) + Pem.of(certificate);
    }

    static CertificateAuthority parse(String pem, String databaseId) throws GeneralSecurityException {
        X509Certificate certificate = Pem.certificates(pem).getFirst();
        List<byte[]> keys = PemBlocks.read(Pem.PRIVATE_KEY, pem);
        if (keys.isEmpty()) {
            throw new InvalidKeyException("the private key is missing");
        }
        ECPrivateKey key =
                (ECPrivateKey) KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(keys.getFirst()));
        certificate.verify(PublicPoint.key(key));
        return new CertificateAuthority(databaseId, key, certificate);
    }

    /** Returns the authority's own certificate, which clients and peers trust. */
    public X509Certificate certificate() {
        return certificate;
    }

    public KeyPair keys() {
        return new KeyPair(certificate.getPublicKey(), privateKey);
    }

    /** Returns the public key in the form that {@link io.ibid.core.env.Signatures#isSigned} expects of a signer. */
    public PeerKey publicKey() {
        return PeerKey.of(PublicPoint.of((ECPublicKey) certificate.getPublicKey()));
    }

    /**
     * Signs a revocation, an attestation or a permit, so that {@link io.ibid.core.env.Signatures#isSigned} accepts it for
     * {@link #publicKey}.
     */
    public byte[] sign(byte[] message) {
        try {
            return P256Signatures.sign(privateKey, message);
        } catch (GeneralSecurityException e) {
            throw failed("sign", e);
        }
    }

    /**
     * Issues the certificate with which a peer proves its grant to other peers. It is valid as long as the grant is.
     * Its key usage is client authentication alone, so that no HTTPS client that trusts this authority mistakes a
     * device for a web server.
     *
     * @throws IbidException {@code validation/invalid} if the grant does not fit into HELLO, or the peer key is not a
     *     point of P-256
     */
    public PeerCredential issue(PeerKey peer, Grant grant) {
        return issue(peer, grant, false, null, null);
    }

    /**
     * @param hasSets whether sets were filled into the grant
     * @param linkKey the key to certify for a server whose peer key no longer proves anything; null for any other peer
     * @param successor the same grant from the next authority, whose certificate this one then encloses
     */
    PeerCredential issue(
            PeerKey peer, Grant grant, boolean hasSets, @Nullable PeerKey linkKey, @Nullable PeerCredential successor) {
        byte[] encoded = grant.encode();
        if (encoded.length > Limits.CREDENTIAL_BYTES_MAX) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot issue a certificate: user id, permissions and identityServiceMetadata take "
                            + encoded.length + " bytes, and at most " + Limits.CREDENTIAL_BYTES_MAX + " are allowed");
        }
        ECPublicKey key =
                PublicPoint.key((linkKey == null ? peer : linkKey).bytes(), (ECPublicKey) certificate.getPublicKey());
        Instant from = Instant.ofEpochMilli(grant.issuedAtMs());
        Instant until = Instant.ofEpochMilli(Math.min(grant.expiresAtMs(), NEVER.toEpochMilli()));
        byte[] subject = CertificateBuilder.name(databaseId, peer.toString());
        byte[] attestation =
                Attestation.sign(peer, grant, this::sign).signature().bytes();
        try {
            CertificateBuilder builder = leaf(subject, key, from, until, CertificateBuilder.CLIENT_AUTH)
                    .extension(
                            EncodedCredential.GRANT_HASH_OID,
                            Der.element(Der.OCTET_STRING, Sha256.digest().digest(encoded)))
                    .extension(EncodedCredential.ATTESTATION_OID, Der.element(Der.OCTET_STRING, attestation));
            if (!grant.isServer()) {
                byte[] permit = WritePermit.sign(publicKey(), peer, grant, hasSets, this::sign)
                        .signature()
                        .bytes();
                builder.extension(EncodedCredential.PERMIT_OID, Der.element(Der.OCTET_STRING, permit));
            }
            if (hasSets) {
                builder.extension(EncodedCredential.SETS_OID, Der.element(Der.OCTET_STRING, new byte[0]));
            }
            if (linkKey != null) {
                builder.extension(EncodedCredential.RETIRED_KEY_OID, Der.element(Der.OCTET_STRING, peer.bytes()));
            }
            if (successor != null) {
                builder.extension(
                        EncodedCredential.SUCCESSOR_OID, successor.certificate().getEncoded());
            }
            return new PeerCredential(builder.sign(privateKey), grant, certificate, successor, discoverySecret());
        } catch (GeneralSecurityException e) {
            throw failed("issue a certificate for " + peer, e);
        }
    }

    /**
     * Issues a certificate with a new key for an HTTPS listener.
     *
     * @param hosts the DNS names and IP addresses that clients use, at least one
     */
    public HostCertificate issueForHosts(Collection<String> hosts, Instant from, Instant until) {
        byte[] subject = CertificateBuilder.name("Ibid server");
        try {
            KeyPair pair = newKeyPair();
            X509Certificate issued = leaf(subject, pair.getPublic(), from, until, CertificateBuilder.SERVER_AUTH)
                    .hosts(hosts)
                    .sign(privateKey);
            return new HostCertificate(pair.getPrivate(), List.of(issued, certificate));
        } catch (IOException | GeneralSecurityException e) {
            throw failed("issue a certificate for " + hosts, e);
        }
    }

    private CertificateBuilder leaf(byte[] subject, PublicKey key, Instant from, Instant until, String purpose)
            throws GeneralSecurityException {
        return new CertificateBuilder(name(), subject, key, from, until)
                .authorityKey(certificate.getPublicKey())
                .asEndEntity(purpose);
    }

    /**
     * Returns the discovery secret. It is derived from the private key, so it is replicated, restored and retired with
     * this authority, and needs no storage.
     */
    private SecretKey discoverySecret() {
        SecretKey key = DiscoverySecrets.of(((ECPrivateKey) privateKey).getS().toByteArray());
        return DiscoverySecrets.of(DiscoverySecrets.hmac(key, "ibid discovery secret", new byte[0]));
    }

    private byte[] name() {
        return certificate.getSubjectX500Principal().getEncoded();
    }

    public static KeyPair newKeyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private IbidException failed(String operation, Exception cause) {
        return new IbidException(
                ErrorCode.AUTHENTICATION_FAILED,
                "the certificate authority of " + databaseId + " cannot " + operation + ": " + cause.getMessage(),
                cause);
    }
}
