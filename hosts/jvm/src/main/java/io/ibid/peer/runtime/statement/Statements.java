package io.ibid.peer.runtime.statement;

import io.ibid.core.crdt.Sibling;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.runtime.Engine;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.Lease;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.runtime.statement.SalvageRetry;
import io.ibid.runtime.statement.StatementLimits;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.statement.Thrown;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the statements and transactions of one open database, in the calling thread. Any thread but the loop's. */
public final class Statements {
    /** A wait for a salvage checks this often whether the database has closed. */
    private static final long CLOSE_CHECK_MS = 100;

    private final Database database;
    private final Loop loop;
    private final LocalWriter writer;
    private final Administration administration;
    private final InFlight calls;
    private final Supplier<IbidException> closedError;
    private final StatementRunner runner;
    private final SalvageRetry salvageRetry;
    private final ThreadLocal<Boolean> inTransaction = ThreadLocal.withInitial(() -> false);

    public Statements(
            Engine engine,
            Loop loop,
            LocalWriter writer,
            Administration administration,
            InFlight calls,
            Supplier<IbidException> closedError) {
        this.database = engine.database();
        this.loop = loop;
        this.writer = writer;
        this.administration = administration;
        this.calls = calls;
        this.closedError = closedError;
        this.runner = engine.runner();
        this.salvageRetry = engine.salvageRetry();
    }

    public Statement prepare(String text, ExecuteOptions how) {
        return runner.prepare(text, how);
    }

    public Execution execute(String text, Value.Struct arguments, ExecuteOptions how) {
        return execute(text, arguments, how, null);
    }

    /** Runs a statement. If it is a mutation and there is a delegate, the calling thread only waits for it. */
    public Execution execute(
            String text, Value.Struct arguments, ExecuteOptions how, @Nullable WriteDelegate delegate) {
        StatementRun run = runner.begin(text, arguments, how);
        try {
            return execute(run, delegate);
        } catch (Throwable e) {
            run.fail(e);
            throw e;
        }
    }

    private Execution execute(StatementRun run, @Nullable WriteDelegate delegate) {
        return switch (run.kind().needs()) {
            case SOURCE -> run.read();
            case TARGET -> mutate(run, delegate);
            case SETTINGS, SCHEMA, ADVISED_SCHEMA, PROCEDURES -> administer(run);
        };
    }

    /**
     * Runs a statement without waiting for the disk. When this returns, a mutation has its place in the order of
     * writes.
     *
     * @param ended receives the result or the failure; the other argument is null. It runs on the loop or on the
     *     calling thread
     */
    public void begin(
            String text,
            Value.Struct arguments,
            ExecuteOptions how,
            BiConsumer<? super @Nullable Execution, ? super @Nullable Throwable> ended) {
        StatementRun run = runner.begin(text, arguments, how);
        try {
            if (run.kind().isMutation()) {
                beginMutation(run, ended);
            } else {
                ended.accept(execute(run, null), null);
            }
        } catch (Throwable e) {
            run.fail(e);
            throw e;
        }
    }

    private void beginMutation(
            StatementRun run, BiConsumer<? super @Nullable Execution, ? super @Nullable Throwable> ended) {
        refuseNesting();
        run.limits(); // the wait for the write lock counts towards the time limit
        calls.enter(closedError);
        Result[] result = new Result[1];
        Decision decision = decision(transaction -> {
            result[0] = run.runIn(transaction);
            return true;
        });
        writer.begin("A statement", decision, outcome -> {
            calls.exit();
            Throwable failure = outcome.failure();
            if (failure == null) {
                ended.accept(run.finish(result[0], outcome.commitId()), null);
            } else {
                run.fail(failure);
                ended.accept(null, failure);
            }
        });
    }

    /**
     * Returns the values that concurrent writes have left in one field, with the visible value first. The list is empty
     * if the field has no value.
     */
    public List<Value> siblings(DocumentKey document, Path field) {
        if (calls.isClosed()) {
            throw closedError.get();
        }
        try (Published snapshot = database.published()) {
            Record known = snapshot.record(document);
            return known == null
                    ? List.of()
                    : known.document().siblings(field).stream()
                            .map(Sibling::value)
                            .toList();
        }
    }

    /** Runs a prepared SELECT on the newest published snapshot. */
    public Execution read(Statement statement, Value.Struct arguments, ExecuteOptions how) {
        return runner.rerun(statement, arguments, how).read();
    }

    /**
     * Runs a statement and reads its whole result. If that finds damage, the statement runs once more after the
     * device's salvage.
     */
    public <T> T repeatAfterSalvage(Supplier<T> statement) {
        try {
            return statement.get();
        } catch (RuntimeException failure) {
            // The salvage would wait for the transaction of the calling thread.
            if (!salvageRetry.appliesTo(failure) || isPartOfTransaction() || !awaitSalvage()) {
                throw failure;
            }
            return statement.get();
        }
    }

    private boolean awaitSalvage() {
        BlockingQueue<Boolean> outcome = new LinkedBlockingQueue<>();
        salvageRetry.afterSalvage(outcome::add);
        try {
            while (!calls.isClosed()) {
                Boolean isWhole = outcome.poll(CLOSE_CHECK_MS, TimeUnit.MILLISECONDS);
                if (isWhole != null) {
                    return isWhole;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private Execution administer(StatementRun run) {
        refuseNesting();
        calls.enter(closedError);
        try {
            return run.finish(administration.run(run), publishedCommit());
        } finally {
            calls.exit();
        }
    }

    private long publishedCommit() {
        try (Published snapshot = database.published()) {
            return snapshot.commitId();
        }
    }

    /** A statement that is cancelled at any time before its decision ends commits nothing. */
    private Execution mutate(StatementRun run, @Nullable WriteDelegate delegate) {
        ExecuteOptions how = run.options();
        StatementLimits limits = run.limits();
        Result[] result = new Result[1];
        try (ResourceShare.Permit permit = limits.follow(how.share().beginWrite())) {
            limits.awaitPermit();
            long commitId = write(decision -> writer.write("A statement", decision, delegate), transaction -> {
                try (permit) { // the permit closes before the fsync, which the client's next write can then share
                    permit.onWriteLockAcquired();
                    limits.requireNotCancelled();
                    result[0] = run.runIn(transaction);
                    limits.requireNotCancelled();
                    how.share().onAwaitingDurability();
                    return true;
                }
            });
            return run.finish(result[0], commitId);
        }
    }

    /** Writes a change that no statement can express, and returns its commit once that is durable. */
    public long writeChange(String who, Decision decision) {
        refuseNesting();
        calls.enter(closedError);
        try {
            LocalWriter.Outcome outcome = writer.write(who, decision, null);
            rethrow(outcome.failure());
            return outcome.commitId();
        } finally {
            calls.exit();
        }
    }

    public <T> Committed<T> transaction(TransactionOptions how, Function<TransactionScope, T> callback) {
        return how.readOnly() ? reading(how, callback) : writing(how, callback);
    }

    private <T> Committed<T> writing(TransactionOptions how, Function<TransactionScope, T> callback) {
        Committed<?>[] committed = new Committed<?>[1];
        Lease lease = new Lease(System::nanoTime);
        long commitId = write(decision -> writer.write(how.who(), lease, decision), transaction -> {
            TransactionScope scope = TransactionScope.writing(runner, transaction, lease);
            lease.start();
            T value = callback.apply(scope);
            // Sealing uses the clock and the spill table, which belong to another writer if the lease has expired.
            lease.finish();
            committed[0] = new Committed<>(value, 0);
            return value != TransactionScope.ROLLBACK;
        });
        @SuppressWarnings("unchecked") // what the callback returned
        T value = (T) committed[0].value();
        return new Committed<>(value, commitId);
    }

    private <T> Committed<T> reading(TransactionOptions how, Function<TransactionScope, T> callback) {
        calls.enter(closedError);
        AtomicReference<@Nullable Runnable> ended = new AtomicReference<>();
        loop.execute(() -> ended.set(database.transactionWatch().watchReader(how.who())));
        try (Published snapshot = database.published()) {
            Source source = snapshot.source(database.settings().reading());
            return new Committed<>(callback.apply(TransactionScope.reading(runner, source)), snapshot.commitId());
        } finally {
            loop.execute(() -> Objects.requireNonNull(ended.get()).run());
            calls.exit();
        }
    }

    /**
     * Runs {@code body} under the write lock, and rolls it back if it returns false. Returns the commit, or the newest
     * one if nothing changed.
     *
     * @param writing hands the body's decision to the writer, and waits for its outcome
     */
    private long write(Function<Decision, LocalWriter.Outcome> writing, Predicate<Transaction> body) {
        refuseNesting();
        calls.enter(closedError);
        try {
            LocalWriter.Outcome outcome = writing.apply(decision(body));
            rethrow(outcome.failure());
            return outcome.commitId();
        } finally {
            calls.exit();
        }
    }

    private Decision decision(Predicate<Transaction> body) {
        return head -> {
            Transaction transaction = head.transaction(database.settings().writing());
            inTransaction.set(true);
            try {
                return body.test(transaction) ? transaction.seal() : Change.NOTHING;
            } finally {
                inTransaction.remove();
            }
        };
    }

    /** Returns whether the calling thread works for the callback of a read-write transaction. */
    public boolean isPartOfTransaction() {
        return inTransaction.get();
    }

    /**
     * Runs a task that the callback of a read-write transaction waits for. The task's writes outside that transaction
     * are rejected.
     */
    public <T> T asPartOfTransaction(Callable<T> part) throws Exception {
        boolean before = inTransaction.get();
        inTransaction.set(true);
        try {
            return part.call();
        } finally {
            if (!before) {
                inTransaction.remove();
            }
        }
    }

    /** Throws inside the callback of a read-write transaction, where a write would wait for its own thread. */
    public void refuseNesting() {
        if (inTransaction.get()) {
            throw TransactionScope.nestedWrite();
        }
    }

    private static void rethrow(@Nullable Throwable failure) {
        if (failure != null) {
            throw Thrown.again(failure);
        }
    }
}
