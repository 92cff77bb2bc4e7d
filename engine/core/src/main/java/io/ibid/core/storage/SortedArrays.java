package io.ibid.core.storage;

import java.util.Arrays;

/** Operations on immutable arrays of sorted keys and of their values. Each change returns a copy. */
public final class SortedArrays {

    private SortedArrays() {}

    /**
     * Returns the key's index, or {@code -(insertion point) - 1} if it is absent. This has its own loop, so that the
     * JIT can inline the comparison.
     */
    public static int find(byte[][] keys, byte[] key) {
        int low = 0;
        int high = keys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(keys[middle], key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    /** Returns the index of the first key that is not less than this one. */
    public static int ceiling(byte[][] keys, byte[] key) {
        int at = find(keys, key);
        return at < 0 ? -1 - at : at;
    }

    /** Returns the least key that is greater than this one. */
    public static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public static <T> T[] replaced(T[] array, int at, T element) {
        T[] copy = array.clone();
        copy[at] = element;
        return copy;
    }

    public static <T> T[] inserted(T[] array, int at, T element) {
        T[] copy = Arrays.copyOf(array, array.length + 1);
        System.arraycopy(array, at, copy, at + 1, array.length - at);
        copy[at] = element;
        return copy;
    }

    public static <T> T[] removed(T[] array, int at) {
        T[] copy = Arrays.copyOf(array, array.length - 1);
        System.arraycopy(array, at + 1, copy, at, copy.length - at);
        return copy;
    }

    public static <T> T[] joined(T[] first, T[] second) {
        T[] all = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, all, first.length, second.length);
        return all;
    }
}
