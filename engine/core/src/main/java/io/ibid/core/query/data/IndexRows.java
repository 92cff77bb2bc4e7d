package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the entries of an index, forwards or backwards. It holds a snapshot until it is closed. After
 * {@link #next} has returned true, the other methods describe the current entry.
 *
 * <p>A field with variants of several types has an entry for each variant. Under {@link Typing#FLEXIBLE}, a cursor
 * returns only the entries with the visible values of visible documents. So it returns each document once, and
 * {@link #key} and {@link #id} suffice for a result. Under another typing it may return more entries, and only
 * {@link #row} shows which of them count.
 */
public interface IndexRows extends AutoCloseable {

    /** Moves to the next entry, and returns false after the last one. */
    boolean next();

    /** Returns the value of key number {@code i}, exactly as in the document, so {@code 1} differs from {@code 1.0}. */
    Value key(int i);

    DocumentId id();

    /**
     * Returns whether the entry is known to stand for its document under a {@link Typing#shape}: the statement sees the
     * keys as they are stored, and the document has no {@link Row#violation}. Otherwise {@link #row} must be read.
     */
    default boolean isExact() {
        return false;
    }

    /**
     * Reads the document. Returns null if the document is not visible, or has other keys under this typing. So the rows
     * of a scan are exactly the documents of its span, each once.
     */
    @Nullable
    Row row();

    /**
     * Moves before the first entry of another span of the same index, with the same order and snapshot. That is cheaper
     * than opening a new cursor.
     *
     * @return false if the cursor cannot be reset, in which case it is unchanged
     */
    default boolean reset(Span span) {
        return false;
    }

    /**
     * Returns whether the current entry had to be sorted with its neighbours, so that opening a span among them would
     * read them all again.
     */
    default boolean isSortedInMemory() {
        return false;
    }

    @Override
    void close();
}
