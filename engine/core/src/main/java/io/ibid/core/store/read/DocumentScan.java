package io.ibid.core.store.read;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Record;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scans the visible documents of a collection, or of a range of it, by ascending or descending id. Holds the snapshot
 * until it is closed. Confined to one thread.
 */
public final class DocumentScan implements Rows {
    /** The initial size of the reused buffer. It suffices for most documents, and grows for the others. */
    private static final int BYTES = 1024;

    /** A larger record bypasses the buffer, because two more copies of it could exhaust a small heap. */
    private static final int BUFFERED_BYTES_MAX = 256 << 10;

    private final Published snapshot;
    private final String collection;
    private final ReadSettings settings;
    private final RowFactory rows;
    private final int idAt;
    private final @Nullable Cursor cursor;
    private byte[] passing = new byte[BYTES];
    private final boolean reverse;

    /** Null until the scan reaches a tombstone. */
    private @Nullable TombstoneSkipper skipper;

    private boolean closed;

    public DocumentScan(
            Published snapshot,
            String collection,
            IdRange range,
            boolean reverse,
            ReadSettings settings,
            Typing typing) {
        this.snapshot = snapshot.acquire();
        this.collection = collection;
        this.settings = settings;
        this.rows = RowFactory.of(snapshot, collection, typing, settings);
        this.reverse = reverse;
        this.idAt = range.idAt();
        this.cursor = range.isEmpty() || snapshot.image().collection(collection) == 0
                ? null
                : snapshot.image().snapshot().scan(range.from(), range.to(), reverse);
    }

    @Override
    public @Nullable Row next() {
        Record record = nextUndeleted();
        while (record != null && !record.isVisible(settings.hideHusks())) {
            record = nextUndeleted();
        }
        return record == null ? null : rows.row(record);
    }

    /** Tests each row in a reused buffer, and copies only the rows that pass. */
    @Override
    public @Nullable Row next(Predicate<Row> test) {
        Cursor records = cursor;
        if (closed || records == null) {
            return null;
        }
        Image image = snapshot.image();
        Supplier<byte[]> key = records::key;
        for (int length = records.nextValue(passing); length >= 0; length = records.nextValue(passing)) {
            boolean isBuffered = length <= BUFFERED_BYTES_MAX;
            if (isBuffered && length > passing.length) {
                passing = new byte[Math.max(length, 2 * passing.length)];
                records.value(passing);
            }
            Record record = isBuffered
                    ? image.passing(key, collection, idAt, passing, length)
                    : image.record(records.key(), collection, idAt, records.sharedValue());
            report(record);
            if (record.isVisible(settings.hideHusks()) && test.test(rows.row(record))) {
                return rows.row(isBuffered ? record.kept() : record);
            }
        }
        report(null);
        return null;
    }

    /** Returns the next record that is no tombstone, husks included. */
    public @Nullable Record nextUndeleted() {
        Record record;
        do {
            record = nextRecord();
            report(record);
        } while (record != null && record.isTombstone());
        return record;
    }

    /** Reports the record on which the cursor stands, or null for the end. After a tombstone the cursor may move on. */
    private void report(@Nullable Record record) {
        if (record != null && record.isTombstone()) {
            if (skipper == null) {
                skipper = new TombstoneSkipper(snapshot, collection, Objects.requireNonNull(cursor), reverse);
            }
            skipper.onTombstone();
        } else if (skipper != null) {
            if (record == null) {
                skipper.onEnd();
            } else {
                skipper.onDocument();
            }
        }
    }

    /** Returns the next record, tombstones and husks included. A scan that uses this method must use no other. */
    @Nullable
    Record nextRecord() {
        if (closed || cursor == null || !cursor.next()) {
            return null;
        }
        return snapshot.image().record(cursor.key(), collection, idAt, cursor.sharedValue());
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (cursor != null) {
                cursor.close();
            }
            snapshot.close();
            if (skipper != null) {
                skipper.share();
                skipper = null;
            }
        }
    }
}
