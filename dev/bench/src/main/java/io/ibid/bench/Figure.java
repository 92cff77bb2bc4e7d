package io.ibid.bench;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A figure that was measured several times, compared with its theoretical minimum. */
public final class Figure {
    private Figure() {}

    /**
     * Returns the line of a row.
     *
     * @param floor the reference's value, in the same unit
     * @param bound the goal for the value, or null if there is none
     */
    public static Measurement of(
            String bench,
            String reference,
            List<Double> values,
            double floor,
            String unit,
            Better better,
            @Nullable Double bound) {
        double[] sorted = values.stream().mapToDouble(value -> value).sorted().toArray();
        double median = Rounds.median(sorted);
        double[] ratios = Arrays.stream(sorted).map(value -> value / floor).toArray();
        return new Measurement(
                bench,
                reference,
                median,
                floor,
                unit,
                better,
                median / floor,
                ratios[0],
                ratios[ratios.length - 1],
                bound,
                true);
    }
}
