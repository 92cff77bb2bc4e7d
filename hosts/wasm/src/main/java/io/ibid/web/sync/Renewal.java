package io.ibid.web.sync;

import io.ibid.core.env.Timers.Timer;
import io.ibid.peer.transport.login.Login;
import io.ibid.peer.transport.login.RenewalSchedule;
import io.ibid.web.engine.Loop;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks for logins by a {@link RenewalSchedule}, one request at a time. */
final class Renewal {
    /** Tries to log in, or asks the application to. */
    interface Request {
        /** @param left zero if nobody is logged in */
        void logIn(Duration left, Runnable done);
    }

    private sealed interface Phase {}

    private record Stopped() implements Phase {}

    /** Compared by identity, so that the end of an abandoned request is ignored. */
    private static final class Asking implements Phase {}

    private record Waiting(@Nullable Login login, Timer timer) implements Phase {}

    private final Loop loop;
    private final Supplier<@Nullable Login> current;
    private final Request request;
    private RenewalSchedule schedule = new RenewalSchedule();
    private Phase phase = new Stopped();

    Renewal(Loop loop, Supplier<@Nullable Login> current, Request request) {
        this.loop = loop;
        this.current = current;
        this.request = request;
    }

    void start() {
        stop();
        schedule = new RenewalSchedule();
        check();
    }

    void stop() {
        if (phase instanceof Waiting waiting) {
            waiting.timer().cancel();
        }
        phase = new Stopped();
    }

    void onLoginChanged() {
        if (phase instanceof Waiting waiting && !Objects.equals(waiting.login(), current.get())) {
            retryNow();
        }
    }

    void retryNow() {
        if (phase instanceof Waiting waiting) {
            waiting.timer().cancel();
            check();
        }
    }

    private void check() {
        Login login = current.get();
        Duration left = RenewalSchedule.due(login);
        if (left == null) {
            pause(login, false);
            return;
        }
        Asking asking = new Asking();
        phase = asking;
        request.logIn(left, () -> {
            if (asking.equals(phase)) {
                pause(login, true);
                onLoginChanged();
            }
        });
    }

    private void pause(@Nullable Login login, boolean wasDue) {
        phase = new Waiting(
                login, loop.after(schedule.nextDelayMs(login, wasDue, RenewalSchedule.INTERVAL_MS), this::check));
    }
}
