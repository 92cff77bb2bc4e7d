package io.ibid.peer.transport.tls;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a peer needs to authenticate with other peers of its server: its certificate, the grant that the certificate vouches for, and the
 * server's CA. The certificate holds only the SHA-256 of the encoded grant. The grant itself travels in HELLO, because permissions may be
 * larger than a TLS handshake message.
 */
public record PeerCredential(X509Certificate certificate, Grant grant, X509Certificate authority) {
    /** The certificate extension with the hash of the grant. It is in the arc of UUIDs, which needs no registration. */
    static final String GRANT_HASH_OID = "2.25.180946327405512398174302951162733480917";

    /** The certificate extension with the signature of the grant's {@link Attestation}. */
    static final String ATTESTATION_OID = GRANT_HASH_OID + ".1";

    /** The JDK returns the extension as an octet string that wraps another, each behind a tag and a length. */
    private static final int CONTENT_OFFSET = 4;

    /** Whether a certificate was issued for this grant. */
    static boolean certifies(X509Certificate certificate, byte[] encodedGrant) {
        byte[] extension = certificate.getExtensionValue(GRANT_HASH_OID);
        byte[] hash = Sha256.digest().digest(encodedGrant);
        return extension != null
                && extension.length == CONTENT_OFFSET + hash.length
                && Arrays.equals(extension, CONTENT_OFFSET, extension.length, hash, 0, hash.length);
    }

    /** Null if the certificate is from a server that issues none. */
    public @Nullable Attestation attestation() {
        byte[] extension = certificate.getExtensionValue(ATTESTATION_OID);
        return extension == null || extension.length != CONTENT_OFFSET + Signatures.BYTES
                ? null
                : Attestation.of(grant, Arrays.copyOfRange(extension, CONTENT_OFFSET, extension.length));
    }

    /** The key that signs the server's revocations. */
    public PeerKey authorityKey() {
        return PeerKey.of(PublicPoint.of((ECPublicKey) authority.getPublicKey()));
    }

    /** Adds {@code certificate}, {@code caCertificates} and {@code grant} to the response to a login. */
    public Value.Struct.Builder addTo(Value.Struct.Builder fields) {
        return fields.put("certificate", Value.of(Pem.of(certificate)))
                .put("caCertificates", new Value.Array(List.of(Value.of(Pem.of(authority)))))
                .put("grant", Value.of(Base64.getEncoder().encodeToString(grant.encode())));
    }

    /**
     * Reads what {@link #addTo} wrote.
     *
     * @return null if there is no certificate, as from a server of version 0.1
     * @throws CertificateException if the fields are damaged or do not belong together
     */
    public static @Nullable PeerCredential read(Value.Struct fields) throws CertificateException {
        if (!(fields.get("certificate") instanceof Value.Text(String pem))) {
            return null;
        }
        if (!(fields.get("grant") instanceof Value.Text(String base64))
                || !(fields.get("caCertificates") instanceof Value.Array authorities)
                || authorities.elements().isEmpty()
                || !(authorities.elements().getFirst() instanceof Value.Text(String authorityPem))) {
            throw new CertificateException("grant or caCertificates is missing");
        }
        X509Certificate certificate = Pem.certificates(pem).getFirst();
        X509Certificate authority = Pem.certificates(authorityPem).getFirst();
        if (!(authority.getPublicKey() instanceof ECPublicKey)) {
            throw new CertificateException("the CA has no P-256 key");
        }
        try {
            Grant grant = Grant.decode(Base64.getDecoder().decode(base64));
            if (!certifies(certificate, grant.encode())) {
                throw new CertificateException("the certificate was issued for another grant");
            }
            return new PeerCredential(certificate, grant, authority);
        } catch (IllegalArgumentException | IbidException e) {
            throw new CertificateException("the grant is invalid: " + e.getMessage(), e);
        }
    }

    @Override
    public String toString() {
        return "PeerCredential[" + grant.userId() + ", serial " + certificate.getSerialNumber() + "]";
    }
}
