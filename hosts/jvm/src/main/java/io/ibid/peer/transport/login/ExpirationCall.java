package io.ibid.peer.transport.login;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.login.HandlerDeadline.Verdict;
import io.ibid.runtime.link.ServerAddress;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One call of the application's expiration handler. It runs on a thread of its own, so that a handler that hangs can be
 * called again.
 */
public final class ExpirationCall {
    private static final Logger log = Logs.of(ExpirationCall.class);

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
     * Calls the handler, and waits until it completes, a new login succeeds, or its time is over. The handler's thread
     * is interrupted when its time is over, or when this thread is interrupted.
     *
     * @param left the rest of the present login, half of which stays for another call; zero if there is none
     */
    public void run(Callable<CompletionStage<Void>> handler, Duration left) throws InterruptedException {
        HandlerDeadline deadline = new HandlerDeadline(logins.current(server), left);
        Thread caller = Platform.current().newIoThread("ibid-expiration-handler", () -> call(handler));
        caller.start();
        boolean isInTime = false;
        try {
            isInTime = await(deadline);
        } finally {
            if (!isInTime) {
                isAbandoned = true;
                caller.interrupt();
            }
        }
        if (!isInTime) {
            deadline.reportLate(log, name, "stage");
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

    private boolean await(HandlerDeadline deadline) throws InterruptedException {
        Verdict verdict = Verdict.WAIT;
        while (verdict == Verdict.WAIT && !completed.await(HandlerDeadline.POLL_MS, TimeUnit.MILLISECONDS)) {
            verdict = deadline.poll(logins.current(server), logins.isLoggingIn(server));
        }
        return verdict != Verdict.LATE;
    }
}
