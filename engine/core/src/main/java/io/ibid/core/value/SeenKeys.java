package io.ibid.core.value;

import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * Finds the last position at which a long sequence has named a key. It is an open hash table of hashes and positions,
 * with eight bytes a slot. The keys stay in the sequence, and are read from it again if their hashes are equal. One
 * use.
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

    /** Records a key's position, and returns its previous position, or a negative number if the key is new. */
    public int put(K key, int position) {
        if (size * 2 >= table.length) {
            grow();
        }
        int hash = hashOf.applyAsInt(key);
        int at = slotOf(key, hash);
        int before = position(at);
        size += before < 0 ? 1 : 0;
        table[at] = (position + 1L) << Integer.SIZE | Integer.toUnsignedLong(hash);
        return before;
    }

    /** Returns the key's last position, or a negative number if it has none. */
    public int find(K key) {
        return position(slotOf(key, hashOf.applyAsInt(key)));
    }

    private int slotOf(K key, int hash) {
        int at = place(hash);
        while (table[at] != FREE && !((int) table[at] == hash && key.equals(keyAt.apply(position(at))))) {
            at = place(at + 1);
        }
        return at;
    }

    private int position(int at) {
        return (int) (table[at] >>> Integer.SIZE) - 1;
    }

    private int place(int number) {
        return number & table.length - 1;
    }

    /** Returns the heap size of the table. */
    public long memoryBytes() {
        return (long) table.length * Long.BYTES;
    }

    /** Returns a hash that spreads similar ids well. */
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
