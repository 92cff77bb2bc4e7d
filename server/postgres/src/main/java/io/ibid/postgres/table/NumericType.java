package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Pattern;

/**
 * {@code numeric}: a float where that has exactly the value's digits, and otherwise a string. An id has no floats, so a
 * key is an integer or a string. {@link Decimals#LEGACY} has floats only if they hold every value of the column.
 *
 * @param precision 0 if the column declares none
 */
record NumericType(int precision, int scale, boolean isKey, Decimals decimals) implements ColumnType {
    private static final int FLOAT_DIGITS = 15;
    private static final int INTEGER_DIGITS = 18;
    private static final int PRECISION_MAX = 1_000;

    /**
     * A float may miss the column's last place by this many further digits. So the sum of 0.1 and 0.2, which is
     * 0.30000000000000004, fits a column of cents.
     */
    private static final int FLOAT_NOISE_DIGITS = 6;

    /** The neighbours of a large float are further apart than that, so it may also miss by this many of them. */
    private static final int FLOAT_NOISE_STEPS = 16;

    /** The places that a column without a scale is taken to have, when a float is checked for noise. */
    private static final int USUAL_SCALE_MIN = 2;

    private static final int USUAL_SCALE_MAX = 6;

    /** From here on, adding 1 to a float may change nothing. */
    private static final double FLOAT_MAX = 0x1p53;

    /** The lengths are bounded, since BigDecimal takes quadratic time. */
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?\\d{1,%1$d}(\\.\\d{1,%1$d})?([eE][+-]?\\d{1,3})?".formatted(PRECISION_MAX));

    /** @param modifier PostgreSQL's typmod without its header: the precision, and a scale of 11 bits with a sign */
    static NumericType of(int modifier) {
        return modifier < 0
                ? new NumericType(0, 0, false, Decimals.LEGACY)
                : new NumericType(modifier >> 16, ((modifier & 0x7ff) ^ 0x400) - 0x400, false, Decimals.LEGACY);
    }

    @Override
    public Value fromSql(String text) {
        if (ScalarType.NOT_FINITE.contains(text)) {
            return Value.of(text);
        }
        if (isKey && precision == 0) {
            // 1.0 and 1.00 are the same key.
            return Value.of(new BigDecimal(text).stripTrailingZeros().toPlainString());
        }
        if (isKey) {
            return scale == 0 && precision <= INTEGER_DIGITS ? Value.of(Long.parseLong(text)) : Value.of(text);
        }
        boolean isNarrow = precision > 0 && precision <= FLOAT_DIGITS && Math.abs(scale) <= FLOAT_DIGITS;
        boolean isFloat = switch (decimals) {
            case STRING -> false;
            case LEGACY -> isNarrow;
            case NUMBER, DEFAULT -> isNarrow || fitsFloat(text);
        };
        return isFloat ? Value.of(Double.parseDouble(text)) : Value.of(text);
    }

    private static boolean fitsFloat(String text) {
        if (text.length() <= FLOAT_DIGITS) {
            return true;
        }
        double nearest = Double.parseDouble(text);
        return text.length() <= 2 * PRECISION_MAX
                && Math.abs(nearest) < FLOAT_MAX
                && BigDecimal.valueOf(nearest).compareTo(new BigDecimal(text)) == 0;
    }

    @Override
    public String toSql(Value value) throws UnfitValue {
        if (value instanceof Value.Text(String text) && ScalarType.NOT_FINITE.contains(text)) {
            return text;
        }
        BigDecimal number = switch (value) {
            case Value.Int(long integer) -> BigDecimal.valueOf(integer);
            case Value.Float(double floating) when Double.isFinite(floating) -> BigDecimal.valueOf(floating);
            case Value.Text(String text) when DECIMAL.matcher(text).matches() -> new BigDecimal(text);
            default -> throw UnfitValue.expected("a decimal number", value);
        };
        if (precision == 0) {
            boolean mayHaveNoise = value instanceof Value.Float && decimals != Decimals.LEGACY;
            return (mayHaveNoise ? withoutNoise(number) : number).toPlainString();
        }
        BigDecimal stored = number.setScale(scale, RoundingMode.HALF_UP);
        BigDecimal tolerance = value instanceof Value.Float(double floating)
                ? noiseAt(scale).max(BigDecimal.valueOf(FLOAT_NOISE_STEPS * Math.ulp(floating)))
                : BigDecimal.ZERO;
        if (stored.subtract(number).abs().compareTo(tolerance) > 0) {
            throw new UnfitValue(
                    UnfitValue.OUT_OF_RANGE,
                    "the number would be rounded to " + scale + " places; write round(x, " + scale + ")");
        }
        if (stored.precision() > precision) {
            throw new UnfitValue(UnfitValue.OUT_OF_RANGE, "the number has more than " + precision + " digits");
        }
        return stored.toPlainString();
    }

    /** Only a float that uses all its digits can be the inexact result of a computation, as 0.30000000000000004 is. */
    private static BigDecimal withoutNoise(BigDecimal number) {
        if (number.precision() > FLOAT_DIGITS) {
            for (int places = USUAL_SCALE_MIN; places <= USUAL_SCALE_MAX; places++) {
                BigDecimal rounded = number.setScale(places, RoundingMode.HALF_UP);
                if (rounded.signum() != 0 && rounded.subtract(number).abs().compareTo(noiseAt(places)) <= 0) {
                    return rounded.stripTrailingZeros();
                }
            }
        }
        return number;
    }

    private static BigDecimal noiseAt(int places) {
        return BigDecimal.valueOf(1, places + FLOAT_NOISE_DIGITS);
    }

    /** Arithmetic on a string gives MISSING, which removes the field. A null is always meant. */
    @Override
    public void requireIntended(Value before, Value after) throws UnfitValue {
        if (before instanceof Value.Text && after instanceof Value.Missing) {
            throw new UnfitValue(
                    UnfitValue.NULL_NOT_ALLOWED,
                    "the decimal is a string, and arithmetic on a string removes the field;"
                            + " write the result itself, or null to clear the column");
        }
    }

    @Override
    public ColumnType with(Decimals chosen) {
        return new NumericType(precision, scale, isKey, chosen);
    }

    @Override
    public ColumnType asKey() {
        return new NumericType(precision, scale, true, decimals);
    }
}
