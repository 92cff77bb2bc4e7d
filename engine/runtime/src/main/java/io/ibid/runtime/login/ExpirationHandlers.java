package io.ibid.runtime.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_HANDLER_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls the application's expiration handlers for one server, one at a time. The handler of the client that logged in
 * last comes first, because that client knows the present user. A handler that does not complete in time, such as that
 * of a frozen tab, moves to the end. Loop only.
 */
public final class ExpirationHandlers {
    private static final Logger log = Logs.of(ExpirationHandlers.class);

    private static final long POLL_MS = 100;

    /** The least time that a handler gets, and the time that it has to complete after a failed login. */
    private static final long GRACE_MS = 2_000;

    private final Timers timers;
    private final Supplier<@Nullable ServerLogin> current;
    private final BooleanSupplier isLoggingIn;
    private final Runnable onHandlersChanged;
    private final List<ExpirationHandler> handlers = new ArrayList<>();
    private String preferredClient = "";
    private @Nullable HandlerCall inFlight;

    /** @param onHandlersChanged runs when a call that has brought no login may succeed with another handler */
    ExpirationHandlers(
            Timers timers,
            Supplier<@Nullable ServerLogin> current,
            BooleanSupplier isLoggingIn,
            Runnable onHandlersChanged) {
        this.timers = timers;
        this.current = current;
        this.isLoggingIn = isLoggingIn;
        this.onHandlersChanged = onHandlersChanged;
    }

    public void add(ExpirationHandler handler) {
        handlers.add(handler);
        onHandlersChanged.run();
    }

    /** Removes the handler. If it is being called, the next handler is called in its place. */
    public void remove(ExpirationHandler handler) {
        handlers.remove(handler);
        if (inFlight != null && inFlight.handler.equals(handler)) {
            inFlight.end();
            timers.after(0, onHandlersChanged);
        }
    }

    /** Puts the handler of this client first. */
    public void prefer(String client) {
        preferredClient = client;
    }

    /** Calls a handler, and runs {@code done} once it has completed, a new login has succeeded, or its time is over. */
    void call(Duration left, Runnable done) {
        if (inFlight != null) {
            throw new AssertionError("the expiration handler " + inFlight.handler.name() + " is still being called");
        }
        if (handlers.isEmpty()) {
            done.run();
            return;
        }
        ExpirationHandler handler = handlers.stream()
                .filter(each -> each.client().equals(preferredClient))
                .findFirst()
                .orElse(handlers.getFirst());
        HandlerCall call = new HandlerCall(handler, left, done);
        inFlight = call;
        timers.after(POLL_MS, call::poll);
        call.abandon = handler.call(left, call::end);
    }

    boolean isCalling() {
        return inFlight != null;
    }

    /** A switch of users is not the login that the call in flight was asked for, so that call goes on. */
    void onSwitched() {
        if (inFlight != null) {
            inFlight.before = current.get();
        }
    }

    /** Abandons the call in flight, whose {@code done} then never runs. */
    void abandon() {
        HandlerCall call = inFlight;
        inFlight = null;
        if (call != null) {
            call.abandon.run();
        }
    }

    /** One call of a handler, with its deadline. */
    private final class HandlerCall {
        private final ExpirationHandler handler;
        private final Runnable done;
        private @Nullable ServerLogin before = current.get();
        private final long limitMs;
        private long leftMs;
        private Runnable abandon = () -> {};

        /** @param left the remaining lifetime of the login, half of which is reserved for another call */
        HandlerCall(ExpirationHandler handler, Duration left, Runnable done) {
            this.handler = handler;
            this.done = done;
            this.limitMs = Math.min(
                    LOGIN_HANDLER_MS.startTimer(),
                    left.isZero() ? Long.MAX_VALUE : Math.max(left.toMillis() / 2, GRACE_MS));
            this.leftMs = limitMs;
        }

        void poll() {
            if (!equals(inFlight)) {
                return;
            }
            ServerLogin now = current.get();
            // A login in flight has time limits of its own, and a slow server is not the handler's fault.
            leftMs = isLoggingIn.getAsBoolean() ? Math.max(leftMs - POLL_MS, GRACE_MS) : leftMs - POLL_MS;
            if (now != null && !now.equals(before)) {
                end();
            } else if (leftMs > 0) {
                timers.after(POLL_MS, this::poll);
            } else {
                onLate();
            }
        }

        private void onLate() {
            LOGIN_HANDLER_MS.expired();
            log.warn(
                    "The expiration handler {} has not completed within {} ms, and will be called again; it must complete the {} that it returns",
                    handler.name(),
                    limitMs,
                    handler.resultName());
            preferredClient = "";
            handlers.remove(handler);
            handlers.add(handler);
            abandon.run();
            end();
        }

        void end() {
            if (equals(inFlight)) {
                inFlight = null;
                done.run();
            }
        }
    }
}
