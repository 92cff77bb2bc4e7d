package io.ibid.core.query.data;

import io.ibid.core.value.Path;
import java.util.List;

/**
 * A secondary index as statements see it. It is finished, so it covers every document.
 *
 * @param collection the user collection that it belongs to
 * @param name unique within the collection
 * @param keys at least one. Entries are ordered by the first key, then by the second and so on, and finally by document
 *     id
 * @param includeMissing false if documents that lack the field of the first key have no entry
 */
public record IndexShape(String collection, String name, List<Key> keys, boolean includeMissing) {

    public IndexShape {
        keys = List.copyOf(keys);
    }

    /**
     * One key of an index.
     *
     * @param path a field, which may be nested, and may be or begin with {@code _id}
     * @param descending whether the values are in reverse order, with MISSING first
     */
    public record Key(Path path, boolean descending) {}
}
