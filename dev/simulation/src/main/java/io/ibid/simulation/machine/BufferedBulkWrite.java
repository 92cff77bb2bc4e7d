package io.ibid.simulation.machine;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Storage;

/**
 * A bulk write that is buffered in memory, and committed as one batch. Like RocksDB's, it rejects
 * {@link Batch.RemoveOnce}.
 */
public final class BufferedBulkWrite implements BulkWrite {

    private final Storage storage;
    private final Batch added = new Batch();

    public BufferedBulkWrite(Storage storage) {
        this.storage = storage;
    }

    @Override
    public boolean accepts(Batch.Operation operation) {
        return !(operation instanceof Batch.RemoveOnce);
    }

    @Override
    public void add(Batch batch) {
        for (Batch.Operation operation : batch.operations()) {
            if (!accepts(operation)) {
                throw new AssertionError("a bulk write was given an operation that it does not accept");
            }
            added.add(operation);
        }
    }

    @Override
    public void commit() {
        storage.write(added);
    }

    @Override
    public void close() {}
}
