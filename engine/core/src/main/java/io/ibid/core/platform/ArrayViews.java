package io.ibid.core.platform;

/** Reads and writes numbers at any position of a byte array, big-endian unless the name says otherwise. */
public final class ArrayViews {
    private static final int SHORT_COPY_BYTES = 12;

    private ArrayViews() {}

    /**
     * Copies between ranges that do not overlap, and are often as short as a field's name. In the native image,
     * {@link System#arraycopy} makes five calls before it moves a byte.
     */
    public static void copy(byte[] source, int from, byte[] target, int at, int length) {
        if (length < 0 || length > SHORT_COPY_BYTES) {
            System.arraycopy(source, from, target, at, length);
            return;
        }
        for (int i = 0; i < length; i++) {
            target[at + i] = source[from + i];
        }
    }

    public static short getShort(byte[] bytes, int at) {
        return (short) (bytes[at] << 8 | bytes[at + 1] & 0xff);
    }

    public static void putShort(byte[] bytes, int at, short value) {
        bytes[at] = (byte) (value >> 8);
        bytes[at + 1] = (byte) value;
    }

    public static int getInt(byte[] bytes, int at) {
        return Intrinsics.FASTEST.getInt(bytes, at);
    }

    public static long getLong(byte[] bytes, int at) {
        return Intrinsics.FASTEST.getLong(bytes, at);
    }

    public static long getLongLittleEndian(byte[] bytes, int at) {
        return Intrinsics.FASTEST.getLongLittleEndian(bytes, at);
    }

    public static void putInt(byte[] bytes, int at, int value) {
        Intrinsics.FASTEST.putInt(bytes, at, value);
    }

    public static void putLong(byte[] bytes, int at, long value) {
        Intrinsics.FASTEST.putLong(bytes, at, value);
    }
}
