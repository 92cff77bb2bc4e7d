package io.ibid.runtime.login;

import io.ibid.core.env.Timers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges a token whose sets have changed at the server for one with the present rights, at most once a second. The
 * old login stays valid meanwhile, so the application notices nothing. Only a dial starts an exchange, and its backoff
 * repeats one that fails. Loop only.
 */
final class LoginTokenExchange {
    private static final long INTERVAL_MS = 1_000;

    /** Creates the attempt that exchanges a login. */
    interface Attempts {
        LoginAttempt create(ServerLogin former, Consumer<LoginOutcome> done);
    }

    private final LoginContext context;
    private final Attempts attempts;
    private final Consumer<LoginOutcome> done;

    /** The token that the server has reported as outdated; null if there is none. */
    private @Nullable String outdated;

    /** The exchange that waits for its turn or is in flight; null if there is none. */
    private @Nullable Run run;

    private long nextStartMs;

    /** @param done gets the outcome of each exchange that is not cancelled */
    LoginTokenExchange(LoginContext context, Attempts attempts, Consumer<LoginOutcome> done) {
        this.context = context;
        this.attempts = attempts;
        this.done = done;
        this.nextStartMs = context.clock().monotonicMs();
    }

    void onOutdated(String token) {
        outdated = token;
    }

    boolean isNeededBy(ServerLogin login) {
        return login.credential().equals(outdated);
    }

    /** Has no effect while an exchange runs. */
    void start(ServerLogin former) {
        if (run == null) {
            run = new Run(former);
        }
    }

    /** Must be called whenever the login is replaced or removed, since the exchange would bring it back. */
    void cancel() {
        Run cancelled = run;
        run = null;
        if (cancelled != null) {
            cancelled.turn.cancel();
            cancelled.attempt.end(LoginOutcome.Failed.discarded());
        }
    }

    private final class Run {
        private final LoginAttempt attempt;
        private final Timers.Timer turn;

        Run(ServerLogin former) {
            attempt = attempts.create(former, this::onEnded);
            turn = context.timers()
                    .after(Math.max(0, nextStartMs - context.clock().monotonicMs()), this::begin);
        }

        private void begin() {
            nextStartMs = context.clock().monotonicMs() + INTERVAL_MS;
            attempt.start();
        }

        /**
         * A rejection does not end the login, since it may concern only the challenge. The next dial shows the old token,
         * and learns whether that was revoked. A success may bring the same token, if the sets have changed back.
         */
        private void onEnded(LoginOutcome outcome) {
            if (!equals(run)) {
                return;
            }
            run = null;
            if (!(outcome instanceof LoginOutcome.Failed failed) || failed.error() instanceof LoginRejectedException) {
                outdated = null;
            }
            done.accept(outcome);
        }
    }
}
