package io.ibid.core.live;

import io.ibid.core.query.LiveReading;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Comparator;
import java.util.List;

/**
 * The row of one document or group in a cached result. Immutable, and holds no snapshot.
 *
 * @param keys the values of the ORDER BY keys
 * @param sortPrefix the result of {@link LiveReading#sortPrefix}, which usually decides the order without comparing the
 *     keys
 * @param bytes an estimate of the entry's heap size
 */
record Entry(DocumentId id, List<Value> keys, ResultRow row, long sortPrefix, long bytes) {

    /** The size of the objects around the row, and of the nodes of the tree and the map that refer to it. */
    private static final int OVERHEAD_BYTES = 240;

    static Entry of(DocumentId id, Row document, LiveReading reading) {
        return of(id, reading.keys(document), reading.output(document), reading);
    }

    static Entry of(DocumentId id, List<Value> keys, ResultRow row, LiveReading reading) {
        return new Entry(
                id, keys, row, reading.sortPrefix(id, keys), OVERHEAD_BYTES + LiveReading.memoryBytes(keys, row));
    }

    /**
     * Returns whether the other entry has the same row. A whole document that was rewritten always counts as different,
     * whatever its values are.
     */
    boolean hasSameRow(Entry other) {
        return row.document() == null
                && other.row.document() == null
                && row.value().equals(other.row.value());
    }

    /** Returns the order of the result: by the keys, each in its direction, and then by the id. */
    static Comparator<Entry> order(LiveSelect select) {
        return (a, b) -> {
            if (a.sortPrefix != b.sortPrefix) {
                return Long.compareUnsigned(a.sortPrefix, b.sortPrefix);
            }
            for (int i = 0; i < a.keys.size(); i++) {
                int order = ValueOrder.compare(a.keys.get(i), b.keys.get(i));
                if (order != 0) {
                    return select.isDescending(i) ? -order : order;
                }
            }
            return a.id.compareTo(b.id);
        };
    }
}
