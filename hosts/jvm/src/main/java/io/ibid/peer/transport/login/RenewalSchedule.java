package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RENEWAL_BACKOFF_MS;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to ask for a login: at once when there is none, and at half the lifetime when there is one. A renewal
 * that does not succeed is repeated with exponential backoff, but always before half of the remaining time has passed.
 * Not thread-safe.
 */
public final class RenewalSchedule {
    /** The interval of requests while nobody is logged in, and the first delay of the backoff. */
    public static final long INTERVAL_MS = 5_000;

    private static final long MIN_DELAY_MS = 250;

    private long backoffMs = INTERVAL_MS;
    private long loggedOutMs = INTERVAL_MS;

    /** The time that the valid login has left, or zero without one, if a request is due; otherwise null. */
    public static @Nullable Duration due(@Nullable Login login) {
        if (login == null) {
            return Duration.ZERO;
        }
        return login.isHalfOver() ? login.left() : null;
    }

    /**
     * Returns the time until the next check, unless the login changes earlier.
     *
     * @param wasDue whether this check has led to a request
     * @param intervalMs at least {@link #INTERVAL_MS}
     */
    public long nextDelayMs(@Nullable Login login, boolean wasDue, long intervalMs) {
        if (login == null) {
            long delayMs = loggedOutMs;
            loggedOutMs = Math.min(2 * delayMs, intervalMs);
            return delayMs;
        }
        resetLoggedOutBackoff();
        if (wasDue) {
            long delayMs = LOGIN_RENEWAL_BACKOFF_MS.cap(backoffMs);
            backoffMs = 2 * delayMs;
            return Math.min(delayMs, Math.max(login.left().toMillis() / 2, MIN_DELAY_MS));
        }
        backoffMs = INTERVAL_MS;
        // A wait does not count the machine's sleep, so the login's age is checked periodically.
        return Math.min(intervalMs, login.untilHalf().toMillis() + 1);
    }

    void resetLoggedOutBackoff() {
        loggedOutMs = INTERVAL_MS;
    }
}
