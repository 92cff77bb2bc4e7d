package io.ibid.peer.rocksdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The end of the key space, from 16 bytes of FF on, which is reserved for the storage itself. Its users can neither
 * read nor write it.
 */
final class Reserved {

    /** The key of the journal position up to which all entries are in the store. */
    static final byte[] POSITION = new byte[16];

    static {
        Arrays.fill(POSITION, (byte) 0xff);
    }

    private Reserved() {}

    static boolean holds(byte[] key) {
        return key.length >= POSITION.length && key[0] == POSITION[0] && Arrays.compareUnsigned(key, POSITION) >= 0;
    }

    /** @throws IllegalArgumentException if the key is reserved */
    static void reject(byte[] key) {
        if (holds(key)) {
            throw new IllegalArgumentException("the key belongs to the storage itself");
        }
    }

    /** Returns the upper bound of a range, limited to the keys before the reserved ones. */
    static byte[] bound(byte @Nullable [] to) {
        return to == null || holds(to) ? POSITION : to.clone();
    }
}
