package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_HANDLER_MS;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The time that one call of the application's expiration handler may take. Not thread-safe. */
public final class HandlerDeadline {
    public static final long POLL_MS = 100;

    /** The least time that a handler gets, and the time that it has to complete after a failed login. */
    private static final long GRACE_MS = 2_000;

    public enum Verdict {
        WAIT,
        LOGGED_IN,
        LATE
    }

    private final @Nullable Login before;
    private final long limitMs;
    private long leftMs;

    /** @param left the rest of the present login, half of which stays for another call; zero if there is none */
    public HandlerDeadline(@Nullable Login before, Duration left) {
        this.before = before;
        this.limitMs = Math.min(
                LOGIN_HANDLER_MS.startTimer(),
                left.isZero() ? Long.MAX_VALUE : Math.max(left.toMillis() / 2, GRACE_MS));
        this.leftMs = limitMs;
    }

    /**
     * Call it every {@link #POLL_MS}. A login in flight has time limits of its own, and a slow server is not the
     * handler's fault.
     */
    public Verdict poll(@Nullable Login current, boolean isLoggingIn) {
        if (current != null && !current.equals(before)) {
            return Verdict.LOGGED_IN;
        }
        leftMs = isLoggingIn ? Math.max(leftMs - POLL_MS, GRACE_MS) : leftMs - POLL_MS;
        return leftMs > 0 ? Verdict.WAIT : Verdict.LATE;
    }

    /** @param result what the handler returns, in the words of its language */
    public void reportLate(Logger log, String handler, String result) {
        LOGIN_HANDLER_MS.expired();
        log.warn(
                "The expiration handler {} has not completed within {} ms, and will be called again; it must complete the {} that it returns",
                handler,
                limitMs,
                result);
    }
}
