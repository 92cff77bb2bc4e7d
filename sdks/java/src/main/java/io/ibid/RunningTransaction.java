package io.ibid;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Stages;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.StatementFailures;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionScope;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One running transaction. The thread that holds the write lock runs its statements in the order of their submission.
 * The application's function, and the callbacks on its statements' stages, run on other threads. Those threads are
 * marked as part of the transaction, so that a write through the store fails instead of deadlocking.
 */
final class RunningTransaction<T> {
    private static final long POLL_MS = 1_000;

    /** Nothing signals that {@code allOf} has begun to wait for a withheld failure, so the thread checks this often. */
    private static final long WITHHELD_POLL_MS = 1;

    /** After the function's end, a callback has this long for its next statement. It may be waiting for the commit. */
    private static final long CALLBACK_PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);

    private final OpenDatabase database;
    private final Stages stages;
    private final StatementWarnings warnings;
    private final DroppedFailures dropped;
    private final boolean marks;
    private final LinkedBlockingQueue<Statement<?>> statements = new LinkedBlockingQueue<>();
    private final AtomicReference<@Nullable Long> commitId = new AtomicReference<>();
    private final WithheldFailures withheld = new WithheldFailures(this::callback);
    private final AtomicInteger runningCallbacks = new AtomicInteger();
    private final Statement<?> wake = new Statement<>("", Value.Struct.EMPTY, result -> result);
    private final CompletableFuture<DittoTransaction.Result<T>> outcome = new CompletableFuture<>();
    private boolean over;

    RunningTransaction(
            OpenDatabase database,
            Stages stages,
            StatementWarnings warnings,
            DroppedFailures dropped,
            boolean readOnly) {
        this.database = database;
        this.stages = stages;
        this.warnings = warnings;
        this.dropped = dropped;
        this.marks = !readOnly;
    }

    /** Carries a failure of the application's function, or of its stage, out of the transaction. */
    static final class FunctionFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        FunctionFailure(Throwable cause) {
            super(cause);
        }
    }

    /** Returns the exception with which the transaction's stage fails. */
    static Exception unwrapped(RuntimeException failure) {
        Throwable cause = failure instanceof FunctionFailure ? failure.getCause() : failure;
        return cause instanceof Exception e ? e : new CompletionException(cause);
    }

    /** Calls the function, and runs its statements until it ends. Runs on the thread that holds the write lock. */
    @SuppressWarnings("FutureReturnValueIgnored") // adding to the queue does not fail
    DittoTransaction.Result<T> serve(
            TransactionScope scope, DittoTransaction transaction, DittoTransactionFunction<T> function) {
        if (!outcome.isDone()) {
            callback(() -> call(function, transaction));
        }
        outcome.whenComplete((result, failure) -> wakeUp());
        try {
            runStatements(scope);
            DittoTransaction.Result<T> decision = outcome.join();
            Throwable unobserved = end();
            if (unobserved == null || decision instanceof DittoTransaction.Result.Rollback) {
                return decision;
            }
            throw new FunctionFailure(
                    unobserved instanceof DittoException known
                            ? DittoException.of(
                                    known.getCode(), StatementFailures.unobserved(known.getMessage()), known)
                            : unobserved);
        } catch (CompletionException e) {
            throw new FunctionFailure(Objects.requireNonNull(e.getCause()));
        } finally {
            end();
        }
    }

    /**
     * Runs the statements of the function, and of the callbacks on their stages. They all belong to the transaction,
     * even if the function does not wait for them.
     */
    private void runStatements(TransactionScope scope) {
        long activeNs = System.nanoTime();
        while (!outcome.isCompletedExceptionally()) {
            if (outcome.isDone() && statements.isEmpty()) {
                withheld.releaseObserved();
                boolean isQuiet = runningCallbacks.get() == 0 || System.nanoTime() - activeNs >= CALLBACK_PATIENCE_NS;
                if (isQuiet && statements.isEmpty()) {
                    return;
                }
            }
            Statement<?> next = next(scope);
            if (next != null && next != wake) {
                next.run(scope);
            }
            if (next != null) {
                activeNs = System.nanoTime();
            }
        }
    }

    /** Rolls back without waiting for the function, which is not called if it has not begun. */
    void cancel() {
        outcome.completeExceptionally(new CompletionException(TransactionStage.cancellation()));
    }

    private void call(DittoTransactionFunction<T> function, DittoTransaction transaction) {
        try {
            Objects.requireNonNull(
                            function.onTransaction(transaction),
                            "the transaction function returned null instead of a stage")
                    .whenComplete((result, failure) -> {
                        if (failure == null && result != null) {
                            outcome.complete(result);
                        } else {
                            outcome.completeExceptionally(
                                    failure instanceof CompletionException wrapped && wrapped.getCause() != null
                                            ? wrapped.getCause()
                                            : failure == null
                                                    ? new NullPointerException(
                                                            "the transaction function's stage completed with null")
                                                    : failure);
                        }
                    });
        } catch (Throwable e) { // thrown by the application's code, and passed to the transaction's caller
            outcome.completeExceptionally(e);
        }
    }

    private @Nullable Statement<?> next(TransactionScope scope) {
        try {
            Statement<?> next = statements.poll(withheld.isEmpty() ? POLL_MS : WITHHELD_POLL_MS, TimeUnit.MILLISECONDS);
            if (next == null) {
                scope.requireInTime();
                withheld.releaseObserved();
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IbidException(
                    ErrorCode.STORE_CLOSED, "The database is closed; the transaction was rolled back", e);
        }
    }

    /** Sets the commit id that the statements' results report from now on. */
    void committed(long id) {
        commitId.set(id);
    }

    <R> CompletableFuture<R> execute(
            String query, @Nullable Map<String, ?> arguments, Stages.Continuation<DittoQueryResult, R> then) {
        Objects.requireNonNull(query, "query");
        Statement<R> statement;
        try {
            statement = new Statement<>(query, Values.arguments(arguments), then);
        } catch (RuntimeException e) {
            TrackedStage<R> stage = new TrackedStage<>(withheld::onInspection);
            fail(stage, query, null, e);
            return stage;
        }
        synchronized (statements) {
            if (!over) {
                statements.add(statement);
                return statement.stage;
            }
        }
        statement.refuse();
        return statement.stage;
    }

    private void fail(TrackedStage<?> stage, String query, Value.@Nullable Struct arguments, Throwable failure) {
        withheld.add(stage, failure);
        wakeUp();
        dropped.add(stage, query, arguments, failure);
    }

    /** Rejects further statements, and returns the first failure that no code has observed. Idempotent. */
    private @Nullable Throwable end() {
        synchronized (statements) {
            over = true;
            statements.removeIf(wake::equals);
            statements.forEach(Statement::refuse);
            statements.clear();
        }
        return withheld.end();
    }

    private void callback(Runnable part) {
        runningCallbacks.incrementAndGet();
        stages.callback(() -> {
            try {
                if (marks) {
                    marked(part);
                } else {
                    part.run();
                }
            } finally {
                if (runningCallbacks.decrementAndGet() == 0 && outcome.isDone()) {
                    wakeUp();
                }
            }
        });
    }

    private void wakeUp() {
        synchronized (statements) {
            if (!over) {
                statements.add(wake);
            }
        }
    }

    private void marked(Runnable part) {
        try {
            database.asPartOfTransaction(Executors.callable(part));
        } catch (Exception e) {
            throw new AssertionError("a part that catches everything threw", e);
        }
    }

    private final class Statement<R> {
        private final TrackedStage<R> stage = new TrackedStage<>(withheld::onInspection);
        private final String query;
        private final Value.Struct arguments;
        private final Stages.Continuation<DittoQueryResult, R> then;

        Statement(String query, Value.Struct arguments, Stages.Continuation<DittoQueryResult, R> then) {
            this.query = query;
            this.arguments = arguments;
            this.then = then;
        }

        void run(TransactionScope scope) {
            try {
                DittoQueryResult result;
                try (Result rows = scope.execute(query, arguments, ExecuteOptions.STANDARD)) {
                    result = DittoQueryResult.of(rows, commitId);
                    warnings.log(query, rows.warnings());
                }
                callback(() -> complete(result));
            } catch (IbidException e) {
                fail(stage, query, arguments, DittoException.of(e));
            } catch (Throwable e) { // the failure completes the stage
                fail(stage, query, arguments, e);
            }
        }

        private void complete(DittoQueryResult result) {
            try {
                stage.complete(then.apply(result));
            } catch (Throwable e) { // the failure completes the stage
                fail(stage, query, arguments, e);
            }
        }

        void refuse() {
            DittoException ended =
                    DittoException.of(ErrorCode.QUERY_EXECUTION.text(), "The transaction has ended", null);
            stages.callback(() -> {
                dropped.add(stage, query, arguments, ended);
                stage.completeExceptionally(ended);
            });
        }
    }
}
