package io.ibid.core.store;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.cache.CachedStorage;
import io.ibid.core.store.change.Applied;
import io.ibid.core.store.change.Apply;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.ChangeWrite;
import io.ibid.core.store.change.Parts;
import io.ibid.core.store.change.WriteMemory;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Spill;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Recent;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SyncReads;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.read.SystemRows;
import io.ibid.core.store.read.TombstoneIndex;
import io.ibid.core.store.read.TombstoneRunCache;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.Ablation;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of one database. It takes decided changes, and yields commits and snapshots.
 *
 * <p>Threads: only the holder of the write lock calls {@link #head} and {@link #write}, and only the loop calls
 * {@link #publish} and {@link #close}. Any thread may call {@link #published}. Passing the lock on makes one holder's
 * writes visible to the next.
 *
 * <p>After a failed {@link #write} or fsync the store must not be written until {@link #resume} has succeeded.
 */
public final class Store implements AutoCloseable {

    private final Storage storage;
    private final StoreIdentity identity;
    private final Randomness randomness;
    private Names names;
    private final Clock wall;
    private final SystemRows systemRows = new SystemRows();
    private final TombstoneIndex tombstones =
            new TombstoneIndex(MemoryAccounts.ofHeap(Long.MAX_VALUE).of(MemoryUse.TOMBSTONE_INDEX));
    private final TombstoneRunCache tombstoneRuns =
            new TombstoneRunCache(MemoryAccounts.ofHeap(Long.MAX_VALUE).of(MemoryUse.TOMBSTONE_RUNS));
    private final Head head;
    private MemoryAccount account = MemoryAccounts.ofHeap(Long.MAX_VALUE).of(MemoryUse.WRITES);
    private WriteMemory batchMemory = new WriteMemory(account, Long.MAX_VALUE);
    private @Nullable Spill spill;
    private volatile Published published;
    /**
     * Finishes a change in parts that has passed its commit point, but was interrupted by a failure. Null if there is
     * none.
     */
    private @Nullable Supplier<@Nullable Commit> unfinished;

    private boolean hasNewMarker;
    private volatile boolean areWritesCancelled;
    private boolean closed;

    private Store(
            Storage storage,
            StoreIdentity identity,
            Clock wall,
            Randomness randomness,
            Opening opening,
            long hardBoundMs) {
        this.storage = storage;
        this.identity = identity;
        this.randomness = randomness;
        this.hasNewMarker = opening.hasNewMarker();
        this.names = opening.names();
        this.wall = wall;
        Published opened = new Published(opening.image(), systemRows, tombstones, new SyncReads(), tombstoneRuns);
        this.head = new Head(opened, opening.lease(), wall, randomness, hardBoundMs);
        this.published = opened.acquire();
    }

    /**
     * As {@link #open(Storage, StoreIdentity, Clock, Randomness, long)}, accepting times up to
     * {@link HybridClock#HARD_BOUND_MS} ahead.
     */
    public static Store open(Storage durable, StoreIdentity identity, Clock clock, Randomness randomness) {
        return open(durable, identity, clock, randomness, HybridClock.HARD_BOUND_MS);
    }

    /**
     * Opens the store in a storage, or creates one in an empty storage. The caller keeps ownership of the storage.
     *
     * <p>If the device key differs from the stored one, the storage is a copy. It then gets a new store id, because two
     * devices must not write under one identity.
     *
     * @param hardBoundMs how far a remote time may be ahead of the wall clock and still be accepted; see
     *     {@link HybridClock}
     * @throws IbidException {@code store/format} when other software or another version has written the store,
     *     {@code validation/invalid} when it belongs to another database, {@code store/corrupt} when it cannot be read
     */
    public static Store open(
            Storage durable, StoreIdentity identity, Clock clock, Randomness randomness, long hardBoundMs) {
        Opening opening = Opening.open(durable, identity, clock, randomness);
        return new Store(durable, identity, clock, randomness, opening, hardBoundMs);
    }

    /**
     * Wraps a storage whose reads are slow in a cache of documents and index entries, for use with {@link #open}.
     *
     * @param memory the accounts of the database
     */
    public static Storage cached(Storage storage, MemoryAccounts memory) {
        return new CachedStorage(storage, memory.of(MemoryUse.PAGE_CACHE), Keys.DOCUMENTS, Keys.INDEX_ENTRIES);
    }

    public StoreId storeId() {
        return head.newest().storeId();
    }

    /** Adds a collection of the {@code system:} namespace. Its name must be new. */
    public void register(SystemCollection collection) {
        systemRows.register(collection);
    }

    /**
     * Bounds the memory of writes. A batch gets at most half of the account's share, and a transaction spills to disk
     * at half the size of a batch.
     */
    public void limitMemory(MemoryAccount writes, long batchBytesMax, Storage scratch) {
        account = writes;
        long batchBytes = Math.min(batchBytesMax, writes.shareBytes() / 2);
        limitBatches(batchBytes);
        spillTo(scratch, batchBytes / 2);
    }

    /** Bounds the memory of the {@link TombstoneRunCache}. */
    public void limitTombstoneRuns(MemoryAccount memory) {
        tombstoneRuns.limitMemory(memory);
    }

    /** Bounds the memory of the {@link TombstoneIndex}. */
    public void limitTombstoneIndex(MemoryAccount memory) {
        tombstones.limitMemory(memory);
    }

    /**
     * Sets the size, in bytes of memory, above which a change is written in several batches ({@code unit_bytes_max}).
     * Requires the write lock.
     */
    public void limitBatches(long bytes) {
        batchMemory = new WriteMemory(account, bytes);
    }

    /**
     * Lets transactions spill their writes to a scratch storage once these exceed {@code keptBytesMax}. The store uses
     * only the table {@code W} of that storage. Requires the write lock.
     */
    public void spillTo(Storage scratch, long keptBytesMax) {
        spill = new Spill(scratch, new WriteMemory(account, keptBytesMax));
        head.spillTo(spill);
    }

    /** Returns the head, against which a {@code Decision} runs. */
    public Head head() {
        return head;
    }

    /** Returns the newest published state. The caller closes it. */
    public Published published() {
        while (true) {
            Published current = published;
            if (current.tryAcquire()) {
                return current;
            }
            if (current == published) {
                throw new IbidException(ErrorCode.STORE_CLOSED, "The store is closed");
            }
        }
    }

    /**
     * Applies a change and writes its batch. The result is not yet durable, and only the head sees it. Even an
     * empty change stores the names that its decision has added to the dictionaries.
     *
     * @return the commit, which the caller publishes once it is durable and then closes; null if the change makes no
     *     commit
     * @throws IbidException {@code store/backend} when the storage failed
     */
    public @Nullable Commit write(Change change) {
        if (change instanceof Change.Beside beside && beside.isEmpty() && !names.hasUnwritten()) {
            releaseWrite();
            return null;
        }
        Image before = head.newest().image();
        long commitId = change.commitAfter(before.head().commit());
        ChangeWrite output = new ChangeWrite(storage, commitId, batchMemory, () -> areWritesCancelled);
        Applied applied = apply(change, before, commitId, output);
        if (!output.hasParts()) {
            Recent recent = output.isOneBatch() ? before.recent().after(applied.batch()) : Recent.NONE;
            return advance(change, commitId, applied, recent);
        }
        unfinished = completionOf(change, commitId, applied, output);
        return unfinished.get();
    }

    @RetriedOnFullHeap
    private Supplier<@Nullable Commit> completionOf(Change change, long commitId, Applied applied, ChangeWrite output) {
        return () -> {
            output.applyParts();
            unfinished = null;
            return advance(change, commitId, applied, Recent.NONE);
        };
    }

    /** Runs writes that do not end the open transaction, so that its spilled data is kept. Requires the write lock. */
    public <T> T keepingSpill(Supplier<T> writes) {
        Spill kept = spill;
        spill = null;
        try {
            return writes.get();
        } finally {
            spill = kept;
        }
    }

    /**
     * Makes every write that has not reached its commit point fail with {@code store/closed}, from now on. Any thread
     * may call this.
     */
    public void cancelWrites() {
        areWritesCancelled = true;
    }

    /**
     * Whether the last {@link #write} has failed after its change was decided, so that {@link #resume} will finish it.
     */
    public boolean hasUnfinishedWrite() {
        return unfinished != null;
    }

    /**
     * Tests whether the storage has recovered from a failure, and makes all earlier writes durable. Requires the write
     * lock.
     *
     * @return as {@link #write}, for an unfinished write; otherwise null
     * @throws IbidException {@code store/backend} while the storage still fails
     */
    public @Nullable Commit resume() {
        storage.write(new Batch());
        storage.sync();
        if (unfinished != null) {
            return unfinished.get();
        }
        Parts.recover(storage);
        return null;
    }

    /**
     * Reloads the state from the storage after a salvage, and publishes it. The holder of the write lock calls this on
     * the loop, once every earlier write is published or has failed.
     */
    public void reload() {
        storage.dropCache();
        Opening opening = Opening.open(storage, identity, wall, randomness);
        Published previous = head.newest();
        Published last = published;
        names = opening.names();
        hasNewMarker = opening.hasNewMarker();
        unfinished = null;
        head.restartAt(
                new Published(
                        opening.image().withVersion(previous.image().version() + 1),
                        systemRows,
                        tombstones,
                        previous.syncReads(),
                        tombstoneRuns),
                opening.lease());
        published = head.newest().acquire();
        previous.close();
        last.close();
    }

    /** Moves the head to the state after a change that the storage has accepted. Waits if the heap is full. */
    private @Nullable Commit advance(Change change, long commitId, Applied applied, Recent recent) {
        Published previous = head.newest();
        moveHead(change, previous.image(), takeSnapshot(), applied, recent);
        releaseWrite();
        Commit commit = change.makesCommit() ? commit(change, commitId, applied, previous) : null;
        previous.close();
        return commit;
    }

    @RetriedOnFullHeap
    private Snapshot takeSnapshot() {
        return storage.snapshot();
    }

    @RetriedOnFullHeap
    private void moveHead(Change change, Image before, Snapshot snapshot, Applied applied, Recent recent) {
        names.written();
        Image image = new Image(
                snapshot,
                names,
                applied.head(),
                applied.identity(),
                before.version() + 1,
                names.collections.size(),
                applied.evictions(),
                recent,
                applied.indexes(),
                applied.feeds(),
                before.rights());
        boolean hasPurged = change instanceof Change.Reap reap
                && !(reap.tombstones().isEmpty() && reap.evictions().isEmpty());
        head.moveTo(head.newest().next(image, hasPurged), change);
    }

    @RetriedOnFullHeap
    private void releaseWrite() {
        batchMemory.release();
        if (spill != null) {
            spill.clear();
        }
    }

    /** Writes the change up to its commit point. Has no effect if it throws. */
    private Applied apply(Change decided, Image before, long commitId, ChangeWrite output) {
        boolean isDatedAnew = Ablation.READ_CLOCK_WHEN_APPLYING.isOn();
        Change change = isDatedAnew ? decided.at(HybridClock.at(wall.wallMs())) : decided;
        try (output) {
            if (!hasNewMarker) {
                // After this write, the old location marker would also match an older state of the store.
                Opening.writeMarker(storage, new Batch(), identity.residence());
                hasNewMarker = true;
            }
            Applied applied = Apply.apply(
                    before, commitId, change, head.author(before.identity().epoch()), head.opening(), output);
            output.commit(applied.batch());
            return applied;
        } catch (RuntimeException | Error e) {
            rollBack(output, e);
            releaseWrite();
            if (e instanceof OutOfMemoryError full) {
                throw output.mayBeCommitted() ? HeapFullException.inDoubt(full) : HeapFullException.of(full);
            }
            throw e;
        }
    }

    @RetriedOnFullHeap
    private void rollBack(ChangeWrite output, Throwable cause) {
        names.discardUnwritten();
        head.onWriteRejected();
        output.discard(cause);
    }

    @RetriedOnFullHeap
    private Commit commit(Change change, long commitId, Applied applied, Published previous) {
        StoreId origin = change instanceof Change.Unit unit ? unit.unit().sender() : null;
        return new Commit(
                commitId,
                change.hlc(),
                origin,
                previous,
                head.newest(),
                applied.touched(),
                applied.collections(),
                applied.evicts(),
                applied.evictedInPlace(),
                applied.repairs(),
                applied.newReferences(),
                applied.withManyWriters(),
                UndeliveredBlobTable.removedBy(change.sidePuts()));
    }

    /** Makes a commit visible to {@link #published}. Commits are published in order, each once its batch is durable. */
    public void publish(Commit commit) {
        Published last = published;
        if (commit.id() <= last.commitId()) {
            throw new AssertionError("commit " + commit.id() + " is published behind " + last.commitId());
        }
        published = commit.after().acquire();
        last.unpin();
    }

    /** Like {@link #publish}, for a newer state that has no commit of its own. */
    public void show(Published state) {
        Published last = published;
        if (state.image().version() < last.image().version()) {
            throw new AssertionError("version " + state.image().version() + " is published behind "
                    + last.image().version());
        }
        if (!state.equals(last)) {
            published = state.acquire();
            last.unpin();
        }
    }

    /** Returns the state after the last written batch, which may not be durable yet. Requires the write lock. */
    public Published written() {
        return head.newest();
    }

    /**
     * Finishes a change in parts that a crash has interrupted. Opening a store does this first.
     *
     * @throws IbidException {@code store/corrupt} when the change cannot be finished
     */
    public static void recover(Storage storage) {
        Parts.recover(storage);
    }

    /**
     * Returns the state of a closed store, without claiming it as {@link #open} does. The caller closes the state.
     *
     * @return null if the storage is empty
     * @throws IbidException {@code store/format} or {@code store/corrupt}, as {@link #open} does
     */
    public static @Nullable Published peek(Storage storage) {
        Opening opening = Opening.peek(storage);
        MemoryAccounts memory = MemoryAccounts.ofHeap(Long.MAX_VALUE);
        return opening == null
                ? null
                : new Published(
                        opening.image(),
                        new SystemRows(),
                        new TombstoneIndex(memory.of(MemoryUse.TOMBSTONE_INDEX)),
                        new SyncReads(),
                        new TombstoneRunCache(memory.of(MemoryUse.TOMBSTONE_RUNS)));
    }

    /** Releases the store's own snapshots. Readers must close theirs. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (spill != null) {
                spill.close();
            }
            head.newest().close();
            published.close();
        }
    }
}
