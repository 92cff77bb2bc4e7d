package io.ibid.runtime.observer;

import io.ibid.core.env.Logs;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.live.LiveQuery;
import io.ibid.core.live.LiveResult;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.ResultRow;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.MemoryContention;
import io.ibid.runtime.statement.Thrown;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A registered observer. It calls its listener with the newest result, one call at a time, on the executor that the
 * host has chosen. A slow listener skips intermediate states. Any thread.
 */
public final class Observer implements AutoCloseable {
    private static final Logger LOG = Logs.of(Observer.class);
    private static final long REDELIVERY_MS = 500;
    private static final long REDELIVERY_MS_MAX = 60_000;

    /** Receives the results of one observer. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Receives a result, which needs no closing: its rows stay valid for as long as the listener keeps them.
         *
         * @param next allows the next delivery. Any thread may call it, now or later; a second call has no effect
         */
        void changed(Execution result, Runnable next) throws Exception;

        /**
         * Handles a failure of the query, which runs again after the next change. The default throws the failure, so
         * that the observer logs and reports it.
         */
        default void failed(String statement, Throwable failure) {
            throw Thrown.again(failure);
        }
    }

    private final Observers shared;
    private final ExecuteOptions how;
    private final Listener listener;
    private final Executor executor;

    /** Accounts for the rows of a query that was run, while the listener has them. */
    private final MemoryAccount results;

    /** Replaced, between two deliveries, after a change of the schema. */
    private volatile LiveSelect select;

    /** Null until {@link #register}. Loop only. */
    private @Nullable LiveQuery registered;

    /** Doubles with each failure in a row, because the result itself may be too large for the heap. */
    private volatile long redeliveryMs = REDELIVERY_MS;

    private volatile boolean isClosed;

    Observer(Observers shared, LiveSelect select, ExecuteOptions how, Listener listener, Executor executor) {
        this.shared = shared;
        this.select = select;
        this.how = how;
        this.listener = listener;
        this.executor = executor;
        this.results = shared.env.memory().of(MemoryUse.RESULTS);
    }

    /** Loop only. */
    @RetriedOnFullHeap
    void register() {
        if (isClosed) {
            return;
        }
        if (registered != null) {
            registered.close();
        }
        registered = shared.runner.database().liveQueries().observe(select, new LiveQuery.Listener() {
            @Override
            @RetriedOnFullHeap
            public void changed(LiveQuery query) {
                executor.execute(() -> deliver(query));
            }

            @Override
            @RetriedOnFullHeap
            public void resume(LiveQuery query) {
                shared.env.timers().after(0, query::resume);
            }
        });
    }

    private void deliver(LiveQuery query) {
        if (isClosed) {
            return;
        }
        LiveResult kept = query.begin();
        if (isOutdated()) {
            prepareAgain(query);
        } else if (kept == null || kept.claim()) {
            Delivery delivery = newDelivery(query, kept);
            try {
                delivery.attempt(true);
            } catch (OutOfMemoryError full) { // even the report of a failure did not fit
                delivery.endAfter(full);
            }
        } else {
            // The previous delivery fetched this result while the loop was announcing it.
            query.ready();
        }
    }

    @RetriedOnFullHeap
    private boolean isOutdated() {
        return shared.runner.isOutdated(select);
    }

    /**
     * Replaces the query, whose delivery then never ends. If the new schema rejects the statement, the query stays, so
     * that the next change of its result or of the schema causes another attempt.
     */
    @RetriedOnFullHeap
    private void prepareAgain(LiveQuery query) {
        try {
            select = shared.runner.prepareAgain(select, how);
        } catch (RuntimeException rejected) {
            newDelivery(query, null).fail(rejected);
            return;
        }
        shared.env.timers().after(0, this::register);
    }

    @RetriedOnFullHeap
    private Delivery newDelivery(LiveQuery query, @Nullable LiveResult kept) {
        return new Delivery(query, kept);
    }

    public boolean isClosed() {
        return isClosed;
    }

    /**
     * Ends the observer. No call of the listener begins afterwards, but one that has begun may still run. Idempotent.
     */
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            shared.env.timers().after(0, () -> {
                if (registered != null) {
                    registered.close();
                }
            });
        }
    }

    private record Fetched(Execution result, long reservedBytes) {}

    /** One call of the listener, with the attempts to fetch its result. These run on the executor. */
    private final class Delivery {
        private final LiveQuery query;

        /** The result that the core maintains, or null if the query must run. */
        private final @Nullable LiveResult kept;

        private final AtomicBoolean hasEnded = new AtomicBoolean();

        Delivery(LiveQuery query, @Nullable LiveResult kept) {
            this.query = query;
            this.kept = kept;
        }

        void attempt(boolean mayAwaitSalvage) {
            Fetched fetched;
            try {
                fetched = fetch();
            } catch (RuntimeException | Error e) {
                if (MemoryContention.caused(e)) {
                    shared.memoryRetries.add(
                            (mayRetry, ended) -> executor.execute(() -> retry(mayRetry, ended, mayAwaitSalvage)));
                } else {
                    recover(e, mayAwaitSalvage);
                }
                return;
            }
            send(fetched);
        }

        /** Makes one attempt for {@link MemoryRetries}, which must not wait for the listener. */
        private void retry(boolean mayRetry, Consumer<Boolean> ended, boolean mayAwaitSalvage) {
            Fetched fetched;
            try {
                fetched = fetch();
            } catch (RuntimeException | Error e) {
                boolean retries = mayRetry && !isClosed && MemoryContention.caused(e);
                ended.accept(retries);
                if (!retries) {
                    recover(e, mayAwaitSalvage);
                }
                return;
            }
            ended.accept(false);
            send(fetched);
        }

        private void recover(Throwable failure, boolean mayAwaitSalvage) {
            if (mayAwaitSalvage && shared.salvageRetry.appliesTo(failure)) {
                shared.salvageRetry.afterSalvage(
                        isWhole -> executor.execute(isWhole ? () -> attempt(false) : () -> fail(failure)));
            } else {
                fail(failure);
            }
        }

        /** Reads all rows, so that the snapshot is released before the listener runs. */
        private Fetched fetch() {
            if (kept != null) {
                DeliveredRows rows = new DeliveredRows(kept.rows(), kept.warnings());
                return new Fetched(new Execution(rows, kept.commitId()), 0);
            }
            try (Execution execution = shared.runner
                    .rerun(select.statement(), select.arguments(), how)
                    .read()) {
                List<ResultRow> rows = execution.rest();
                long bytes = 0;
                ResultRow previous = null;
                for (ResultRow row : rows) {
                    bytes += row.memoryBytes() - (previous == null ? 0 : row.sharedBytes(previous));
                    previous = row;
                }
                results.reserve(bytes);
                return new Fetched(
                        new Execution(new DeliveredRows(rows, execution.warnings()), execution.commitId()), bytes);
            }
        }

        private void send(Fetched fetched) {
            try {
                if (!isClosed) {
                    listener.changed(fetched.result(), this::end);
                    redeliveryMs = REDELIVERY_MS;
                }
            } catch (Throwable e) { // the application's code has failed, and the observer continues
                LOG.error(
                        "An observer's listener failed: {}", select.statement().text(), e);
                shared.reportUnhandled.accept(e);
                endAfter(e);
            } finally {
                results.release(fetched.reservedBytes());
            }
        }

        private void fail(Throwable failure) {
            String text = select.statement().text();
            try {
                if (!isClosed) {
                    listener.failed(text, failure);
                }
            } catch (Throwable unhandled) {
                LOG.error("An observer's query failed and will run again after the next change: {}", text, unhandled);
                shared.reportUnhandled.accept(unhandled);
            }
            endAfter(failure);
        }

        /** A full heap may pass without a change of the data, so the delivery is then repeated. */
        void endAfter(Throwable failure) {
            if (failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError) {
                scheduleRedelivery();
            }
            end();
        }

        @RetriedOnFullHeap
        private void scheduleRedelivery() {
            long delayMs = redeliveryMs;
            shared.env.timers().after(delayMs, query::redeliver);
            redeliveryMs = Math.min(2 * delayMs, REDELIVERY_MS_MAX);
        }

        private void end() {
            if (hasEnded.compareAndSet(false, true)) {
                query.ready();
            }
        }
    }
}
