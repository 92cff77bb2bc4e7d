package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * Which documents a restricted statement may read and write. The answers depend on the collection and the id alone, so
 * they hold for every version of a document and can be given for an index entry. Immutable; any thread.
 */
public interface DocumentAccess {
    boolean mayRead(String collection, DocumentId id);

    /** Whether {@link #mayRead} is true for every id of the collection. */
    boolean mayReadAll(String collection);

    /** False if {@link #mayRead} is false for every id of the collection. */
    boolean mayReadSome(String collection);

    /** Whether {@link #mayReadAll} is true for every collection. */
    boolean readsEverything();

    boolean mayWrite(String collection, DocumentId id);

    /**
     * The {@code system:} collections that can be read without {@link #readsEverything}. By default, those that
     * describe only collections.
     */
    default List<String> systemNames() {
        return List.of("all_collections", "collections", "dual", "indexes");
    }

    /**
     * Whether a row of a readable {@code system:} collection is shown. A row about an unreadable collection is hidden
     * in any case.
     */
    default boolean mayReadSystemRow(String name, Value.Struct row) {
        return true;
    }
}
