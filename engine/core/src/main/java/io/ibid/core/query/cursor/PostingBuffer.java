package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Postings;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * Postings in flat arrays, numbered in the order of their addition. A short prefix has about as many postings as its
 * collection has documents, so they are no objects, and a radix sort orders them.
 */
final class PostingBuffer {
    private static final int INSERTION_SORT_MAX = 24;

    /** One bucket for the ids that have ended, and one for each value of a byte. */
    private static final int BUCKETS = 257;

    /** How many counts a posting has. */
    private final int width;

    private byte[] ids;

    /** The offset of each id, followed by the end of the last one. */
    private int[] offsets;

    /** For each posting and index key, the occurrences and then the field's words, which are negated if it is nested. */
    private int[] counts;

    private int size;

    /** @param keys the number of the index's keys */
    PostingBuffer(int keys) {
        this(2 * keys, 0, 0);
    }

    private PostingBuffer(int width, int postings, int idBytes) {
        this.width = width;
        ids = new byte[idBytes];
        offsets = new int[postings + 1];
        counts = new int[offsets.length * width];
    }

    /** Returns an empty buffer with the capacity for this one's postings. */
    PostingBuffer emptyCopy() {
        return new PostingBuffer(width, size, offsets[size]);
    }

    int size() {
        return size;
    }

    /** Returns the size of the postings, times three for the arrays' spare capacity and for the sort. */
    long bytes() {
        return 3 * (offsets[size] + (long) Integer.BYTES * (width + 1) * size);
    }

    /** Adds the current posting of a cursor. */
    void add(Postings posting) {
        byte[] id = posting.id();
        int at = append(id, 0, id.length);
        for (int key = 0; 2 * key < width; key++) {
            counts[at + 2 * key] = posting.occurrences(key);
            counts[at + 2 * key + 1] = posting.isNested(key) ? -posting.words(key) : posting.words(key);
        }
    }

    /** Adds a posting of another buffer. If the last posting is of the same document, the two become one. */
    void merge(PostingBuffer other, int number) {
        int from = other.offsets[number];
        int at = endsWith(other, number)
                ? (size - 1) * width
                : append(other.ids, from, other.offsets[number + 1] - from);
        for (int i = 0; i < width; i += 2) {
            int words = other.counts[number * width + i + 1];
            if (words != 0) {
                counts[at + i] += other.counts[number * width + i];
                counts[at + i + 1] = words;
            }
        }
    }

    /** Returns whether the last posting has the id of a posting of another buffer. */
    boolean endsWith(PostingBuffer other, int number) {
        return size > 0 && compare(size - 1, other.ids, other.offsets[number], other.offsets[number + 1]) == 0;
    }

    /** Appends an id, and returns the offset of its counts, which are zero. */
    private int append(byte[] id, int from, int length) {
        int start = offsets[size];
        if (start + length > ids.length) {
            ids = Arrays.copyOf(ids, 2 * (start + length));
        }
        if (size + 1 == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * offsets.length);
            counts = Arrays.copyOf(counts, offsets.length * width);
        }
        System.arraycopy(id, from, ids, start, length);
        offsets[size + 1] = start + length;
        return size++ * width;
    }

    byte[] id(int number) {
        return Arrays.copyOfRange(ids, offsets[number], offsets[number + 1]);
    }

    boolean isBefore(int number, byte[] id) {
        return compare(number, id, 0, id.length) < 0;
    }

    private int compare(int number, byte[] id, int from, int to) {
        return Arrays.compareUnsigned(ids, offsets[number], offsets[number + 1], id, from, to);
    }

    int occurrences(int number, int key) {
        return counts[number * width + 2 * key];
    }

    int words(int number, int key) {
        return Math.abs(counts[number * width + 2 * key + 1]);
    }

    boolean isNested(int number, int key) {
        return counts[number * width + 2 * key + 1] < 0;
    }

    /** A part of the order whose ids have the same first {@code depth} bytes. */
    private record Unsorted(int from, int to, int depth) {}

    /** Returns the numbers of the postings in the order of their ids. */
    int[] order() {
        int[] order = new int[size];
        for (int i = 0; i < size; i++) {
            order[i] = i;
        }
        int[] scratch = new int[size];
        int[] ends = new int[BUCKETS];
        Deque<Unsorted> parts = new ArrayDeque<>();
        parts.push(new Unsorted(0, size, 0));
        while (!parts.isEmpty()) {
            Unsorted part = parts.pop();
            if (part.to - part.from <= INSERTION_SORT_MAX) {
                sortByInsertion(order, part);
                continue;
            }
            distribute(order, part, scratch, ends);
            for (int bucket = 1; bucket < BUCKETS; bucket++) {
                if (ends[bucket] - ends[bucket - 1] > 1) {
                    parts.push(new Unsorted(ends[bucket - 1], ends[bucket], part.depth + 1));
                }
            }
        }
        return order;
    }

    /** Orders a part by the next byte of its ids, and stores where each bucket ends. */
    private void distribute(int[] order, Unsorted part, int[] scratch, int[] ends) {
        Arrays.fill(ends, 0);
        for (int i = part.from; i < part.to; i++) {
            ends[bucket(order[i], part.depth)]++;
        }
        int start = part.from;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            int count = ends[bucket];
            ends[bucket] = start;
            start += count;
        }
        for (int i = part.from; i < part.to; i++) {
            scratch[ends[bucket(order[i], part.depth)]++] = order[i];
        }
        System.arraycopy(scratch, part.from, order, part.from, part.to - part.from);
    }

    private int bucket(int number, int depth) {
        int at = offsets[number] + depth;
        return at < offsets[number + 1] ? (ids[at] & 0xff) + 1 : 0;
    }

    private void sortByInsertion(int[] order, Unsorted part) {
        for (int i = part.from + 1; i < part.to; i++) {
            int number = order[i];
            int at = i;
            for (; at > part.from && isAfter(order[at - 1], number, part.depth); at--) {
                order[at] = order[at - 1];
            }
            order[at] = number;
        }
    }

    /** Compares two ids whose first {@code equal} bytes are equal. They usually differ in one of the next bytes. */
    private boolean isAfter(int first, int second, int equal) {
        for (int depth = equal; ; depth++) {
            int bucket = bucket(first, depth);
            int difference = bucket - bucket(second, depth);
            if (difference != 0 || bucket == 0) {
                return difference > 0;
            }
        }
    }
}
