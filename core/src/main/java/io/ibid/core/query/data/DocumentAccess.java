package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;

/**
 * Which documents a restricted statement may read and write. The answers depend on the collection and the id alone, so they hold for every
 * version of a document and can be given for an index entry. Immutable; any thread.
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
}
