package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.Committed;
import io.ibid.peer.sdk.Stages;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The transactions of one store. Thread-safe. */
final class StoreTransactions {
    private static final AtomicLong IDS = new AtomicLong();

    private final OpenDatabase database;
    private final Stages stages;
    private final StatementWarnings warnings;
    private final Set<Thread> holders = ConcurrentHashMap.newKeySet();

    StoreTransactions(OpenDatabase database, Stages stages, StatementWarnings warnings) {
        this.database = database;
        this.stages = stages;
        this.warnings = warnings;
    }

    <T> CompletionStage<DittoTransaction.Result<T>> run(
            @Nullable String hint, boolean readOnly, DittoTransactionFunction<T> function) {
        Objects.requireNonNull(function, "function");
        if (database.isPartOfTransaction()) {
            // In the statement queue, it would wait behind the enclosing transaction. A nested read-write transaction
            // is rejected.
            return stages.submitBeside(
                    () -> database.asPartOfTransaction(() -> run(hint, readOnly, function, () -> {})),
                    result -> result);
        }
        return stages.submitAside(begun -> run(hint, readOnly, function, begun));
    }

    private <T> DittoTransaction.Result<T> run(
            @Nullable String hint, boolean readOnly, DittoTransactionFunction<T> function, Runnable begun)
            throws Exception {
        RunningTransaction running = new RunningTransaction(database, stages, warnings, readOnly);
        DittoTransaction transaction =
                new DittoTransaction(new DittoTransactionInfo("t" + IDS.incrementAndGet(), hint, readOnly), running);
        holders.add(Thread.currentThread());
        try {
            // The engine needs only the decision to commit or roll back, so the function's result is kept separately.
            Object[] result = new Object[1];
            Committed<Object> committed = database.transaction(new TransactionOptions(readOnly, hint), scope -> {
                begun.run();
                DittoTransaction.Result<T> ended = running.serve(scope, transaction, function);
                result[0] = ended;
                return ended instanceof DittoTransaction.Result.Rollback ? TransactionScope.ROLLBACK : ended;
            });
            @SuppressWarnings("unchecked") // what the function returned
            DittoTransaction.Result<T> ended = (DittoTransaction.Result<T>) result[0];
            if (!readOnly && ended instanceof DittoTransaction.Result.Commit) {
                running.committed(committed.commitId());
            }
            return ended;
        } catch (IbidException e) {
            throw DittoException.of(e);
        } catch (RuntimeException e) {
            throw RunningTransaction.unwrapped(e);
        } finally {
            holders.remove(Thread.currentThread());
            Thread.interrupted(); // clears an interrupt that was meant to end only this transaction
        }
    }

    /** Rolls back the transactions that are still running. */
    void abort() {
        holders.forEach(Thread::interrupt);
    }
}
