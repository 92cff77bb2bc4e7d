package io.ibid.runtime.login;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A credential as it is sent and saved. Reading it needs no security provider.
 *
 * @param certificate in PEM, as is {@code authority}
 * @param discoverySecret in base64; null if release 0.2.0 has issued or stored the login
 */
public record EncodedCredential(
        String certificate,
        Grant grant,
        String authority,
        @Nullable EncodedCredential successor,
        @Nullable String discoverySecret)
        implements LoginCredential {
    public static final int DISCOVERY_SECRET_BYTES = 32;

    public static final String FOREIGN_ENCLOSURE = "the enclosed certificate belongs to another peer";

    /** The certificate extension with the hash of the grant. It is in the arc of UUIDs, which needs no registration. */
    public static final String GRANT_HASH_OID = "2.25.180946327405512398174302951162733480917";

    /** The certificate extension with the signature of the grant's {@link Attestation}. */
    public static final String ATTESTATION_OID = GRANT_HASH_OID + ".1";

    /** The certificate extension with the certificate of the {@link #successor}. */
    public static final String SUCCESSOR_OID = GRANT_HASH_OID + ".2";

    /**
     * The certificate extension with a peer key that names a server but no longer authenticates it, as after a
     * rotation of its CA.
     */
    public static final String RETIRED_KEY_OID = GRANT_HASH_OID + ".3";

    /** The empty certificate extension of a login with sets. Its grant may be outdated, so the server rejects it. */
    public static final String SETS_OID = GRANT_HASH_OID + ".4";

    /** The certificate extension with the signature of the grant's {@link WritePermit}. */
    public static final String PERMIT_OID = GRANT_HASH_OID + ".5";

    /** These extensions are octet strings, whose content follows a tag and a length. */
    public static final int CONTENT_OFFSET = 2;

    /** See {@link LoginCredential.Reader}. */
    public static @Nullable EncodedCredential read(Value.Struct fields) {
        if (!(fields.get("certificate") instanceof Value.Text(String certificate))) {
            return null;
        }
        if (!(fields.get("grant") instanceof Value.Text(String base64))
                || !(fields.get("caCertificates") instanceof Value.Array(List<Value> authorities))
                || authorities.isEmpty()) {
            throw new MalformedException("grant or caCertificates is missing");
        }
        CertificateFields own = new CertificateFields(certificate);
        Grant grant = readGrant(base64);
        if (!isHashOf(own.extension(GRANT_HASH_OID), grant.encode())) {
            throw new MalformedException("the certificate was issued for another grant");
        }
        // Release 0.2.0 saved a login from the overlap of a rotation without the new CA.
        String enclosed = authorities.size() > 1 ? enclosedIn(own) : null;
        EncodedCredential successor = enclosed == null
                ? null
                : new EncodedCredential(
                        enclosed, grant, readAuthority(authorities.getLast()), null, readSecret(fields, 1));
        return new EncodedCredential(
                certificate, grant, readAuthority(authorities.getFirst()), successor, readSecret(fields, 0));
    }

    private static Grant readGrant(String base64) {
        try {
            return Grant.decode(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException | IbidException e) {
            throw new MalformedException("the grant is invalid: " + e.getMessage());
        }
    }

    private static @Nullable String enclosedIn(CertificateFields outer) {
        byte[] extension = outer.extension(SUCCESSOR_OID);
        if (extension == null) {
            return null;
        }
        String enclosed = PemBlocks.write(PemBlocks.CERTIFICATE, extension);
        if (!new CertificateFields(enclosed).publicKey().equals(outer.publicKey())) {
            throw new MalformedException(FOREIGN_ENCLOSURE);
        }
        return enclosed;
    }

    private static String readAuthority(Value pem) {
        if (!(pem instanceof Value.Text(String text))) {
            throw new MalformedException("caCertificates must hold strings");
        }
        var unused = new CertificateFields(text);
        return text;
    }

    private static @Nullable String readSecret(Value.Struct fields, int index) {
        Value secrets = fields.get("discoverySecrets");
        if (secrets.equals(Value.MISSING)) {
            return null;
        }
        String invalid = "discoverySecrets must hold " + DISCOVERY_SECRET_BYTES + " bytes in base64 for each CA";
        try {
            if (secrets instanceof Value.Array(List<Value> all)
                    && index < all.size()
                    && all.get(index) instanceof Value.Text(String base64)
                    && Base64.getDecoder().decode(base64).length == DISCOVERY_SECRET_BYTES) {
                return base64;
            }
        } catch (IllegalArgumentException e) {
            throw new MalformedException(invalid + ": " + e.getMessage());
        }
        throw new MalformedException(invalid);
    }

    /** Returns whether a certificate's extension holds the hash of this grant. */
    public static boolean isHashOf(byte @Nullable [] extension, byte[] encodedGrant) {
        byte[] hash = Sha256.digest().digest(encodedGrant);
        return Arrays.equals(contentOf(extension, hash.length), hash);
    }

    /** Returns the extension's content, or null unless it is an octet string of this length. */
    private static byte @Nullable [] contentOf(byte @Nullable [] extension, int length) {
        return extension == null || extension.length != CONTENT_OFFSET + length
                ? null
                : Arrays.copyOfRange(extension, CONTENT_OFFSET, extension.length);
    }

    @Override
    public @Nullable Attestation attestation() {
        byte[] signature = contentOf(new CertificateFields(certificate).extension(ATTESTATION_OID), Signatures.BYTES);
        return signature == null ? null : Attestation.of(grant, signature);
    }

    @Override
    public @Nullable WritePermit permit() {
        CertificateFields fields = new CertificateFields(certificate);
        byte[] signature = contentOf(fields.extension(PERMIT_OID), Signatures.BYTES);
        return signature == null
                ? null
                : WritePermit.of(
                        authorityKey(), fields.publicKey(), grant, fields.extension(SETS_OID) != null, signature);
    }

    @Override
    public PeerKey authorityKey() {
        return new CertificateFields(authority).publicKey();
    }

    @Override
    public Value.Struct.Builder addTo(Value.Struct.Builder fields) {
        List<Value> secrets = new ArrayList<>();
        List<Value> authorities = new ArrayList<>();
        for (EncodedCredential each = this; each != null; each = each.successor) {
            authorities.add(Value.of(each.authority));
            if (each.discoverySecret != null) {
                secrets.add(Value.of(each.discoverySecret));
            }
        }
        if (discoverySecret != null) {
            fields.put("discoverySecrets", new Value.Array(secrets));
        }
        return fields.put("certificate", Value.of(certificate))
                .put("caCertificates", new Value.Array(authorities))
                .put("grant", Value.of(Base64.getEncoder().encodeToString(grant.encode())));
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "EncodedCredential[" + grant.userId() + "]";
    }
}
