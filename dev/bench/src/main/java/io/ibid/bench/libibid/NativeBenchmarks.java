package io.ibid.bench.libibid;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows {@code native/*}. They need a checkout, Linux, Node and a C compiler. */
public final class NativeBenchmarks {
    /** The most rounds of a row whose references take many seconds. */
    static final int FEW_ROUNDS = 3;

    private NativeBenchmarks() {}

    /** @param divisor divides the sizes, for tests */
    public static List<Benchmark> all(int divisor) {
        Programs programs = new Programs();
        return List.of(
                new FirstSyncBenchmark(programs, "10k", 10_000 / divisor, Integer.MAX_VALUE, 0.4),
                new FirstSyncBenchmark(programs, "100k", 100_000 / divisor, FEW_ROUNDS, 0.25),
                new UpdateBenchmark(programs, 10_000 / divisor, 300 / divisor),
                new ReadsBenchmark(programs, 10_000 / divisor),
                new GrowthBenchmark(programs, 100_000 / divisor));
    }

    /** Returns the line of a cost that has no reference. */
    static Measurement alone(String row, List<Double> values, String unit, @Nullable Double bound) {
        return Figure.of(row, "", values, Double.NaN, unit, Better.LOWER, bound);
    }
}
