package io.ibid.peer.rocksdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The end of the key space, which the storage keeps to itself: from 16 bytes FF on. Users neither see nor write it. */
final class Reserved {

    /** Up to which position of the journal everything is in the store. */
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

    /** The upper bound of a range, in front of what is reserved. */
    static byte[] bound(byte @Nullable [] to) {
        return to == null || holds(to) ? POSITION : to.clone();
    }
}
