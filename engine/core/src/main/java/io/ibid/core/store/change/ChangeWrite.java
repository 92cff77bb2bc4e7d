package io.ibid.core.store.change;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.StoreThreshold;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one change to the storage, atomically and in bounded memory.
 *
 * <p>A small change is one batch. A large one is a {@link BulkWrite}, which writes each byte once. If the storage has
 * no bulk writes, a change that exceeds the memory of a batch is written in {@link Parts}.
 *
 * <p>A bulk write may reject an operation. From that batch on, the operation's whole table goes into parts, which keeps
 * the order of the operations on each key. These parts are stored by the same bulk write, whose commit is then the
 * commit point.
 *
 * <p>Used once, by the holder of the write lock.
 */
public final class ChangeWrite implements AutoCloseable {

    private final Storage storage;
    private final WriteMemory memory;
    private final Parts parts;
    private final BooleanSupplier isCancelled;

    /** The tables whose operations go into parts, by the first byte of their keys. */
    private final BitSet tablesInParts = new BitSet(0);

    private @Nullable BulkWrite bulk;
    private boolean hasOverflowed;
    private boolean mayBeCommitted;

    /** Whether the batches are small, because the change was known to be a bulk write from its start. */
    private boolean isStreaming;

    /**
     * @param commit the commit that the change makes
     * @param memory bounds each batch
     * @param isCancelled ends the write if it turns true before the commit point
     */
    public ChangeWrite(Storage storage, long commit, WriteMemory memory, BooleanSupplier isCancelled) {
        this.isCancelled = isCancelled;
        this.storage = storage;
        this.memory = memory;
        this.parts = new Parts(storage, commit, memory);
    }

    /** Continues the bulk write of prebuilt tables, or begins one for a large unit. Precedes the first batch. */
    void begin(IncomingUnit unit) {
        PrebuiltTables prebuilt = unit.prebuilt();
        if (prebuilt != null) {
            bulk = prebuilt.bulk();
        } else if (DiskThreshold.BULK_SORT_BYTES.isReachedBy(unit.stagedBytes())) {
            bulk = storage.startBulkWrite(unit.stagedBytes());
        }
        isStreaming = bulk != null;
        hasOverflowed = isStreaming;
    }

    /** Whether the change has exceeded the memory of one batch. */
    boolean hasOverflowed() {
        return hasOverflowed;
    }

    /** Moves the operations of a full batch to the disk, where no reader sees them yet. */
    void flushIfFull(Batch batch) {
        checkNotCancelled();
        if (!batchLimit().isExceededBy(batch.weight()) && memory.holds(batch.weight())) {
            return;
        }
        if (!hasOverflowed) {
            hasOverflowed = true;
            bulk = storage.startBulkWrite(Long.MAX_VALUE);
        }
        if (bulk == null) {
            parts.stage(batch, storage::write);
        } else {
            bulk.add(splitOffParts(batch, bulk));
        }
    }

    private StoreThreshold batchLimit() {
        if (isStreaming) {
            return StoreThreshold.COMMIT_PART_BYTES;
        }
        return hasOverflowed ? StoreThreshold.PART_BATCH_BYTES : StoreThreshold.WHOLE_COMMIT_BYTES;
    }

    /** Writes the last batch, and with it the commit point. Has no effect if it throws. */
    public void commit(Batch last) {
        checkNotCancelled();
        if (!hasOverflowed) {
            bulk = storage.startBulkWrite(last.bytes());
        }
        if (bulk != null) {
            Batch batch = splitOffParts(last, bulk);
            if (hasParts()) {
                parts.putCommitPoint(batch);
            }
            bulk.add(batch);
            mayBeCommitted = true;
            bulk.commit();
            return;
        }
        if (hasOverflowed) {
            parts.stage(last, storage::write);
            parts.putCommitPoint(last);
        }
        mayBeCommitted = true;
        storage.write(last);
    }

    /** Whether the storage was given the commit point, so that only the storage can know the effect of a failure. */
    public boolean mayBeCommitted() {
        return mayBeCommitted;
    }

    private void checkNotCancelled() {
        if (isCancelled.getAsBoolean()) {
            throw new IbidException(
                    ErrorCode.STORE_CLOSED, "The database was closed during a write, which has had no effect");
        }
    }

    /** Whether the committed batch still lists the whole change. */
    public boolean isOneBatch() {
        return !hasOverflowed && bulk == null;
    }

    /** Empties the batch. Returns its operations for the bulk write, and the parts that hold the others. */
    private Batch splitOffParts(Batch batch, BulkWrite bulk) {
        for (Batch.Operation operation : batch.operations()) {
            if (!bulk.accepts(operation)) {
                tablesInParts.set(tableOf(operation));
                tablesInParts.set(Keys.META); // the head must not move before the parts are applied
            }
        }
        Batch direct = new Batch();
        Batch later = new Batch();
        for (Batch.Operation operation : batch.take()) {
            (tablesInParts.get(tableOf(operation)) ? later : direct).add(operation);
        }
        parts.stage(later, staged -> staged.operations().forEach(direct::add));
        return direct;
    }

    private static int tableOf(Batch.Operation operation) {
        return Byte.toUnsignedInt(operation.key()[0]);
    }

    /** Whether {@link #applyParts} must follow the commit. */
    public boolean hasParts() {
        return !parts.isEmpty();
    }

    /**
     * Completes the change. It is not yet durable when this returns, but recovery would repeat it. After a failure,
     * another call resumes the work.
     */
    public void applyParts() {
        parts.finish();
    }

    /** Removes the parts of a change that has failed before its commit point. */
    public void discard(Throwable cause) {
        if (bulk == null) {
            parts.discard(cause);
        }
    }

    /** Releases the files of a bulk write that was not committed. */
    @Override
    @RetriedOnFullHeap
    public void close() {
        if (bulk != null) {
            bulk.close();
        }
    }
}
