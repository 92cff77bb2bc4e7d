package io.ibid.bench.radio;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows {@code radio/*}. */
public final class RadioBenchmarks {
    private RadioBenchmarks() {}

    /** @param divisor divides the sizes, for tests */
    public static List<Benchmark> all(int divisor) {
        return List.of(
                new CabinBenchmark("radio/cabin", 30, 120_000 / divisor),
                new FirstSyncBenchmark("radio/first-sync", 500 / divisor),
                new ReturnBenchmark("radio/return", 60_000 / divisor),
                new BusyLinkBenchmark("radio/busy-link"),
                new ReaderChainBenchmark("radio/two-readers", Math.max(1, 10 / divisor)));
    }

    /** Returns a line that is marked as simulated in place of a reference. */
    static Measurement line(String name, List<Double> values, String unit, Better better, @Nullable Double goal) {
        return Figure.of(name, "simulated", values, Double.NaN, unit, better, goal);
    }
}
