package io.ibid.core.store.decision;

import io.ibid.core.store.record.DocumentKey;
import java.util.function.IntFunction;

/**
 * Tells where a long sequence has named a document last, at eight bytes a document: an open table of hashes and positions. The names stay in the
 * sequence, and are read again where hashes are equal. Confined to one use.
 */
final class SeenKeys {
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long FREE = 0;

    private final IntFunction<DocumentKey> keyAt;
    /** The position plus one in the upper half, the hash in the lower. */
    private long[] table = new long[16];

    private int size;

    SeenKeys(IntFunction<DocumentKey> keyAt) {
        this.keyAt = keyAt;
    }

    /** Gives the position at which the document stood before; negative for none. */
    int put(DocumentKey key, int position) {
        if (size * 2 >= table.length) {
            grow();
        }
        int hash = hash(key);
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

    private static int hash(DocumentKey key) {
        long hash = FNV_OFFSET ^ key.collection().hashCode();
        for (byte b : key.id().bytes()) {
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
