package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Role;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An API key of one database, as it is stored: everything except the key itself.
 *
 * @param hash the key's SHA-256, in hexadecimal
 * @param permissions null for all documents
 * @param expiresAt null if the key never expires
 * @param createdBy the name of the principal that created the key; null for a key from release 0.2
 * @param parentHash the hash of the key that created this one; null if no key of this database did
 * @param lastUsedAt null if no use was recorded
 */
public record IssuedKey(
        String name,
        Role role,
        @Nullable Permissions permissions,
        Instant createdAt,
        @Nullable Instant expiresAt,
        String hash,
        @Nullable String createdBy,
        @Nullable String parentHash,
        @Nullable Instant lastUsedAt) {

    /**
     * The default permissions of other roles than admin. They exclude remote queries, which reach data that devices
     * never sync.
     */
    private static final Permissions ALL_DOCUMENTS =
            Permissions.parse("{\"read\": {\"everything\": true}, \"write\": {\"everything\": true}}");

    public boolean isExpiredAt(Instant now) {
        return expiresAt != null && !now.isBefore(expiresAt);
    }

    Permissions effectivePermissions() {
        if (permissions != null) {
            return permissions;
        }
        return role == Role.ADMIN ? Permissions.ALL : ALL_DOCUMENTS;
    }

    /** Returns the fields that may be shown. */
    public Value.Struct.Builder describe() {
        return Value.Struct.builder()
                .put("name", Value.of(name))
                .put("role", Value.of(role.text()))
                .put("permissions", permissions == null ? Value.NULL : permissions.toValue())
                .put("createdAt", Value.of(createdAt.toString()))
                .put("createdBy", textOrNull(createdBy))
                .put("expiresAt", textOrNull(expiresAt))
                .put("lastUsedAt", textOrNull(lastUsedAt));
    }

    private static Value textOrNull(@Nullable Object field) {
        return field == null ? Value.NULL : Value.of(field.toString());
    }

    IssuedKey withLastUse(@Nullable Instant time) {
        return new IssuedKey(name, role, permissions, createdAt, expiresAt, hash, createdBy, parentHash, time);
    }

    Value encode() {
        return describe()
                .put("sha256", Value.of(hash))
                .put("parentSha256", textOrNull(parentHash))
                .build();
    }

    static IssuedKey decode(Value stored) {
        Value.Struct fields = (Value.Struct) stored;
        return new IssuedKey(
                text(fields, "name"),
                Role.valueOf(text(fields, "role").toUpperCase(Locale.ROOT)),
                fields.get("permissions") instanceof Value.Struct rules ? Permissions.parse(rules) : null,
                Instant.parse(text(fields, "createdAt")),
                fields.get("expiresAt") instanceof Value.Text(String time) ? Instant.parse(time) : null,
                text(fields, "sha256"),
                fields.get("createdBy") instanceof Value.Text(String creator) ? creator : null,
                fields.get("parentSha256") instanceof Value.Text(String parent) ? parent : null,
                fields.get("lastUsedAt") instanceof Value.Text(String time) ? Instant.parse(time) : null);
    }

    private static String text(Value.Struct fields, String name) {
        return ((Value.Text) fields.get(name)).value();
    }
}
