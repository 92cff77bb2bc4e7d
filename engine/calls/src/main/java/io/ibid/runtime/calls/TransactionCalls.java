package io.ibid.runtime.calls;

import io.ibid.core.database.Database;
import io.ibid.core.database.Write;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.execution.Result;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Lease;
import io.ibid.runtime.statement.StatementOrder.Access;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of clients, which stay open across calls. A transaction is rolled back when its client disconnects,
 * its lease expires, or its client hangs while another one waits. Its token is random, so that a later engine does not
 * mistake it for one of its own. Loop only.
 */
final class TransactionCalls {
    /** A callback that is idle for this long may be waiting for a call that waits for its transaction. */
    private static final long DEADLOCK_MS = 3_000;

    /**
     * The memory of an open read-only transaction. All such transactions together may take as much memory as the
     * running statements.
     */
    private static final int READER_BYTES = 1_024;

    private sealed interface Phase {}

    private record Reading(TransactionScope scope, TransactionSteps steps, Published snapshot, Runnable unwatch)
            implements Phase {}

    private record Writing(TransactionScope scope, Transaction transaction, LockRequest lock) implements Phase {}

    /** The transaction was rolled back for being idle, and its client does not know that yet. */
    private record Expired() implements Phase {}

    private record Key(String client, long token) {
        static Key of(Call call) {
            return new Key(call.client(), call.integer("transaction"));
        }
    }

    private final Database database;
    private final Env env;
    private final Offload readers;
    private final Executor loop;
    private final StatementRunner runner;
    private final Writes writes;
    private final CallOrder order;
    private final StatementWarnings warnings;
    private final Failover failover;
    private final AttachmentWrites attachments;
    private final Map<Key, Phase> open = new LinkedHashMap<>();

    /** The transactions that wait for the write lock. */
    private final Set<Key> queued = new LinkedHashSet<>();

    TransactionCalls(Engine engine, Writes writes, CallOrder order, StatementWarnings warnings, Failover failover) {
        this.database = engine.database();
        this.env = engine.env();
        this.readers = engine.host().readers();
        this.loop = engine.loop();
        this.runner = engine.runner();
        this.writes = writes;
        this.order = order;
        this.warnings = warnings;
        this.failover = failover;
        this.attachments = new AttachmentWrites(database, loop);
        database.writer().routeContentsTo(attachments);
    }

    /** Replies with the token. A read-write transaction replies once it holds the write lock. */
    void begin(Call call) {
        TransactionOptions options = new TransactionOptions(call.flag("isReadOnly"), call.optionalText("hint"));
        Key key = new Key(call.client(), env.randomness().below(1L << 53));
        if (options.readOnly()) {
            order.afterWrites(call, () -> beginReading(call, key, options.who()));
            return;
        }
        if (awaitsItself(call)) {
            throw TransactionScope.nestedWrite();
        }
        LockRequest request = new LockRequest(call, key, options.who(), guardNesting(call));
        order.submit(call, Access.WRITE, finished -> {
            queued.add(key);
            database.writer().request(request);
            finished.run();
        });
    }

    private void beginReading(Call call, Key key, String who) {
        if (open.size() >= env.memory().of(MemoryUse.STATEMENTS).shareBytes() / READER_BYTES) {
            throw new IbidException(ErrorCode.VALIDATION, open.size() + " transactions are open; end some first");
        }
        Published snapshot = database.published();
        TransactionScope scope = TransactionScope.reading(
                runner, snapshot.source(database.settings().reading()));
        opened(
                call,
                key,
                new Reading(
                        scope,
                        new TransactionSteps(),
                        snapshot,
                        database.transactionWatch().watchReader(who)));
    }

    private void opened(Call call, Key key, Phase phase) {
        open.put(key, phase);
        call.onCancel(() -> rollBack(key));
        call.reply(Value.of(key.token()));
    }

    /**
     * Returns whether this write would deadlock: it would wait for a transaction whose callback blocks until the write
     * has run.
     */
    boolean awaitsItself(Call call) {
        return call.flag("isNested") && call.flag("isAwaited") && lockOf(call.client()) != null;
    }

    /**
     * Records a write that the callback of a transaction has made outside that transaction. The write runs afterwards,
     * unless the callback seems to await it. In that case its call fails.
     *
     * @return a supplier of whether the call has failed. The write must check it before it runs
     */
    BooleanSupplier guardNesting(Call call) {
        LockRequest holder = call.flag("isNested") ? lockOf(call.client()) : null;
        if (holder == null) {
            return () -> false;
        }
        NestedWrite nested = new NestedWrite(call, new AtomicBoolean());
        holder.nested.add(nested);
        holder.onActivity();
        return nested.isRejected()::get;
    }

    private @Nullable LockRequest lockOf(String client) {
        for (Phase phase : open.values()) {
            if (phase instanceof Writing writing && writing.lock().key.client().equals(client)) {
                return writing.lock();
            }
        }
        return null;
    }

    /** Returns whether a read-write transaction of the client is open, or waits for the write lock. */
    boolean hasWriting(String client) {
        return lockOf(client) != null
                || queued.stream().anyMatch(key -> key.client().equals(client));
    }

    void execute(Call call) {
        Phase phase = open.get(Key.of(call));
        if (phase instanceof Reading reading) {
            reading.steps().add(ended -> execute(call, reading.scope(), reading.steps(), ended));
        } else if (phase instanceof Writing writing) {
            writing.lock()
                    .steps
                    .add(ended -> execute(call, writing.scope(), writing.lock().steps, () -> {
                        writing.lock().onActivity();
                        ended.run();
                    }));
        } else {
            throw notOpen(phase);
        }
    }

    private void execute(Call call, TransactionScope scope, TransactionSteps steps, Runnable ended) {
        Supplier<Value.Struct> statement = () -> {
            try (Result result = scope.execute(call.text("query"), call.queryArguments(), ExecuteOptions.STANDARD)) {
                Value.Struct reply = Replies.of(result);
                warnings.log(call.text("query"), result.warnings());
                return reply;
            }
        };
        Offloaded.run(
                scope.isReadOnly() ? readers : env.offload(),
                statement,
                reply -> {
                    Replies.send(call, reply);
                    ended.run();
                },
                failure -> {
                    if (!open.containsKey(Key.of(call))) {
                        steps.onUnobserved(failure);
                    }
                    call.fail(failure);
                    ended.run();
                });
    }

    /**
     * Commits a transaction, unless a statement fails of whose failure the client cannot know yet. A transaction that is
     * not open may have committed in an earlier engine.
     */
    void commit(Call call) {
        Key key = Key.of(call);
        Phase phase = open.get(key);
        Throwable unobserved = Replies.failureOf(call.struct("unobserved"));
        if (phase instanceof Writing writing) {
            open.remove(key);
            writing.lock().steps.onUnobserved(unobserved);
            writing.lock().end(writes.writeOf(call, head -> seal(writing), Writes.Outcome.IGNORED));
        } else if (phase instanceof Reading reading) {
            reading.steps().onUnobserved(unobserved);
            reading.steps().add(ended -> {
                IbidException failure = reading.steps().commitFailure();
                Replies.send(call, failure == null ? Value.Struct.EMPTY : Replies.of(failure));
                ended.run();
            });
            rollBack(key);
        } else {
            rollBack(key);
            writes.submit(
                    call,
                    head -> {
                        throw notOpen(phase);
                    },
                    Writes.Outcome.IGNORED);
        }
    }

    private static Writes.Prepared seal(Writing writing) {
        IbidException failure = writing.lock().steps.commitFailure();
        if (failure != null) {
            throw failure;
        }
        return new Writes.Prepared(writing.transaction().seal(), Value.Struct.EMPTY);
    }

    private IbidException notOpen(@Nullable Phase phase) {
        if (phase instanceof Expired) {
            return Lease.expired();
        }
        return failover.losesTransactions() ? lost() : Lease.ended();
    }

    private static IbidException lost() {
        return new IbidException(
                ErrorCode.STORE_TRANSACTION_TIMEOUT,
                "The transaction was rolled back, because its client or the one that ran the database was closed, suspended or unresponsive. Run it again");
    }

    void rollBack(Call call) {
        rollBack(Key.of(call));
        call.reply(Value.NULL);
    }

    private void rollBack(Key key) {
        Phase phase = open.remove(key);
        if (phase instanceof Reading reading) {
            reading.steps().add(never -> {
                reading.unwatch().run();
                reading.snapshot().close();
            });
        } else if (phase instanceof Writing writing) {
            writing.lock().end(writes.empty());
        }
    }

    void rollBackAllOf(Predicate<String> clients) {
        for (Key key : List.copyOf(open.keySet())) {
            if (clients.test(key.client())) {
                rollBack(key);
            }
        }
    }

    private record NestedWrite(Call call, AtomicBoolean isRejected) {}

    /** Waits for the write lock, and holds it until another write ends the transaction. */
    private final class LockRequest implements Write {
        private final Call call;
        private final Key key;
        private final String who;
        private final BooleanSupplier isRejected;
        private final Lease lease = new Lease(env.clock()::nanoTime);
        private final TransactionSteps steps = new TransactionSteps();
        private final List<NestedWrite> nested = new ArrayList<>();
        private Timers.Timer idleTimer = () -> {};
        private Timers.Timer pingTimer = () -> {};

        LockRequest(Call call, Key key, String who, BooleanSupplier isRejected) {
            this.call = call;
            this.key = key;
            this.who = who;
            this.isRejected = isRejected;
        }

        @Override
        public void granted() {
            loop.execute(() -> {
                queued.remove(key);
                if (isRejected.getAsBoolean()) {
                    database.writer().release();
                } else if (hangsWhileOthersWait()) {
                    call.fail(lost());
                    database.writer().release();
                } else {
                    begin();
                }
            });
        }

        private void begin() {
            Transaction transaction =
                    database.store().head().transaction(database.settings().writing());
            attachments.onBegin(transaction, steps);
            lease.start();
            pingTimer = env.timers().after(Failover.PING_INTERVAL_MS, this::checkClient);
            onActivity();
            opened(call, key, new Writing(TransactionScope.writing(runner, transaction, lease), transaction, this));
        }

        private void checkClient() {
            failover.ping(key.client());
            pingTimer = env.timers().after(Failover.PING_INTERVAL_MS, this::checkClient);
            if (hangsWhileOthersWait()) {
                rollBack(key);
            }
        }

        private boolean hangsWhileOthersWait() {
            String client = key.client();
            return failover.isUnresponsive(client)
                    && (order.hasCallsOfOthers(client)
                            || queued.stream().anyMatch(next -> !next.client().equals(client)));
        }

        void onActivity() {
            idleTimer.cancel();
            idleTimer = env.timers().after(DEADLOCK_MS, this::breakDeadlock);
        }

        /**
         * Fails the nested writes of an idle callback. A client cannot recognize every call of the callback, so all of
         * its reads stop waiting too. Its other writes wait for the lease.
         */
        private void breakDeadlock() {
            if (!steps.isBusy()) {
                for (NestedWrite write : nested) {
                    write.isRejected().set(true);
                    write.call().fail(TransactionScope.nestedWrite());
                }
                nested.clear();
                order.releaseReads(key.client());
            }
            onActivity();
        }

        /** Performs the last write once the earlier statements have run, and releases the lock. */
        void end(StatementWrite write) {
            steps.add(never -> {
                cancelTimers();
                write.performAndRelease(attachments::onEnd);
            });
        }

        private void cancelTimers() {
            idleTimer.cancel();
            pingTimer.cancel();
        }

        @Override
        public boolean expire(long idleMs) {
            if (steps.isBusy() || !lease.expire(idleMs)) {
                return false;
            }
            open.put(key, new Expired());
            cancelTimers();
            writes.empty().performHere();
            attachments.onEnd();
            return true;
        }

        @Override
        public String who() {
            return who;
        }

        @Override
        public Decision decision() {
            return head -> Change.NOTHING;
        }

        @Override
        public boolean isShared() {
            return false;
        }

        @Override
        public void done(Decided decided) {
            if (decided instanceof Decided.Failed failed) {
                call.fail(failed.cause());
            }
        }
    }
}
