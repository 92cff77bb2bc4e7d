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
 * A storage in memory that can lose power: a batch is certain to survive only once a later sync returned.
 *
 * <p>One object is one process's opening of one disk. {@link #cutPower} and {@link #reopen} end it and return the
 * storage that the next process opens on the same disk. A disk writes its log in order but as far as it likes, so a
 * power cut keeps a prefix of the unsynced batches, and which one is drawn from the seed; none and all are drawn most
 * often, because they break the most programs. A crash of the process alone loses nothing: the operating system still
 * holds what was written.
 *
 * <p>Errors are injected one at a time with {@link #inject}. After one, all writes and syncs are refused until
 * {@link #repair} or a reopening. How much of the unsynced batches a reopening finds is up to the seed, as after a
 * power cut. Thread-safe.
 */
public final class PowerCutStorage implements Storage, Disk {

    /** What can go wrong with a disk. */
    public enum Fault {
        /** The next write fails; whether its batch is found after reopening is up to the seed. */
        WRITE_ERROR,
        /** The next write finds no space and leaves nothing behind. */
        DISK_FULL,
        /** The next sync fails; which of the batches it was to save are found after reopening is up to the seed. */
        SYNC_ERROR
    }

    /** One disk in so many runs on the store of sorted files. */
    private static final int SORTED_ONE_IN = Boolean.getBoolean("ibid.simulation.sorted") ? 1 : 16;

    private final Random random;
    private final boolean hasBulkWrites;
    private final MemoryStorage head;

    /** The disk's content after the newest batch that is certain to survive. */
    private MemoryStorage durable;

    /** The content after each batch since, oldest first. */
    private final List<MemoryStorage> unsynced;

    /**
     * The keys that were put while present or removed by a plain remove: removeOnce of one of them would be undefined
     * on a real disk.
     */
    private final Set<ByteBuffer> spoiled;

    private @Nullable Fault armed;
    private @Nullable String refusal;
    /** Whether the last unsynced state is that of a failed write. */
    private boolean hasFailedBatch;

    private boolean gone;

    private @Nullable SortedDisk files;

    /** An empty disk. It has bulk writes if the seed is odd. */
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

    /** The power goes off and on again: keeps what was synced and a random prefix of the other batches. */
    @Override
    public synchronized PowerCutStorage cutPower() {
        gone = true;
        return handFilesTo(new PowerCutStorage(random, randomPrefix(), List.of(), spoiled, hasBulkWrites));
    }

    /**
     * The process ends (closed, killed, or after a failure), the machine does not: keeps everything written, unless a
     * write or sync failed; then it is like {@link #cutPower}. What survives is still not durable: a power cut may take
     * it until a sync.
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

    /** Arms {@code fault}: the next operation of its kind fails. Replaces one that is armed already. */
    public synchronized void inject(Fault fault) {
        armed = fault;
    }

    /**
     * The cause of a failure is gone, as when space is freed. A failed write has had no effect, and the next sync saves
     * the other batches.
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
        checkPromises(batch);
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

    /** @throws AssertionError when a {@link Batch.RemoveOnce} breaks its promise, now or ever before */
    private void checkPromises(Batch batch) {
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

    /** A clean end: what is unsynced is synced first, unless a write or sync failed before. */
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
                    ErrorCode.STORE_BACKEND, "the simulated disk takes no writes, because one failed: " + refusal);
        }
    }
}
