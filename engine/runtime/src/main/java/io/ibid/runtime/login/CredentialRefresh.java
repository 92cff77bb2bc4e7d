package io.ibid.runtime.login;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Timers;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the token beside an open session, so that the credential for neighbours gets the present sets. Each new
 * credential restarts the links to neighbours. So exchanges back off while requests keep coming, and the last one follows
 * when the requests pause. Loop only.
 */
final class CredentialRefresh {
    private static final long FIRST_DELAY_MS = 1_000;
    private static final long MAX_DELAY_MS = 60_000;

    /** So long a time without a request ends the backoff between successful exchanges. */
    private static final long QUIET_MS = 10_000;

    private final LoginContext context;
    private final LoginTokenExchange.Attempts attempts;
    private final Supplier<@Nullable ServerLogin> current;
    private final Consumer<LoginOutcome> done;
    private final Backoff afterSuccess = new Backoff(FIRST_DELAY_MS, MAX_DELAY_MS);
    private final Backoff afterFailure = new Backoff(FIRST_DELAY_MS, MAX_DELAY_MS);

    /** Whether there is a request that no exchange in flight will answer. */
    private boolean isDue;

    private @Nullable LoginAttempt inFlight;
    private Timers.Timer turn = () -> {};

    // Times of the monotonic clock.
    private long quietAtMs = Long.MIN_VALUE;
    private long nextAtMs = Long.MIN_VALUE;
    private long retryAtMs = Long.MIN_VALUE;

    /**
     * @param current returns the valid login, or null
     * @param done gets the outcome of each exchange that is not cancelled
     */
    CredentialRefresh(
            LoginContext context,
            LoginTokenExchange.Attempts attempts,
            Supplier<@Nullable ServerLogin> current,
            Consumer<LoginOutcome> done) {
        this.context = context;
        this.attempts = attempts;
        this.current = current;
        this.done = done;
    }

    void request() {
        long nowMs = context.clock().monotonicMs();
        if (nowMs >= quietAtMs) {
            afterSuccess.reset();
            nextAtMs = nowMs;
        }
        quietAtMs = nowMs + QUIET_MS;
        isDue = true;
        schedule();
    }

    /** Drops the requests, and the exchange in flight. */
    void cancel() {
        LoginAttempt cancelled = inFlight;
        inFlight = null;
        isDue = false;
        turn.cancel();
        retryAtMs = Long.MIN_VALUE;
        if (cancelled != null) {
            cancelled.end(LoginOutcome.Failed.discarded());
        }
    }

    /** Repeats an unfinished exchange with the present login, whose sets may be older than the request. */
    void restart() {
        boolean isUnfinished = isDue || inFlight != null;
        cancel();
        isDue = isUnfinished;
        schedule();
    }

    private void schedule() {
        turn.cancel();
        if (isDue && inFlight == null) {
            long atMs = Math.max(retryAtMs, Math.min(nextAtMs, quietAtMs));
            turn = context.timers().after(Math.max(0, atMs - context.clock().monotonicMs()), this::begin);
        }
    }

    private void begin() {
        ServerLogin login = current.get();
        isDue = false;
        if (login != null && login.sets() != null) {
            inFlight = attempts.create(login, this::onEnded);
            inFlight.start();
        }
    }

    private void onEnded(LoginOutcome outcome) {
        if (inFlight == null) {
            return;
        }
        inFlight = null;
        long nowMs = context.clock().monotonicMs();
        if (outcome instanceof LoginOutcome.Accepted) {
            afterFailure.reset();
            nextAtMs = nowMs + afterSuccess.nextDelayMs();
        } else {
            isDue = true;
            retryAtMs = nowMs + afterFailure.nextDelayMs();
        }
        schedule();
        done.accept(outcome);
    }
}
