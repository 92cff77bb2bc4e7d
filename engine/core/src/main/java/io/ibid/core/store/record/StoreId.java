package io.ibid.core.store.record;

import io.ibid.core.platform.Hex;
import java.nio.ByteBuffer;

/**
 * The id of one store: 16 random bytes. It is drawn when the database is created, and again when the store turns out to
 * be a copy or a restored backup. Ordered as unsigned bytes. Immutable.
 */
public record StoreId(long high, long low) implements Comparable<StoreId> {

    /** Length of {@link #bytes()}. */
    public static final int LENGTH = 16;

    /** Returns the id of these 16 bytes. */
    public static StoreId of(byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a store id has 16 bytes, not " + bytes.length);
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new StoreId(buffer.getLong(), buffer.getLong());
    }

    /** Returns a new array of 16 bytes. */
    public byte[] bytes() {
        return ByteBuffer.allocate(LENGTH).putLong(high).putLong(low).array();
    }

    @Override
    public int compareTo(StoreId other) {
        int order = Long.compareUnsigned(high, other.high);
        return order != 0 ? order : Long.compareUnsigned(low, other.low);
    }

    /** Returns 32 hexadecimal digits. */
    @Override
    public String toString() {
        return Hex.format(bytes());
    }
}
