package io.ibid.peer.transport.login;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.Host;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one call of the application's expiration handler on a thread of its own, so that a handler that hangs can be
 * interrupted and called again. Thread-safe.
 */
public final class ExpirationThread {
    private static final Logger log = Logs.of(ExpirationThread.class);

    private final DaemonThread thread;
    private final Runnable done;
    private final Runnable endWork = Host.current().beginSyncWork();
    private volatile boolean isAbandoned;

    /** @param done runs on any thread, once the handler has thrown or its stage has completed */
    public ExpirationThread(Callable<CompletionStage<Void>> handler, Runnable done) {
        this.done = done;
        this.thread = new DaemonThread("ibid-expiration-handler", () -> call(handler));
    }

    /** Starts the call, and returns an action that abandons it. */
    public Runnable start() {
        thread.start();
        return () -> {
            isAbandoned = true;
            thread.interrupt();
        };
    }

    @SuppressWarnings("FutureReturnValueIgnored") // complete() gets every outcome
    private void call(Callable<CompletionStage<Void>> handler) {
        try {
            handler.call().whenComplete((nothing, failure) -> complete(failure));
        } catch (Throwable e) { // the application's code may throw anything
            complete(e);
        }
    }

    private void complete(@Nullable Throwable failure) {
        if (failure != null && !isAbandoned) {
            log.error("The expiration handler failed", failure);
        }
        endWork.run();
        done.run();
    }
}
