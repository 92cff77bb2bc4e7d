package io.ibid.core.storage;

import org.jspecify.annotations.Nullable;

/**
 * Scans a key range. {@link #next} first, then {@link #key} and {@link #value}. One thread. Must be closed before its
 * snapshot.
 */
public interface Cursor extends AutoCloseable {

    /** Moves to the next entry; false at the end. */
    boolean next();

    /** Moves to the next entry and returns its key; null at the end. */
    default byte @Nullable [] nextKey() {
        return next() ? key() : null;
    }

    /** The current key. The array is the caller's. */
    byte[] key();

    /** The current value. The array is the caller's. */
    byte[] value();

    /**
     * Copies the current value to the beginning of an array, or as much of it as there is space for: for those who look
     * at many values and keep few.
     *
     * @return how long the value is
     */
    int value(byte[] target);

    /**
     * Moves so that the next {@link #next} gives the first entry at or beyond {@code key} in the cursor's direction.
     */
    void seek(byte[] key);

    /** Moves to the next entry and copies its value as {@link #value(byte[])} does; negative at the end. */
    default int nextValue(byte[] target) {
        return next() ? value(target) : -1;
    }

    @Override
    void close();
}
