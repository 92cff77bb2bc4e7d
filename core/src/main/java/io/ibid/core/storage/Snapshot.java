package io.ibid.core.storage;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An immutable view of a storage. May be read by several threads at once; each cursor by one. */
public interface Snapshot extends AutoCloseable {

    /** The value, or null. The array is the caller's. */
    byte @Nullable [] get(byte[] key);

    /**
     * The values of several keys, in their order, null for what is absent. Backends may be faster here than one by one.
     */
    default List<byte @Nullable []> getAll(List<byte[]> keys) {
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            values.add(get(key));
        }
        return values;
    }

    /**
     * A cursor over {@code from <= key < to}, before its first entry; {@code to} null = to the end of the key space.
     *
     * @param reverse true: from the greatest key down
     */
    Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse);

    /**
     * Roughly how much lies in {@code from <= key < to}, for choosing between ranges: in a unit of the backend's own,
     * so that it can only be compared with other ranges of the same snapshot. A few looks, however much it is.
     */
    long weight(byte[] from, byte[] to);

    /**
     * Tells that only readers which can start again still hold this snapshot. The storage may then give it up when old
     * snapshots keep too much, and its reads throw {@link SnapshotExpiredException}.
     */
    default void allowExpiry() {}

    @Override
    void close();
}
