package io.ibid.bench;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * One line of output, which compares Ibid with one reference.
 *
 * @param bench the row, such as {@code store/insert-100}
 * @param reference the system that Ibid is compared with, such as {@code sqlite}
 * @param value Ibid's median of the rounds, in {@code unit}
 * @param referenceValue the reference's median, in {@code unit}
 * @param ratio the median of the rounds' {@code value / referenceValue}
 * @param ratioMin the least ratio of a round
 * @param ratioMax the greatest ratio of a round
 * @param goal the goal for the ratio, or for the value if {@code goalIsBound}; null if there is none
 * @param goalIsBound whether the goal is a bound in the row's unit
 */
public record Measurement(
        String bench,
        String reference,
        double value,
        double referenceValue,
        String unit,
        Better better,
        double ratio,
        double ratioMin,
        double ratioMax,
        @Nullable Double goal,
        boolean goalIsBound)
        implements Serializable {

    /** Returns a copy with a goal in the row's unit. */
    Measurement withBound(double bound) {
        return new Measurement(
                bench, reference, value, referenceValue, unit, better, ratio, ratioMin, ratioMax, bound, true);
    }

    /** Returns whether the goal is reached, or null if there is no goal. */
    public @Nullable Boolean met() {
        return goal == null ? null : better.reaches(goalIsBound ? value : ratio, goal);
    }

    /** Returns the measurement as one JSON object, for scripts. */
    public String json() {
        // Written field by field, to keep the fields in a readable order.
        return "{\"bench\":" + text(bench)
                + ",\"reference\":" + text(reference)
                + ",\"value\":" + number(value)
                + ",\"referenceValue\":" + number(referenceValue)
                + ",\"unit\":" + text(unit)
                + ",\"better\":" + text(better.text())
                + ",\"ratio\":" + number(ratio)
                + ",\"spread\":[" + number(ratioMin) + "," + number(ratioMax) + "]"
                + ",\"goal\":" + (goal == null ? "null" : number(goal))
                + ",\"met\":" + met() + "}";
    }

    private static String text(String text) {
        return Json.write(Value.of(text));
    }

    /** Formats a value with four significant digits, since more would be noise. */
    static String number(double value) {
        if (!Double.isFinite(value)) {
            return "null";
        }
        if (value == 0) {
            return "0";
        }
        int digits = 3 - (int) Math.floor(Math.log10(Math.abs(value)));
        return java.math.BigDecimal.valueOf(value)
                .setScale(digits, java.math.RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
