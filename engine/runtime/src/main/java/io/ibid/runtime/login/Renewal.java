package io.ibid.runtime.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RENEWAL_BACKOFF_MS;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Timers;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests logins at one server, one at a time: at once if there is no login, and otherwise at half of the login's
 * lifetime. A renewal that does not succeed is repeated with exponential backoff, but always before half of the
 * remaining time has passed. Loop only.
 */
final class Renewal {
    private static final long MIN_DELAY_MS = 250;

    /** Tries to log in, or asks the application to. */
    interface Request {
        /** @param left the remaining lifetime of the present login; zero if nobody is logged in */
        void logIn(Duration left, Runnable done);
    }

    private sealed interface Phase {}

    private record Stopped() implements Phase {}

    /** A request is in flight. The phase is compared by identity, so the end of an abandoned request is ignored. */
    private static final class Requesting implements Phase {
        /** Whether the next check follows the request without a pause. */
        private boolean isRetryDue;
    }

    /** The timer checks again, unless the login changes earlier. */
    private record Waiting(@Nullable ServerLogin login, Timers.Timer timer) implements Phase {}

    private final Timers timers;
    private final Supplier<@Nullable ServerLogin> current;
    private final Request request;
    private Phase phase = new Stopped();
    private long intervalMs = Logins.CHECK_INTERVAL_MS;

    /** The pause after the next renewal that does not succeed. */
    private final Backoff renewalBackoff = new Backoff(Logins.CHECK_INTERVAL_MS, LOGIN_RENEWAL_BACKOFF_MS::cap);

    /** The pause after the next request that leaves nobody logged in. */
    private final Backoff loggedOutBackoff =
            new Backoff(Logins.CHECK_INTERVAL_MS, delayMs -> Math.min(delayMs, intervalMs));

    /** @param current returns the valid login, or null */
    Renewal(Timers timers, Supplier<@Nullable ServerLogin> current, Request request) {
        this.timers = timers;
        this.current = current;
        this.request = request;
    }

    /** Has no effect if the renewal runs already. */
    void start() {
        if (phase instanceof Stopped) {
            renewalBackoff.reset();
            loggedOutBackoff.reset();
            check();
        }
    }

    void stop() {
        if (phase instanceof Waiting waiting) {
            waiting.timer().cancel();
        }
        phase = new Stopped();
    }

    /** See {@link Logins#stretchInterval}. */
    void stretchInterval(long stretchedMs) {
        intervalMs = Math.max(Logins.CHECK_INTERVAL_MS, stretchedMs);
    }

    void onLoginChanged() {
        if (phase instanceof Waiting waiting && !Objects.equals(waiting.login(), current.get())) {
            endPause();
        }
    }

    /** Resets the backoff, and skips the present pause or the next one. */
    void retryNow() {
        loggedOutBackoff.reset();
        if (phase instanceof Requesting requesting) {
            requesting.isRetryDue = true;
        }
        endPause();
    }

    /** Checks at once, unless a request is in flight. */
    void endPause() {
        if (phase instanceof Waiting waiting) {
            waiting.timer().cancel();
            check();
        }
    }

    private void check() {
        ServerLogin login = current.get();
        if (login != null && !login.isHalfOver()) {
            renewalBackoff.reset();
            loggedOutBackoff.reset();
            // A timer does not count the machine's sleep, so the login's age is checked periodically.
            pause(login, Math.min(intervalMs, login.untilHalf().toMillis() + 1));
            return;
        }
        Requesting requesting = new Requesting();
        phase = requesting;
        request.logIn(login == null ? Duration.ZERO : login.left(), () -> {
            if (requesting.equals(phase)) {
                long delayMs = backOff(login);
                pause(login, requesting.isRetryDue ? 0 : delayMs);
                onLoginChanged();
            }
        });
    }

    /** Returns the pause that follows a request which has not replaced this login, and doubles the next pause. */
    private long backOff(@Nullable ServerLogin login) {
        if (login == null) {
            return loggedOutBackoff.nextDelayMs();
        }
        loggedOutBackoff.reset();
        return Math.min(renewalBackoff.nextDelayMs(), Math.max(login.left().toMillis() / 2, MIN_DELAY_MS));
    }

    private void pause(@Nullable ServerLogin login, long delayMs) {
        phase = new Waiting(login, timers.after(delayMs, this::check));
    }
}
