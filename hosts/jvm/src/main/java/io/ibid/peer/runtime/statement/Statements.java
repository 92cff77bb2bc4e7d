package io.ibid.peer.runtime.statement;

import io.ibid.core.crdt.Sibling;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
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
        Writing<Result> writing = new Writing<>(run::runIn);
        calls.enter(closedError);
        try {
            writer.begin("A statement", writing, outcome -> {
                calls.exit();
                report(run, writing, outcome, ended);
            });
        } catch (OutOfMemoryError notBegun) {
            calls.exit();
            throw notBegun;
        }
    }

    @RetriedOnFullHeap
    private static void report(
            StatementRun run,
            Writing<Result> writing,
            LocalWriter.Outcome outcome,
            BiConsumer<? super @Nullable Execution, ? super @Nullable Throwable> ended) {
        Throwable failure = outcome.failure();
        if (failure == null) {
            ended.accept(run.finish(Objects.requireNonNull(writing.value), outcome.commitId()), null);
        } else {
            run.fail(failure);
            ended.accept(null, failure);
        }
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
        try (ResourceShare.Permit permit = limits.follow(how.share().beginWrite())) {
            limits.awaitPermit();
            Committed<Result> committed =
                    write(decision -> writer.write("A statement", decision, delegate), transaction -> {
                        // The permit closes before the fsync, which the client's next write can then share.
                        try (permit) {
                            permit.onWriteLockAcquired();
                            limits.requireNotCancelled();
                            Result result = run.runIn(transaction);
                            limits.requireNotCancelled();
                            how.share().onAwaitingDurability();
                            return result;
                        }
                    });
            return run.finish(Objects.requireNonNull(committed.value()), committed.commitId());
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
        Lease lease = new Lease(System::nanoTime);
        return write(decision -> writer.write(how.who(), lease, decision), transaction -> {
            TransactionScope scope = TransactionScope.writing(runner, transaction, lease);
            lease.start();
            T value = callback.apply(scope);
            // Sealing uses the clock and the spill table, which belong to another writer if the lease has expired.
            lease.finish();
            return value;
        });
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
     * Runs {@code body} under the write lock, and waits until its writes are durable.
     *
     * @param writer hands the body's decision to the writer, and waits for its outcome
     */
    private <T> Committed<T> write(Function<Decision, LocalWriter.Outcome> writer, Function<Transaction, T> body) {
        refuseNesting();
        calls.enter(closedError);
        try {
            Writing<T> writing = new Writing<>(body);
            LocalWriter.Outcome outcome = writer.apply(writing);
            rethrow(outcome.failure());
            return committed(writing, outcome);
        } finally {
            calls.exit();
        }
    }

    @RetriedOnFullHeap
    private static <T> Committed<T> committed(Writing<T> writing, LocalWriter.Outcome outcome) {
        return new Committed<>(writing.value, outcome.commitId());
    }

    /** Runs a body in a transaction, which it rolls back by returning {@link TransactionScope#ROLLBACK}. */
    private final class Writing<T> implements Decision {
        private final Function<Transaction, T> body;

        /** What the body has returned. The thread that receives the write's outcome sees it. */
        private @Nullable T value;

        Writing(Function<Transaction, T> body) {
            this.body = body;
        }

        @Override
        public Proposal decide(Head head) {
            Transaction transaction = head.transaction(database.settings().writing());
            inTransaction.set(true);
            try {
                value = body.apply(transaction);
                return value == TransactionScope.ROLLBACK ? Change.NOTHING : transaction.seal();
            } finally {
                inTransaction.remove();
            }
        }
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
