package io.ibid.core.platform;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** Delegates to the JDK, whose compiler has processor instructions for most of these. */
@AboveApi26("The jar has this class under META-INF/versions/17, which Android's build tools leave out")
final class JdkIntrinsics extends Intrinsics {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LITTLE_ENDIAN_LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    @Override
    int getInt(byte[] bytes, int at) {
        return (int) INTS.get(bytes, at);
    }

    @Override
    long getLong(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    @Override
    long getLongLittleEndian(byte[] bytes, int at) {
        return (long) LITTLE_ENDIAN_LONGS.get(bytes, at);
    }

    @Override
    void putInt(byte[] bytes, int at, int value) {
        INTS.set(bytes, at, value);
    }

    @Override
    void putLong(byte[] bytes, int at, long value) {
        LONGS.set(bytes, at, value);
    }

    @Override
    int mismatch(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        return Arrays.mismatch(a, aFrom, aTo, b, bFrom, bTo);
    }

    @Override
    int compareUnsigned(byte[] a, int aFrom, int aTo, byte[] b, int bFrom, int bTo) {
        return Arrays.compareUnsigned(a, aFrom, aTo, b, bFrom, bTo);
    }

    @Override
    int compareUnsigned(byte @Nullable [] a, byte @Nullable [] b) {
        return Arrays.compareUnsigned(a, b);
    }

    @Override
    long multiplyHigh(long a, long b) {
        return Math.multiplyHigh(a, b);
    }

    @Override
    Checksum newCrc32c() {
        return new CRC32C();
    }

    @Override
    <T> List<T> toList(Stream<T> stream) {
        return stream.toList();
    }
}
