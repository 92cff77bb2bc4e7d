package io.ibid.core.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads one layer of a store in one direction, tombstones included. The keys that it returns are shared and never
 * change. Confined to one thread.
 */
public interface EntrySource {

    /**
     * Moves to the first key at or above the bound; in reverse, to the last key below it.
     *
     * @param bound null lies above all keys
     * @return the key, or null if there is none
     */
    byte @Nullable [] seek(byte @Nullable [] bound);

    /** Moves to the next entry, and returns its key or null. */
    byte @Nullable [] next();

    boolean isTombstone();

    /** Returns an array that contains the value. It is valid until the next move. */
    byte[] valueArray();

    int valueOffset();

    int valueLength();

    default byte[] copyValue() {
        int offset = valueOffset();
        return Arrays.copyOfRange(valueArray(), offset, offset + valueLength());
    }
}
