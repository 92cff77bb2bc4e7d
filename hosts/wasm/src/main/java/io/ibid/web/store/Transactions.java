package io.ibid.web.store;

import io.ibid.core.database.Database;
import io.ibid.core.database.Write;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.execution.Result;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Lease;
import io.ibid.runtime.statement.StatementRunner;
import io.ibid.runtime.statement.StatementWarnings;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.web.engine.Call;
import io.ibid.web.engine.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of pages, which stay open across messages. One is rolled back when its client disconnects, its lease
 * expires, or its page hangs while another waits. It dies with its leader. Its token is random, so that no other leader
 * takes it for one of its own.
 */
final class Transactions {
    /** A callback that is idle for this long may be waiting for a call that waits for its transaction. */
    static final long DEADLOCK_MS = 3_000;

    private sealed interface Phase {}

    private record Reading(TransactionScope scope, Published snapshot, Runnable unwatch) implements Phase {}

    private record Writing(TransactionScope scope, Transaction transaction, LockRequest lock) implements Phase {}

    /** Rolled back for being idle, which its page has yet to learn. */
    private record Expired() implements Phase {}

    private record Key(String client, long token) {
        static Key of(Call call) {
            return new Key(call.client(), call.integer("transaction"));
        }
    }

    private final Database database;
    private final Loop loop;
    private final StatementRunner runner;
    private final Writes writes;
    private final CallOrder order;
    private final StatementWarnings warnings;
    private final ContentWrites contents;
    private final PagePings pings;
    private final Map<Key, Phase> open = new HashMap<>();

    /** The transactions that wait for the write lock. */
    private final Set<Key> queued = new LinkedHashSet<>();

    Transactions(
            StatementRunner runner,
            Loop loop,
            Writes writes,
            CallOrder order,
            StatementWarnings warnings,
            PagePings pings) {
        this.database = runner.database();
        this.loop = loop;
        this.runner = runner;
        this.writes = writes;
        this.order = order;
        this.warnings = warnings;
        this.pings = pings;
        this.contents = new ContentWrites(database, loop);
        database.writer().routeContentsTo(contents);
    }

    /** Replies with the token, for a read-write transaction once it holds the write lock. */
    void begin(Call call) {
        TransactionOptions options = new TransactionOptions(
                call.flag("isReadOnly"), call.arguments().get("hint") instanceof Value.Text hint ? hint.value() : null);
        Key key = new Key(call.client(), loop.below(1L << 53));
        if (options.readOnly()) {
            order.read(call, () -> beginReading(call, key, options.who()));
            return;
        }
        LockRequest request = new LockRequest(call, key, options.who(), guardNesting(call));
        order.submit(call, CallOrder.Access.WRITE, finished -> {
            queued.add(key);
            database.writer().request(request);
            finished.run();
        });
    }

    private void beginReading(Call call, Key key, String who) {
        Published snapshot = database.published();
        TransactionScope scope = TransactionScope.reading(
                runner, snapshot.source(database.settings().reading()));
        opened(
                call,
                key,
                new Reading(scope, snapshot, database.transactionWatch().watchReader(who)));
    }

    private void opened(Call call, Key key, Phase phase) {
        open.put(key, phase);
        call.onCancel(() -> rollBack(key));
        call.reply(Value.of(key.token()));
    }

    /**
     * Notes a write that the callback of a transaction has made beside it. The write runs after the transaction, unless
     * the callback seems to await it: then the call fails.
     *
     * @return whether the call has failed, to be asked before it runs
     */
    BooleanSupplier guardNesting(Call call) {
        if (call.flag("isNested")) {
            for (Phase phase : open.values()) {
                if (phase instanceof Writing writing
                        && writing.lock().key.client().equals(call.client())) {
                    NestedWrite nested = new NestedWrite(call);
                    writing.lock().nested.add(nested);
                    writing.lock().onActivity();
                    return () -> nested.isRejected;
                }
            }
        }
        return () -> false;
    }

    /** Returns whether a read-write transaction of the client is open, or waits for the write lock. */
    boolean hasWriting(String client) {
        return queued.stream().anyMatch(key -> key.client().equals(client))
                || open.entrySet().stream()
                        .anyMatch(
                                entry -> entry.getKey().client().equals(client) && entry.getValue() instanceof Writing);
    }

    void execute(Call call) {
        Phase phase = open.get(Key.of(call));
        if (phase instanceof Reading reading) {
            execute(call, reading.scope());
        } else if (phase instanceof Writing writing) {
            try {
                execute(call, writing.scope());
            } finally {
                writing.lock().onActivity();
            }
        } else {
            throw rolledBack(phase);
        }
    }

    private void execute(Call call, TransactionScope scope) {
        try (Result result = scope.execute(call.text("query"), Arguments.of(call), ExecuteOptions.STANDARD)) {
            Value.Struct reply = Replies.of(result);
            warnings.tell(call.text("query"), result.warnings());
            Replies.send(call, reply);
        }
    }

    /**
     * Commits a read-write transaction. One that is not open may have committed at the last leader, which its receipt
     * shows.
     */
    void commit(Call call) {
        Key key = Key.of(call);
        Phase phase = open.get(key);
        if (phase instanceof Writing writing) {
            LoopWrite write = writes.writeOf(
                    call, head -> new Writes.Prepared(writing.transaction().seal(), Value.Struct.EMPTY), failure -> {});
            open.remove(key);
            writing.lock().end(write);
            database.writer().release();
        } else {
            rollBack(key);
            writes.submit(
                    call,
                    head -> {
                        throw rolledBack(phase);
                    },
                    failure -> {});
        }
    }

    private static IbidException rolledBack(@Nullable Phase phase) {
        return phase instanceof Expired
                ? Lease.expired()
                : new IbidException(
                        ErrorCode.STORE_TRANSACTION_TIMEOUT,
                        "The transaction was rolled back, because this tab or the one that ran the database was closed, suspended or unresponsive. Run it again");
    }

    void rollBack(Call call) {
        rollBack(Key.of(call));
        call.reply(Value.NULL);
    }

    private void rollBack(Key key) {
        Phase phase = open.remove(key);
        if (phase instanceof Reading reading) {
            reading.unwatch().run();
            reading.snapshot().close();
        } else if (phase instanceof Writing writing) {
            writing.lock().discard();
            database.writer().release();
        }
    }

    void rollBackAllOf(Predicate<String> clients) {
        for (Key key : List.copyOf(open.keySet())) {
            if (clients.test(key.client())) {
                rollBack(key);
            }
        }
    }

    private static final class NestedWrite {
        private final Call call;
        private boolean isRejected;

        NestedWrite(Call call) {
            this.call = call;
        }
    }

    /** Waits for the write lock, and holds it until another write ends the transaction. */
    private final class LockRequest implements Write {
        private final Call call;
        private final Key key;
        private final String who;
        private final BooleanSupplier isRejected;
        private final Lease lease = new Lease(loop::nanoTime);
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
                    return;
                }
                if (hangsWhileOthersWait()) {
                    call.fail(rolledBack(null));
                    database.writer().release();
                    return;
                }
                Transaction transaction =
                        database.store().head().transaction(database.settings().writing());
                contents.onBegin(transaction);
                lease.start();
                pingTimer = loop.after(PagePings.INTERVAL_MS, this::checkPage);
                onActivity();
                opened(call, key, new Writing(TransactionScope.writing(runner, transaction, lease), transaction, this));
            });
        }

        private void checkPage() {
            pings.ping(key.client());
            if (hangsWhileOthersWait()) {
                rollBack(key);
            } else {
                pingTimer = loop.after(PagePings.INTERVAL_MS, this::checkPage);
            }
        }

        private boolean hangsWhileOthersWait() {
            String client = key.client();
            return pings.hangs(client)
                    && (order.hasCallsOfOthers(client)
                            || queued.stream().anyMatch(next -> !next.client().equals(client)));
        }

        void onActivity() {
            idleTimer.cancel();
            idleTimer = loop.after(DEADLOCK_MS, this::breakDeadlock);
        }

        /**
         * A page cannot recognize every call of the callback, so all of its reads stop waiting. Its other writes wait
         * for the lease.
         */
        private void breakDeadlock() {
            for (NestedWrite write : nested) {
                write.isRejected = true;
                write.call.fail(TransactionScope.nestedWrite());
            }
            nested.clear();
            order.releaseReads(key.client());
            onActivity();
        }

        void end(LoopWrite write) {
            idleTimer.cancel();
            pingTimer.cancel();
            write.perform();
            contents.onEnd();
        }

        /** An empty write frees the transaction's memory and spill table. */
        void discard() {
            end(new LoopWrite(database.writer(), loop, decision(), () -> {}, decided -> {}));
        }

        @Override
        public boolean expire(long idleMs) {
            if (!lease.expire(idleMs)) {
                return false;
            }
            open.put(key, new Expired());
            discard();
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
