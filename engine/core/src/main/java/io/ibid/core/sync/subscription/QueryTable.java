package io.ibid.core.sync.subscription;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Looks up queries in a list that is sorted by id. Most sessions have one or two queries, for which a map takes six
 * times the memory.
 */
public final class QueryTable {
    private QueryTable() {}

    /** Returns null if no query has the id. */
    public static <T> @Nullable T find(List<T> queries, ToLongFunction<T> idOf, long id) {
        int low = 0;
        int high = queries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (idOf.applyAsLong(queries.get(middle)) < id) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < queries.size() && idOf.applyAsLong(queries.get(low)) == id ? queries.get(low) : null;
    }
}
