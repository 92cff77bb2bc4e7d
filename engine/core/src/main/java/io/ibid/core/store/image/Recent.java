package io.ibid.core.store.image;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the last few written records, newest first. The readers of a commit (sessions, observers and the next
 * statement) mostly want exactly these, and find them here without reading the storage. Immutable.
 */
public final class Recent {
    public static final Recent NONE = new Recent(List.of());

    private final List<Batch.Put> records;

    private Recent(List<Batch.Put> records) {
        this.records = records;
    }

    /** Returns the cached value of a document's key, or null if it must be read from the storage. */
    byte @Nullable [] get(byte[] key) {
        for (int i = 0; i < records.size(); i++) {
            Batch.Put record = records.get(i);
            if (Arrays.equals(record.key(), key)) {
                return record.value();
            }
        }
        return null;
    }

    /** Returns the cache as it is after a batch. */
    @RetriedOnFullHeap
    public Recent after(Batch batch) {
        if (QueryThreshold.RECENT_BATCH_OPERATIONS.isExceededBy(
                batch.operations().size())) {
            return NONE;
        }
        List<Batch.Put> next = new ArrayList<>(QueryThreshold.RECENT_RECORDS.intValue());
        List<byte[]> written = new ArrayList<>();
        List<Batch.Operation> operations = batch.operations();
        for (int i = operations.size() - 1; i >= 0; i--) {
            Batch.Operation operation = operations.get(i);
            if (operation.key()[0] == Keys.DOCUMENTS && !contains(written, operation.key())) {
                written.add(operation.key());
                if (operation instanceof Batch.Put put) {
                    add(next, put);
                }
            }
        }
        for (Batch.Put record : records) {
            if (!contains(written, record.key())) {
                add(next, record);
            }
        }
        return new Recent(next);
    }

    private static void add(List<Batch.Put> records, Batch.Put record) {
        if (!QueryThreshold.RECENT_RECORDS.isReachedBy(records.size())
                && !QueryThreshold.RECENT_RECORD_BYTES.isExceededBy(record.value().length)) {
            records.add(record);
        }
    }

    private static boolean contains(List<byte[]> keys, byte[] key) {
        for (byte[] one : keys) {
            if (Arrays.equals(one, key)) {
                return true;
            }
        }
        return false;
    }
}
