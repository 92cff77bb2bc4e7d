package io.ibid;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.HeapWait;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.ForeignTransactions;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.StatementQueue;
import io.ibid.peer.sdk.SubmittedWrites;
import io.ibid.peer.sdk.Work;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.StatementOrder.Access;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.serialization.DittoCborSerializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the statements of a store, either in the order of their submission or immediately. Thread-safe. */
final class StoreStatements {
    /** Bounded, because the rows of RETURNING may never fit into the heap. */
    private static final int RESULT_ATTEMPTS = 3;

    private final OpenDatabase database;
    private final Stages stages;
    private final StatementQueue queue;
    private final StatementWarnings warnings;
    private final DroppedFailures dropped;
    private final SubmittedWrites writes;

    StoreStatements(
            OpenDatabase database,
            Stages stages,
            StatementWarnings warnings,
            DroppedFailures dropped,
            SubmittedWrites writes) {
        this.database = database;
        this.stages = stages;
        this.queue = stages.statements();
        this.warnings = warnings;
        this.dropped = dropped;
        this.writes = writes;
    }

    <R> CompletableFuture<R> submit(
            String query, @Nullable Map<String, ?> arguments, Stages.Continuation<DittoQueryResult, R> then) {
        Objects.requireNonNull(query, "query");
        refuseForeignTransaction(query);
        Value.Struct values;
        try {
            values = Values.arguments(arguments);
        } catch (RuntimeException e) {
            return start(query, null, outcome -> outcome.accept(null, e), then);
        }
        return enqueue(query, values, then);
    }

    private <R> CompletableFuture<R> enqueue(
            String query, Value.Struct arguments, Stages.Continuation<DittoQueryResult, R> then) {
        Callable<DittoQueryResult> statement = () -> runOffMainThread(query, arguments);
        if (database.isPartOfTransaction()) {
            // The transaction may block the statement queue, so this statement bypasses it. A statement that would wait
            // for the transaction's end is rejected.
            return start(
                    query, arguments, Work.on(stages::callback, () -> database.asPartOfTransaction(statement)), then);
        }
        StatementKind kind;
        try {
            kind = database.engine()
                    .runner()
                    .prepare(query, ExecuteOptions.STANDARD)
                    .kind();
        } catch (IbidException invalid) {
            // The run fails in the same way, and is recorded in the history of requests.
            return start(query, arguments, writes.counted(queue.inTurn(Access.READ, Work.blocking(statement))), then);
        }
        return switch (kind.needs()) {
            // Parameters must take effect before the call returns, so that they apply to every later call.
            case SETTINGS -> start(query, arguments, Work.blocking(statement), then);
            // A function may run for seconds. It starts in order, but later statements do not wait for its end.
            case PROCEDURES ->
                start(
                        query,
                        arguments,
                        queue.inTurnUntil(
                                Access.READ,
                                endTurn -> Work.on(stages::callback, () -> {
                                    endTurn.run();
                                    return statement.call();
                                })),
                        then);
            case SOURCE -> submitSelect(query, arguments, then);
            case TARGET ->
                this.<Execution, R>start(
                        query,
                        arguments,
                        writes.counted(queue.inTurn(Access.WRITE, ended -> begin(query, arguments, ended))),
                        execution -> then.apply(closed(query, execution)));
            case SCHEMA, ADVISED_SCHEMA ->
                start(query, arguments, writes.counted(queue.inTurn(Access.EXCLUSIVE, Work.blocking(statement))), then);
        };
    }

    private <T, R> CompletableFuture<R> start(
            String query, Value.@Nullable Struct arguments, Work<T> work, Stages.Continuation<T, R> then) {
        TrackedStage<R> stage = new TrackedStage<>();
        return stages.submit(work, then, stage, failure -> dropped.add(stage, query, arguments, failure));
    }

    /** Cancelling the future stops the query, so that it does not delay the statements behind it. */
    private <R> CompletableFuture<R> submitSelect(
            String query, Value.Struct arguments, Stages.Continuation<DittoQueryResult, R> then) {
        TrackedStage<R> stage = new TrackedStage<>();
        ExecuteOptions options = new ExecuteOptions(null, 0, stage::isCancelled, Caller.SDK);
        Work<DittoQueryResult> read =
                queue.inTurn(Access.READ, Work.blocking(() -> runHere(query, arguments, options)));
        return stages.submit(read, then, stage, failure -> {
            if (!stage.isCancelled()) {
                dropped.add(stage, query, arguments, failure);
            }
        });
    }

    /** Runs a long write on a separate thread, which joins the calling thread's transaction if there is one. */
    <T> CompletableFuture<T> beside(Callable<T> work) {
        Callable<T> write = database.isPartOfTransaction() ? () -> database.asPartOfTransaction(work) : work;
        CompletableFuture<T> stage = new CompletableFuture<>();
        Work.start(
                writes.counted(Work.on(stages::callback, write)),
                (result, failure) -> stages.settle(stage, result, failure));
        return stage;
    }

    /** Runs a statement, and completes with the handler's return value. */
    <R> CompletionStage<R> handle(
            String query, @Nullable Map<String, ?> arguments, DittoQueryResultHandler<R> handler) {
        Objects.requireNonNull(handler, "handler");
        return submit(query, arguments, handler::onResult);
    }

    /** Returns the values that concurrent writes have left in one field. */
    CompletionStage<List<DittoCborSerializable>> siblings(String collection, Object documentId, String[] path) {
        Objects.requireNonNull(collection, "collection");
        Objects.requireNonNull(documentId, "documentId");
        Work<List<Value>> read = Work.blocking(() -> {
            try {
                DocumentKey document = new DocumentKey(collection, DocumentId.of(PlainValues.valueOf(documentId)));
                return database.siblings(document, Path.of(path));
            } catch (IbidException e) {
                throw DittoException.of(e);
            }
        });
        return stages.submit(
                queue.inTurn(Access.READ, read),
                values -> values.stream().map(Values::wrapped).toList());
    }

    private void begin(
            String query,
            Value.Struct arguments,
            BiConsumer<? super @Nullable Execution, ? super @Nullable Throwable> ended) {
        try {
            database.begin(
                    query,
                    arguments,
                    ExecuteOptions.STANDARD,
                    (execution, failure) -> ended.accept(
                            execution, failure instanceof IbidException e ? DittoException.of(e) : failure));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** Runs a statement, and blocks the calling thread. */
    DittoQueryResult run(String query, @Nullable Map<String, ?> arguments) throws DittoException {
        refuseForeignTransaction(query);
        return runOffMainThread(query, Values.arguments(arguments));
    }

    /** An asynchronous call throws too, because a failed stage would not roll the foreign transaction back. */
    private void refuseForeignTransaction(String query) {
        try {
            ForeignTransactions.refuseWrite(database, query);
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    private DittoQueryResult runOffMainThread(String query, Value.Struct arguments) {
        return MainThread.callOff(() -> runHere(query, arguments, ExecuteOptions.STANDARD));
    }

    private DittoQueryResult runHere(String query, Value.Struct arguments, ExecuteOptions options) {
        try {
            return database.execute(query, arguments, options, execution -> result(query, execution));
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    private DittoQueryResult closed(String query, Execution execution) {
        try (execution) {
            return result(query, execution);
        }
    }

    private DittoQueryResult result(String query, Execution execution) {
        List<ResultRow> rows = execution.rest();
        // A write has taken effect, so a full heap must not fail its statement.
        for (int attempt = 1; ; attempt++) {
            try {
                DittoQueryResult result = DittoQueryResult.of(execution, rows);
                warnings.log(query, execution.warnings());
                return result;
            } catch (OutOfMemoryError full) {
                if (!execution.kind().isMutation() || attempt == RESULT_ATTEMPTS) {
                    throw full;
                }
                HeapWait.after(full);
            }
        }
    }

    /** Runs the statement with the properties of a record or bean as its arguments. */
    <R> CompletionStage<R> withArguments(
            String query, @Nullable Object arguments, Function<Map<String, ?>, CompletionStage<R>> statement) {
        if (arguments == null) {
            return statement.apply(Map.of());
        }
        try {
            if (DittoCborSerializable.from(arguments) instanceof DittoCborSerializable.Dictionary values) {
                return statement.apply(values);
            }
            return rejected(
                    query,
                    DittoException.of(
                            ErrorCode.QUERY_ARGUMENTS_INVALID.text(),
                            "Invalid arguments: expected a map or an object, not "
                                    + arguments.getClass().getName(),
                            null));
        } catch (IllegalArgumentException e) {
            return rejected(
                    query,
                    DittoException.of(ErrorCode.QUERY_ARGUMENTS_INVALID.text(), String.valueOf(e.getMessage()), e));
        }
    }

    private <R> CompletionStage<R> rejected(String query, DittoException failure) {
        TrackedStage<R> stage = new TrackedStage<>();
        dropped.add(stage, query, null, failure);
        stage.completeExceptionally(failure);
        return stage;
    }
}
