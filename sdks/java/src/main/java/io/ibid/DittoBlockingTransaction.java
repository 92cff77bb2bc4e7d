package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Lease;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionScope;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements of a transaction of {@link DittoBlockingStore}. They run one at a time, and see each other's
 * writes. A failed statement throws and changes nothing, so the function may catch its exception and continue.
 */
public final class DittoBlockingTransaction {
    private final DittoTransactionInfo info;
    private final StatementWarnings warnings;
    private final AtomicReference<@Nullable Long> commitId;
    private final Object lock = new Object();

    /** Null once the function has ended. */
    private @Nullable TransactionScope scope;

    DittoBlockingTransaction(
            DittoTransactionInfo info,
            TransactionScope scope,
            StatementWarnings warnings,
            AtomicReference<@Nullable Long> commitId) {
        this.info = info;
        this.scope = scope;
        this.warnings = warnings;
        this.commitId = commitId;
    }

    /** The body of a transaction that returns nothing. */
    @FunctionalInterface
    public interface VoidBody<E extends Exception> {
        /** Executes the statements. An exception rolls the transaction back. */
        void run(DittoBlockingTransaction transaction) throws E;
    }

    /** The body of a transaction that returns a value. As a subtype, it is chosen for a lambda that fits both. */
    @FunctionalInterface
    public interface ValueBody<T extends @Nullable Object, E extends Exception> extends VoidBody<E> {
        /** Executes the statements. An exception, or the value {@link DittoTransaction.Result#rollback}, rolls back. */
        T call(DittoBlockingTransaction transaction) throws E;

        @Override
        default void run(DittoBlockingTransaction transaction) throws E {
            call(transaction);
        }
    }

    /** Returns the transaction's id and hint, and whether it is read-only. */
    public DittoTransactionInfo getInfo() {
        return info;
    }

    /** {@link #execute(String, Map)} without arguments. */
    public DittoQueryResult execute(String query) {
        return execute(query, null);
    }

    /**
     * Runs a statement on the calling thread. The commit id of its result is null until the transaction has committed.
     *
     * @throws DittoException for the same failures as the stage of {@link DittoTransaction#executeRaw(String, Map)}
     */
    public DittoQueryResult execute(String query, @Nullable Map<String, ?> arguments) {
        Objects.requireNonNull(query, "query");
        Value.Struct values = Values.arguments(arguments);
        synchronized (lock) {
            if (scope == null) {
                throw DittoException.of(Lease.ended());
            }
            try (Result rows = scope.execute(query, values, ExecuteOptions.STANDARD)) {
                DittoQueryResult result = DittoQueryResult.of(rows, commitId);
                warnings.log(query, rows.warnings());
                return result;
            } catch (IbidException e) {
                throw DittoException.of(e);
            }
        }
    }

    /** Waits for the statement of another thread, and rejects later ones. */
    void end() {
        synchronized (lock) {
            scope = null;
        }
    }
}
