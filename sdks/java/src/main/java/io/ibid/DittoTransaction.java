package io.ibid;

import io.ibid.serialization.DittoCborSerializable;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements of a transaction function. They run one at a time, in call order, and see each other's
 * writes. The writes are invisible outside the transaction until it commits. A failed statement changes nothing, and
 * the function may handle its failure and continue. A failure that no code observes fails the transaction.
 */
public final class DittoTransaction implements DittoQueryExecuting {
    private final DittoTransactionInfo info;
    private final RunningTransaction<?> running;

    DittoTransaction(DittoTransactionInfo info, RunningTransaction<?> running) {
        this.info = info;
        this.running = running;
    }

    /** Returns the transaction's id and hint, and whether it is read-only. */
    public DittoTransactionInfo getInfo() {
        return info;
    }

    @Override
    public CompletionStage<DittoQueryResult> execute(String query) {
        return executeRaw(query);
    }

    @Override
    public CompletionStage<DittoQueryResult> execute(
            String query, DittoCborSerializable.@Nullable Dictionary arguments) {
        return executeRaw(query, arguments);
    }

    /** The same as {@link #executeRaw(String, Map)}. */
    public CompletionStage<DittoQueryResult> execute(String query, @Nullable Map<String, ?> arguments) {
        return executeRaw(query, arguments);
    }

    /** {@link #execute(String, Map, DittoQueryResultHandler)}. */
    public <R> CompletionStage<R> execute(String query, DittoQueryResultHandler<R> handler) {
        return execute(query, (Map<String, ?>) null, handler);
    }

    /** {@link #execute(String, Map, DittoQueryResultHandler)}. */
    public <R> CompletionStage<R> execute(
            String query, DittoCborSerializable.@Nullable Dictionary arguments, DittoQueryResultHandler<R> handler) {
        return execute(query, (Map<String, ?>) arguments, handler);
    }

    /** Runs a statement and completes with the value that the handler returns for its result. */
    public <R> CompletionStage<R> execute(
            String query, @Nullable Map<String, ?> arguments, DittoQueryResultHandler<R> handler) {
        Objects.requireNonNull(handler, "handler");
        return running.execute(query, arguments, handler::onResult);
    }

    /** {@link #executeRaw(String, Map)}. */
    public CompletionStage<DittoQueryResult> executeRaw(String query) {
        return executeRaw(query, (Map<String, ?>) null);
    }

    /** {@link #executeRaw(String, Map)}. */
    public CompletionStage<DittoQueryResult> executeRaw(
            String query, DittoCborSerializable.@Nullable Dictionary arguments) {
        return executeRaw(query, (Map<String, ?>) arguments);
    }

    /**
     * Runs a statement. The commit id of its result is null until the transaction has committed.
     *
     * <p>The stage fails with {@code store/transaction-read-only} for a mutation in a read-only transaction, with
     * {@code store/transaction-timeout} if the transaction was idle for too long, and with {@code query/execution} if
     * it has ended.
     */
    public CompletionStage<DittoQueryResult> executeRaw(String query, @Nullable Map<String, ?> arguments) {
        return running.execute(query, arguments, result -> result);
    }

    /**
     * The outcome of a transaction: commit or rollback.
     *
     * @param <T> the type of the value that a commit returns
     */
    public sealed interface Result<T extends @Nullable Object> {

        /** Returns the decision to commit the transaction, with a value for the caller. */
        static <T extends @Nullable Object> Result<T> commit(T value) {
            return new Commit<>(value);
        }

        /** Returns the decision to roll the transaction back. */
        static <T extends @Nullable Object> Result<T> rollback() {
            return new Rollback<>();
        }

        /** Returns the value that was passed to {@link #commit}, or null after a rollback. */
        @Nullable
        T getValueOrNull();

        /** The transaction is committed. */
        record Commit<T extends @Nullable Object>(T value) implements Result<T> {
            @Override
            public @Nullable T getValueOrNull() {
                return value;
            }
        }

        /** The transaction is rolled back, and changes nothing. */
        record Rollback<T extends @Nullable Object>() implements Result<T> {
            @Override
            public @Nullable T getValueOrNull() {
                return null;
            }
        }
    }
}
