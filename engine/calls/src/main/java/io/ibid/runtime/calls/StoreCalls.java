package io.ibid.runtime.calls;

import io.ibid.core.database.Database;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.IndexChanges;
import io.ibid.runtime.statement.StatementFailures;
import io.ibid.runtime.statement.StatementFailures.FailureLine;
import io.ibid.runtime.statement.StatementOrder.Access;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.Thrown;
import io.ibid.runtime.statement.TransactionScope;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The calls {@code store.*} and {@code transaction.*}. This class runs single statements, and passes transactions and
 * observers on. The loop orders the statements, and they run off the loop.
 */
final class StoreCalls {
    private final Engine engine;
    private final Database database;
    private final Offload offload;
    private final Offload readers;
    private final Failover failover;
    private final Runnable onParametersChanged;
    private final StatementWarnings warnings = new StatementWarnings();
    private final StatementFailures failures = new StatementFailures();
    private final CallOrder order;
    private final Writes writes;
    private final TransactionCalls transactions;
    private final ObserverCalls observers;

    /** @param onParametersChanged runs on the loop, after the core has applied an ALTER SYSTEM */
    StoreCalls(Engine engine, Failover failover, Runnable onParametersChanged) {
        this.onParametersChanged = onParametersChanged;
        this.engine = engine;
        this.database = engine.database();
        this.offload = engine.env().offload();
        this.readers = engine.host().readers();
        this.failover = failover;
        this.order = new CallOrder(engine.loop());
        this.writes = new Writes(database, offload, failover);
        this.transactions = new TransactionCalls(engine, writes, order, warnings, failover);
        this.observers = new ObserverCalls(engine, order, warnings);
    }

    void register(Calls calls) {
        calls.register("store.execute", this::execute);
        calls.register("store.observe", observers::observe);
        calls.register("store.next", observers::next);
        calls.register("transaction.begin", transactions::begin);
        calls.register("transaction.execute", call -> {
            call.onFailure(failure -> log(call, failure));
            transactions.execute(call);
        });
        calls.register("transaction.commit", transactions::commit);
        calls.register("transaction.rollback", transactions::rollBack);
        calls.onDisconnect(client -> {
            transactions.rollBackAllOf(client::equals);
            failover.onDisconnect(order::hasCalls);
        });
    }

    /** Rolls back the open transactions, and waits until the queued writes are durable. The calls must be cancelled. */
    void close(Runnable done) {
        transactions.rollBackAllOf(client -> true);
        database.writer()
                .submit(head -> Change.NOTHING, decided -> engine.loop().execute(done));
    }

    private void execute(Call call) {
        // A cancellation stops a read and an awaited write. Other writes need one outcome, which a retry may ask for.
        AtomicBoolean isCancelled = new AtomicBoolean();
        call.onFailure(failure -> {
            if (!isCancelled.get()) {
                log(call, failure);
            }
        });
        ExecuteOptions how = new ExecuteOptions(call.strictMode(), 0, isCancelled::get, Caller.SDK);
        Supplier<StatementRun> begin = () -> engine.runner().begin(call.text("query"), call.queryArguments(), how);
        boolean isNested = call.flag("isNested"); // an invalid value must fail before the run begins
        boolean isAwaited = call.flag("isAwaited");
        StatementRun run = begin.get();
        switch (run.kind().needs()) {
            case SOURCE -> {
                call.onCancel(() -> isCancelled.set(true));
                order.read(call, finished -> read(call, run, begin, finished));
            }
            case TARGET -> {
                if (transactions.awaitsItself(call)) {
                    fail(call, run, TransactionScope.nestedWrite());
                    return;
                }
                if (isAwaited) {
                    call.onCancel(() -> isCancelled.set(true));
                }
                BooleanSupplier isRejected = transactions.guardNesting(call);
                order.submit(
                        call,
                        Access.WRITE,
                        finished -> new Mutation(call, run, begin, isRejected, isCancelled, finished).submit());
            }
            case SCHEMA, ADVISED_SCHEMA -> {
                if (isNested) {
                    fail(call, run, TransactionScope.nestedWrite());
                } else {
                    order.submit(call, Access.EXCLUSIVE, finished -> changeIndexes(call, run, finished));
                }
            }
            // A parameter is in force at once, so that no later call escapes it, such as the start of sync.
            case SETTINGS -> configure(call, run);
            case PROCEDURES ->
                Offloaded.run(
                        offload,
                        () -> replyOf(call, run, () -> run.call(engine.host().procedures(Caller.SDK))),
                        reply -> Replies.send(call, reply),
                        failure -> fail(call, run, failure));
        }
    }

    /** Logs every failure, because most languages cannot tell whether the application has dropped an error. */
    private void log(Call call, Throwable failure) {
        FailureLine line;
        try {
            line = FailureLine.of(call.text("query"), call.queryArguments(), failure);
        } catch (IbidException malformed) {
            line = FailureLine.of("a malformed call", null, failure);
        }
        failures.log(line);
    }

    private static void fail(Call call, StatementRun run, Throwable failure) {
        run.fail(failure);
        call.fail(failure);
    }

    /** @param again begins the run that follows a salvage; null if this is that run */
    private void read(Call call, StatementRun run, @Nullable Supplier<StatementRun> again, Runnable finished) {
        Supplier<Value> lastPart = () -> {
            try (Execution execution = run.read()) {
                // A host that sets this flag bounds the size of the result by itself.
                Value last = call.flag("isStreamed")
                        ? Replies.stream(call, execution::next)
                        : Replies.stream(call, execution.rest());
                warnings.log(call.text("query"), execution.warnings());
                return last;
            }
        };
        Offloaded.run(
                readers,
                lastPart,
                reply -> {
                    call.reply(reply);
                    finished.run();
                },
                failure -> {
                    run.fail(failure);
                    if (again != null && mayAwaitSalvage(call, failure)) {
                        repeatAfterSalvage(call, failure, () -> read(call, again.get(), null, finished), finished);
                    } else {
                        call.fail(failure);
                        finished.run();
                    }
                });
    }

    /**
     * Returns whether the statement may wait for a salvage. A salvage waits for the client's transaction, and that
     * transaction may wait for the statement, or would overtake it.
     */
    private boolean mayAwaitSalvage(Call call, Throwable failure) {
        return engine.salvageRetry().appliesTo(failure)
                && !call.flag("isNested")
                && !transactions.hasWriting(call.client());
    }

    private void repeatAfterSalvage(Call call, Throwable damage, Runnable repeat, Runnable finished) {
        engine.salvageRetry().afterSalvage(isWhole -> {
            try {
                if (!isWhole) {
                    throw Thrown.again(damage);
                }
                repeat.run();
            } catch (RuntimeException | Error e) {
                call.fail(e);
                finished.run();
            }
        });
    }

    private void configure(Call call, StatementRun run) {
        Value.Struct reply = failover.configure(
                call, database.parameters(), settings -> replyOf(call, run, () -> run.configure(settings)));
        run.finish();
        if (run.kind() == StatementKind.ALTER_SYSTEM) {
            database.parametersChanged();
            onParametersChanged.run();
        }
        Replies.send(call, reply);
    }

    private void changeIndexes(Call call, StatementRun run, Runnable finished) {
        Value.Struct earlier = failover.earlierIndexReply(call);
        if (earlier != null) {
            run.finish();
            Replies.send(call, earlier);
            finished.run();
            return;
        }
        Consumer<Value.Struct> answer = reply -> {
            failover.onIndexReply(call, reply);
            Replies.send(call, reply);
            finished.run();
        };
        Consumer<Throwable> failed = failure -> {
            fail(call, run, failure);
            finished.run();
        };
        Offloaded.run(
                offload,
                () -> new IndexChanges(database, run),
                changes -> changes.apply(
                        (step, done) -> failover.performIndexStep(call, step, database.indexing(), done),
                        () -> Offloaded.run(offload, () -> indexReply(call, run, changes), answer, failed)),
                failed);
    }

    private Value.Struct indexReply(Call call, StatementRun run, IndexChanges changes) {
        try (changes) {
            return replyOf(call, run, () -> changes.result(null));
        }
    }

    /** Ends a run, and returns its result or its failure as a reply. */
    private Value.Struct replyOf(Call call, StatementRun run, Supplier<Result> outcome) {
        try (Result result = outcome.get()) {
            Value.Struct reply = Replies.of(result);
            warnings.log(call.text("query"), result.warnings());
            run.finish();
            return reply;
        } catch (RuntimeException | Error e) {
            run.fail(e);
            return Replies.of(e);
        }
    }

    /** One run of a statement that writes documents. */
    private final class Mutation implements Writes.Outcome {
        private final Call call;
        private final StatementRun run;

        /** Begins the run that follows a salvage. Null if this is that run. */
        private final @Nullable Supplier<StatementRun> again;

        private final BooleanSupplier isRejected;
        private final AtomicBoolean isCancelled;
        private final Runnable finished;

        Mutation(
                Call call,
                StatementRun run,
                @Nullable Supplier<StatementRun> again,
                BooleanSupplier isRejected,
                AtomicBoolean isCancelled,
                Runnable finished) {
            this.call = call;
            this.run = run;
            this.again = again;
            this.isRejected = isRejected;
            this.isCancelled = isCancelled;
            this.finished = finished;
        }

        void submit() {
            writes.submit(call, this::decide, this);
        }

        private Writes.Prepared decide(Head head) {
            if (isRejected.getAsBoolean()) {
                throw TransactionScope.nestedWrite();
            }
            if (isCancelled.get()) {
                throw new IbidException(ErrorCode.QUERY_EXECUTION, "The statement was cancelled before it ran");
            }
            Transaction transaction = head.transaction(database.settings().writing());
            try (Result result = run.runIn(transaction)) {
                Value.Struct reply = Replies.of(result);
                warnings.log(call.text("query"), result.warnings());
                return new Writes.Prepared(transaction.seal(), reply);
            }
        }

        @Override
        public boolean takesOver(Throwable failure) {
            Supplier<StatementRun> next = again;
            if (next == null || !mayAwaitSalvage(call, failure) || !order.tryRunAlone(call.client())) {
                return false;
            }
            run.fail(failure);
            repeatAfterSalvage(
                    call,
                    failure,
                    () -> new Mutation(call, next.get(), null, isRejected, isCancelled, finished).submit(),
                    finished);
            return true;
        }

        @Override
        public void ended(@Nullable Throwable failure) {
            if (failure == null) {
                run.finish();
            } else {
                run.fail(failure);
            }
            finished.run();
        }
    }
}
