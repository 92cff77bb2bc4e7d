package io.ibid.core.storage.cache;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.SortedArrays;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Arrays;

/**
 * All entries of a storage with {@code from <= key < to}, at one moment. Immutable but for the mark that a caller
 * looked at it.
 */
final class Page {
    /** What an entry takes beside its key and value: the headers of two arrays, their padding, and two references. */
    private static final int ENTRY_BYTES = 48;

    /** What the page itself takes: its object, three arrays, its bounds. */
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

    /** @param bytes of all keys and values */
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

    /** About what it takes in memory. */
    long bytes() {
        return bytes;
    }

    boolean covers(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
    }

    /** Where the key is; when it is absent, {@code -1 -} where it would be. */
    int find(byte[] key) {
        return SortedArrays.find(keys, key);
    }

    /** The place of the first entry whose key is not less. */
    int ceiling(byte[] key) {
        return SortedArrays.ceiling(keys, key);
    }

    /** Whether the page is too large to be copied for each write. One large value can make it so from the start. */
    boolean isOvergrown() {
        return QueryThreshold.OVERGROWN_PAGE_ENTRIES.isExceededBy(keys.length)
                || (keys.length > 1 && QueryThreshold.OVERGROWN_PAGE_BYTES.isExceededBy(bytes));
    }

    /** What the stretch holds after the operation, whose key lies in it. */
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

    /** This and the page that begins where it ends, as one. */
    Page and(Page next) {
        return new Page(
                from,
                next.to,
                SortedArrays.joined(keys, next.keys),
                SortedArrays.joined(values, next.values),
                bytes + next.bytes);
    }

    /** Several threads may do this at once: a mark that is lost costs a read. */
    void use() {
        if (!used) {
            used = true;
        }
    }

    /** Whether it was used since the last call. */
    boolean takeUse() {
        boolean was = used;
        used = false;
        return was;
    }
}
