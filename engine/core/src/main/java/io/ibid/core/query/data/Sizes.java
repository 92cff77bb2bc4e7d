package io.ibid.core.query.data;

import io.ibid.core.value.Value;

/** Estimates the heap size of values, for {@code Memory}. */
public final class Sizes {
    /** The size of an object header and a reference to the object. */
    public static final int OBJECT = 24;
    /**
     * The size at which counting stops; it exceeds any statement's limit. A value can hold another many times, and that
     * one a third, so counting to the end could take exponential time.
     */
    private static final long COUNTED_BYTES_MAX = 4L << 30;

    private static final int SHORT_CHARS = 64;

    /** The size of a region of the G1 collector in a small heap. */
    private static final int REGION_BYTES = 1 << 20;

    private Sizes() {}

    /**
     * Returns the heap size of a byte array. From half a region on, the garbage collector gives an array whole regions.
     */
    public static long ofArray(long bytes) {
        return bytes < REGION_BYTES / 2 ? bytes : Math.ceilDiv(bytes + OBJECT, REGION_BYTES) * REGION_BYTES;
    }

    /**
     * Returns the bytes of a string's characters. One character beyond Latin-1 makes the JVM use two bytes for each.
     * Short strings are not inspected.
     */
    private static long bytesOf(String text) {
        if (text.length() <= SHORT_CHARS) {
            return text.length();
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    public static long of(Value value) {
        return switch (value) {
            case Value.Text text -> 2 * OBJECT + ofArray(bytesOf(text.value()));
            case Value.Binary binary -> OBJECT + ofArray(binary.bytes().length);
            case Value.Array array -> {
                long size = 2 * OBJECT;
                for (int i = 0; i < array.elements().size() && size < COUNTED_BYTES_MAX; i++) {
                    size += 8 + of(array.elements().get(i));
                }
                yield size;
            }
            case Value.Struct struct -> {
                long size = 3 * OBJECT;
                for (int i = 0; i < struct.size() && size < COUNTED_BYTES_MAX; i++) {
                    size += 16 + of(struct.value(i));
                }
                yield size;
            }
            default -> OBJECT;
        };
    }

    public static long of(Value[] values) {
        long size = OBJECT;
        for (Value value : values) {
            size += 8 + of(value);
        }
        return size;
    }
}
