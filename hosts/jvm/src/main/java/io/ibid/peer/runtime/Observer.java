package io.ibid.peer.runtime;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.live.LiveQuery;
import io.ibid.core.live.LiveResult;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.peer.runtime.statement.SalvageRetry;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.MemoryContention;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A registered observer: calls its listener with the newest result, one call at a time, on a thread of the observers'
 * pool. A listener that is slow misses intermediate states and delays nobody else.
 */
public final class Observer implements AutoCloseable {
    private static final Logger LOG = Logs.of(Observer.class);

    /**
     * Observers that found the memory taken try again one at a time, so that they do not keep crowding each other out.
     */
    private static final ReentrantLock RETRYING = new ReentrantLock(true);

    private static final long RETRY_DELAY_MS = 200;

    /** Gets results, on a thread of its own. */
    @FunctionalInterface
    public interface Listener {
        /**
         * There is a result. It needs no closing: its rows stay as long as a caller keeps them.
         *
         * @param next to be called when the next result may come, now or later, on any thread; calling it again has no
         *     effect. Until then nothing more is delivered
         */
        void changed(Execution result, Runnable next) throws Exception;

        /** The query failed. It runs again after the next change. */
        default void failed(String statement, Throwable failure) {
            LOG.error("An observer's query failed and will run again after the next change: {}", statement, failure);
            report(failure);
        }
    }

    /** Runs the observed query on the newest published snapshot. */
    interface Evaluation {
        Execution run();
    }

    private final String text;
    private final Evaluation evaluation;
    private final SalvageRetry salvageRetry;
    private final MemoryAccount results;
    private final Listener listener;
    private final Loop loop;
    private final Executor threads;
    private @Nullable LiveQuery query;
    private volatile boolean closed;

    /** Weak, so that it does not keep the rows of an old result. Only one delivery runs at a time. */
    private WeakReference<@Nullable LiveResult> lastKept = new WeakReference<>(null);

    /** @param results accounts for the rows of a query that was run, while the listener has them */
    Observer(
            String text,
            Evaluation evaluation,
            SalvageRetry salvageRetry,
            MemoryAccount results,
            Listener listener,
            Loop loop,
            Executor threads) {
        this.text = text;
        this.results = results;
        this.evaluation = evaluation;
        this.salvageRetry = salvageRetry;
        this.listener = listener;
        this.loop = loop;
        this.threads = threads;
    }

    /** What tells this observer of news. */
    LiveQuery.Listener news() {
        return new LiveQuery.Listener() {
            @Override
            public void changed(LiveQuery query) {
                threads.execute(() -> deliver(query));
            }

            @Override
            public void resume(LiveQuery query) {
                loop.execute(query::resume);
            }
        };
    }

    /** Loop. */
    void watch(LiveQuery query) {
        this.query = query;
        if (closed) {
            query.close();
        }
    }

    private void deliver(LiveQuery query) {
        AtomicBoolean called = new AtomicBoolean();
        Runnable next = () -> {
            if (called.compareAndSet(false, true)) {
                query.ready();
            }
        };
        if (closed) {
            return;
        }
        LiveResult kept = query.begin();
        if (kept != null && lastKept.get() == kept) {
            // The previous delivery fetched this result while the loop was announcing it.
            next.run();
            return;
        }
        lastKept = new WeakReference<>(kept);
        Delivery delivery;
        try {
            delivery = salvageRetry.run(() -> fetch(kept));
        } catch (RuntimeException | Error e) {
            if (!closed) {
                listener.failed(text, e);
            }
            next.run();
            return;
        }
        try {
            listener.changed(delivery.result(), next);
        } catch (Throwable e) { // the application's code; its handler sees it, and the observer lives on
            LOG.error("An observer's listener failed", e);
            report(e);
            next.run();
        } finally {
            results.release(delivery.reservedBytes());
        }
    }

    private static void report(Throwable failure) {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        if (handler != null) {
            handler.uncaughtException(Thread.currentThread(), failure);
        }
    }

    private record Delivery(Execution result, long reservedBytes) {}

    private Delivery fetch(@Nullable LiveResult kept) {
        if (kept != null) {
            return new Delivery(delivered(kept.rows(), List.of(), kept.commitId()), 0);
        }
        try {
            return run();
        } catch (IbidException e) {
            if (!MemoryContention.caused(e)) {
                throw e;
            }
            return retry();
        }
    }

    /** Nobody calls an observer again until the data changes, so it waits for memory that other work holds. */
    private Delivery retry() {
        RETRYING.lock();
        try {
            long start = System.nanoTime();
            while (true) {
                try {
                    return run();
                } catch (IbidException e) {
                    long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                    if (closed
                            || !MemoryContention.caused(e)
                            || QueryThreshold.OBSERVER_MEMORY_WAIT_MS.isReachedBy(waitedMs)) {
                        throw e;
                    }
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_DELAY_MS));
            }
        } finally {
            RETRYING.unlock();
        }
    }

    /**
     * Reads everything, so that the snapshot is held for as long as that takes and not for as long as the listener
     * does.
     */
    private Delivery run() {
        try (Execution execution = evaluation.run()) {
            List<ResultRow> rows = execution.rest();
            long bytes = 0;
            ResultRow previous = null;
            for (ResultRow row : rows) {
                bytes += row.memoryBytes() - (previous == null ? 0 : row.sharedBytes(previous));
                previous = row;
            }
            results.reserve(bytes);
            return new Delivery(delivered(rows, execution.warnings(), execution.commitId()), bytes);
        }
    }

    private static Execution delivered(List<ResultRow> rows, List<Warning> warnings, long commitId) {
        return new Execution(new DeliveredRows(rows, warnings), commitId);
    }

    public boolean isClosed() {
        return closed;
    }

    /** No call begins after this returned, but one that has begun may still run. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            loop.execute(() -> {
                LiveQuery live = query;
                if (live != null) {
                    live.close();
                }
            });
        }
    }
}
