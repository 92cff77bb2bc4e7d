package io.ibid.core.store;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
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
import io.ibid.core.store.image.UndeliveredContents;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.read.SystemRows;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Names;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.Ablation;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One database at rest: decided changes go in, commits and snapshots come out.
 *
 * <p>Confinement: {@link #head} and {@link #write} belong to the holder of the write lock, {@link #publish} and
 * {@link #close} to the loop; {@link #published} may be called by anybody. The lock's handover is what makes one
 * holder's writes visible to the next.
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
    private final Head head;
    private MemoryAccount account = MemoryAccounts.ofHeap(Long.MAX_VALUE).of(MemoryUse.WRITES);
    private WriteMemory batchMemory = new WriteMemory(account, Long.MAX_VALUE);
    private @Nullable Spill spill;
    private volatile Published published;
    /** Finishes the change in parts that is decided, but whose application a failure has interrupted. */
    private @Nullable Supplier<@Nullable Commit> unfinished;

    private boolean isSettled;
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
        this.isSettled = opening.isSettled();
        this.names = opening.names();
        this.wall = wall;
        Published opened = new Published(opening.image(), systemRows);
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
     * Opens the store in a storage, or makes a new one in an empty storage. The storage stays the caller's.
     *
     * <p>With another device key than before, the storage is a copy: it gets a new store id, because two devices must
     * not write as one.
     *
     * @param hardBoundMs how far ahead of the wall clock a foreign time may be to be accepted, see {@link HybridClock}
     * @throws IbidException {@code store/format} when another software or version has written it,
     *     {@code validation/invalid} when it belongs to another database, {@code store/corrupt} when it cannot be read
     */
    public static Store open(
            Storage durable, StoreIdentity identity, Clock clock, Randomness randomness, long hardBoundMs) {
        Opening opening = Opening.open(durable, identity, clock, randomness);
        return new Store(durable, identity, clock, randomness, opening, hardBoundMs);
    }

    /**
     * A storage in front of another, for {@link #open}, that keeps documents and index entries in memory once they were
     * read: for storages whose reads are slow.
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
     * Bounds the memory of writes: a batch gets half of the account's share at most, and a transaction half as much
     * before it spills.
     */
    public void limitMemory(MemoryAccount writes, long batchBytesMax, Storage scratch) {
        account = writes;
        long batchBytes = Math.min(batchBytesMax, writes.shareBytes() / 2);
        limitBatches(batchBytes);
        spillTo(scratch, batchBytes / 2);
    }

    /**
     * Changes above this size, in bytes of memory, are written piece by piece from now on ({@code unit_bytes_max}).
     * Holder of the write lock.
     */
    public void limitBatches(long bytes) {
        batchMemory = new WriteMemory(account, bytes);
    }

    /**
     * Lets transactions put what they write into this storage from now on, when it is more than so many bytes. Of all
     * that it holds the store uses the table {@code W} alone. Holder of the write lock.
     */
    public void spillTo(Storage scratch, long keptBytesMax) {
        spill = new Spill(scratch, new WriteMemory(account, keptBytesMax));
        head.spillTo(spill);
    }

    /** What a {@code Decision} is given. */
    public Head head() {
        return head;
    }

    /** The newest state that was published. The caller closes it. */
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
     * Applies a change and writes its batch, not yet durable and visible to the head only.
     *
     * @return the commit, to be published once durable and to be closed by the caller; null when the change makes none
     * @throws IbidException {@code store/backend} when the storage failed
     */
    public @Nullable Commit write(Change change) {
        if (change instanceof Change.Beside beside && beside.isEmpty()) {
            releaseWrite();
            return null;
        }
        Image before = head.newest().image();
        long commitId = before.head().commit() + (change.makesCommit() ? 1 : 0);
        ChangeWrite output = new ChangeWrite(storage, commitId, batchMemory, () -> areWritesCancelled);
        Applied applied = apply(change, before, commitId, output);
        if (!output.hasParts()) {
            Recent recent = output.isOneBatch() ? before.recent().after(applied.batch()) : Recent.NONE;
            return advance(change, commitId, applied, recent);
        }
        unfinished = () -> {
            output.applyParts();
            unfinished = null;
            return advance(change, commitId, applied, Recent.NONE);
        };
        return unfinished.get();
    }

    /**
     * Runs writes that do not end the open transaction, which therefore keeps what it has spilled. Holder of the write
     * lock.
     */
    public <T> T keepingSpill(Supplier<T> writes) {
        Spill kept = spill;
        spill = null;
        try {
            return writes.get();
        } finally {
            spill = kept;
        }
    }

    /** Any thread. Every write that has not reached its commit point fails with {@code store/closed} from now on. */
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
     * Tries whether the storage has recovered from a failure, and makes all that was written durable. Holder of the
     * write lock.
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
     * Continues from what the storage holds after a salvage, and publishes that. On the loop, by the holder of the
     * write lock, once every earlier write is published or has failed.
     */
    public void reload() {
        storage.dropCache();
        Opening opening = Opening.open(storage, identity, wall, randomness);
        Published previous = head.newest();
        Published last = published;
        names = opening.names();
        isSettled = opening.isSettled();
        unfinished = null;
        head.restartAt(
                new Published(opening.image().withVersion(previous.image().version() + 1), systemRows),
                opening.lease());
        published = head.newest().acquire();
        previous.close();
        last.close();
    }

    /** Moves the head to the state after a change that the storage has taken. */
    private @Nullable Commit advance(Change change, long commitId, Applied applied, Recent recent) {
        Published previous = head.newest();
        Image before = previous.image();
        names.written();
        Published newest = new Published(
                new Image(
                        storage.snapshot(),
                        names,
                        applied.head(),
                        applied.identity(),
                        before.version() + 1,
                        names.collections.size(),
                        applied.evictions(),
                        recent,
                        applied.indexes(),
                        applied.feeds()),
                systemRows);
        head.moveTo(newest, change);
        releaseWrite();
        Commit commit = change.makesCommit() ? commit(change, commitId, applied, previous) : null;
        previous.close();
        return commit;
    }

    private void releaseWrite() {
        batchMemory.release();
        if (spill != null) {
            spill.clear();
        }
    }

    /** Writes the change up to its commit point. Has no effect if it throws. */
    private Applied apply(Change decided, Image before, long commitId, ChangeWrite output) {
        boolean isDatedAnew = Ablation.APPLYCLOCK.isOn();
        Change change = isDatedAnew ? decided.at(HybridClock.at(wall.wallMs())) : decided;
        try (output) {
            if (!isSettled) {
                // From here on the old mark would fit an older state than this.
                Opening.settle(storage, new Batch(), identity.residence());
                isSettled = true;
            }
            Applied applied = Apply.apply(
                    before, commitId, change, head.author(before.identity().epoch()), head.opening(), output);
            output.commit(applied.batch());
            return applied;
        } catch (RuntimeException | Error e) {
            names.discardUnwritten();
            head.onWriteRejected();
            output.discard(e);
            releaseWrite();
            throw e;
        }
    }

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
                applied.behindReleasedCopy(),
                applied.repairs(),
                applied.newReferences(),
                UndeliveredContents.removedBy(change.sidePuts()));
    }

    /** Makes a commit visible to {@link #published}. In the order of commits, once its batch is durable. */
    public void publish(Commit commit) {
        Published last = published;
        if (commit.id() <= last.commitId()) {
            throw new AssertionError("commit " + commit.id() + " is published behind " + last.commitId());
        }
        published = commit.after().acquire();
        last.unpin();
    }

    /** Makes a state visible that is newer than the published one without a commit of its own. As {@link #publish}. */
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

    /** The state behind the last batch that was written, durable or not. Holder of the write lock. */
    public Published written() {
        return head.newest();
    }

    /**
     * Finishes what a crash has left of a change in parts, as opening the store does first of all.
     *
     * @throws IbidException {@code store/corrupt} when it cannot be finished
     */
    public static void recover(Storage storage) {
        Parts.recover(storage);
    }

    /** Releases the snapshots that the store holds; others' must be closed by them. Idempotent. */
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
