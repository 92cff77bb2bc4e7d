package io.ibid.core.store.read;

import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Scans the records of one collection in the order of their ids, including tombstones and husks. Holds the snapshot
 * until it is closed. Confined to one thread.
 */
public final class RecordScan implements AutoCloseable {
    private final DocumentScan scan;

    RecordScan(Published snapshot, String collection, Span ids) {
        IdRange range = IdRange.of(snapshot.image().collection(collection), ids);
        this.scan = new DocumentScan(snapshot, collection, range, false, ReadSettings.SHOWN, Typing.FLEXIBLE);
    }

    /** Returns the next record, or null at the end. */
    public @Nullable Record next() {
        return scan.nextRecord();
    }

    @Override
    public void close() {
        scan.close();
    }
}
