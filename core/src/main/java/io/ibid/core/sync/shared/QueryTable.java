package io.ibid.core.sync.shared;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A session keeps its queries in a list, in the order of their numbers: most have one or two, for which a map takes six times the room. */
public final class QueryTable {
    private QueryTable() {}

    /** Null when no query has this number. */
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
