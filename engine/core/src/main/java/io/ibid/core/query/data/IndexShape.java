package io.ibid.core.query.data;

import io.ibid.core.value.Path;
import java.util.List;

/**
 * A secondary index as statements see it. It is finished, so it covers every document.
 *
 * @param collection the user collection that it belongs to
 * @param name unique within the collection
 * @param keys at least one. An ordered index is sorted by the first key, then by the second and so on, and finally by
 *     document id
 * @param includeMissing false if documents that lack the field of the first key have no entry
 */
public record IndexShape(String collection, String name, List<Key> keys, boolean includeMissing, Kind kind) {

    /** What the entries of an index hold. Stored definitions contain the ordinals. */
    public enum Kind {
        /** The values of the keys. */
        ORDERED,
        /** Each distinct word of the keys' fields. */
        FULLTEXT,
        /** Each distinct element of the array in the only key's field. */
        ARRAY;

        /** Returns the name in {@code system:indexes} and in EXPLAIN. */
        public String text() {
            return this == ORDERED ? "ordered" : this == FULLTEXT ? "fulltext" : "array";
        }
    }

    public IndexShape {
        keys = List.copyOf(keys);
    }

    /** Creates the shape of an ordered index. */
    public IndexShape(String collection, String name, List<Key> keys, boolean includeMissing) {
        this(collection, name, keys, includeMissing, Kind.ORDERED);
    }

    /** Returns the shape of a full-text or array index. */
    public static IndexShape inverted(String collection, String name, Kind kind, List<Path> fields) {
        return new IndexShape(
                collection,
                name,
                fields.stream().map(field -> new Key(field, false)).toList(),
                false,
                kind);
    }

    /** Returns whether this is a full-text or array index, which has any number of entries for a document. */
    public boolean isInverted() {
        return kind != Kind.ORDERED;
    }

    /**
     * One key of an index.
     *
     * @param path a field, which may be nested, and may be or begin with {@code _id}
     * @param descending whether the values are in reverse order, with MISSING first
     */
    public record Key(Path path, boolean descending) {}
}
