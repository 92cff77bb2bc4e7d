package io.ibid.simulation.years;

import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One cost of one peer in each year, split into parts, such as the families of keys. One thread.
 *
 * <p>The fifth year may cost {@link #RATIO_MAX} times the second, in the sum and in each part, so that no part hides
 * behind a larger one. Only the actors, the commit chain and the dictionaries are exempt. An opening is exempt only
 * for the stores, and for as many actors as stay in memory.
 */
public final class YearlyCost {
    public static final double RATIO_MAX = 1.2;
    public static final int EARLY_YEAR = 2;
    public static final int LAST_YEAR = 5;

    private static final String ACTORS = "M a";
    private static final Set<String> EXEMPT_AT_OPENING = Set.of(ACTORS, "M s");
    private static final Set<String> EXEMPT =
            Set.of("H 0", "H 1", ACTORS, "M b", "M c", "M s", "LatestChanges", ReachableHeap.DICTIONARIES);

    /**
     * The entries that last two years, among them a server's unused blobs. None expires in the second year, so their reads
     * are compared with the third.
     */
    private static final Set<String> LASTING = Set.of("B 0", "B 6", "P 1", "P 2", "T");

    /** What is measured. A year has the sum of a flow, and the peak of anything else. */
    public enum Meter {
        WIRE("bytes", true, 2_000),
        READS("records", true, 1_000),
        DISK("bytes", false, 256),
        HEAP("bytes", false, 4_096),
        OPENING("records", false, 4);

        public final String unit;
        private final boolean isFlow;

        /** The amount by which a small part may vary by chance. The sum has no such allowance. */
        private final long noise;

        Meter(String unit, boolean isFlow, long noise) {
            this.unit = unit;
            this.isFlow = isFlow;
            this.noise = noise;
        }
    }

    private final Meter meter;
    private final SortedMap<String, long[]> yearsByPart = new TreeMap<>();

    public YearlyCost(Meter meter) {
        this.meter = meter;
    }

    public Meter meter() {
        return meter;
    }

    /** @param year from 1 */
    public void add(int year, Map<String, Long> parts) {
        parts.forEach((part, amount) -> {
            long[] years = yearsByPart.computeIfAbsent(part, first -> new long[LAST_YEAR]);
            years[year - 1] = meter.isFlow ? years[year - 1] + amount : Math.max(years[year - 1], amount);
        });
    }

    /** Returns the sum of the parts that may not grow. */
    public long bounded(int year) {
        return sum(year, part -> !isExempt(part));
    }

    private boolean isExempt(String part) {
        return (meter == Meter.OPENING ? EXEMPT_AT_OPENING : EXEMPT).contains(part);
    }

    public long total(int year) {
        return sum(year, part -> true);
    }

    private long sum(int year, Predicate<String> includes) {
        return yearsByPart.entrySet().stream()
                .filter(part -> includes.test(part.getKey()))
                .mapToLong(part -> part.getValue()[year - 1])
                .sum();
    }

    /** Returns the parts that have grown too much, and {@code sum} if their sum has. */
    public List<String> overgrown() {
        List<String> parts = new ArrayList<>();
        yearsByPart.forEach((part, years) -> {
            int earlyYear = meter == Meter.READS && LASTING.contains(part) ? EARLY_YEAR + 1 : EARLY_YEAR;
            if (!isExempt(part) && years[LAST_YEAR - 1] > RATIO_MAX * years[earlyYear - 1] + noiseOf(part)) {
                parts.add(part);
            }
        });
        if (meter == Meter.OPENING && peakOf(ACTORS) > StoreThreshold.RESIDENT_ACTORS.value() + meter.noise) {
            parts.add(ACTORS);
        }
        if (bounded(LAST_YEAR) > RATIO_MAX * bounded(EARLY_YEAR)) {
            parts.add("sum");
        }
        return parts;
    }

    private long peakOf(String part) {
        return Arrays.stream(yearsByPart.getOrDefault(part, new long[0])).max().orElse(0);
    }

    /** A sample finds one or two photos on a till, depending on its day. */
    private long noiseOf(String part) {
        return meter.noise + (meter == Meter.DISK && part.equals("B 2") ? AgingTill.PHOTO_BYTES : 0);
    }

    /** Returns the compared sums, and a line for each part that exceeds the noise. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("%d to %d %s, and %d to %d with the exempt parts"
                .formatted(bounded(EARLY_YEAR), bounded(LAST_YEAR), meter.unit, total(EARLY_YEAR), total(LAST_YEAR)));
        yearsByPart.forEach((part, years) -> {
            if (Arrays.stream(years).anyMatch(amount -> amount > meter.noise)) {
                text.append("\n  ").append(part).append(' ').append(Arrays.toString(years));
            }
        });
        return text.toString();
    }
}
