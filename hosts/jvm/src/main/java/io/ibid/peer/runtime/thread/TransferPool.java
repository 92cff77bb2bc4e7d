package io.ibid.peer.runtime.thread;

import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Threads;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which a database waits for an object store, so that a slow store holds no worker. Work that has queued
 * for too long fails without running, which bounds the queue. Threads are made as needed and end when idle.
 * Thread-safe.
 */
public final class TransferPool implements Offload, AutoCloseable {
    private static final Duration IDLE = Duration.ofMinutes(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(10);

    private final Loop loop;
    private final Duration queueTimeout;
    private final ThreadPool threads;

    TransferPool(String name, int size, Duration queueTimeout, Loop loop) {
        this.loop = loop;
        this.queueTimeout = queueTimeout;
        this.threads = ThreadPool.waiting(Threads.daemons(name), size, IDLE.toMillis());
    }

    @Override
    public void run(Runnable work, Consumer<@Nullable Throwable> done) {
        long queuedAtNs = System.nanoTime();
        Runnable task = () -> {
            Throwable failure = attempt(work, queuedAtNs);
            loop.execute(() -> done.accept(failure));
        };
        if (!threads.tryExecute(task)) {
            task.run(); // only reports that the pool is closed
        }
    }

    private @Nullable Throwable attempt(Runnable work, long queuedAtNs) {
        if (threads.isShutdown()) {
            return new IbidException(ErrorCode.STORE_CLOSED, "The database is being closed");
        }
        if (System.nanoTime() - queuedAtNs > queueTimeout.toNanos()) {
            return new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE,
                    "the object store is slow, and earlier transfers have kept this one waiting for more than "
                            + queueTimeout.toSeconds() + " s; try again later");
        }
        try {
            work.run();
            return null;
        } catch (Throwable e) { // the submitter of the work receives the failure
            return e;
        }
    }

    /** Interrupts the running work, and fails the queued work. Idempotent. */
    @Override
    public void close() {
        threads.shutdownNow().forEach(Runnable::run);
        try {
            boolean unused = threads.awaitTermination(CLOSE_WAIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
