package io.ibid.core.auth;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;

/**
 * A peer's identity and permissions, as a verified credential states them. The transport decides the grant of each
 * link, and the core enforces it. Immutable.
 *
 * @param userId the identity service's name for the user; empty without a login
 * @param metadata the identity service's data about the user, which every peer may see
 * @param issuedAtMs the wall time of the login. It is 0 without a login, and such a grant cannot be revoked
 * @param expiresAtMs the wall time from which the grant is void, or {@link #NEVER}
 * @param provider the name of the provider that accepted the login; empty for a development login, and for one that
 *     release 0.2 issued
 */
public record Grant(
        String userId,
        Permissions permissions,
        Value.Struct metadata,
        boolean isServer,
        long issuedAtMs,
        long expiresAtMs,
        String provider) {
    public static final long NEVER = Long.MAX_VALUE;

    /** The grant of a device that needs no login, as under a shared key or in development. */
    public static final Grant UNRESTRICTED = new Grant("", Permissions.ALL, Value.Struct.EMPTY, false, 0, NEVER);

    public static final Grant SERVER = new Grant("", Permissions.ALL, Value.Struct.EMPTY, true, 0, NEVER);

    private static final int VERSION = 1;

    /**
     * The provider travels in this field of the metadata, because released peers reject a grant with a further
     * component.
     */
    private static final String PROVIDER_FIELD = "$provider";

    /** Creates a grant without a provider. */
    public Grant(
            String userId,
            Permissions permissions,
            Value.Struct metadata,
            boolean isServer,
            long issuedAtMs,
            long expiresAtMs) {
        this(userId, permissions, metadata, isServer, issuedAtMs, expiresAtMs, "");
    }

    /** @param signedMetadata see {@link #signedMetadata} */
    static Grant ofSigned(
            String userId,
            Permissions permissions,
            Value.Struct signedMetadata,
            boolean isServer,
            long issuedAtMs,
            long expiresAtMs) {
        return signedMetadata.get(PROVIDER_FIELD) instanceof Value.Text(String provider) && !provider.isEmpty()
                ? new Grant(
                        userId,
                        permissions,
                        withProviderField(signedMetadata, Value.MISSING),
                        isServer,
                        issuedAtMs,
                        expiresAtMs,
                        provider)
                : new Grant(userId, permissions, signedMetadata, isServer, issuedAtMs, expiresAtMs);
    }

    /** Returns the metadata as it is encoded and signed, which includes the provider. */
    Value.Struct signedMetadata() {
        return provider.isEmpty() ? metadata : withProviderField(metadata, Value.of(provider));
    }

    private static Value.Struct withProviderField(Value.Struct metadata, Value provider) {
        Value.Struct.Builder fields = Value.Struct.builder(metadata.size() + 1);
        for (int i = 0; i < metadata.size(); i++) {
            fields.put(metadata.name(i), metadata.value(i));
        }
        return fields.put(PROVIDER_FIELD, provider).build();
    }

    public Grant withProvider(String name) {
        return new Grant(userId, permissions, metadata, isServer, issuedAtMs, expiresAtMs, name);
    }

    /** Returns the same login without any permission, which takes less memory. */
    public Grant withoutPermissions() {
        return withPermissions(Permissions.NONE);
    }

    public Grant withPermissions(Permissions other) {
        return new Grant(userId, other, metadata, isServer, issuedAtMs, expiresAtMs, provider);
    }

    /** Returns {@link #SERVER} or {@link #UNRESTRICTED}. */
    public static Grant unrestricted(boolean isServer) {
        return isServer ? SERVER : UNRESTRICTED;
    }

    public boolean isExpiredAt(long wallMs) {
        return wallMs >= expiresAtMs;
    }

    /** Returns the canonical bytes: equal grants have equal encodings. */
    public byte[] encode() {
        ByteWriter out = new ByteWriter().u8(VERSION).text(userId);
        Cbor.write(out, permissions.toValue());
        Cbor.write(out, signedMetadata());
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
        Grant grant = ofSigned(userId, permissions, struct(in), in.varint(1) == 1, in.varint(), in.varint());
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
