package io.ibid.server.auth;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.value.Value;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A user whom a provider has accepted.
 *
 * @param permissions the permissions while all sets are empty
 * @param lifetime how long the device's credentials are valid
 * @param metadata the identity service metadata, which other peers see and revocations can select by
 * @param clientInfo any JSON for the application on the device
 * @param tokenIssuedAt set when the provider only verifies a token that was issued earlier. A revocation since then
 *     rejects the login, because the issuer cannot withdraw the token.
 * @param template the sets and the unfilled rules; null if the permissions have no sets
 */
record Identity(
        String userId,
        Permissions permissions,
        Duration lifetime,
        Value.Struct metadata,
        Value clientInfo,
        @Nullable Instant tokenIssuedAt,
        @Nullable PermissionsTemplate template) {

    /** How far an issuer's clock may be ahead of ours. */
    static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    /** Returns the earliest time on this server's clock at which the user may have been authenticated. */
    long authenticatedAtMs(long nowMs) {
        return tokenIssuedAt == null
                ? nowMs
                : Math.clamp(tokenIssuedAt.minus(CLOCK_SKEW).toEpochMilli(), 1, nowMs);
    }

    Grant grant(long issuedAtMs, long expiresAtMs) {
        return new Grant(userId, permissions, metadata, false, issuedAtMs, expiresAtMs);
    }
}
