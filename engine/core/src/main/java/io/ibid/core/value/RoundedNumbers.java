package io.ibid.core.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.DoubleText;
import java.math.BigDecimal;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the written numbers that lose digits as floats. The parsed values no longer show that. */
public final class RoundedNumbers {
    /** A float holds any 15 digits, unless the exponent is below -99. */
    private static final int EXACT_CHARS_MAX = 15;

    private static final int EXACT_EXPONENT_DIGITS_MAX = 2;
    /** A longer number counts as rounded, because parsing it exactly takes quadratic time. */
    private static final int PARSED_CHARS_MAX = 400;

    private static final int NAME_BYTES_SHOWN = 100;

    private RoundedNumbers() {}

    /** Returns the warning for a rounded number, given words that name the number or its field. */
    public static String warning(String subject) {
        return subject + " has more digits than a float holds, and is rounded; round it, or use a string";
    }

    /** Returns a warning for the first rounded number of valid JSON, with the last name before it, or else null. */
    public static @Nullable String warningFor(byte[] json) {
        String subject = firstRounded(json, number -> true);
        return subject == null ? null : warning(subject);
    }

    /**
     * Checks the valid JSON of an application's values. An integer beyond 64 bits that a float holds exactly is no
     * error, because JavaScript writes large floats so.
     *
     * @throws IbidException {@code query/arguments-invalid} if an integer would be rounded
     */
    public static void requireExactIntegers(byte[] json) {
        String integer = firstRounded(json, RoundedNumbers::isInteger);
        if (integer != null) {
            throw new IbidException(
                    ErrorCode.QUERY_ARGUMENTS_INVALID,
                    "Invalid arguments: " + integer
                            + " is an integer beyond 64 bits, which would be rounded; use a string");
        }
    }

    private static boolean isInteger(String number) {
        return number.indexOf('.') < 0 && number.indexOf('e') < 0 && number.indexOf('E') < 0;
    }

    /** Returns words that name the first rounded number of a kind, or null if there is none. */
    private static @Nullable String firstRounded(byte[] json, Predicate<String> kind) {
        int textStart = 0;
        int textEnd = 0;
        int nameStart = 0;
        int nameEnd = 0;
        int at = 0;
        while (at < json.length) {
            int start = at;
            byte first = json[at++];
            if (first == '"') {
                while (json[at] != '"') {
                    at += json[at] == '\\' ? 2 : 1;
                }
                textStart = start + 1;
                textEnd = at++;
            } else if (first == ':') {
                nameStart = textStart;
                nameEnd = textEnd;
            } else if (first == '-' || (first >= '0' && first <= '9')) {
                boolean hasExponent = false;
                for (; at < json.length && isPartOfNumber(json[at]); at++) {
                    hasExponent |= json[at] == 'e' || json[at] == 'E';
                }
                boolean mayBeRounded = hasExponent || at - start > EXACT_CHARS_MAX;
                String number = mayBeRounded ? new String(json, start, at - start, UTF_8) : null;
                if (number != null && kind.test(number) && isRounded(number)) {
                    String name = new String(json, nameStart, Math.min(nameEnd - nameStart, NAME_BYTES_SHOWN), UTF_8);
                    return name.isEmpty() ? "a number" : "a number in the field " + name;
                }
            }
        }
        return null;
    }

    private static boolean isPartOfNumber(byte next) {
        return (next >= '0' && next <= '9') || next == '.' || next == 'e' || next == 'E' || next == '+' || next == '-';
    }

    /** Returns whether a decimal number is neither an integer of 64 bits nor has all its digits in the nearest float. */
    public static boolean isRounded(String number) {
        if (number.length() <= EXACT_CHARS_MAX && !hasLongNegativeExponent(number)) {
            return false;
        }
        if (number.length() > PARSED_CHARS_MAX) {
            return true;
        }
        try {
            BigDecimal decimal = new BigDecimal(number);
            return !(isInteger(number) && decimal.unscaledValue().bitLength() < Long.SIZE)
                    && !DoubleText.keepsDigits(decimal);
        } catch (NumberFormatException | ArithmeticException exponentBeyondAnInt) {
            return true;
        }
    }

    private static boolean hasLongNegativeExponent(String number) {
        int minus = number.lastIndexOf('-');
        return minus > 0 && number.length() - minus - 1 > EXACT_EXPONENT_DIGITS_MAX;
    }
}
