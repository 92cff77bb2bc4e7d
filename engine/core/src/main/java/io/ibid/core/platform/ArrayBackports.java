package io.ibid.core.platform;

import java.io.ByteArrayOutputStream;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Newer methods of arrays and buffers. Those of {@link ByteBuffer} differ from the older ones only in their return
 * type.
 */
public final class ArrayBackports {

    private ArrayBackports() {}

    @StaticOf(Arrays.class)
    public static int compareUnsigned(byte @Nullable [] a, byte @Nullable [] b) {
        return Intrinsics.FASTEST.compareUnsigned(a, b);
    }

    @StaticOf(Arrays.class)
    public static int compareUnsigned(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        return Intrinsics.FASTEST.compareUnsigned(a, aFrom, aTo, b, bFrom, bTo);
    }

    @StaticOf(Arrays.class)
    public static int mismatch(byte[] a, byte[] b) {
        return mismatch(a, 0, a.length, b, 0, b.length);
    }

    @StaticOf(Arrays.class)
    public static int mismatch(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        return Intrinsics.FASTEST.mismatch(a, aFrom, aTo, b, bFrom, bTo);
    }

    @StaticOf(Arrays.class)
    public static boolean equals(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        return aTo - aFrom == bTo - bFrom && mismatch(a, aFrom, aTo, b, bFrom, bTo) < 0;
    }

    @StaticOf(Arrays.class)
    public static boolean equals(Object[] a, int aFrom, int aTo, Object[] b, int bFrom, int bTo) {
        if (aTo - aFrom != bTo - bFrom) {
            return false;
        }
        for (int i = 0; i < aTo - aFrom; i++) {
            if (!Objects.equals(a[aFrom + i], b[bFrom + i])) {
                return false;
            }
        }
        return true;
    }

    @StaticOf(Arrays.class)
    public static int compare(byte @Nullable [] a, byte @Nullable [] b) {
        if (a == null || b == null) {
            return Boolean.compare(a != null, b != null);
        }
        int at = mismatch(a, b);
        return at >= 0 && at < Math.min(a.length, b.length) ? a[at] - b[at] : a.length - b.length;
    }

    @StaticOf(Arrays.class)
    public static int compare(long[] a, long[] b) {
        for (int i = 0; i < Math.min(a.length, b.length); i++) {
            if (a[i] != b[i]) {
                return Long.compare(a[i], b[i]);
            }
        }
        return a.length - b.length;
    }

    public static ByteBuffer clear(ByteBuffer buffer) {
        return (ByteBuffer) ((Buffer) buffer).clear();
    }

    public static ByteBuffer flip(ByteBuffer buffer) {
        return (ByteBuffer) ((Buffer) buffer).flip();
    }

    public static ByteBuffer position(ByteBuffer buffer, int position) {
        return (ByteBuffer) ((Buffer) buffer).position(position);
    }

    public static ByteBuffer limit(ByteBuffer buffer, int limit) {
        return (ByteBuffer) ((Buffer) buffer).limit(limit);
    }

    public static void writeBytes(ByteArrayOutputStream out, byte[] bytes) {
        out.write(bytes, 0, bytes.length);
    }
}
