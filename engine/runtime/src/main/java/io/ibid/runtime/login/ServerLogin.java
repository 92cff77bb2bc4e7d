package io.ibid.runtime.login;

import io.ibid.core.auth.LoginSets;
import io.ibid.core.env.Clock;
import io.ibid.core.env.PeerKey;
import io.ibid.core.value.Value;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A login that a server has accepted. Immutable.
 *
 * @param credential the token that HELLO shows to the server
 * @param clientInfo the provider's JSON for the application; null if there is none
 * @param certified the certificate and the grant; null if the server issues no certificates
 * @param requiresCredentials whether the server has a provider, so that its devices accept no peer without a
 *     certificate
 * @param secretHash identifies the provider and the token that were used
 * @param successorCredential the token for the time after the server has retired its previous CA; null unless the login
 *     was made while both CAs were valid
 * @param sets null if the permissions have none, or a release before 0.6.0 has issued or saved the login
 */
public record ServerLogin(
        String credential,
        String userId,
        @Nullable String clientInfo,
        @Nullable LoginCredential certified,
        boolean requiresCredentials,
        String secretHash,
        Lifetime lifetime,
        @Nullable String successorCredential,
        @Nullable LoginSets sets)
        implements LoginProof {

    /**
     * How long a login lasts, by the clock of this device.
     *
     * @param totalMs the whole time for which the login was granted
     * @param monotonicEndMs its latest end by the monotonic clock, which stops while the machine sleeps
     * @param endAtMs its end by the wall clock, as that was set at the login; 0 if the login has ended for good
     */
    public record Lifetime(Clock clock, long totalMs, long monotonicEndMs, long endAtMs) {
        public static Lifetime of(Clock clock, long totalMs, long leftMs) {
            return new Lifetime(clock, totalMs, clock.monotonicMs() + leftMs, clock.wallMs() + leftMs);
        }

        /**
         * Returns the lifetime of an earlier process's login. The wall clock may be wrong now, so it is only certain
         * that no more than the whole time is left.
         */
        public static Lifetime restored(Clock clock, long totalMs, long endAtMs) {
            return new Lifetime(clock, totalMs, clock.monotonicMs() + (endAtMs == 0 ? 0 : totalMs), endAtMs);
        }

        long monotonicLeftMs() {
            return monotonicEndMs - clock.monotonicMs();
        }
    }

    /**
     * Returns the time that is left when the wall clock shows this time. No stored value depends on the present wall
     * clock, so a login is valid again once a wrong clock is corrected. If the clock was wrong at the login, the period
     * that the server has granted applies.
     */
    public long leftMs(long wallMs) {
        long leftMs = lifetime.endAtMs() - wallMs;
        if (certified != null && wallMs >= certified.grant().issuedAtMs()) {
            leftMs = Math.max(leftMs, certified.grant().expiresAtMs() - wallMs);
        }
        return Math.max(0, Math.min(leftMs, lifetime.monotonicLeftMs()));
    }

    /** Returns the time until the login expires; zero once it has. */
    public Duration left() {
        return Duration.ofMillis(leftMs(lifetime.clock().wallMs()));
    }

    /** Returns the time until half of the lifetime is over; zero once it is. */
    Duration untilHalf() {
        return Duration.ofMillis(Math.max(0, left().toMillis() - lifetime.totalMs() / 2));
    }

    /** Returns the keys of the CAs that a device with this login trusts. */
    List<PeerKey> authorityKeys() {
        return certified == null ? List.of() : certified.authorityKeys();
    }

    public boolean isHalfOver() {
        return untilHalf().isZero();
    }

    public boolean isValid() {
        return !left().isZero();
    }

    /**
     * Returns the login that remains when the server rejects the token: the part that does not depend on the previous
     * CA, or else the same login as an expired one.
     */
    public ServerLogin rejected() {
        LoginCredential successor = certified == null ? null : certified.successor();
        if (successor != null && successorCredential != null) {
            return with(successorCredential, successor, null, sets);
        }
        Lifetime ended = Lifetime.restored(lifetime.clock(), lifetime.totalMs(), 0);
        return new ServerLogin(
                credential, userId, clientInfo, certified, requiresCredentials, secretHash, ended, null, sets);
    }

    /** Returns the same login with other tokens and another certificate. */
    ServerLogin with(
            String token,
            @Nullable LoginCredential certificate,
            @Nullable String successorToken,
            @Nullable LoginSets itsSets) {
        return new ServerLogin(
                token,
                userId,
                clientInfo,
                certificate,
                requiresCredentials,
                secretHash,
                lifetime,
                successorToken,
                itsSets);
    }

    /** Reads the sets of a response or of a saved login; null if there are none. */
    static @Nullable LoginSets setsOf(Value.Struct fields) {
        return fields.get("sets") instanceof Value.Struct sets ? LoginSets.ofValue(sets) : null;
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "Login[" + userId + ", " + left().toSeconds() + " s]";
    }
}
