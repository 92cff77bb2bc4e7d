package io.ibid.core.query.function;

/**
 * Raises a float to a power, with the same result on every platform. The last bit of {@link Math#pow} differs between
 * them, so this class uses only operations that IEEE 754 rounds exactly.
 *
 * <p>An instance is the positive number {@code (high + low) * 2^scale}, where {@code high} is at least 1 and less than 2.
 * Two floats have about 106 bits (Dekker's double-length arithmetic), so the result is rounded only once.
 */
final class Power {
    private static final Power ONE = new Power(1, 0, 0);

    /** Later bits of an exponent's fraction do not reach the result's last bit. */
    private static final int FRACTION_BITS = 90;

    /** Beyond this scale, a number overflows or underflows. */
    private static final int SCALE_MAX = 1_100;

    private static final int EXPONENT_SHIFT = 52;
    private static final int EXPONENT_BIAS = 1_023;

    private final double high;
    private final double low;

    /** A whole number, which may exceed the range of a long. */
    private final double scale;

    /** @param large a positive, normal float, and greater than the magnitude of {@code small} */
    private Power(double large, double small, double scale) {
        double sum = large + small;
        int exponent = (int) (Double.doubleToLongBits(sum) >>> EXPONENT_SHIFT) - EXPONENT_BIAS;
        high = sum / twoTo(exponent);
        low = (small - (sum - large)) / twoTo(exponent);
        this.scale = scale + exponent;
    }

    /** @param base not negative */
    static double of(double base, double exponent) {
        if (base == 0 || !Double.isFinite(base) || !Double.isFinite(exponent)) {
            return Math.pow(base, exponent); // 0, 1, infinity or NaN
        }
        Power start = base < 1 ? new Power(base * 0x1p64, 0, -64) : new Power(base, 0, 0);
        Power result = ONE;
        double whole = Math.floor(Math.abs(exponent));
        double fraction = Math.abs(exponent) - whole;
        for (Power square = start; whole > 0; square = square.times(square)) {
            result = isOdd(whole) ? result.times(square) : result;
            whole = Math.floor(whole / 2);
        }
        Power root = start;
        for (int bit = 0; bit < FRACTION_BITS && fraction > 0; bit++) {
            root = root.squareRoot();
            fraction *= 2;
            if (fraction >= 1) {
                result = result.times(root);
                fraction--;
            }
        }
        return (exponent < 0 ? result.reciprocal() : result).toDouble();
    }

    private static boolean isOdd(double whole) {
        return 2 * Math.floor(whole / 2) != whole;
    }

    private Power times(Power other) {
        double small = productError(high, other.high) + (high * other.low + low * other.high);
        return new Power(high * other.high, small, scale + other.scale);
    }

    private Power squareRoot() {
        double factor = isOdd(scale) ? 2 : 1;
        double root = Math.sqrt(factor * high);
        double rest = factor * high - root * root - productError(root, root) + factor * low;
        return new Power(root, rest / (2 * root), Math.floor(scale / 2));
    }

    private Power reciprocal() {
        double quotient = 1 / high;
        double rest = 1 - quotient * high - productError(quotient, high) - quotient * low;
        return new Power(quotient, rest * quotient, -scale);
    }

    private double toDouble() {
        int bounded = (int) Math.max(-SCALE_MAX, Math.min(SCALE_MAX, scale));
        return high * twoTo(bounded / 2) * twoTo(bounded - bounded / 2);
    }

    /** Returns the exact product minus the rounded one. */
    private static double productError(double a, double b) {
        double upperA = upperHalf(a);
        double upperB = upperHalf(b);
        double lowerA = a - upperA;
        double lowerB = b - upperB;
        return upperA * upperB - a * b + upperA * lowerB + lowerA * upperB + lowerA * lowerB;
    }

    /** Rounds a float to 26 bits, so that the product of two halves is exact. */
    private static double upperHalf(double number) {
        double spread = number * (0x1p27 + 1);
        return spread - (spread - number);
    }

    private static double twoTo(int exponent) {
        return Double.longBitsToDouble((long) (exponent + EXPONENT_BIAS) << EXPONENT_SHIFT);
    }
}
