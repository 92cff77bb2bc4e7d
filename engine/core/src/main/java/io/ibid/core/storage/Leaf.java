package io.ibid.core.storage;

import io.ibid.core.storage.Tree.Node;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of a {@link Tree}, with its entries in key order.
 *
 * @param overwritten a bit for each entry, set if the key was put again while present, so that it may no longer be
 *     removed by {@link Batch.RemoveOnce}
 */
@SuppressWarnings("ArrayRecordComponent")
record Leaf(byte[][] keys, byte[][] values, int overwritten) implements Node {

    static Leaf of(byte[] key, byte[] value) {
        return new Leaf(new byte[][] {key}, new byte[][] {value}, 0);
    }

    @Override
    public int size() {
        return keys.length;
    }

    @Override
    public int width() {
        return keys.length;
    }

    /** Returns the key's index, or {@code -(insertion point) - 1} if it is absent. */
    int find(byte[] key) {
        return SortedArrays.find(keys, key);
    }

    /** Returns the index of the first key that is not less than this one. */
    int ceiling(byte[] key) {
        return SortedArrays.ceiling(keys, key);
    }

    boolean isOverwritten(int at) {
        return (overwritten >>> at & 1) != 0;
    }

    @Override
    public Leaf put(byte[] key, byte[] value) {
        int at = find(key);
        if (at >= 0) {
            return new Leaf(keys, SortedArrays.replaced(values, at, value), overwritten | 1 << at);
        }
        int place = -1 - at;
        int before = overwritten & (1 << place) - 1;
        return new Leaf(
                SortedArrays.inserted(keys, place, key),
                SortedArrays.inserted(values, place, value),
                before | (overwritten & -1 << place) << 1);
    }

    @Override
    public @Nullable Leaf remove(byte[] key) {
        int at = find(key);
        if (at < 0) {
            return this;
        }
        if (keys.length == 1) {
            return null;
        }
        int before = overwritten & (1 << at) - 1;
        return new Leaf(
                SortedArrays.removed(keys, at),
                SortedArrays.removed(values, at),
                before | (overwritten >>> 1 & -1 << at));
    }

    @Override
    public Leaf lowerHalf() {
        int middle = keys.length / 2;
        return new Leaf(Arrays.copyOf(keys, middle), Arrays.copyOf(values, middle), overwritten & (1 << middle) - 1);
    }

    @Override
    public byte[] middle() {
        return keys[keys.length / 2];
    }

    @Override
    public Leaf upperHalf() {
        int middle = keys.length / 2;
        return new Leaf(
                Arrays.copyOfRange(keys, middle, keys.length),
                Arrays.copyOfRange(values, middle, keys.length),
                overwritten >>> middle);
    }

    @Override
    public Leaf joined(byte[] bound, Node next) {
        Leaf other = (Leaf) next;
        return new Leaf(
                SortedArrays.joined(keys, other.keys),
                SortedArrays.joined(values, other.values),
                overwritten | other.overwritten << keys.length);
    }
}
