package io.ibid.core.storage.cache;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.SortedArrays;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Arrays;

/** Reads a storage's entries into pages, in key order. Confined to one thread. */
final class PageReader implements AutoCloseable {
    private final CachedSnapshot snapshot;
    private final Cursor cursor;
    private final byte[] end;

    /** The key at or after which the cursor's next entry lies. Empty if the cursor must seek. */
    private byte[] next = new byte[0];

    /** @param cursor closed with this reader; positioned before its first entry, over the keys up to {@code end} */
    PageReader(CachedSnapshot snapshot, Cursor cursor, byte[] end) {
        this.snapshot = snapshot;
        this.cursor = cursor;
        this.end = end;
    }

    /**
     * Reads the page that begins at the uncached key {@code from}, with at most {@code entriesMax} entries. It ends at
     * the latest where the next cached page begins, or before an entry that cannot be read.
     *
     * @throws IbidException {@code store/backend} when the first entry cannot be read
     */
    Page read(byte[] from, int entriesMax) {
        byte[] known = snapshot.pages().startAbove(from);
        byte[] to = known != null && Arrays.compareUnsigned(known, end) < 0 ? known : end;
        if (!Arrays.equals(next, from)) {
            cursor.seek(from);
        }
        next = new byte[0]; // wherever the cursor stands when something goes wrong
        byte[][] keys = new byte[entriesMax][];
        byte[][] values = new byte[entriesMax][];
        int size = 0;
        long bytes = 0;
        try {
            while (size < entriesMax && !QueryThreshold.PAGE_BYTES.isReachedBy(bytes)) {
                byte[] key = cursor.nextKey();
                if (key == null || Arrays.compareUnsigned(key, to) >= 0) {
                    return Page.of(from, to, Arrays.copyOf(keys, size), Arrays.copyOf(values, size), bytes);
                }
                keys[size] = key;
                values[size] = cursor.value();
                bytes += key.length + values[size].length;
                size++;
            }
            next = SortedArrays.successor(keys[size - 1]);
        } catch (IbidException unreadable) {
            if (size == 0) {
                throw unreadable;
            }
        }
        return Page.of(
                from,
                SortedArrays.successor(keys[size - 1]),
                Arrays.copyOf(keys, size),
                Arrays.copyOf(values, size),
                bytes);
    }

    @Override
    public void close() {
        cursor.close();
    }
}
