package io.ibid.core.query.data;

/**
 * A cursor over <i>postings</i>: the entries of a full-text or array index, each of which says that a document has a
 * word or an element. After a move has returned true, the other methods describe the current posting.
 */
public interface Postings extends AutoCloseable {

    /** Moves to the next posting, and returns false after the last one. */
    boolean next();

    /**
     * Moves forward to the first posting whose id is not less than this one, which may be the current posting. Returns
     * false if there is none. Not for the postings of a prefix.
     */
    boolean seek(byte[] id);

    /** Returns the document's id as an ordered key, in an array that the caller may keep but not change. */
    byte[] id();

    /** Returns how often the word is written in the field of that index key. Only for a full-text index. */
    int occurrences(int key);

    /** Returns the number of words in a field, or 0 unless the word is among its forms. */
    int words(int key);

    /** Returns whether a field with the word has its strings in arrays or maps. */
    boolean isNested(int key);

    @Override
    void close();
}
