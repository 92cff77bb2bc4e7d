package io.ibid.core.store.image;

import io.ibid.core.index.Entry;
import io.ibid.core.index.Index;
import io.ibid.core.query.data.IndexShape;
import java.util.List;

/**
 * One batch of work on this node's indexes. Indexes are never synced, and are not part of the state that replicas agree
 * on. Immutable.
 */
public sealed interface IndexStep {

    /** Creates an index without entries. */
    record Create(IndexShape shape) implements IndexStep {}

    /** Drops each outdated index, and creates it again without entries. */
    record ReplaceOutdated() implements IndexStep {}

    /** Stops using an index. Later steps remove its entries. */
    record Drop(int number) implements IndexStep {}

    /**
     * Adds the entries of further documents.
     *
     * @param entries the entries of all documents between the previous state and this one
     */
    record Build(int number, Index.State state, List<Entry> entries) implements IndexStep {
        public Build {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Removes entries of a dropped index.
     *
     * @param isLast whether no entries remain afterwards
     */
    record Clear(int number, List<byte[]> keys, boolean isLast) implements IndexStep {
        public Clear {
            keys = List.copyOf(keys);
        }
    }
}
