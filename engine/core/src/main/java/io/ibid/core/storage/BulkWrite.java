package io.ibid.core.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One atomic write that may be larger than memory, and that bypasses the journal: each batch becomes a sorted file, and
 * the files join the storage together. It belongs to the holder of the write lock, which writes nothing else until it
 * has committed or closed it.
 */
public interface BulkWrite extends AutoCloseable {

    /** Whether {@link #add} accepts this operation. Every bulk write accepts puts and plain removals. */
    default boolean accepts(Batch.Operation operation) {
        return true;
    }

    /**
     * Adds operations after the earlier ones. No snapshot sees them yet. If this throws, only {@link #close} may
     * follow.
     */
    void add(Batch batch);

    /** Applies all batches as one {@link Storage#write}, with the same guarantees. Called at most once. */
    void commit();

    /** Discards the batches unless they were committed. After a crash, opening the storage does. */
    @Override
    void close();

    /** Returns the last operation on each key, in key order. */
    static List<Batch.Operation> sorted(Batch batch) {
        List<Batch.Operation> operations = new ArrayList<>(batch.operations());
        operations.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key())); // stable
        int kept = 0;
        for (int i = 0; i < operations.size(); i++) {
            Batch.Operation operation = operations.get(i);
            if (i + 1 == operations.size()
                    || !Arrays.equals(operation.key(), operations.get(i + 1).key())) {
                operations.set(kept++, operation);
            }
        }
        return operations.subList(0, kept);
    }
}
