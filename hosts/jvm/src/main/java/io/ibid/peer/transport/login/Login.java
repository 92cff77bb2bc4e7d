package io.ibid.peer.transport.login;

import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.login.LoginCredential;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A login that a server has accepted.
 *
 * @param credential the token that HELLO shows to the server
 * @param clientInfo the provider's JSON for the application; null if there is none
 * @param certified the certificate and the grant; null if the server issues no certificates
 * @param requiresCredentials whether the server has a provider, so that its devices accept no peer without a
 *     certificate
 * @param secretHash identifies the provider and the token that were used
 * @param successorCredential the token for the time after the server has retired its previous CA; null unless the login
 *     is from an overlap
 */
public record Login(
        String credential,
        String userId,
        @Nullable String clientInfo,
        @Nullable LoginCredential certified,
        boolean requiresCredentials,
        String secretHash,
        Lifetime lifetime,
        @Nullable String successorCredential) {

    /**
     * How long a login lasts, by the clocks of this device.
     *
     * @param totalMs the whole time for which it was granted
     * @param endNs its latest end by {@link System#nanoTime}, which stops while the machine sleeps
     * @param endAtMs its end by the wall clock as that was set at the login; 0 if it has ended for good
     */
    public record Lifetime(long totalMs, long endNs, long endAtMs) {
        public static Lifetime of(long totalMs, long leftMs) {
            return new Lifetime(totalMs, inNs(leftMs), System.currentTimeMillis() + leftMs);
        }

        /**
         * Of an earlier process. The wall clock may be wrong now, so all that is certain is that no more than the whole
         * time is left.
         */
        static Lifetime restored(long totalMs, long endAtMs) {
            return new Lifetime(totalMs, inNs(endAtMs == 0 ? 0 : totalMs), endAtMs);
        }

        private static long inNs(long delayMs) {
            return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
        }

        long monotonicLeftMs() {
            return TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
        }
    }

    /**
     * Nothing that is stored depends on the present wall clock, so a login is valid again once a wrong clock is
     * corrected. If the clock was wrong at the login, the period that the server has granted applies.
     */
    long leftMs(long wallMs) {
        long leftMs = lifetime.endAtMs() - wallMs;
        if (certified != null && wallMs >= certified.grant().issuedAtMs()) {
            leftMs = Math.max(leftMs, certified.grant().expiresAtMs() - wallMs);
        }
        return Math.max(0, Math.min(leftMs, lifetime.monotonicLeftMs()));
    }

    /** What this device shows to other peers; null without a certificate, or on a platform without TLS. */
    public @Nullable PeerCredential peerCredential() {
        return certified instanceof PeerCredential usable ? usable : null;
    }

    /** The time until it expires; zero once it has. */
    public Duration left() {
        return Duration.ofMillis(leftMs(System.currentTimeMillis()));
    }

    /** The time until half of its lifetime is over; zero once it is. */
    public Duration untilHalf() {
        return Duration.ofMillis(Math.max(0, left().toMillis() - lifetime.totalMs() / 2));
    }

    public boolean isHalfOver() {
        return untilHalf().isZero();
    }

    boolean isValid() {
        return !left().isZero();
    }

    /**
     * What remains when the server refuses the token: the part that does not depend on the previous CA, or else the
     * same login, expired.
     */
    Login refused() {
        LoginCredential successor = certified == null ? null : certified.successor();
        if (successor != null && successorCredential != null) {
            return new Login(
                    successorCredential,
                    userId,
                    clientInfo,
                    successor,
                    requiresCredentials,
                    secretHash,
                    lifetime,
                    null);
        }
        return new Login(
                credential,
                userId,
                clientInfo,
                certified,
                requiresCredentials,
                secretHash,
                Lifetime.restored(lifetime.totalMs(), 0),
                null);
    }

    /** Without the credential. */
    @Override
    public String toString() {
        return "Login[" + userId + ", " + left().toSeconds() + " s]";
    }
}
