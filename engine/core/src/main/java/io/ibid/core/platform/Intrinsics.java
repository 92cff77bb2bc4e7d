package io.ibid.core.platform;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/**
 * The hot operations that a JDK does faster than plain Java can. This class has the plain versions, which Android runs.
 */
class Intrinsics {
    /** A constant, so that the JIT compiler inlines the calls. */
    static final Intrinsics FASTEST = fastest();

    private static Intrinsics fastest() {
        try {
            return Class.forName("io.ibid.core.platform.JdkIntrinsics")
                    .asSubclass(Intrinsics.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | LinkageError onAndroid) {
            return new Intrinsics();
        }
    }

    int getInt(byte[] bytes, int at) {
        return bytes[at] << 24 | (bytes[at + 1] & 0xff) << 16 | (bytes[at + 2] & 0xff) << 8 | bytes[at + 3] & 0xff;
    }

    long getLong(byte[] bytes, int at) {
        return (long) getInt(bytes, at) << 32 | Integer.toUnsignedLong(getInt(bytes, at + 4));
    }

    long getLongLittleEndian(byte[] bytes, int at) {
        return Long.reverseBytes(getLong(bytes, at));
    }

    void putInt(byte[] bytes, int at, int value) {
        bytes[at] = (byte) (value >> 24);
        bytes[at + 1] = (byte) (value >> 16);
        bytes[at + 2] = (byte) (value >> 8);
        bytes[at + 3] = (byte) value;
    }

    void putLong(byte[] bytes, int at, long value) {
        putInt(bytes, at, (int) (value >> 32));
        putInt(bytes, at + 4, (int) value);
    }

    int mismatch(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        Objects.checkFromToIndex(aFrom, aTo, a.length);
        Objects.checkFromToIndex(bFrom, bTo, b.length);
        int common = Math.min(aTo - aFrom, bTo - bFrom);
        for (int i = 0; i < common; i++) {
            if (a[aFrom + i] != b[bFrom + i]) {
                return i;
            }
        }
        return aTo - aFrom == bTo - bFrom ? -1 : common;
    }

    int compareUnsigned(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        int at = mismatch(a, aFrom, aTo, b, bFrom, bTo);
        return at >= 0 && aFrom + at < aTo && bFrom + at < bTo
                ? (a[aFrom + at] & 0xff) - (b[bFrom + at] & 0xff)
                : (aTo - aFrom) - (bTo - bFrom);
    }

    int compareUnsigned(byte @Nullable [] a, byte @Nullable [] b) {
        return a == null || b == null
                ? Boolean.compare(a != null, b != null)
                : compareUnsigned(a, 0, a.length, b, 0, b.length);
    }

    long multiplyHigh(long a, long b) {
        long aLow = a & 0xffffffffL;
        long bLow = b & 0xffffffffL;
        long middle = (a >> 32) * bLow + (aLow * bLow >>> 32);
        return (a >> 32) * (b >> 32) + (middle >> 32) + (aLow * (b >> 32) + (middle & 0xffffffffL) >> 32);
    }

    Checksum newCrc32c() {
        return new TableCrc32c();
    }

    <T> List<T> toList(Stream<T> stream) {
        return Collections.unmodifiableList(stream.collect(Collectors.toList()));
    }
}
