package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * Decides which documents a restricted statement may read and write. The decision depends only on the collection and
 * the id, so it holds for every version of a document, and can be made for an index entry. Immutable and thread-safe.
 */
public interface DocumentAccess {
    boolean mayRead(String collection, DocumentId id);

    /** Returns whether {@link #mayRead} is true for every id of the collection. */
    boolean mayReadAll(String collection);

    /** Returns false if {@link #mayRead} is false for every id of the collection. */
    boolean mayReadSome(String collection);

    /** Returns whether {@link #mayReadAll} is true for every collection. */
    boolean readsEverything();

    boolean mayWrite(String collection, DocumentId id);

    /**
     * Returns the {@code system:} collections that can be read without {@link #readsEverything}. By default, they are
     * those that only describe collections.
     */
    default List<String> systemNames() {
        return List.of("all_collections", "collections", "dual", "indexes");
    }

    /**
     * Returns whether a row of a readable {@code system:} collection is visible. A row about an unreadable collection
     * is hidden in any case.
     */
    default boolean mayReadSystemRow(String name, Value.Struct row) {
        return true;
    }
}
