package io.ibid.core.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable view of a storage. Several threads may read it at once, but each cursor is confined to one. */
public interface Snapshot extends AutoCloseable {

    /** Returns the value, in an array that the caller owns, or null. */
    byte @Nullable [] get(byte[] key);

    /** Like {@link #get}, but nobody may change the array. This saves a copy if the value is cached. */
    default byte @Nullable [] getShared(byte[] key) {
        return get(key);
    }

    /**
     * Returns the values of several keys in their order, with null for each absent key. A backend may do this faster
     * than single lookups.
     */
    default List<byte @Nullable []> getAll(List<byte[]> keys) {
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            values.add(get(key));
        }
        return values;
    }

    /**
     * Opens a cursor over {@code from <= key < to}, positioned before its first entry. A null {@code to} means the end
     * of the key space.
     *
     * @param reverse whether to scan from the greatest key down
     */
    Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse);

    /** Like a forward {@link #scan}, for entries that are read once and should not displace others from a cache. */
    default Cursor scanOnce(byte[] from, byte[] to) {
        return scan(from, to, false);
    }

    /**
     * Estimates the size of {@code from <= key < to}, for choosing between ranges. The unit is the backend's own, so
     * results are comparable only within one snapshot. This takes a few reads, whatever the range's size.
     */
    long weight(byte[] from, byte[] to);

    /**
     * Declares that all remaining holders of this snapshot can start again on a newer one. The storage may then expire
     * it when old snapshots keep too much, and its reads throw {@link SnapshotExpiredException}.
     */
    default void allowExpiry() {}

    @Override
    void close();
}
