package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_HANDLER_MS;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.stream.ServerAddress;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One call of the application's expiration handler. It runs on a thread of its own, so that a handler that hangs can be called again. */
public final class ExpirationCall {
    private static final Logger log = Logs.of(ExpirationCall.class);

    private static final long POLL_MS = 100;

    /** The least time that a handler gets, and the time that it has to complete after a failed login. */
    private static final long GRACE_MS = 2_000;

    private final Logins logins;
    private final ServerAddress server;
    private final String name;
    private final CountDownLatch completed = new CountDownLatch(1);
    private volatile boolean isAbandoned;

    /** @param name the handler's name in the log */
    public ExpirationCall(Logins logins, ServerAddress server, String name) {
        this.logins = logins;
        this.server = server;
        this.name = name;
    }

    /**
     * Calls the handler, and waits until it completes, a new login succeeds, or its time is over. The handler's thread is interrupted when
     * its time is over, or when this thread is interrupted.
     *
     * @param left the rest of the present login, half of which stays for another call; zero if there is none
     */
    public void run(Callable<CompletionStage<Void>> handler, Duration left) throws InterruptedException {
        long limitMs = Math.min(
                LOGIN_HANDLER_MS.startTimer(),
                left.isZero() ? Long.MAX_VALUE : Math.max(left.toMillis() / 2, GRACE_MS));
        Login before = logins.current(server);
        Thread caller = Platform.current().newIoThread("ibid-expiration-handler", () -> call(handler));
        caller.start();
        boolean isInTime = false;
        try {
            isInTime = await(before, limitMs);
        } finally {
            if (!isInTime) {
                isAbandoned = true;
                caller.interrupt();
            }
        }
        if (!isInTime) {
            LOGIN_HANDLER_MS.expired();
            log.warn(
                    "The expiration handler {} has not completed within {} ms, and will be called again; it must complete the stage"
                            + " that it returns",
                    name,
                    limitMs);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // complete() gets every outcome
    private void call(Callable<CompletionStage<Void>> handler) {
        try {
            handler.call().whenComplete((nothing, failure) -> complete(failure));
        } catch (Throwable e) { // the application's own
            complete(e);
        }
    }

    private void complete(@Nullable Throwable failure) {
        if (failure != null && !isAbandoned) {
            log.error("The expiration handler failed", failure);
        }
        completed.countDown();
    }

    /** A login in flight has time limits of its own, and a slow server is not the handler's fault. */
    private boolean await(@Nullable Login before, long limitMs) throws InterruptedException {
        long leftMs = limitMs;
        while (!completed.await(POLL_MS, TimeUnit.MILLISECONDS)) {
            Login login = logins.current(server);
            if (login != null && !login.equals(before)) {
                return true;
            }
            leftMs = logins.isLoggingIn(server) ? Math.max(leftMs - POLL_MS, GRACE_MS) : leftMs - POLL_MS;
            if (leftMs <= 0) {
                return false;
            }
        }
        return true;
    }
}
