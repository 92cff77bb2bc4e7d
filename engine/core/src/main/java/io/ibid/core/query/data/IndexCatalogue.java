package io.ibid.core.query.data;

import java.util.List;

/**
 * The finished indexes of a {@link Source}. Immutable and thread-safe. The instance stays the same until an index is
 * finished or dropped, because statements cache their candidate indexes for each instance.
 */
public interface IndexCatalogue {

    /** No indexes at all. */
    IndexCatalogue EMPTY = collection -> List.of();

    /** Returns the ordered indexes of a user collection, sorted by name. An unknown collection has none. */
    List<IndexShape> of(String collection);

    /** Returns the full-text and array indexes of a user collection, sorted by name. */
    default List<IndexShape> inverted(String collection) {
        return List.of();
    }

    /** Returns the full-text indexes of a user collection that cannot be read yet, as after an upgrade. */
    default List<IndexShape> awaited(String collection) {
        return List.of();
    }
}
