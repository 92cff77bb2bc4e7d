package io.ibid.runtime.calls;

import io.ibid.core.database.Database;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores attachments without waiting for a client's transaction, whose callback may be waiting for them. Each write
 * queues for the lock as usual. If a transaction holds the lock first, the write overtakes that transaction, and leaves
 * an empty write in the queue. Loop only.
 */
final class AttachmentWrites implements Writer {
    /** @param base the state that the transaction reads */
    private record OpenTransaction(Published base, TransactionSteps steps) {}

    private final Database database;
    private final Executor loop;
    private final Queue<Queued> waiting = new ArrayDeque<>();
    private @Nullable OpenTransaction open;

    AttachmentWrites(Database database, Executor loop) {
        this.database = database;
        this.loop = loop;
    }

    @Override
    public void submit(Decision decision, Consumer<Decided> done) {
        new Queued(decision, done).enqueue();
        loop.execute(this::overtakeTransaction);
    }

    void onBegin(Transaction transaction, TransactionSteps steps) {
        open = new OpenTransaction(database.store().written().acquire(), steps);
        // The source is created on first use from the current head, so this call fixes the state that it reads.
        transaction.source();
        loop.execute(this::overtakeTransaction);
    }

    void onEnd() {
        if (open == null) {
            throw new AssertionError("a transaction has ended that had not begun");
        }
        open.base().close();
        open = null;
    }

    private void overtakeTransaction() {
        if (open != null && !waiting.isEmpty()) {
            open.steps().add(ended -> {
                while (!waiting.isEmpty()) {
                    waiting.remove().overtake();
                }
                ended.run();
            });
        }
    }

    /** A write in the queue of the lock. The write lock guards its two flags. */
    private final class Queued {
        private final Decision decision;
        private final Consumer<Decided> done;
        private boolean isDecided;
        private boolean hasOvertaken;

        Queued(Decision decision, Consumer<Decided> done) {
            this.decision = decision;
            this.done = done;
        }

        void enqueue() {
            waiting.add(this);
            database.writer().submit(this::decideOnce, decided -> {
                waiting.remove(this);
                if (!hasOvertaken) {
                    done.accept(decided);
                }
            });
        }

        private Proposal decideOnce(Head head) {
            isDecided = true;
            return hasOvertaken ? Change.NOTHING : decision.decide(head);
        }

        void overtake() {
            if (!isDecided) {
                hasOvertaken = true;
                database.writer().overtake(decision, done);
            }
        }
    }
}
