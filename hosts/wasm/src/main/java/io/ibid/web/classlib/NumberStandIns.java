package io.ibid.web.classlib;

import io.ibid.core.platform.NumberBackports;
import io.ibid.core.platform.StaticOf;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.teavm.jso.JSBody;

/** Arithmetic, and numbers as text. */
public final class NumberStandIns {
    private NumberStandIns() {}

    /**
     * TeaVM's digits can name the neighbouring number. JavaScript's are the shortest that give the number back, as the
     * JDK's are.
     */
    @StaticOf(Double.class)
    @JSBody(params = "number", script = """
            if (number === 0) return Object.is(number, -0) ? '-0.0' : '0.0';
            if (Math.abs(number) >= 1e-3 && Math.abs(number) < 1e7) return number + (Number.isInteger(number) ? '.0' : '');
            const shortest = number.toExponential();
            return (shortest.includes('.') ? shortest : number.toExponential(1)).replace(/e\\+?/, 'E');""")
    public static native String toString(double number);

    @StaticOf(Math.class)
    public static long multiplyHigh(long a, long b) {
        return NumberBackports.unsignedMultiplyHigh(a, b) - (a >> 63 & b) - (b >> 63 & a);
    }

    /** TeaVM rounds a negative half down, and 0.49999999999999994 up. */
    @StaticOf(Math.class)
    public static long round(double number) {
        double floor = Math.floor(number);
        return (long) (number - floor >= 0.5 ? floor + 1 : floor);
    }

    /** TeaVM goes through a {@code long}. From 2^52 on a double has no fraction, so the addition rounds to even. */
    @StaticOf(Math.class)
    public static double rint(double number) {
        if (number == 0 || !(Math.abs(number) < 0x1p52)) {
            return number;
        }
        return (Math.abs(number) + 0x1p52 - 0x1p52) * (number < 0 ? -1 : 1);
    }

    /**
     * TeaVM's parser can miss the nearest number, and reads the smallest as 0. Hexadecimal floats are not supported.
     */
    @StaticOf(Double.class)
    public static double parseDouble(String text) {
        double number = parseDecimal(text.trim());
        if (Double.isNaN(number) && !List.of("NaN", "+NaN", "-NaN").contains(text.trim())) {
            throw new NumberFormatException("For input string: \"" + text + "\"");
        }
        return number;
    }

    @JSBody(
            params = "text",
            script =
                    "return /^[+-]?(Infinity|(\\d+(\\.\\d*)?|\\.\\d+)([eE][+-]?\\d+)?[fFdD]?)$/.test(text) ? parseFloat(text) : NaN;")
    private static native double parseDecimal(String text);

    /** TeaVM rounds twice. */
    public static double doubleValue(BigInteger number) {
        return parseDecimal(number.toString());
    }

    public static double doubleValue(BigDecimal number) {
        return parseDecimal(number.toString());
    }

    /** TeaVM counts the digits of the nearest double, and so rounds to a digit more or less. */
    public static int precision(BigDecimal number) {
        return number.unscaledValue().abs().toString().length();
    }

    /** Replaces TeaVM's private estimate, which is spelled like this. */
    public static int aproxPrecision(BigDecimal number) {
        return precision(number);
    }

    /** TeaVM's conversions overflow, so a very long timeout would be negative. */
    public static long toNanos(TimeUnit unit, long duration) {
        return saturated(TimeUnit.NANOSECONDS, duration, unit);
    }

    public static long toMillis(TimeUnit unit, long duration) {
        return saturated(TimeUnit.MILLISECONDS, duration, unit);
    }

    private static long saturated(TimeUnit target, long duration, TimeUnit source) {
        long factor = Math.max(1, target.convert(1, source));
        if (duration > Long.MAX_VALUE / factor) {
            return Long.MAX_VALUE;
        }
        return duration < Long.MIN_VALUE / factor ? Long.MIN_VALUE : target.convert(duration, source);
    }

    /** TeaVM overflows where the product is 2^63. */
    public static BigDecimal multiply(BigDecimal a, BigDecimal b) {
        return new BigDecimal(a.unscaledValue().multiply(b.unscaledValue()), Math.addExact(a.scale(), b.scale()));
    }
}
