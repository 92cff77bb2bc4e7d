package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;

/**
 * The sets of a token. It has only a hash of the filled rules, so that a token fits into an HTTP header however much
 * other users share with its user.
 *
 * @param isFollowed whether the device has declared that its sessions follow the sets. It only informs operators
 */
record SetsClaim(PermissionsTemplate template, Value.Binary filledHash, boolean isFollowed) {

    static SetsClaim of(PermissionsTemplate template, Permissions filled, boolean isFollowed) {
        return new SetsClaim(template, hash(filled), isFollowed);
    }

    static SetsClaim decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new SetsClaim(
                PermissionsTemplate.ofValue((Value.Struct) Cbor.read(in)),
                (Value.Binary) Cbor.read(in),
                in.remaining() > 0 && Cbor.read(in).equals(Value.TRUE));
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter();
        Cbor.write(out, template.toValue());
        Cbor.write(out, filledHash);
        Cbor.write(out, Value.of(isFollowed));
        return out.toByteArray();
    }

    /** Returns whether these are the permissions of the certificate that came with the token. */
    boolean wasFilledAs(Permissions permissions) {
        return filledHash.equals(hash(permissions));
    }

    private static Value.Binary hash(Permissions permissions) {
        return new Value.Binary(Sha256.digest().digest(Cbor.encode(permissions.toValue())));
    }
}
