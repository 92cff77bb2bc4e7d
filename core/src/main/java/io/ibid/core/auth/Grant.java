package io.ibid.core.auth;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;

/**
 * Who a peer is and what it may do, as a verified credential states it. The transport decides the grant of each link, and the core enforces
 * it. Immutable.
 *
 * @param userId the identity service's name for the user; empty without a login
 * @param metadata what the identity service says about the user to every peer
 * @param issuedAtMs wall time of the login; 0 without a login, and such a grant cannot be revoked
 * @param expiresAtMs wall time from which the grant is void, or {@link #NEVER}
 */
public record Grant(
        String userId,
        Permissions permissions,
        Value.Struct metadata,
        boolean isServer,
        long issuedAtMs,
        long expiresAtMs) {
    public static final long NEVER = Long.MAX_VALUE;

    /** A device that needs no login, as under a shared key or in development. */
    public static final Grant UNRESTRICTED = new Grant("", Permissions.ALL, Value.Struct.EMPTY, false, 0, NEVER);

    public static final Grant SERVER = new Grant("", Permissions.ALL, Value.Struct.EMPTY, true, 0, NEVER);

    private static final int VERSION = 1;

    /** {@link #SERVER} or {@link #UNRESTRICTED}. */
    public static Grant unrestricted(boolean isServer) {
        return isServer ? SERVER : UNRESTRICTED;
    }

    public boolean isExpiredAt(long wallMs) {
        return wallMs >= expiresAtMs;
    }

    /** The canonical bytes: equal grants have equal encodings. */
    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).text(userId);
        Cbor.write(out, permissions.toValue());
        Cbor.write(out, metadata);
        return out.u8(isServer ? 1 : 0).varint(issuedAtMs).varint(expiresAtMs).toByteArray();
    }

    /** @throws IbidException if {@link #encode} did not write the bytes */
    public static Grant decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new MalformedException("a grant has the unknown version " + version);
        }
        String userId = in.text();
        Value.Struct rules = struct(in);
        Permissions permissions = rules.equals(Permissions.ALL.toValue()) ? Permissions.ALL : Permissions.parse(rules);
        Grant grant = new Grant(userId, permissions, struct(in), in.varint(1) == 1, in.varint(), in.varint());
        in.expectEnd();
        return grant;
    }

    static Value.Struct struct(ByteReader in) {
        if (Cbor.read(in) instanceof Value.Struct struct) {
            return struct;
        }
        throw new MalformedException("expected an object before byte " + in.position());
    }
}
