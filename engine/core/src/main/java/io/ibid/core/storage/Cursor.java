package io.ibid.core.storage;

import org.jspecify.annotations.Nullable;

/**
 * Scans a key range. Call {@link #next} first, and then {@link #key} and {@link #value}. Confined to one thread. Must
 * be closed before its snapshot.
 */
public interface Cursor extends AutoCloseable {

    /** Moves to the next entry. Returns false at the end. */
    boolean next();

    /** Moves to the next entry and returns its key; null at the end. */
    default byte @Nullable [] nextKey() {
        return next() ? key() : null;
    }

    /** Returns the current key, in an array that the caller owns. */
    byte[] key();

    /** Returns the current value, in an array that the caller owns. */
    byte[] value();

    /**
     * Returns the current value in an array that nobody may change, and that the caller may keep. This saves a copy if
     * the value is cached.
     */
    default byte[] sharedValue() {
        return value();
    }

    /**
     * Copies as much of the current value as fits to the beginning of an array. This saves allocations for callers that
     * examine many values and keep few.
     *
     * @return the value's full length
     */
    int value(byte[] target);

    /**
     * Moves so that the next {@link #next} reaches the first entry at or beyond {@code key} in the cursor's direction.
     */
    void seek(byte[] key);

    /**
     * Moves to the next entry and copies its value as {@link #value(byte[])} does. Returns a negative number at the
     * end.
     */
    default int nextValue(byte[] target) {
        return next() ? value(target) : -1;
    }

    @Override
    void close();
}
