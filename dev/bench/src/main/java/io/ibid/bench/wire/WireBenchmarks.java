package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows whose peers share one process: {@code wire/*} and {@code mesh/*}. */
public final class WireBenchmarks {
    private WireBenchmarks() {}

    public static List<Benchmark> all() {
        return List.of(
                new PastWritersBenchmark("wire/past-writers", 1_000),
                new ForeignChangesBenchmark("wire/foreign-changes", 100_000),
                new ReconnectionBenchmark("mesh/meeting", 32, 100));
    }
}
