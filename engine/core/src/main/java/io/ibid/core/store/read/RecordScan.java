package io.ibid.core.store.read;

import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Scans all records of one collection in the order of their ids, including tombstones and husks. Holds the snapshot
 * until it is closed. Confined to one thread.
 */
public final class RecordScan implements AutoCloseable {
    private final DocumentScan scan;

    RecordScan(Published snapshot, String collection) {
        IdRange all = IdRange.of(snapshot.image().collection(collection), Span.ALL);
        this.scan = new DocumentScan(snapshot, collection, all, false, ReadSettings.SHOWN, Typing.FLEXIBLE);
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
