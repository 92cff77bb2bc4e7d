package io.ibid.peer.transport;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A login that a server has accepted.
 *
 * @param credential the token that HELLO shows to the server
 * @param clientInfo the provider's JSON for the application; null if there is none
 * @param peerCredential what this device shows to other peers; null if the server issues no certificates
 * @param requiresCredentials whether the server has a provider, so that its devices accept no peer without a certificate
 * @param secretHash identifies the provider and the token that were used
 */
public record Login(
        String credential,
        String userId,
        @Nullable String clientInfo,
        @Nullable PeerCredential peerCredential,
        boolean requiresCredentials,
        String secretHash,
        Lifetime lifetime) {

    /**
     * How long a login lasts. The earlier of its two ends counts.
     *
     * @param totalMs the whole time for which it was granted
     * @param endNs its end by {@link System#nanoTime}, which stops while the machine sleeps
     * @param endAtMs its end by the wall clock, which may be set back
     */
    record Lifetime(long totalMs, long endNs, long endAtMs) {
        static Lifetime of(long totalMs, long leftMs) {
            return new Lifetime(
                    totalMs,
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leftMs),
                    System.currentTimeMillis() + leftMs);
        }

        long leftMs() {
            long monotonicMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
            return Math.max(0, Math.min(monotonicMs, endAtMs - System.currentTimeMillis()));
        }
    }

    /** The time until it expires; zero once it has. */
    public Duration left() {
        return Duration.ofMillis(lifetime.leftMs());
    }

    /** The time until half of its lifetime is over; zero once it is. */
    public Duration untilHalf() {
        return Duration.ofMillis(Math.max(0, lifetime.leftMs() - lifetime.totalMs() / 2));
    }

    public boolean isHalfOver() {
        return untilHalf().isZero();
    }

    boolean isValid() {
        return lifetime.leftMs() > 0;
    }

    /** The same login, expired. */
    Login ended() {
        return new Login(
                credential,
                userId,
                clientInfo,
                peerCredential,
                requiresCredentials,
                secretHash,
                Lifetime.of(lifetime.totalMs(), 0));
    }

    /** Without the credential. */
    @Override
    public String toString() {
        return "Login[" + userId + ", " + left().toSeconds() + " s]";
    }
}
