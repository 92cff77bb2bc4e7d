package io.ibid.core.sync.reconcile;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One peer's items in sorted order. Prefix sums make the fingerprint of any range a subtraction. Takes 32 bytes for
 * each item, and half a byte for the sums. Immutable.
 */
public final class ItemSet {
    private static final int WIDTH = 4;
    private static final int BLOCK = 32;

    /** Four numbers for each item: time, hash, high and low. */
    private final long[] cells;

    private final int size;
    /** The sum of all items before each block. */
    private final Fingerprint[] prefixSums;

    private ItemSet(long[] cells, int size) {
        this.cells = cells;
        this.size = size;
        this.prefixSums = new Fingerprint[size / BLOCK + 1];
        Fingerprint sum = Fingerprint.EMPTY;
        for (int i = 0; i < size; i++) {
            if (i % BLOCK == 0) {
                prefixSums[i / BLOCK] = sum;
            }
            sum = sum.plus(cells[WIDTH * i + 2], cells[WIDTH * i + 3]);
        }
        if (size % BLOCK == 0) {
            prefixSums[size / BLOCK] = sum;
        }
    }

    /**
     * Collects items in any order. Sorting waits for {@link #build}, because the fingerprint alone shows whether two
     * sets are equal.
     */
    public static final class Builder {
        private long[] cells = new long[WIDTH * 4];
        private int size;
        private Fingerprint sum = Fingerprint.EMPTY;

        public Builder add(Item item) {
            if (WIDTH * size == cells.length) {
                cells = Arrays.copyOf(cells, cells.length * 2);
            }
            int at = WIDTH * size++;
            cells[at] = item.key().time();
            cells[at + 1] = item.key().hash();
            cells[at + 2] = item.high();
            cells[at + 3] = item.low();
            sum = sum.plus(item.high(), item.low());
            return this;
        }

        public void addAll(Builder other) {
            for (int at = 0; at < WIDTH * other.size; at += WIDTH) {
                add(new Item(
                        new SortKey(other.cells[at], other.cells[at + 1]), other.cells[at + 2], other.cells[at + 3]));
            }
        }

        public int size() {
            return size;
        }

        public Fingerprint fingerprint() {
            return sum;
        }

        /** Sorts the items, so it must run off the loop. The builder must not be used afterwards. */
        public ItemSet build() {
            sort(cells, size);
            return new ItemSet(cells, size);
        }
    }

    public int size() {
        return size;
    }

    SortKey key(int index) {
        return new SortKey(cells[WIDTH * index], cells[WIDTH * index + 1]);
    }

    Item item(int index) {
        return new Item(key(index), cells[WIDTH * index + 2], cells[WIDTH * index + 3]);
    }

    List<Item> items(int from, int to) {
        List<Item> items = new ArrayList<>(to - from);
        for (int i = from; i < to; i++) {
            items.add(item(i));
        }
        return items;
    }

    /** Returns the index of the first item at or after the key, or the size if there is none. */
    int indexOf(SortKey key) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(middle, key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compare(int index, SortKey key) {
        int order = Long.compareUnsigned(cells[WIDTH * index], key.time());
        return order != 0 ? order : Long.compareUnsigned(cells[WIDTH * index + 1], key.hash());
    }

    Fingerprint fingerprint(int from, int to) {
        return sumBefore(to).minus(sumBefore(from));
    }

    private Fingerprint sumBefore(int index) {
        Fingerprint sum = prefixSums[index / BLOCK];
        for (int i = index - index % BLOCK; i < index; i++) {
            sum = sum.plus(cells[WIDTH * i + 2], cells[WIDTH * i + 3]);
        }
        return sum;
    }

    /** Heapsort in place: it needs no object per item, and no input from a remote peer makes it slow. */
    private static void sort(long[] cells, int size) {
        for (int root = size / 2 - 1; root >= 0; root--) {
            siftDown(cells, root, size);
        }
        for (int end = size - 1; end > 0; end--) {
            swap(cells, 0, end);
            siftDown(cells, 0, end);
        }
    }

    private static void siftDown(long[] cells, int start, int size) {
        int parent = start;
        while (2 * parent + 1 < size) {
            int child = 2 * parent + 1;
            if (child + 1 < size && isLess(cells, child, child + 1)) {
                child++;
            }
            if (!isLess(cells, parent, child)) {
                return;
            }
            swap(cells, parent, child);
            parent = child;
        }
    }

    /** Item hashes break ties between equal keys, so that equal sets have the same order. */
    private static boolean isLess(long[] cells, int a, int b) {
        for (int i = 0; i < WIDTH; i++) {
            int order = Long.compareUnsigned(cells[WIDTH * a + i], cells[WIDTH * b + i]);
            if (order != 0) {
                return order < 0;
            }
        }
        return false;
    }

    private static void swap(long[] cells, int a, int b) {
        for (int i = 0; i < WIDTH; i++) {
            long kept = cells[WIDTH * a + i];
            cells[WIDTH * a + i] = cells[WIDTH * b + i];
            cells[WIDTH * b + i] = kept;
        }
    }
}
