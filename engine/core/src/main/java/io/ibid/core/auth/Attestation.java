package io.ibid.core.auth;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.function.UnaryOperator;

/**
 * The certificate authority's signed statement of who has logged in on a device. It is the public part of a
 * {@link Grant}, small enough to be gossiped, so that peers can verify the identity of a device to which they have no
 * link. Immutable.
 *
 * @param metadata as it is signed, with the provider; {@link #asGrant} separates the two
 * @param signature covers the other components and the device's peer key
 */
public record Attestation(
        String userId, Value.Struct metadata, long issuedAtMs, long expiresAtMs, Value.Binary signature) {

    /** Starts the signed bytes, so that no other signature of the authority can pass for an attestation. */
    private static final String DOMAIN = "ibid attestation 1";

    /** Returns the attestation of a grant, with a signature that {@link #sign} has made. */
    public static Attestation of(Grant grant, byte[] signature) {
        return new Attestation(
                grant.userId(),
                grant.signedMetadata(),
                grant.issuedAtMs(),
                grant.expiresAtMs(),
                new Value.Binary(signature));
    }

    /** @param signer signs with the authority's key, as {@link Signatures#sign} does with a device's */
    public static Attestation sign(PeerKey device, Grant grant, UnaryOperator<byte[]> signer) {
        return of(grant, signer.apply(of(grant, new byte[0]).signedBytes(device)));
    }

    /** Reads what {@link #write} wrote, without checking the signature. */
    public static Attestation read(ByteReader in) {
        return new Attestation(
                in.text(), Grant.struct(in), in.varint(), in.varint(), new Value.Binary(in.bytes(Signatures.BYTES)));
    }

    public void write(ByteWriter out) {
        writeClaims(out).bytes(signature.bytes());
    }

    public boolean isSignedBy(PeerKey authority, PeerKey device, Signatures signatures) {
        return signatures.isSigned(authority, signedBytes(device), signature.bytes());
    }

    public boolean isExpiredAt(long wallMs) {
        return wallMs >= expiresAtMs;
    }

    /** Returns the attested login without any permission, which is enough to match it against revocations. */
    public Grant asGrant() {
        return Grant.ofSigned(userId, Permissions.NONE, metadata, false, issuedAtMs, expiresAtMs);
    }

    private byte[] signedBytes(PeerKey device) {
        return writeClaims(new ByteWriter().text(DOMAIN).bytes(device.bytes())).toByteArray();
    }

    private ByteWriter writeClaims(ByteWriter out) {
        Cbor.write(out.text(userId), metadata);
        return out.varint(issuedAtMs).varint(expiresAtMs);
    }
}
