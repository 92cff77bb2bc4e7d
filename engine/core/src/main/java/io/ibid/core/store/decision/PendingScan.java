package io.ibid.core.store.decision;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.IdRange;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * Scans the documents in a range of ids that a transaction has touched, as they were when the scan was opened. Confined
 * to one thread.
 */
final class PendingScan implements AutoCloseable {

    /** @param record the document as the transaction sees it; null if it is absent */
    record Written(DocumentKey key, @Nullable Record record) {}

    private final PendingStorage storage;
    private final Image image;
    private final Snapshot snapshot;
    private final Cursor cursor;

    /** @param range not empty */
    PendingScan(PendingStorage storage, Image image, String collection, IdRange range, boolean reverse) {
        this.storage = storage;
        this.image = image;
        this.snapshot = storage.snapshot();
        byte[] prefix = storage.documents(collection);
        this.cursor = snapshot.scan(range.from(prefix), range.to(prefix), reverse);
    }

    /** Returns the next document, or null at the end. */
    @Nullable
    Written next() {
        if (!cursor.next()) {
            return null;
        }
        DocumentKey key = storage.document(cursor.key());
        return new Written(key, PendingCodec.record(image, key, cursor.value()));
    }

    @Override
    public void close() {
        cursor.close();
        snapshot.close();
    }
}
