package io.ibid;

import io.ibid.core.live.Differ;
import io.ibid.core.query.data.ResultRow;
import io.ibid.peer.sdk.WrappedRows;
import java.util.List;

/**
 * Compares each list of items with the previous one, which it keeps. Thread-safe.
 *
 * @deprecated register a {@link DittoChangeListenerWithDiff}, which receives the diff
 */
@Deprecated
@SuppressWarnings("try") // close declares what Ditto declares
public class DittoDiffer implements AutoCloseable {
    private Differ differ = new Differ();

    /** Creates a differ with no previous items. */
    public DittoDiffer() {}

    /**
     * Returns the diff between the items of the previous call and these. On the first call, every item is an insertion.
     */
    public synchronized DittoDiff diff(List<? extends DittoQueryResultItem> items) {
        List<ResultRow> rows = items instanceof WrappedRows<?> ofResult ? ofResult.rows() : null;
        if (rows == null) {
            rows = items.stream().map(DittoQueryResultItem::row).toList();
        }
        return new DittoDiff(differ.difference(rows));
    }

    /** Releases the previous items. */
    @Override
    public synchronized void close() throws Exception {
        differ = new Differ();
    }
}
