package io.ibid.core.auth;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.util.function.UnaryOperator;

/**
 * A certificate authority's signed statement of what one user may write on one device. It lets a peer that has no link
 * to that device accept the versions which the device has signed. It opens no session, and has no read rules.
 * Immutable.
 *
 * @param login the grant of the login, with only its write rules
 * @param hasSets whether the rules hold the values that sets had at some time. A server evaluates the sets again
 * @param signature covers the other components
 */
public record WritePermit(PeerKey authority, PeerKey device, Grant login, boolean hasSets, Value.Binary signature) {

    /** Starts the signed bytes, so that no other signature of the authority can pass for a permit. */
    private static final String DOMAIN = "ibid permit 1";

    /** Returns the permit of a grant, with a signature that {@link #sign} has made. */
    public static WritePermit of(PeerKey authority, PeerKey device, Grant grant, boolean hasSets, byte[] signature) {
        Grant login = grant.withPermissions(grant.permissions().withOnlyWriteRules());
        return new WritePermit(authority, device, login, hasSets, new Value.Binary(signature));
    }

    /** @param signer signs with the authority's key, as {@link Signatures#sign} does with a device's */
    public static WritePermit sign(
            PeerKey authority, PeerKey device, Grant grant, boolean hasSets, UnaryOperator<byte[]> signer) {
        WritePermit unsigned = of(authority, device, grant, hasSets, new byte[0]);
        return new WritePermit(
                authority, device, unsigned.login, hasSets, new Value.Binary(signer.apply(unsigned.signedBytes())));
    }

    /**
     * Reads what {@link #encode} wrote, without checking the signature.
     *
     * @throws IbidException for any other bytes
     */
    public static WritePermit decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        WritePermit permit = new WritePermit(
                PeerKey.of(in.bytes(PeerKey.LENGTH)),
                PeerKey.of(in.bytes(PeerKey.LENGTH)),
                Grant.decode(in.blob()),
                in.varint(1) == 1,
                new Value.Binary(in.bytes(Signatures.BYTES)));
        in.expectEnd();
        return permit;
    }

    public byte[] encode() {
        return writeClaims(new ByteWriter()).bytes(signature.bytes()).toByteArray();
    }

    /** Returns whether the {@link #authority} has signed this permit. */
    public boolean isGenuine(Signatures signatures) {
        return signatures.isSigned(authority, signedBytes(), signature.bytes());
    }

    private byte[] signedBytes() {
        return writeClaims(new ByteWriter().text(DOMAIN)).toByteArray();
    }

    private ByteWriter writeClaims(ByteWriter out) {
        return out.bytes(authority.bytes())
                .bytes(device.bytes())
                .blob(login.encode())
                .varint(hasSets ? 1 : 0);
    }
}
