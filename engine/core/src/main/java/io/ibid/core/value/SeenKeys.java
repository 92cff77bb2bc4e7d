package io.ibid.core.value;

import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * Tells where a long sequence has named a document last, at eight bytes a document: an open table of hashes and
 * positions. The names stay in the sequence, and are read again where hashes are equal. Confined to one use.
 */
public final class SeenKeys<K> {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long FREE = 0;

    private final IntFunction<K> keyAt;
    private final ToIntFunction<K> hashOf;
    /** The position plus one in the upper half, the hash in the lower. */
    private long[] table = new long[16];

    private int size;

    public SeenKeys(IntFunction<K> keyAt, ToIntFunction<K> hashOf) {
        this.hashOf = hashOf;
        this.keyAt = keyAt;
    }

    /** Gives the position at which the document stood before; negative for none. */
    public int put(K key, int position) {
        if (size * 2 >= table.length) {
            grow();
        }
        int hash = hashOf.applyAsInt(key);
        int at = place(hash);
        while (table[at] != FREE && !((int) table[at] == hash && key.equals(keyAt.apply(position(at))))) {
            at = place(at + 1);
        }
        int before = position(at);
        size += before < 0 ? 1 : 0;
        table[at] = (position + 1L) << Integer.SIZE | Integer.toUnsignedLong(hash);
        return before;
    }

    private int position(int at) {
        return (int) (table[at] >>> Integer.SIZE) - 1;
    }

    private int place(int number) {
        return number & table.length - 1;
    }

    /** The memory of the table. */
    public long memoryBytes() {
        return (long) table.length * Long.BYTES;
    }

    /** A hash that spreads similar ids well. */
    public static int hash(int seed, DocumentId id) {
        long hash = FNV_OFFSET ^ seed;
        for (byte b : id.bytes()) {
            hash = (hash ^ b) * FNV_PRIME;
        }
        return Long.hashCode(hash);
    }

    private void grow() {
        long[] before = table;
        table = new long[before.length * 2];
        for (long entry : before) {
            if (entry != FREE) {
                int at = place((int) entry);
                while (table[at] != FREE) {
                    at = place(at + 1);
                }
                table[at] = entry;
            }
        }
    }
}
