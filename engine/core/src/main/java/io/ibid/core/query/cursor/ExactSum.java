package io.ibid.core.query.cursor;

import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.value.Value;
import java.math.BigInteger;

/**
 * A sum of numbers that is rounded only when it is read. So it does not depend on the order of the rows, which depends
 * on the access path, and an observer can subtract a number without leaving a rounding error.
 *
 * <p>Every finite float is a multiple of 2^-1074. The sum counts these units in digits of 32 bits, of which it stores
 * only the range that its numbers have touched. A digit is a signed long, so a carry is rarely needed.
 */
public final class ExactSum {
    private static final int DIGIT_BITS = 32;
    private static final long DIGIT_MASK = (1L << DIGIT_BITS) - 1;
    private static final long DIGIT_MAX = 1L << 48;
    private static final int FRACTION_BITS = 52;
    private static final int INFINITE_EXPONENT = 0x7ff;

    /** The position of the bit whose value is 1. */
    private static final int POSITION_OF_ONE = 1074;

    private static final long[] NO_DIGITS = new long[0];

    /** The part of the integers that has not overflowed into the digits. */
    private long integers;

    private long[] digits = NO_DIGITS;
    private int firstDigit;
    private long numberCount;
    private long floatCount;

    // NaN counts as both infinities, whose sum it is.
    private long positiveInfinities;
    private long negativeInfinities;

    /**
     * Adds or subtracts a value, unless it is no number.
     *
     * @param sign 1, or -1 for a value that was added before
     */
    public void add(Value value, int sign) {
        if (value instanceof Value.Int(long number)) {
            numberCount += sign;
            addInteger(number, sign);
        } else if (value instanceof Value.Float(double number)) {
            numberCount += sign;
            floatCount += sign;
            addFloat(number, sign);
        }
    }

    private void addInteger(long number, int sign) {
        long term = sign * number;
        long sum = integers + term;
        if (number == Long.MIN_VALUE || ((integers ^ sum) & (term ^ sum)) < 0) {
            addUnsigned(number < 0 ? -number : number, POSITION_OF_ONE, number < 0 ? -sign : sign);
        } else {
            integers = sum;
        }
    }

    private void addFloat(double number, int sign) {
        long bits = Double.doubleToLongBits(number);
        int exponent = (int) (bits >>> FRACTION_BITS) & INFINITE_EXPONENT;
        if (exponent == INFINITE_EXPONENT) {
            positiveInfinities += number == Double.NEGATIVE_INFINITY ? 0 : sign;
            negativeInfinities += number == Double.POSITIVE_INFINITY ? 0 : sign;
        } else if (number != 0) {
            int position = Math.max(exponent - 1, 0);
            long significand = (bits & Long.MAX_VALUE) - ((long) position << FRACTION_BITS);
            addUnsigned(significand, position, bits < 0 ? -sign : sign);
        }
    }

    private void addUnsigned(long magnitude, int position, int sign) {
        int digit = position / DIGIT_BITS;
        int shift = position % DIGIT_BITS;
        long upper = magnitude >>> (DIGIT_BITS - shift);
        cover(digit, digit + 3);
        addToDigit(digit, sign * ((magnitude << shift) & DIGIT_MASK));
        addToDigit(digit + 1, sign * (upper & DIGIT_MASK));
        addToDigit(digit + 2, sign * (upper >>> DIGIT_BITS));
    }

    private void addToDigit(int digit, long amount) {
        long sum = digits[digit - firstDigit] + amount;
        if (Math.abs(sum) > DIGIT_MAX) {
            cover(digit, digit + 2);
            addToDigit(digit + 1, sum >> DIGIT_BITS);
            sum &= DIGIT_MASK;
        }
        digits[digit - firstDigit] = sum;
    }

    private void cover(int from, int to) {
        if (digits.length == 0) {
            firstDigit = from;
        }
        if (from < firstDigit || to > firstDigit + digits.length) {
            int first = Math.min(from, firstDigit);
            long[] wider = new long[Math.max(to, firstDigit + digits.length) - first];
            System.arraycopy(digits, 0, wider, firstDigit - first, digits.length);
            digits = wider;
            firstDigit = first;
        }
    }

    /** Returns SUM: an integer if all numbers are integers and the sum fits, and otherwise the nearest float. */
    public Value sum() {
        if (numberCount == 0) {
            return Value.MISSING;
        }
        if (positiveInfinities > 0) {
            return Value.of(negativeInfinities > 0 ? Double.NaN : Double.POSITIVE_INFINITY);
        }
        if (negativeInfinities > 0) {
            return Value.of(Double.NEGATIVE_INFINITY);
        }
        if (floatCount == 0 && digits.length == 0) {
            return Value.of(integers);
        }
        BigInteger units = units();
        if (floatCount == 0 && units.bitLength() < POSITION_OF_ONE + Long.SIZE) {
            return Value.of(units.shiftRight(POSITION_OF_ONE).longValue());
        }
        return Value.of(units.signum() * rounded(units.abs()));
    }

    /** Returns AVG, which is always a float. */
    public Value average() {
        return numberCount == 0 ? Value.MISSING : Arithmetic.divide(Arithmetic.toFloat(sum()), Value.of(numberCount));
    }

    /** Returns the heap size of the digits, which grows with the range of the numbers to about 550 bytes. */
    public long digitBytes() {
        return (long) Long.BYTES * digits.length;
    }

    private BigInteger units() {
        BigInteger units = BigInteger.ZERO;
        for (int i = digits.length - 1; i >= 0; i--) {
            units = units.shiftLeft(DIGIT_BITS).add(BigInteger.valueOf(digits[i]));
        }
        return units.shiftLeft(firstDigit * DIGIT_BITS)
                .add(BigInteger.valueOf(integers).shiftLeft(POSITION_OF_ONE));
    }

    /** Rounds half to even. A significand that overflows carries into the exponent, up to infinity. */
    private static double rounded(BigInteger units) {
        int position = Math.max(units.bitLength() - FRACTION_BITS - 1, 0);
        if (position + 1 >= INFINITE_EXPONENT) {
            return Double.POSITIVE_INFINITY;
        }
        long significand = units.shiftRight(position).longValue();
        boolean reachesHalf = position > 0 && units.testBit(position - 1);
        if (reachesHalf && (significand % 2 == 1 || units.getLowestSetBit() < position - 1)) {
            significand++;
        }
        return Double.longBitsToDouble(((long) position << FRACTION_BITS) + significand);
    }
}
