package io.ibid.web.store;

import io.ibid.core.database.Database;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.web.engine.Loop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the contents of attachments without waiting for a page's transaction, whose callback may be waiting for them.
 * Each write queues for the lock as usual. If a transaction holds the lock first, the write overtakes that, and leaves
 * an empty write in the queue.
 */
final class ContentWrites implements Writer {
    private final Database database;
    private final Loop loop;
    private final Queue<Queued> waiting = new ArrayDeque<>();

    /** The state that the open transaction reads. Null if there is none. */
    private @Nullable Published transactionBase;

    ContentWrites(Database database, Loop loop) {
        this.database = database;
        this.loop = loop;
    }

    @Override
    public void submit(Decision decision, Consumer<Decided> done) {
        new Queued(decision, done).enqueue();
        loop.execute(this::overtakeTransaction);
    }

    void onBegin(Transaction transaction) {
        transactionBase = database.store().written().acquire();
        // The source is made on first use, from the head of that moment.
        transaction.source();
        loop.execute(this::overtakeTransaction);
    }

    void onEnd() {
        if (transactionBase == null) {
            throw new AssertionError("a transaction has ended that had not begun");
        }
        transactionBase.close();
        transactionBase = null;
    }

    private void overtakeTransaction() {
        while (transactionBase != null && !waiting.isEmpty()) {
            waiting.remove().overtake();
        }
    }

    private final class Queued {
        private Decision decision;
        private Consumer<Decided> done;

        Queued(Decision decision, Consumer<Decided> done) {
            this.decision = decision;
            this.done = done;
        }

        void enqueue() {
            waiting.add(this);
            Decision underLock = head -> {
                waiting.remove(this);
                return decision.decide(head);
            };
            database.writer().submit(underLock, decided -> {
                waiting.remove(this); // a read-only database rejects a write without deciding it
                done.accept(decided);
            });
        }

        void overtake() {
            database.writer().overtake(decision, done);
            decision = head -> Change.NOTHING;
            done = decided -> {};
        }
    }
}
