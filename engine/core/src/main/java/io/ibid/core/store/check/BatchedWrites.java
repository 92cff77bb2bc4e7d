package io.ibid.core.store.check;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.DiskThreshold;

/**
 * Writes any number of operations in batches of bounded size, for a salvage, which needs no atomicity. Confined to one
 * thread.
 */
public final class BatchedWrites {
    private final Storage storage;
    private Batch batch = new Batch();

    public BatchedWrites(Storage storage) {
        this.storage = storage;
    }

    /** Returns the batch for the next few operations. */
    public Batch batch() {
        if (DiskThreshold.SALVAGE_BATCH_BYTES.isReachedBy(batch.weight())) {
            flush();
        }
        return batch;
    }

    /** Makes all earlier operations visible and durable. */
    public void flush() {
        if (!batch.isEmpty()) {
            storage.write(batch);
            storage.sync();
            batch = new Batch();
        }
    }
}
