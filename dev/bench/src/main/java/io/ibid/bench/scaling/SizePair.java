package io.ibid.bench.scaling;

import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The least cost of one feature at a small size, and at ten times that size. */
record SizePair(String name, Growth growth, Usage small, Usage large) {
    static final int FACTOR = 10;

    // Timers and the measurement itself cost up to this much, so a smaller figure would give a random factor.
    private static final double FLOOR_NS = 300_000;
    private static final double FLOOR_BYTES = 16_000;

    /** Neither the compilers nor other programs disturb a longer run much. */
    private static final double REPEATED_NS_MAX = 5e8;

    interface Run {
        Usage measure() throws IOException, InterruptedException;
    }

    /** Alternates the two sizes, and makes up to four times the rounds while a factor is too high. */
    static SizePair measure(String name, Growth growth, int rounds, Run small, Run large)
            throws IOException, InterruptedException {
        Usage warmingUp = large.measure();
        SizePair pair = new SizePair(name, growth, small.measure(), warmingUp);
        for (int round = 1; round < rounds || (round < 4 * rounds && pair.isCliff()); round++) {
            // The first run also loads classes, so it does not decide on a cliff.
            if ((round > 1 || !pair.isCliff()) && pair.large.processorNs() > REPEATED_NS_MAX) {
                break;
            }
            Usage atLarge = pair.large.least(large.measure());
            pair = new SizePair(name, growth, pair.small.least(small.measure()), atLarge);
        }
        return pair;
    }

    private boolean isCliff() {
        return lines().stream().anyMatch(line -> line.ratio() > growth.factorMax);
    }

    List<Measurement> lines() {
        return Stream.of(
                        line("ms", 1e6, Math.max(FLOOR_NS, small.processorNs()), large.processorNs()),
                        line("kB", 1e3, Math.max(FLOOR_BYTES, small.allocatedBytes()), large.allocatedBytes()))
                .filter(line -> !Double.isNaN(line.ratio()))
                .toList();
    }

    private Measurement line(String unit, double perUnit, double atSmall, double atLarge) {
        double factor = atLarge / atSmall;
        return new Measurement(
                "scaling/" + name,
                "a tenth",
                atLarge / perUnit,
                atSmall / perUnit,
                unit,
                Better.LOWER,
                factor,
                factor,
                factor,
                (double) growth.factorMax,
                /* goalIsBound= */ false);
    }
}
