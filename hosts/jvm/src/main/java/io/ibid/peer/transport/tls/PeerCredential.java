package io.ibid.peer.transport.tls;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.CertificateFields;
import io.ibid.runtime.login.EncodedCredential;
import io.ibid.runtime.login.LoginCredential;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The credential with which a peer authenticates to other peers of its server: its certificate, the grant that the
 * certificate vouches for, and the server's CA. The certificate holds only the SHA-256 of the encoded grant. The grant
 * itself travels in HELLO, because permissions may be larger than a TLS handshake message.
 *
 * <p>During the overlap of a rotation, the previous CA signs the certificate, and an extension encloses a second one
 * from the new CA. So a peer presents the same certificate to all peers, whichever of the two CAs they trust.
 *
 * @param successor the enclosed certificate with the new CA; null outside an overlap
 * @param discoverySecret the CA's discovery secret; null if release 0.2.0 has issued or stored the login
 */
public record PeerCredential(
        X509Certificate certificate,
        Grant grant,
        X509Certificate authority,
        @Nullable PeerCredential successor,
        @Nullable SecretKey discoverySecret)
        implements LoginCredential {
    static final String OTHER_AUTHORITY =
            "the remote peer's certificate is from another CA; both peers must log in at the same server and database";

    public PeerCredential(X509Certificate certificate, Grant grant, X509Certificate authority) {
        this(certificate, grant, authority, null, null);
    }

    /**
     * Returns the remote peer's certificate, or the one that it encloses: the first that a CA of this credential has
     * signed. Only that one proves a grant.
     *
     * @throws CertificateException if there is none, or if it certifies a retired key
     */
    X509Certificate verify(X509Certificate remote) throws CertificateException {
        X509Certificate trusted = trustedIn(remote);
        if (extensionOf(trusted, EncodedCredential.RETIRED_KEY_OID) != null
                && Arrays.equals(peerKeyOf(trusted), PublicPoint.of((ECPublicKey) trusted.getPublicKey()))) {
            throw new CertificateException(
                    "the remote peer poses as the server, with a key from before the server's key rotation");
        }
        return trusted;
    }

    /** Returns the peer key of the holder of a certificate that {@link #verify} has returned. */
    static byte[] peerKeyOf(X509Certificate verified) {
        byte[] retired = extensionOf(verified, EncodedCredential.RETIRED_KEY_OID);
        return retired == null || retired.length < EncodedCredential.CONTENT_OFFSET
                ? PublicPoint.of((ECPublicKey) verified.getPublicKey())
                : Arrays.copyOfRange(retired, EncodedCredential.CONTENT_OFFSET, retired.length);
    }

    private X509Certificate trustedIn(X509Certificate remote) throws CertificateException {
        if (trustsIssuerOf(remote)) {
            return remote;
        }
        X509Certificate enclosed = enclosedIn(remote);
        if (enclosed != null && trustsIssuerOf(enclosed)) {
            return enclosed;
        }
        throw new CertificateException(OTHER_AUTHORITY);
    }

    private boolean trustsIssuerOf(X509Certificate remote) {
        try {
            remote.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherIssuer) {
            return successor != null && successor.trustsIssuerOf(remote);
        }
    }

    /**
     * Returns the enclosed certificate, or null if there is none. The handshake proves the key of the outer
     * certificate, so the enclosed one must have the same key.
     */
    private static @Nullable X509Certificate enclosedIn(X509Certificate outer) throws CertificateException {
        byte[] extension = extensionOf(outer, EncodedCredential.SUCCESSOR_OID);
        if (extension == null) {
            return null;
        }
        X509Certificate enclosed = Pem.certificate(extension);
        if (!enclosed.getPublicKey().equals(outer.getPublicKey())) {
            throw new CertificateException(EncodedCredential.FOREIGN_ENCLOSURE);
        }
        return enclosed;
    }

    /** Whether a certificate has the form of a login's. This verifies nothing. */
    static boolean isOfLogin(X509Certificate certificate) {
        return extensionOf(certificate, EncodedCredential.GRANT_HASH_OID) != null;
    }

    static boolean hasSets(X509Certificate certificate) {
        return extensionOf(certificate, EncodedCredential.SETS_OID) != null;
    }

    /** Whether a certificate was issued for this grant. */
    static boolean certifies(X509Certificate certificate, byte[] encodedGrant) {
        return EncodedCredential.isHashOf(extensionOf(certificate, EncodedCredential.GRANT_HASH_OID), encodedGrant);
    }

    @Override
    public @Nullable Attestation attestation() {
        return encoded().attestation();
    }

    @Override
    public @Nullable WritePermit permit() {
        return encoded().permit();
    }

    @Override
    public PeerKey authorityKey() {
        return PeerKey.of(PublicPoint.of((ECPublicKey) authority.getPublicKey()));
    }

    /**
     * Returns one secret for each trusted CA, the oldest first. A login without secrets uses the public keys
     * of the CAs, and so meets only its like until it is renewed.
     */
    public List<SecretKey> discoverySecrets() {
        if (discoverySecret == null) {
            return authorityKeys().reversed().stream()
                    .map(key -> DiscoverySecrets.of(key.bytes()))
                    .toList();
        }
        return successor == null
                ? List.of(discoverySecret)
                : List.of(discoverySecret, successor.discoverySecrets().getFirst());
    }

    @Override
    public Value.Struct.Builder addTo(Value.Struct.Builder fields) {
        return encoded().addTo(fields);
    }

    private EncodedCredential encoded() {
        return new EncodedCredential(
                Pem.of(certificate),
                grant,
                Pem.of(authority),
                successor == null ? null : successor.encoded(),
                discoverySecret == null ? null : Base64.getEncoder().encodeToString(discoverySecret.getEncoded()));
    }

    /** See {@link LoginCredential.Reader}. */
    public static @Nullable PeerCredential read(Value.Struct fields) {
        EncodedCredential encoded = EncodedCredential.read(fields);
        try {
            return encoded == null ? null : decode(encoded);
        } catch (CertificateException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static PeerCredential decode(EncodedCredential encoded) throws CertificateException {
        X509Certificate authority = Pem.certificates(encoded.authority()).getFirst();
        if (!(authority.getPublicKey() instanceof ECPublicKey)) {
            throw new CertificateException("the CA has no P-256 key");
        }
        String secret = encoded.discoverySecret();
        return new PeerCredential(
                Pem.certificates(encoded.certificate()).getFirst(),
                encoded.grant(),
                authority,
                encoded.successor() == null ? null : decode(encoded.successor()),
                secret == null ? null : DiscoverySecrets.of(Base64.getDecoder().decode(secret)));
    }

    @Override
    public String toString() {
        return "PeerCredential[" + grant.userId() + ", serial " + certificate.getSerialNumber() + "]";
    }

    /** See {@link CertificateFields#findExtension}. */
    private static byte @Nullable [] extensionOf(X509Certificate certificate, String oid) {
        try {
            return CertificateFields.findExtension(certificate.getTBSCertificate(), oid);
        } catch (CertificateEncodingException malformed) {
            return null; // such a certificate proves no grant
        }
    }
}
