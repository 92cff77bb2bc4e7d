package io.ibid.web.classlib;

import org.teavm.jso.JSBody;

/**
 * Java's rules for the instructions that trap in Wasm, or that TeaVM gets wrong. A division of the least number by -1
 * traps too.
 */
public final class Checked {
    private Checked() {}

    public static int divide(int dividend, int divisor) {
        requireDivisor(divisor);
        return divisor == -1 ? -dividend : dividend / divisor;
    }

    public static long divide(long dividend, long divisor) {
        requireDivisor(divisor);
        return divisor == -1 ? -dividend : dividend / divisor;
    }

    public static int remainder(int dividend, int divisor) {
        requireDivisor(divisor);
        return dividend % divisor;
    }

    public static long remainder(long dividend, long divisor) {
        requireDivisor(divisor);
        return dividend % divisor;
    }

    /**
     * TeaVM subtracts a rounded product, so {@code 1.0 % 0.1} would be 0. JavaScript's remainder is exact, as Java's
     * is.
     */
    @JSBody(
            params = {"dividend", "divisor"},
            script = "return dividend % divisor;")
    public static native double remainder(double dividend, double divisor);

    public static float remainder(float dividend, float divisor) {
        return (float) remainder((double) dividend, (double) divisor);
    }

    /** TeaVM subtracts from zero, which never gives -0.0. */
    public static double negate(double number) {
        return number * -1;
    }

    public static float negate(float number) {
        return number * -1;
    }

    public static void arrayLength(int length) {
        if (length < 0) {
            throw new NegativeArraySizeException();
        }
    }

    /** TeaVM's own check of a copy overlooks sums that overflow. */
    public static void copyRange(int from, int to, int length) {
        if (from + length < 0 || to + length < 0) {
            throw new ArrayIndexOutOfBoundsException();
        }
    }

    private static void requireDivisor(long divisor) {
        if (divisor == 0) {
            throw new ArithmeticException("/ by zero");
        }
    }
}
