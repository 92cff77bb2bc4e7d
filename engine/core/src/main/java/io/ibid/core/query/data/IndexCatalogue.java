package io.ibid.core.query.data;

import java.util.List;

/**
 * The finished indexes of a {@link Source}. Immutable and thread-safe. The instance stays the same until an index is
 * finished or dropped, because statements cache their candidate indexes for each instance.
 */
public interface IndexCatalogue {

    /** No indexes at all. */
    IndexCatalogue EMPTY = collection -> List.of();

    /** Returns the indexes of a user collection, sorted by name. The list is empty if the collection does not exist. */
    List<IndexShape> of(String collection);
}
