package io.ibid.core.database;

import io.ibid.core.env.Offload;
import io.ibid.core.error.HeapWait;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.UnconfirmedWriteException;
import io.ibid.core.store.read.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes written changes durable and then visible, in commit order: written, fsynced, published.
 *
 * <p>Group commit: everything that is written during one fsync waits together for the next, so the number of fsyncs
 * adapts to the disk and not to the writers. Nothing is revealed before it is durable: neither an outcome to its
 * writer, nor a snapshot to an observer or a session.
 *
 * <p>When an fsync fails, its writers learn that their writes are unconfirmed. The store has moved on and cannot take
 * them back, so they stay in the pipeline, and are published once the storage has recovered and made them durable. Loop
 * only.
 */
final class CommitPipeline {

    /** Makes durable changes visible. */
    interface Publisher {
        /**
         * Called when a commit enters the pipeline. It is not durable yet, so only {@link PrematurePublisher} acts on
         * it.
         */
        default void written(Commit commit) {}

        void publish(Commit commit);

        /** Publishes a state that has changed without a commit. */
        void publish(Published state);
    }

    private record Entry(@Nullable Commit commit, @Nullable Published state, Decided decided, Consumer<Decided> done) {
        Entry withoutOwner() {
            return new Entry(commit, state, decided, outcome -> {});
        }
    }

    /**
     * Idle and Fsyncing alternate. Failed lasts until a salvage, and follows a failure from which the storage does not
     * recover.
     */
    private sealed interface Phase {
        Phase IDLE = new Idle();

        record Idle() implements Phase {}

        record Fsyncing(List<Entry> group) implements Phase {}

        record Failed(Throwable cause) implements Phase {}
    }

    private static final int FSYNC_ATTEMPTS = 3;

    private final Storage storage;
    private final Offload fsyncs;
    private final Publisher publisher;
    private final Consumer<OutOfMemoryError> onFullHeap;
    private final Consumer<Throwable> onFailure;
    private Phase phase = Phase.IDLE;
    /** The entries for the next fsync. Empty unless an fsync is in flight, or the last one has failed. */
    private List<Entry> nextGroup = new ArrayList<>();

    /**
     * @param onFullHeap called when a full heap has aborted the callback of a write
     * @param onFailure called when an fsync fails, after which it is unknown what the disk holds
     */
    CommitPipeline(
            Storage storage,
            Offload fsyncs,
            Publisher publisher,
            Consumer<OutOfMemoryError> onFullHeap,
            Consumer<Throwable> onFailure) {
        this.storage = storage;
        this.fsyncs = fsyncs;
        this.publisher = publisher;
        this.onFullHeap = onFullHeap;
        this.onFailure = onFailure;
    }

    /** Adds a written commit, and calls {@code done} once it is durable and published. */
    void written(Commit commit, Consumer<Decided> done) {
        publisher.written(commit);
        enqueueCommit(commit, done);
    }

    @RetriedOnFullHeap
    private void enqueueCommit(Commit commit, Consumer<Decided> done) {
        enqueue(new Entry(commit, null, new Decided.Committed(commit), done));
    }

    /** Adds a state that has changed without a commit. The pipeline closes the snapshot. */
    @RetriedOnFullHeap
    void changed(Published state, Consumer<Decided> done) {
        enqueue(new Entry(null, state, new Decided.NothingToDo(state.commitId()), done));
    }

    /**
     * Adds a write that made no commit. It was decided against earlier writes, so {@code done} waits until those are
     * durable.
     */
    @RetriedOnFullHeap
    void after(long headCommit, boolean wroteBatch, Consumer<Decided> done) {
        Entry entry = new Entry(null, null, new Decided.NothingToDo(headCommit), done);
        if (phase instanceof Phase.Idle && nextGroup.isEmpty() && !wroteBatch) {
            report(done, entry.decided);
        } else {
            enqueue(entry);
        }
    }

    /** Has no effect if the heap is full. */
    private void enqueue(Entry entry) {
        if (phase instanceof Phase.Failed(Throwable cause)) {
            finish(entry, new Decided.Failed(cause));
            return;
        }
        nextGroup.add(entry);
        if (phase instanceof Phase.Idle) {
            startFsync(nextGroup);
        }
    }

    @RetriedOnFullHeap
    private void startFsync(List<Entry> group) {
        phase = new Phase.Fsyncing(group);
        nextGroup = new ArrayList<>();
        fsyncs.run(this::fsync, this::onFsynced);
    }

    /** Runs off the loop. A full heap says nothing about the disk, so it need not leave the writes unconfirmed. */
    private void fsync() {
        for (int attempt = 1; attempt < FSYNC_ATTEMPTS; attempt++) {
            try {
                storage.sync();
                return;
            } catch (OutOfMemoryError full) {
                HeapWait.after(full);
            } catch (HeapFullException full) {
                HeapWait.after(full.error());
            }
        }
        storage.sync();
    }

    private void onFsynced(@Nullable Throwable failure) {
        if (!(phase instanceof Phase.Fsyncing(List<Entry> group))) {
            throw new AssertionError("an fsync completed in the phase " + phase);
        }
        if (failure != null) {
            onFailure.accept(failure);
            if (ReadOnlyMode.mayRecoverFrom(failure)) {
                keepUnconfirmed(group, nextGroup, failure);
            } else {
                // A caller may repeat a write that has met a damaged file, but these may have taken effect.
                Throwable cause =
                        failure instanceof DamagedFileException ? new UnconfirmedWriteException(failure) : failure;
                phase = new Phase.Failed(cause);
                failWaiting(group, cause);
            }
            return;
        }
        // The next group goes to the disk before the loop spends time on publishing this one.
        if (nextGroup.isEmpty()) {
            phase = Phase.IDLE;
        } else {
            startFsync(nextGroup);
        }
        for (int i = 0; i < group.size(); i++) { // an iterator would need memory
            Entry entry = group.get(i);
            int unfinished = i;
            try {
                publish(entry);
                unfinished++;
                finish(entry, entry.decided);
            } catch (RuntimeException | AssertionError broken) {
                abandon(group.subList(unfinished, group.size()), broken);
                throw broken;
            }
        }
    }

    /** The host stops the database, so no later task would answer these writers. None of them may hide the cause. */
    private void abandon(List<Entry> waiting, Throwable cause) {
        Decided unconfirmed = new Decided.Failed(new UnconfirmedWriteException(cause));
        for (Entry entry : waiting) {
            try {
                finish(entry, unconfirmed);
            } catch (RuntimeException | AssertionError further) {
                cause.addSuppressed(further);
            }
        }
    }

    private void publish(Entry entry) {
        if (entry.commit != null) {
            publisher.publish(entry.commit);
        }
        if (entry.state != null) {
            publisher.publish(entry.state);
        }
    }

    @RetriedOnFullHeap
    private void keepUnconfirmed(List<Entry> failed, List<Entry> waiting, Throwable failure) {
        List<Entry> group = new ArrayList<>(failed);
        group.addAll(waiting);
        phase = Phase.IDLE;
        nextGroup = new ArrayList<>(group.stream().map(Entry::withoutOwner).toList());
        Decided unconfirmed = new Decided.Failed(new UnconfirmedWriteException(failure));
        group.forEach(entry -> report(entry.done, unconfirmed));
    }

    /**
     * Ends any failure, after a salvage has reopened the storage. Each unconfirmed entry is either in the state that
     * the salvage has published, or lost.
     */
    void restart() {
        if (phase instanceof Phase.Fsyncing) {
            throw new AssertionError("the storage was salvaged during an fsync");
        }
        phase = Phase.IDLE;
        List<Entry> unconfirmed = nextGroup;
        nextGroup = new ArrayList<>();
        unconfirmed.forEach(entry -> finish(entry, entry.decided));
    }

    /**
     * Fails the entries whose fsync has not reported back, which releases their snapshots. The loop has ended, so it
     * never will.
     */
    void close(Throwable cause) {
        List<Entry> inFlight = phase instanceof Phase.Fsyncing(List<Entry> group) ? group : new ArrayList<>();
        phase = new Phase.Failed(cause);
        failWaiting(inFlight, cause);
    }

    private void failWaiting(List<Entry> group, Throwable cause) {
        group.addAll(nextGroup);
        nextGroup.clear();
        group.forEach(entry -> finish(entry, new Decided.Failed(cause)));
    }

    /** Calls the owner of a write. A full heap in that call does not keep later writes from their outcomes. */
    void report(Consumer<Decided> done, Decided decided) {
        try {
            done.accept(decided);
        } catch (OutOfMemoryError full) {
            onFullHeap.accept(full);
        }
    }

    private void finish(Entry entry, Decided decided) {
        try {
            report(entry.done, decided);
        } finally {
            if (entry.commit != null) {
                entry.commit.close();
            }
            if (entry.state != null) {
                entry.state.close();
            }
        }
    }
}
