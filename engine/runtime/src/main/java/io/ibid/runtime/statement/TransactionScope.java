package io.ibid.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Executes the statements of one transaction. They see each other's writes, which no other reader sees before the
 * commit. One thread at a time may use the scope, and only while the transaction is open.
 */
public final class TransactionScope {

    /** The value that a callback returns to roll its transaction back. */
    public static final Object ROLLBACK = new Object();

    private final StatementRunner runner;
    private final Source source;
    private final @Nullable Transaction writing;
    private final Lease lease;

    private TransactionScope(StatementRunner runner, Source source, @Nullable Transaction writing, Lease lease) {
        this.lease = lease;
        this.runner = runner;
        this.source = source;
        this.writing = writing;
    }

    public static TransactionScope writing(StatementRunner runner, Transaction transaction, Lease lease) {
        return new TransactionScope(runner, transaction.source(), transaction, lease);
    }

    public static TransactionScope reading(StatementRunner runner, Source snapshot) {
        return new TransactionScope(
                runner, snapshot, null, new Lease(runner.database().clock()::nanoTime));
    }

    /** Returns the error for a write that would wait for the transaction whose callback has made it. */
    public static IbidException nestedWrite() {
        return new IbidException(
                ErrorCode.QUERY_EXECUTION,
                "Attempting to use `ditto.store.execute` while in a transaction scope."
                        + " Use `transaction.execute` instead, or finish the transaction first");
    }

    /** Returns whether the transaction rejects mutations. */
    public boolean isReadOnly() {
        return writing == null;
    }

    /**
     * Checks the lease, for a callback that waits for its next statement.
     *
     * @throws IbidException {@code store/transaction-timeout} if the transaction has been idle for too long
     */
    public void requireInTime() {
        lease.requireAlive();
    }

    /**
     * Runs one statement, whose result the caller closes. A statement that fails leaves the transaction as it was
     * before.
     *
     * @throws IbidException {@code store/transaction-timeout} if the transaction has been idle for too long,
     *     {@code store/transaction-read-only} for a mutation in a read-only transaction, {@code query/unsupported} for
     *     indexes and settings, or the statement's own error
     */
    public Result execute(String statement, Value.Struct arguments, ExecuteOptions options) {
        StatementRun run = runner.begin(statement, arguments, options);
        try {
            Result result = leased(run);
            run.finish();
            return result;
        } catch (Throwable e) {
            run.fail(e);
            throw e;
        }
    }

    private Result leased(StatementRun run) {
        lease.begin();
        Result result;
        try {
            result = changeOrRead(run);
        } catch (Throwable e) {
            lease.end();
            throw e;
        }
        return new LeasedResult(result, lease);
    }

    private Result changeOrRead(StatementRun run) {
        Transaction transaction = writing;
        if (transaction == null) {
            return run.readFrom(source);
        }
        transaction.savepoint();
        try {
            return run.runIn(transaction);
        } catch (Throwable e) {
            transaction.rollbackToSavepoint();
            throw e;
        }
    }
}
