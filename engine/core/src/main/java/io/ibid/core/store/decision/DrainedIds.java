package io.ibid.core.store.decision;

import io.ibid.core.query.data.Span;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.IdRange;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ids at the start of a span among which a transaction sees no document, because it has removed them. The next scan
 * of that span begins behind them, so draining a queue with LIMIT 1 takes linear time. Confined like its transaction.
 */
final class DrainedIds implements PendingTable.View {
    private final Image image;
    private final String collection;
    private final boolean hideHusks;

    // The span and the direction of the latest scan.
    private Span span = Span.ALL;
    private boolean reverse;

    /** As of the last flush, such a scan finds no visible document before this id. Null if nothing is known. */
    private @Nullable DocumentId start;

    /** Counts the flushed writes and the scans. What a scan has found is void once another of either has followed. */
    private long events;

    DrainedIds(Image image, String collection, boolean hideHusks) {
        this.image = image;
        this.collection = collection;
        this.hideHusks = hideHusks;
    }

    @Override
    public String collection() {
        return collection;
    }

    @Override
    public void replace(@Nullable Pending before, @Nullable Pending after) {
        events++;
        if (after == null) { // after a rollback the stored document counts again
            start = null;
        } else if (start != null) {
            int order = after.key.id().compareTo(start);
            Record record = (reverse ? order > 0 : order < 0) ? after.record(image) : null;
            if (record != null && record.isVisible(hideHusks)) {
                start = after.key.id();
            }
        }
    }

    /** Begins a scan, just after a flush. Returns the part of the span's range that it must read. */
    IdRange beginScan(Span ids, boolean isReverse, IdRange range) {
        events++;
        if (!span.equals(ids) || reverse != isReverse) {
            span = ids;
            reverse = isReverse;
            start = null;
        }
        return start == null ? range : range.startingAt(start, reverse);
    }

    /** Returns the listener for the ids that the latest scan skips before its first row. */
    Consumer<DocumentId> skipListener() {
        long begunAt = events;
        return id -> {
            if (events == begunAt) {
                start = id;
            }
        };
    }
}
