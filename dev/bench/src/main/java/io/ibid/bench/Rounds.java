package io.ibid.bench;

import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values of all sides, round by round. The sides alternate within a round, and the first side rotates, so that
 * other load on the machine affects all of them equally. A ratio is computed within its round.
 */
public final class Rounds {

    /** One side of a comparison, which does the work of one slice and returns a value in the row's unit. */
    @FunctionalInterface
    public interface Side {
        /** @param slice counted from 0 over the whole run; every side does the same work for the same slice */
        double measure(int slice) throws IOException, InterruptedException;
    }

    /**
     * The minimum number of warm-up rounds. The warm-up continues until its time or its maximum of rounds is reached.
     */
    private static final int WARM_UP_ROUNDS = 2;

    private static final int WARM_UP_ROUNDS_MAX = 60;

    /**
     * After the warm-up, Ibid continues alone until the JIT compilers are idle, because the references are native code,
     * and a slow disk allows only few commits in the warm-up. The compilers count as idle if they work for less than
     * this share of the time.
     */
    private static final double COMPILING_SHARE_MAX = 0.1;

    private static final long STRETCH_NS = 2_000_000_000L;
    private static final int STRETCHES_MAX = 10;

    /** The compilers of a server under load share the processors with the threads of all its clients. */
    private static final int SERVER_STRETCHES_MAX = 45;

    /** How many of the first sides continue until the compilers are idle, and for how long at most. */
    private record Compiling(int sides, int stretchesMax) {}

    private final double[][] valuesBySide;

    private Rounds(double[][] valuesBySide) {
        this.valuesBySide = valuesBySide;
    }

    /**
     * Measures the sides alternately, after a warm-up that does not count. Ibid is the first side in the list.
     *
     * @param slices how many short runs each side has within a round, so that a disk or a machine that is slow for a
     *     second does not affect only one side. The round's value is their mean, which is the harmonic mean for rates,
     *     since the slices are equal work
     */
    public static Rounds take(Settings settings, int slices, Better better, List<Side> sides)
            throws IOException, InterruptedException {
        return take(settings.rounds(), slices, better, sides, settings.warmUp().toNanos());
    }

    /** Like {@link #take}, where the first sides are Ibid on each of the {@link Settings#stores}. */
    public static Rounds takeOnStores(Settings settings, int slices, Better better, List<Side> sides)
            throws IOException, InterruptedException {
        return take(
                settings.rounds(),
                slices,
                better,
                sides,
                new Compiling(settings.stores().size(), STRETCHES_MAX),
                settings.warmUp().toNanos());
    }

    /** Like {@link #take} for rates, where the first two sides are servers in this JVM, so both need compiling. */
    public static Rounds takeOnServers(Settings settings, List<Side> sides) throws IOException, InterruptedException {
        return take(
                settings.rounds(),
                1,
                Better.HIGHER,
                sides,
                new Compiling(2, SERVER_STRETCHES_MAX),
                settings.warmUp().toNanos());
    }

    /** Wraps values that were measured elsewhere, equally many for each side. */
    public static Rounds of(Collection<List<Double>> valuesBySide) {
        return new Rounds(valuesBySide.stream()
                .map(values -> values.stream().mapToDouble(value -> value).toArray())
                .toArray(double[][]::new));
    }

    static Rounds take(int rounds, int slices, Better better, List<Side> sides, long warmUpNs)
            throws IOException, InterruptedException {
        return take(rounds, slices, better, sides, new Compiling(1, STRETCHES_MAX), warmUpNs);
    }

    private static Rounds take(
            int rounds, int slices, Better better, List<Side> sides, Compiling compiling, long warmUpNs)
            throws IOException, InterruptedException {
        int slice = 0;
        long warmUntil = System.nanoTime() + warmUpNs;
        for (int round = 0; round < WARM_UP_ROUNDS_MAX; round++) {
            if (round >= WARM_UP_ROUNDS && System.nanoTime() > warmUntil) {
                break;
            }
            round(slices, slice, better, sides);
            slice += slices;
        }
        if (warmUpNs > 0) {
            slice = awaitCompilers(slice, sides.subList(0, compiling.sides()), compiling.stretchesMax());
        }
        double[][] values = new double[sides.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            System.gc();
            double[] valueBySide = round(slices, slice, better, sides);
            slice += slices;
            for (int side = 0; side < valueBySide.length; side++) {
                values[side][round] = valueBySide[side];
            }
        }
        return new Rounds(values);
    }

    /** Returns the next slice. */
    private static int awaitCompilers(int firstSlice, List<Side> ours, int stretchesMax)
            throws IOException, InterruptedException {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        int slice = firstSlice;
        boolean isAtRest = false;
        for (int stretch = 0; stretch < stretchesMax && !isAtRest; stretch++) {
            long begun = System.nanoTime();
            long compiledMs = compilers.getTotalCompilationTime();
            while (System.nanoTime() - begun < STRETCH_NS) {
                for (Side side : ours) {
                    side.measure(slice);
                }
                slice++;
            }
            long compilingNs = (compilers.getTotalCompilationTime() - compiledMs) * 1_000_000;
            isAtRest = compilingNs < COMPILING_SHARE_MAX * (System.nanoTime() - begun);
        }
        return slice;
    }

    private static double[] round(int slices, int firstSlice, Better better, List<Side> sides)
            throws IOException, InterruptedException {
        double[] sums = new double[sides.size()];
        for (int slice = firstSlice; slice < firstSlice + slices; slice++) {
            for (int turn = 0; turn < sums.length; turn++) {
                int side = (slice + turn) % sums.length;
                double value = sides.get(side).measure(slice);
                sums[side] += better == Better.HIGHER ? 1 / value : value;
            }
        }
        double[] values = new double[sums.length];
        for (int side = 0; side < sums.length; side++) {
            values[side] = better == Better.HIGHER ? slices / sums[side] : sums[side] / slices;
        }
        return values;
    }

    /** Returns the side with the best median among the given ones. */
    public int best(Better better, int... sides) {
        int best = sides[0];
        for (int side : sides) {
            if (better.reaches(median(side), median(best))) {
                best = side;
            }
        }
        return best;
    }

    public double median(int side) {
        return median(valuesBySide[side]);
    }

    /** Returns the same rounds with another side in Ibid's place, for a second row of one run. */
    public Rounds from(int side) {
        double[][] others = valuesBySide.clone();
        others[0] = valuesBySide[side];
        return new Rounds(others);
    }

    /** Returns two of the sides, as side 0 and side 1. */
    Rounds pair(int ours, int reference) {
        return new Rounds(new double[][] {valuesBySide[ours], valuesBySide[reference]});
    }

    /** Like {@link #compare}, with a goal in the row's unit instead of one for the ratio. */
    public Measurement bounded(String bench, String reference, int side, String unit, Better better, double bound) {
        return compare(bench, reference, side, unit, better, null).withBound(bound);
    }

    /** Returns the line that compares side 0 with another side. */
    public Measurement compare(
            String bench, String reference, int side, String unit, Better better, @Nullable Double goal) {
        double[] ratios = new double[valuesBySide[0].length];
        for (int round = 0; round < ratios.length; round++) {
            ratios[round] = valuesBySide[0][round] / valuesBySide[side][round];
        }
        double[] sorted = ratios.clone();
        Arrays.sort(sorted);
        return new Measurement(
                bench,
                reference,
                median(0),
                median(side),
                unit,
                better,
                median(ratios),
                sorted[0],
                sorted[sorted.length - 1],
                goal,
                false);
    }

    /** Returns the median, which for an even number of values is the mean of the two in the middle. */
    public static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Returns the median of a list of nanoseconds, in microseconds. */
    public static double medianMicros(List<Long> nanos) {
        List<Long> sorted = new ArrayList<>(nanos);
        sorted.sort(null);
        return sorted.isEmpty() ? Double.NaN : sorted.get(sorted.size() / 2) / 1e3;
    }
}
