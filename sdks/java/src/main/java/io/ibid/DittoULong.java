package io.ibid;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** An unsigned 64-bit integer, which the API uses for lengths in bytes. Immutable. */
public final class DittoULong extends Number implements Comparable<DittoULong> {
    private static final long serialVersionUID = 1L;

    private final long bits;

    private DittoULong(long bits) {
        this.bits = bits;
    }

    /** Returns the number with these 64 bits. A negative argument stands for a number of 2^63 or more. */
    public static DittoULong of(long bits) {
        return new DittoULong(bits);
    }

    @Override
    public int intValue() {
        return (int) bits;
    }

    /** Returns the 64 bits as a long, which is negative for 2^63 and above. */
    @Override
    public long longValue() {
        return bits;
    }

    @Override
    public float floatValue() {
        return toBigInteger().floatValue();
    }

    @Override
    public double doubleValue() {
        return toBigInteger().doubleValue();
    }

    /** Returns the exact number, which may exceed a long. */
    public BigInteger toBigInteger() {
        return new BigInteger(toString());
    }

    @Override
    public int compareTo(DittoULong other) {
        return Long.compareUnsigned(bits, other.bits);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoULong that && bits == that.bits;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(bits);
    }

    /** Returns the number in decimal digits. */
    @Override
    public String toString() {
        return Long.toUnsignedString(bits);
    }
}
