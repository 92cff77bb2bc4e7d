package io.ibid.web.store;

import io.ibid.core.database.Database;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.Rights;
import io.ibid.runtime.statement.StatementRun;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Calls;
import io.ibid.web.engine.Loop;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The calls of {@code ditto.store}. Runs single statements, and passes transactions and observers on. */
public final class StoreCalls {
    private final Database database;
    private final Loop loop;
    private final StatementRunner runner;
    private final StatementWarnings warnings = new StatementWarnings();
    private final PagePings pings = new PagePings();
    private final CallOrder order;
    private final SalvageRetries retries;
    private final Writes writes;
    private final SharedSettings settings;
    private final Transactions transactions;
    private final Observers observers;

    public StoreCalls(Database database, Loop loop) {
        this.database = database;
        this.loop = loop;
        // An app does not choose whether its browser has OPFS, so the same statements work without it.
        Rights rights = new Rights(false, false);
        this.runner = new StatementRunner(database, rights, (text, preparation) -> preparation.get(), null);
        this.order = new CallOrder(loop);

        this.writes = new Writes(database, loop);
        this.settings = new SharedSettings(database, loop);
        this.transactions = new Transactions(runner, loop, writes, order, warnings, pings);
        this.retries = new SalvageRetries(database.damageWatch(), loop, order, transactions);
        this.observers = new Observers(runner, loop, order, warnings);
    }

    public void register(Calls calls) {
        calls.register("store.execute", this::execute);
        calls.register("store.settle", writes::settle);
        calls.register("store.settings", settings::watch);
        calls.register("store.observe", observers::observe);
        calls.register("store.next", observers::next);
        calls.register("transaction.begin", transactions::begin);
        calls.register("transaction.execute", transactions::execute);
        calls.register("transaction.commit", transactions::commit);
        calls.register("transaction.rollback", transactions::rollBack);
        calls.register("page.pings", pings::watch);
        calls.register("page.pong", pings::onPong);
        calls.onDisconnect(client -> {
            transactions.rollBackAllOf(client::equals);
            writes.receipts().trim(order::hasCalls);
        });
    }

    /** For the engine's own statements. */
    public StatementRunner runner() {
        return runner;
    }

    /**
     * Rolls back the open transactions, and waits until the queued writes are durable. The calls must have been
     * cancelled.
     */
    public void close(Runnable done) {
        transactions.rollBackAllOf(client -> true);
        database.writer().submit(head -> Change.NOTHING, decided -> loop.execute(done));
    }

    private void execute(Call call) {
        StatementRun run = begin(call);
        switch (run.kind().needs()) {
            case SOURCE -> order.read(call, () -> select(call, run));
            case TARGET -> mutate(call, run);
            case SCHEMA, ADVISED_SCHEMA -> changeIndexes(call, run);
            // A parameter is in force at once, so that no later call escapes it, such as the start of sync.
            case SETTINGS -> configure(call, run);
            case PROCEDURES -> answer(call, run, () -> run.finish(run.call(StoreCalls::refuseSupportBundle), 0));
        }
    }

    private StatementRun begin(Call call) {
        return runner.begin(call.text("query"), Arguments.of(call), ExecuteOptions.STANDARD);
    }

    private void select(Call call, StatementRun run) {
        answer(
                call,
                run,
                () -> run.read(() -> {}),
                failure -> retries.schedule(call, failure, ended -> {
                    StatementRun again = begin(call);
                    answer(call, again, () -> again.read(() -> {}));
                    ended.run();
                }));
    }

    public static Value.Struct refuseSupportBundle(Value.Struct metadata) {
        throw new IbidException(ErrorCode.QUERY_UNSUPPORTED, "The JavaScript SDK makes no support bundles");
    }

    private void answer(Call call, StatementRun run, Supplier<Execution> execute) {
        answer(call, run, execute, failure -> false);
    }

    private void answer(Call call, StatementRun run, Supplier<Execution> execute, Predicate<Throwable> isRepeated) {
        try (Execution execution = execute.get()) {
            List<ResultRow> rows = execution.rest();
            warnings.tell(call.text("query"), execution.warnings());
            call.reply(Replies.stream(call, rows));
        } catch (RuntimeException | Error e) {
            run.fail(e);
            if (!isRepeated.test(e)) {
                call.fail(e);
            }
        }
    }

    /**
     * The receipt of a change has a copy of the settings, because the retry may reach a leader to which no page has
     * brought them.
     */
    private void configure(Call call, StatementRun run) {
        Value.Struct earlier = call.flag("isRetry") ? writes.receipts().find(call) : null;
        if (earlier != null && earlier.get("settings") instanceof Value.Binary copy) {
            settings.merge(copy);
            run.finish();
            Replies.send(call, earlier);
            return;
        }
        Value before = settings.copy();
        Value.Struct reply = replyOf(call, run, () -> run.configure(settings));
        Value after = settings.copy();
        if (after.equals(before)) {
            Replies.send(call, reply);
        } else {
            writes.answer(call, reply.with("settings", after));
        }
    }

    private void mutate(Call call, StatementRun run) {
        BooleanSupplier isRejected = transactions.guardNesting(call);
        Predicate<Throwable> isRepeated = failure ->
                retries.schedule(call, failure, ended -> write(call, begin(call), isRejected, again -> false, ended));
        order.submit(call, CallOrder.Access.WRITE, finished -> write(call, run, isRejected, isRepeated, finished));
    }

    private void write(
            Call call,
            StatementRun run,
            BooleanSupplier isRejected,
            Predicate<Throwable> isRepeated,
            Runnable finished) {
        Function<Head, Writes.Prepared> decide = head -> {
            if (isRejected.getAsBoolean()) {
                throw TransactionScope.nestedWrite();
            }
            Transaction transaction = head.transaction(database.settings().writing());
            try (Result result = run.runIn(transaction)) {
                Value.Struct reply = Replies.of(result);
                warnings.tell(call.text("query"), result.warnings());
                return new Writes.Prepared(transaction.seal(), reply);
            }
        };
        writes.submit(call, decide, isRepeated, failure -> {
            if (failure == null) {
                run.finish();
            } else {
                run.fail(failure);
            }
            finished.run();
        });
    }

    private void changeIndexes(Call call, StatementRun run) {
        if (call.flag("isNested")) {
            answer(call, run, () -> {
                throw TransactionScope.nestedWrite();
            });
            return;
        }
        order.submit(call, CallOrder.Access.EXCLUSIVE, finished -> {
            Value.Struct earlier = writes.receipts().find(call);
            if (earlier != null && !IndexChanges.isIntent(earlier)) {
                run.finish();
                Replies.send(call, earlier);
                finished.run();
                return;
            }
            try {
                new IndexChanges(database, writes, call).run(run, result -> {
                    writes.answer(call, replyOf(call, run, result));
                    finished.run();
                });
            } catch (RuntimeException | Error e) {
                run.fail(e);
                throw e;
            }
        });
    }

    private Value.Struct replyOf(Call call, StatementRun run, Supplier<Result> outcome) {
        try (Result result = outcome.get()) {
            Value.Struct reply = Replies.of(result);
            warnings.tell(call.text("query"), result.warnings());
            run.finish();
            return reply;
        } catch (RuntimeException | Error e) {
            run.fail(e);
            return Replies.of(e);
        }
    }
}
