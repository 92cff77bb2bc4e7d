package io.ibid.core.storage.cache;

import org.jspecify.annotations.Nullable;

/** Which keys are cached: those that begin with one of a few bytes. Immutable. */
final class Tables {
    private final boolean[] cached = new boolean[256];

    /** @param tables the first bytes; 0xff is ignored, because that table has no end key */
    Tables(byte[] tables) {
        for (byte table : tables) {
            cached[table & 0xff] = table != -1;
        }
    }

    boolean holds(byte[] key) {
        return key.length > 0 && cached[key[0] & 0xff];
    }

    /** Whether all keys of the range are in one cached table. */
    boolean holds(byte[] from, byte @Nullable [] to) {
        return holds(from)
                && to != null
                && to.length > 0
                && (to[0] == from[0] || (to.length == 1 && (to[0] & 0xff) == (from[0] & 0xff) + 1));
    }

    /** Returns the end of the key's table. */
    static byte[] end(byte[] key) {
        return new byte[] {(byte) (key[0] + 1)};
    }
}
