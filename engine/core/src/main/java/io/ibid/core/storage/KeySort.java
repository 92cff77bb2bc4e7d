package io.ibid.core.storage;

import java.util.Arrays;
import java.util.List;

/**
 * A stable sort of many operations by key, such as the index entries of a first sync. Comparing their keys would miss
 * the processor's cache at nearly every step. So it sorts numbers that hold five bytes of a key and its position, and
 * then sorts each run of ties by the next five bytes. Used once.
 */
final class KeySort {
    private static final int DIGIT_BYTES = 5;
    private static final int POSITION_BITS = Long.SIZE - 1 - Byte.SIZE * DIGIT_BYTES;
    private static final int POSITION_MAX = (1 << POSITION_BITS) - 1;

    // Fewer keys, and keys that share a longer prefix, are compared.
    private static final int KEYS_MIN = 4;
    private static final int PREFIX_BYTES_MAX = 100;

    private final List<Batch.Operation> operations;
    private final byte[][] keys;
    private final long[] order;
    private final Batch.Operation[] sorted;

    private KeySort(List<Batch.Operation> operations) {
        this.operations = operations;
        this.keys = new byte[operations.size()][];
        this.order = new long[keys.length];
        this.sorted = new Batch.Operation[keys.length];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = operations.get(i).key();
            order[i] = i;
        }
    }

    static List<Batch.Operation> sorted(List<Batch.Operation> operations) {
        KeySort sort = new KeySort(operations);
        sort.sort(0, operations.size(), 0);
        return Arrays.asList(sort.sorted);
    }

    /** Sorts a range of {@link #order}, which has ascending positions of keys that agree in their first bytes. */
    private void sort(int from, int to, int prefixBytes) {
        if (to - from < KEYS_MIN || prefixBytes >= PREFIX_BYTES_MAX || keys.length > POSITION_MAX) {
            for (int i = from; i < to; i++) {
                sorted[i] = operations.get((int) order[i]);
            }
            if (to - from > 1) {
                Arrays.sort(sorted, from, to, (a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
            }
            return;
        }
        boolean isSorted = true;
        for (int i = from; i < to; i++) {
            order[i] |= digit(keys[(int) order[i]], prefixBytes) << POSITION_BITS;
            isSorted &= i == from || order[i - 1] < order[i];
        }
        if (!isSorted) {
            Arrays.sort(order, from, to);
        }
        for (int start = from, end = from; start < to; start = end) {
            long digit = order[start] >>> POSITION_BITS;
            while (end < to && order[end] >>> POSITION_BITS == digit) {
                order[end++] &= POSITION_MAX;
            }
            sort(start, end, prefixBytes + DIGIT_BYTES);
        }
    }

    /** A key is padded with zeros, which may cause ties but keeps the order. */
    private static long digit(byte[] key, int from) {
        long digit = 0;
        for (int i = from; i < from + DIGIT_BYTES; i++) {
            digit = digit << Byte.SIZE | (i < key.length ? key[i] & 0xff : 0);
        }
        return digit;
    }
}
