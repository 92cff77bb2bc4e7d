package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows {@code cold/*}. Every round starts its own processes, and nothing is warmed up. */
public final class ColdBenchmarks {

    private ColdBenchmarks() {}

    public static List<Benchmark> all() {
        return all(1);
    }

    /** @param divisor of the sizes, for tests */
    public static List<Benchmark> all(int divisor) {
        return List.of(
                new OpenBenchmark("cold/open", 10_000 / divisor),
                new FirstSyncBenchmark("cold/first-10k", 10_000 / divisor),
                new FirstSyncBenchmark("cold/first-100k", 100_000 / divisor),
                new UpdateBenchmark("cold/update", 10_000 / divisor, 300 / divisor),
                new MemoryBenchmark("cold/memory", 100_000 / divisor));
    }

    /** The median of the rounds. These rows have no reference. */
    static Measurement median(String row, List<Double> rounds, String unit, @Nullable Double bound) {
        return Figure.of(row, "", rounds, Double.NaN, unit, Better.LOWER, bound);
    }
}
