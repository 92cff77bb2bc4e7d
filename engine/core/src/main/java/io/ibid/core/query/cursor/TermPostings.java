package io.ibid.core.query.cursor;

import org.jspecify.annotations.Nullable;

/** The documents that have a word, a prefix or an element, each once and in id order. Ids are ordered keys. */
interface TermPostings {
    /** Moves to the first document whose id is at least {@code from}, which never decreases. Returns its id, or null. */
    byte @Nullable [] seek(byte[] from);

    /** Returns how often the term is written in the current document's field of that index key. */
    int occurrences(int key);

    /** Returns the number of all words in a field, or 0 unless the term is among its forms. */
    int words(int key);

    /** Returns whether a field with the term has its strings in arrays or maps. */
    boolean isNested(int key);

    /** Releases the memory that the postings hold. */
    default void release() {}
}
