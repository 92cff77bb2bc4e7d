package io.ibid.bench;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The values of one cost, for each store and round. Confined to one thread. */
public final class Samples {
    private final String row;
    private final String unit;
    private final Map<StoreVariant, List<Double>> values = new EnumMap<>(StoreVariant.class);

    public Samples(String row, String unit) {
        this.row = row;
        this.unit = unit;
    }

    public void add(StoreVariant store, double value) {
        values.computeIfAbsent(store, unused -> new ArrayList<>()).add(value);
    }

    /**
     * Returns lines for the baseline's median, and for each other store compared with it.
     *
     * @param goal the goal for the ratio of the encrypted store
     */
    public List<Measurement> lines(@Nullable Double goal) {
        List<Measurement> lines = new ArrayList<>();
        lines.add(Figure.of(row, "", values.values().iterator().next(), Double.NaN, unit, Better.LOWER, null));
        lines.addAll(StoreVariant.compare(
                List.copyOf(values.keySet()), Rounds.of(values.values()), row, unit, Better.LOWER, goal));
        return lines;
    }

    /** Like {@link #lines}, with a goal in the row's unit for every store. */
    public List<Measurement> bounded(double bound) {
        return lines(null).stream().map(line -> line.withBound(bound)).toList();
    }
}
