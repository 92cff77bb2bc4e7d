package io.ibid.core.platform;

import java.time.Duration;

/** Newer methods of numbers. */
public final class NumberBackports {
    private static final int HALF_SIGN = 0x8000;
    private static final int HALF_INFINITY = 0x7c00;
    private static final int HALF_MIN_NORMAL = 0x400;

    /** The bits of fraction, and the bias of the exponent, that a float has in excess of a half-precision number. */
    private static final int EXTRA_BITS = 13;

    private static final int EXTRA_BIAS = (127 - 15) << 23;

    private NumberBackports() {}

    @StaticOf(Math.class)
    public static int ceilDiv(int a, int b) {
        return (int) ceilDiv((long) a, (long) b);
    }

    @StaticOf(Math.class)
    public static long ceilDiv(long a, int b) {
        return ceilDiv(a, (long) b);
    }

    @StaticOf(Math.class)
    public static long ceilDiv(long a, long b) {
        return Math.floorDiv(a, b) + (a % b == 0 ? 0 : 1);
    }

    @StaticOf(Math.class)
    public static int floorMod(long a, int b) {
        return (int) Math.floorMod(a, (long) b);
    }

    @StaticOf(Math.class)
    public static int clamp(long value, int min, int max) {
        return (int) clamp(value, (long) min, (long) max);
    }

    @StaticOf(Math.class)
    public static long clamp(long value, long min, long max) {
        if (min > max) {
            throw new IllegalArgumentException(min + " > " + max);
        }
        return Math.max(min, Math.min(max, value));
    }

    @StaticOf(Math.class)
    public static double clamp(double value, double min, double max) {
        if (!(min <= max)) {
            throw new IllegalArgumentException(min + " > " + max);
        }
        return Math.max(min, Math.min(max, value));
    }

    @StaticOf(Math.class)
    public static long unsignedMultiplyHigh(long a, long b) {
        return Intrinsics.FASTEST.multiplyHigh(a, b) + (a >> 63 & b) + (b >> 63 & a);
    }

    @StaticOf(Integer.class)
    public static int parseInt(CharSequence text, int from, int to, int radix) {
        return Integer.parseInt(text.subSequence(from, to).toString(), radix);
    }

    @StaticOf(Long.class)
    public static long parseLong(CharSequence text, int from, int to, int radix) {
        return Long.parseLong(text.subSequence(from, to).toString(), radix);
    }

    @SuppressWarnings("JavaDurationGetSecondsToToSeconds") // which is the missing method
    public static long toSeconds(Duration duration) {
        return duration.getSeconds();
    }

    @StaticOf(Float.class)
    public static float float16ToFloat(short half) {
        int magnitude = half & HALF_SIGN - 1;
        int bits;
        if (magnitude >= HALF_INFINITY) {
            bits = Float.floatToRawIntBits(Float.POSITIVE_INFINITY) | magnitude << EXTRA_BITS;
        } else if (magnitude >= HALF_MIN_NORMAL) {
            bits = (magnitude << EXTRA_BITS) + EXTRA_BIAS;
        } else {
            bits = Float.floatToRawIntBits(magnitude * 0x1p-24f);
        }
        return Float.intBitsToFloat((half & HALF_SIGN) << 16 | bits);
    }

    /** Rounds to the nearest, and a tie to the even one. */
    @StaticOf(Float.class)
    public static short floatToFloat16(float value) {
        float magnitude = Math.abs(value);
        int bits = Float.floatToRawIntBits(magnitude);
        int half;
        if (Float.isNaN(value)) {
            half = (bits >> EXTRA_BITS | HALF_MIN_NORMAL / 2) & HALF_SIGN - 1;
        } else if (magnitude < 0x1p-14f) {
            half = (int) Math.rint(magnitude * 0x1p24);
        } else {
            int rounding = (1 << EXTRA_BITS - 1) - 1 + (bits >> EXTRA_BITS & 1);
            half = Math.min(HALF_INFINITY, bits - EXTRA_BIAS + rounding >> EXTRA_BITS);
        }
        return (short) (Float.floatToRawIntBits(value) >> 16 & HALF_SIGN | half);
    }
}
