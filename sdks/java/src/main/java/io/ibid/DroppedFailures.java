package io.ibid;

import io.ibid.core.value.Value;
import io.ibid.runtime.statement.StatementFailures;
import io.ibid.runtime.statement.StatementFailures.FailureLine;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Logs the failures of a store's stages, unless the application handles them. Thread-safe. */
final class DroppedFailures {
    /** A stage may fail before its caller has added a handler, so the log waits this long for one. */
    private static final long GRACE_MS = 100;

    /** Further failures get no grace. */
    private static final int WAITING_MAX = 10_000;

    private record FailedStage(TrackedStage<?> stage, FailureLine line) {}

    private final StatementFailures log = new StatementFailures();
    private final Queue<FailedStage> waiting = new LinkedBlockingQueue<>(WAITING_MAX);
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Executor afterGrace;
    private volatile boolean isClosed;

    DroppedFailures(Executor threads) {
        afterGrace = CompletableFuture.delayedExecutor(GRACE_MS, TimeUnit.MILLISECONDS, threads);
    }

    /** @param arguments null if they are unknown */
    void add(TrackedStage<?> stage, String statement, Value.@Nullable Struct arguments, Throwable failure) {
        if (stage.isHandled()) {
            return;
        }
        FailureLine line = failure instanceof DittoException known
                ? FailureLine.of(statement, arguments, known.getCode(), String.valueOf(known.getMessage()))
                : FailureLine.of(statement, arguments, failure);
        if (!waiting.offer(new FailedStage(stage, line))) {
            log.log(line);
        } else if (isClosed) {
            logOldest(WAITING_MAX);
        } else {
            schedule();
        }
    }

    private void schedule() {
        if (!waiting.isEmpty() && isScheduled.compareAndSet(false, true)) {
            int due = waiting.size();
            afterGrace.execute(() -> {
                isScheduled.set(false);
                logOldest(due);
                schedule();
            });
        }
    }

    private void logOldest(int count) {
        for (int i = 0; i < count; i++) {
            FailedStage failed = waiting.poll();
            if (failed == null) {
                return;
            }
            if (!failed.stage().isHandled()) {
                log.log(failed.line());
            }
        }
    }

    /** Ends the grace of all failures, since the process may be about to exit. */
    void close() {
        isClosed = true;
        logOldest(WAITING_MAX);
    }
}
