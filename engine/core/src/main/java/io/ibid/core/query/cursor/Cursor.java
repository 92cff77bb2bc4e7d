package io.ibid.core.query.cursor;

/** One running operator of a plan. */
public interface Cursor extends AutoCloseable {

    /** Moves the scope to the next row, and returns false if there is none. */
    boolean next();

    /**
     * Restarts for the current rows of the earlier FROM terms. Returns false if a new cursor must be opened instead.
     */
    default boolean reopen() {
        return false;
    }

    @Override
    void close();
}
