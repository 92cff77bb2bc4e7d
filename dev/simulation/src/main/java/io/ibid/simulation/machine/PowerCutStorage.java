package io.ibid.simulation.machine;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.simulation.disk.SortedDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A storage in memory that can lose power. A batch is certain to survive only after a later {@code sync} has returned.
 *
 * <p>One object represents one opening of a disk by one process. {@link #cutPower} and {@link #reopen} end it, and
 * return the storage that the next process opens on the same disk. A disk writes its log in order, so a power cut keeps
 * a random prefix of the unsynced batches. The empty and the full prefix are drawn most often, because they expose the
 * most bugs. A crash of the process alone loses nothing, because the operating system still has the writes.
 *
 * <p>{@link #inject} arms one error at a time. After the error, all writes and syncs are rejected until {@link #repair}
 * or a reopening. The reopening then finds a random prefix of the unsynced batches, as after a power cut. Thread-safe.
 */
public final class PowerCutStorage implements Storage, Disk {

    /** The errors that can be injected. */
    public enum Fault {
        /** The next write fails. The seed decides whether a reopening finds its batch. */
        WRITE_ERROR,
        /** The next write finds no space and leaves nothing behind. */
        DISK_FULL,
        /** The next sync fails. The seed decides which of the unsynced batches a reopening finds. */
        SYNC_ERROR
    }

    /** One in this many disks also runs the store of sorted files. */
    private static final int SORTED_ONE_IN = Boolean.getBoolean("ibid.simulation.sorted") ? 1 : 16;

    private final Random random;
    private final boolean hasBulkWrites;
    private final MemoryStorage head;

    /** The disk's content after the newest batch that is certain to survive. */
    private MemoryStorage durable;

    /** The content after each unsynced batch, oldest first. */
    private final List<MemoryStorage> unsynced;

    /**
     * The keys that were overwritten, or removed by a plain remove. On a real disk, the result of {@code removeOnce} is
     * undefined for them.
     */
    private final Set<ByteBuffer> spoiled;

    private @Nullable Fault armed;
    private @Nullable String refusal;
    /** Whether the last unsynced state is that of a failed write. */
    private boolean hasFailedBatch;

    private boolean gone;
    private boolean defersMerges;

    private @Nullable SortedDisk files;

    /** Creates an empty disk. It supports bulk writes if the seed is odd. */
    public PowerCutStorage(long seed) {
        this(new Random(seed), new MemoryStorage(), List.of(), new HashSet<>(), seed % 2 != 0);
        files = (seed >>> 8) % SORTED_ONE_IN == SORTED_ONE_IN - 1 ? new SortedDisk(seed) : null;
    }

    private PowerCutStorage(
            Random random,
            MemoryStorage durable,
            List<MemoryStorage> unsynced,
            Set<ByteBuffer> spoiled,
            boolean hasBulkWrites) {
        this.hasBulkWrites = hasBulkWrites;
        this.spoiled = spoiled;
        this.random = random;
        this.durable = durable;
        this.unsynced = new ArrayList<>(unsynced);
        head = (unsynced.isEmpty() ? durable : unsynced.getLast()).fork();
    }

    /** Cuts the power, and returns a storage with the synced batches and a random prefix of the others. */
    @Override
    public synchronized PowerCutStorage cutPower() {
        gone = true;
        return handFilesTo(new PowerCutStorage(random, randomPrefix(), List.of(), spoiled, hasBulkWrites));
    }

    /**
     * Ends the process without a power cut, and returns a storage with all written batches. Unsynced batches stay
     * unsynced, so a later power cut may lose them. After a failed write or sync, this acts like {@link #cutPower}.
     */
    @Override
    public synchronized PowerCutStorage reopen() {
        if (refusal != null) {
            return cutPower();
        }
        gone = true;
        return handFilesTo(new PowerCutStorage(random, durable, unsynced, spoiled, hasBulkWrites));
    }

    private PowerCutStorage handFilesTo(PowerCutStorage next) {
        if (files != null) {
            List<MemoryStorage> allowed = new ArrayList<>(List.of(durable));
            allowed.addAll(unsynced);
            next.files = files.cutPower(allowed, next.head);
        }
        return next;
    }

    @Override
    public synchronized PowerCutStorage copy(long seed) {
        return new PowerCutStorage(new Random(seed), head.fork(), List.of(), new HashSet<>(spoiled), hasBulkWrites);
    }

    private MemoryStorage randomPrefix() {
        int kept = switch (random.nextInt(3)) {
            case 0 -> 0;
            case 1 -> unsynced.size();
            default -> random.nextInt(unsynced.size() + 1);
        };
        return kept == 0 ? durable : unsynced.get(kept - 1);
    }

    /** Arms a fault, so that the next operation of its kind fails. It replaces a fault that is already armed. */
    public synchronized void inject(Fault fault) {
        armed = fault;
    }

    /**
     * Removes the cause of a failure, as when space is freed. A failed write has then had no effect, and the next sync
     * saves the other batches.
     */
    public synchronized void repair() {
        if (hasFailedBatch) {
            unsynced.removeLast();
            hasFailedBatch = false;
        }
        armed = null;
        refusal = null;
    }

    /** Whether the next write will fail, and will certainly have no effect. */
    public synchronized boolean rejectsWrites() {
        return armed == Fault.DISK_FULL || refusal != null;
    }

    /** Whether a write has failed whose batch a reopening may find. */
    public synchronized boolean hasFailedBatch() {
        return hasFailedBatch;
    }

    /** How many batches a power cut could take back. */
    public synchronized int unsyncedBatches() {
        return unsynced.size();
    }

    /** True once a write or sync failed, until repaired or reopened. */
    public synchronized boolean isRefusing() {
        return refusal != null;
    }

    @Override
    public synchronized Snapshot snapshot() {
        checkPower();
        return files == null ? head.snapshot() : files.snapshot(head.snapshot());
    }

    @Override
    public synchronized void write(Batch batch) {
        checkPower();
        checkWritable();
        checkPreconditions(batch);
        if (armed == Fault.DISK_FULL) {
            throw fail("the disk is full");
        }
        if (armed == Fault.WRITE_ERROR) {
            MemoryStorage version = head.fork();
            version.write(batch);
            unsynced.add(version);
            hasFailedBatch = true;
            throw fail("input/output error while writing");
        }
        head.write(batch);
        unsynced.add(head.fork());
        if (files != null) {
            files.write(batch);
        }
    }

    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        return hasBulkWrites && bytes >= DiskThreshold.BULK_WRITE_BYTES.value() ? new BufferedBulkWrite(this) : null;
    }

    @Override
    public synchronized void deferMerges(boolean isDeferred) {
        defersMerges = isDeferred;
    }

    synchronized boolean defersMerges() {
        return defersMerges;
    }

    /**
     * @throws AssertionError if a {@link Batch.RemoveOnce} names a key that violates its precondition, in this batch or
     *     an earlier one
     */
    private void checkPreconditions(Batch batch) {
        Map<ByteBuffer, Boolean> presentByKey = new HashMap<>();
        try (Snapshot before = head.snapshot()) {
            for (Batch.Operation operation : batch.operations()) {
                ByteBuffer key = ByteBuffer.wrap(operation.key());
                boolean present = presentByKey.computeIfAbsent(key, k -> before.get(operation.key()) != null);
                presentByKey.put(key, operation instanceof Batch.Put);
                switch (operation) {
                    case Batch.Put put -> {
                        if (present) {
                            spoiled.add(key);
                        }
                    }
                    case Batch.Remove remove -> spoiled.add(key);
                    case Batch.RemoveOnce remove -> {
                        if (spoiled.contains(key)) {
                            throw new AssertionError(
                                    "removeOnce of the key " + HexFormat.of().formatHex(remove.key())
                                            + ", which was put while present or removed by a plain remove");
                        }
                    }
                }
            }
        }
    }

    @Override
    public synchronized void sync() {
        checkPower();
        checkWritable();
        if (armed == Fault.SYNC_ERROR) {
            throw fail("input/output error while syncing");
        }
        head.sync();
        makeDurable();
    }

    private void makeDurable() {
        if (files != null) {
            files.sync();
        }
        if (!unsynced.isEmpty()) {
            durable = unsynced.getLast();
            unsynced.clear();
        }
    }

    @Override
    public synchronized long syncs() {
        return head.syncs();
    }

    /** Closes the storage cleanly. It first syncs the unsynced batches, unless a write or sync has failed. */
    @Override
    public synchronized void close() {
        if (gone) {
            return;
        }
        head.close();
        gone = true;
        if (refusal == null) {
            makeDurable();
        }
    }

    private IbidException fail(String reason) {
        armed = null;
        refusal = reason;
        return new IbidException(ErrorCode.STORE_BACKEND, "cannot write to the simulated disk: " + reason);
    }

    private void checkPower() {
        if (gone) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the simulated storage is closed, or its process ended");
        }
    }

    private void checkWritable() {
        if (refusal != null) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "the simulated disk accepts no writes, because one failed: " + refusal);
        }
    }
}
