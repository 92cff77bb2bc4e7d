package io.ibid.core.store.read;

import io.ibid.core.index.Index;
import io.ibid.core.index.SpanRange;
import io.ibid.core.query.data.Span;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.QueryThreshold;

/**
 * Estimates the number of index entries in a span. It counts them up to a limit. Beyond that, it scales the number of
 * documents by the span's share of the index's size in the storage. Stateless.
 */
final class EntryEstimate {

    private EntryEstimate() {}

    static long of(Image image, Index index, Span span) {
        SpanRange range = index.format().range(span);
        if (range.isEmpty()) {
            return 0;
        }
        long documents = image.count(index.shape().collection()).visible(false);
        if (span.equal().isEmpty() && span.low() == null && span.high() == null) {
            return documents;
        }
        int counted = count(image.snapshot(), range);
        if (!QueryThreshold.COUNTED_INDEX_ENTRIES.isReachedBy(counted)) {
            return counted;
        }
        byte[] first = index.format().first();
        long all = image.snapshot().weight(first, Keys.after(first));
        long part = image.snapshot().weight(range.from(), range.to());
        double share = all <= 0 ? 1 : Math.min(1, (double) part / all);
        return Math.max(counted, Math.round(share * documents));
    }

    private static int count(Snapshot snapshot, SpanRange range) {
        int counted = 0;
        try (Cursor cursor = snapshot.scan(range.from(), range.to(), false)) {
            while (counted < QueryThreshold.COUNTED_INDEX_ENTRIES.intValue() && cursor.next()) {
                counted++;
            }
        }
        return counted;
    }
}
