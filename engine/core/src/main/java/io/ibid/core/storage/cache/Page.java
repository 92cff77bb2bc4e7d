package io.ibid.core.storage.cache;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.SortedArrays;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Arrays;

/**
 * All entries of a storage with {@code from <= key < to}, at one moment. Immutable, except for the flag that records
 * its use.
 */
final class Page {
    /**
     * The heap size of an entry without its key and value: the headers of two arrays, their padding, and two
     * references.
     */
    private static final int ENTRY_BYTES = 48;

    /** The heap size of the page itself: its object, three arrays and its bounds. */
    private static final int OVERHEAD_BYTES = 256;

    private final byte[] from;
    private final byte[] to;
    private final byte[][] keys;
    private final byte[][] values;
    private final long bytes;
    private boolean used = true;

    private Page(byte[] from, byte[] to, byte[][] keys, byte[][] values, long bytes) {
        this.from = from;
        this.to = to;
        this.keys = keys;
        this.values = values;
        this.bytes = bytes;
    }

    /** @param bytes the total size of the keys and values */
    static Page of(byte[] from, byte[] to, byte[][] keys, byte[][] values, long bytes) {
        return new Page(from, to, keys, values, OVERHEAD_BYTES + bytes + (long) ENTRY_BYTES * keys.length);
    }

    byte[] from() {
        return from;
    }

    byte[] to() {
        return to;
    }

    int size() {
        return keys.length;
    }

    byte[] key(int at) {
        return keys[at];
    }

    byte[] value(int at) {
        return values[at];
    }

    /** Returns the approximate heap size. */
    long bytes() {
        return bytes;
    }

    boolean covers(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }

    /** Returns the key's index, or {@code -(insertion point) - 1} if it is absent. */
    int find(byte[] key) {
        return SortedArrays.find(keys, key);
    }

    /** Returns the index of the first key that is not less than this one. */
    int ceiling(byte[] key) {
        return SortedArrays.ceiling(keys, key);
    }

    /** Whether the page is too large to be copied for each write. One large value can make it so from the start. */
    boolean isOvergrown() {
        return QueryThreshold.OVERGROWN_PAGE_ENTRIES.isExceededBy(keys.length)
                || (keys.length > 1 && QueryThreshold.OVERGROWN_PAGE_BYTES.isExceededBy(bytes));
    }

    /** Returns this page after an operation whose key lies in its range. */
    Page after(Batch.Operation operation) {
        int at = find(operation.key());
        int place = at < 0 ? -1 - at : at;
        long others = at < 0 ? bytes : bytes - bytes(keys[place], values[place]);
        if (operation instanceof Batch.Put(byte[] key, byte[] value)) {
            return new Page(
                    from,
                    to,
                    at < 0 ? SortedArrays.inserted(keys, place, key) : keys,
                    at < 0 ? SortedArrays.inserted(values, place, value) : SortedArrays.replaced(values, place, value),
                    others + bytes(key, value));
        }
        return at < 0
                ? this
                : new Page(from, to, SortedArrays.removed(keys, place), SortedArrays.removed(values, place), others);
    }

    private static long bytes(byte[] key, byte[] value) {
        return (long) key.length + value.length + ENTRY_BYTES;
    }

    /** Returns this page joined with the page that begins where it ends. */
    Page and(Page next) {
        return new Page(
                from,
                next.to,
                SortedArrays.joined(keys, next.keys),
                SortedArrays.joined(values, next.values),
                bytes + next.bytes);
    }

    /** Marks the page as used. Threads may race here, because a lost mark only costs a read. */
    void use() {
        if (!used) {
            used = true;
        }
    }

    /** Returns whether the page was used since the last call. */
    boolean takeUse() {
        boolean was = used;
        used = false;
        return was;
    }
}
