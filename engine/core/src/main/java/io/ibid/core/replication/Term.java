package io.ibid.core.replication;

import static io.ibid.core.threshold.StoreThreshold.LOG_STALL_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Overlay;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One term of a leader: the storage of its database, with non-blocking methods. A batch goes to the log and into an
 * {@link Overlay}, and reaches the replica's store only when it is read back. The store therefore never holds a batch
 * that the log has rejected, and a leader that is deposed or killed has nothing to undo.
 */
public final class Term {

    /**
     * The overlay has two generations, so that it shrinks by dropping the older one and not key by key.
     *
     * @param sequence once the store has the entries below this number, it has all batches of this generation
     */
    private record Generation(Overlay batches, long sequence) {
        static final Generation EMPTY = new Generation(Overlay.EMPTY, 0);
    }

    /** @param store the replica's store before it received anything of a later term */
    private record End(String reason, Snapshot store) {}

    private final long number;
    private final long claim;
    private final Storage store;
    private final Proposals proposals;
    private Generation older = Generation.EMPTY;
    private Generation newer = Generation.EMPTY;
    private @Nullable End end;

    Term(LogPosition claimed, Storage store, Proposals proposals) {
        this.number = claimed.term();
        this.claim = claimed.claim();
        this.store = store;
        this.proposals = proposals;
    }

    /** Returns the offset of the term's CLAIM. */
    public long number() {
        return number;
    }

    /** See {@link Storage#sizeBytes}. Thread-safe. */
    public long sizeBytes() {
        return store.sizeBytes();
    }

    /** See {@link Storage#erase}. This concerns only this replica's files. Thread-safe. */
    public void erase(List<byte[]> keyPrefixes) {
        store.erase(keyPrefixes);
    }

    /** Returns a snapshot of all writes so far, confirmed or not. */
    public Snapshot snapshot() {
        Snapshot below = end == null
                ? older.batches().over(store.snapshot())
                : older.batches().overShared(end.store());
        return newer.batches().over(below);
    }

    /** Whether {@link #write} may be called, because it either has capacity or will fail at once. */
    public boolean acceptsWrite() {
        return end != null || proposals.hasCapacity();
    }

    /**
     * @throws IbidException {@code cluster/unavailable} if the term has ended; {@code cluster/outcome-unknown} if a
     *     full heap has ended it during this write
     * @throws OutOfMemoryError only if the write has had no effect
     */
    public void write(Batch batch) {
        checkLeading();
        if (!batch.isEmpty()) {
            Overlay batches = newer.batches().with(batch);
            try {
                proposals.add(batch);
            } catch (OutOfMemoryError full) {
                throw outcomeUnknown();
            }
            setNewer(batches);
        }
    }

    @RetriedOnFullHeap
    private void setNewer(Overlay batches) {
        newer = new Generation(batches, proposals.coveringAll());
    }

    /** Sends the batches written so far, and returns the ticket for {@link #isDurable}. */
    public long flush() {
        return end == null ? proposals.flush() : proposals.coveringAll();
    }

    /**
     * Whether the log has every batch that was written before the flush.
     *
     * @throws IbidException {@code cluster/outcome-unknown} if the term has ended without learning the outcome
     */
    public boolean isDurable(long ticket) {
        if (proposals.confirmed() >= ticket) {
            return true;
        }
        if (end != null) {
            throw outcomeUnknown();
        }
        return false;
    }

    @RetriedOnFullHeap
    private IbidException outcomeUnknown() {
        return new IbidException(
                ErrorCode.CLUSTER_OUTCOME_UNKNOWN,
                "the outcome of the write is unknown, it may or may not have been stored: " + endReason());
    }

    /** Returns the sequence number of the next entry, for {@link #passesBarrier}. */
    public long mark() {
        return proposals.nextSequence();
    }

    /**
     * Whether the log has confirmed an entry that was sent after the mark was taken, which proves that this was still
     * the latest term then. Requests such an entry if there is none.
     *
     * @throws IbidException {@code cluster/unavailable} if the term has ended without that proof
     */
    public boolean passesBarrier(long mark) {
        if (proposals.confirmed() > mark) {
            return true;
        }
        checkLeading();
        proposals.request(mark);
        return false;
    }

    /** @throws IbidException {@code cluster/unavailable} if a new write would probably end with an unknown outcome */
    public void checkAvailable() {
        checkLeading();
        if (isStalled()) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE,
                    "the database is unavailable: its log has confirmed nothing for " + proposals.silenceMs() + " ms");
        }
    }

    public boolean isStalled() {
        return LOG_STALL_MS.isReachedBy(proposals.silenceMs());
    }

    private void checkLeading() {
        if (end != null) {
            throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "the database is unavailable: " + end.reason());
        }
    }

    /** Returns why the term has ended, or null while it lasts. */
    public @Nullable String endReason() {
        return end == null ? null : end.reason();
    }

    long claim() {
        return claim;
    }

    Proposals proposals() {
        return proposals;
    }

    /** Drops the overlay's confirmed batches, after the store has received every confirmed entry. */
    void applied() {
        if (older.sequence() <= proposals.confirmed()) {
            older = newer.sequence() <= proposals.confirmed() ? Generation.EMPTY : newer;
            newer = Generation.EMPTY;
        }
    }

    /**
     * Ends the term and freezes the database's view, which must not see the next leader's batches before it is closed.
     */
    void end(String reason) {
        if (end == null) {
            end = new End(reason, store.snapshot());
        }
    }

    /** Releases the frozen view, after the term has ended and its database is closed. */
    void close() {
        if (end != null) {
            end.store().close();
        }
    }
}
