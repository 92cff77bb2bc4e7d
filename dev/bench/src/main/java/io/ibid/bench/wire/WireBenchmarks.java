package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows whose peers share one process: the last of {@code sync/*}, and all of {@code wire/*}. */
public final class WireBenchmarks {
    private WireBenchmarks() {}

    public static List<Benchmark> all() {
        return List.of(
                new HopsBenchmark("sync/five-hops", 5, 5, 50),
                new SustainedBenchmark("sync/sustained-updates", 4, 5),
                new CrowdBenchmark("sync/hundred-peers", 100, 200),
                new OneFieldBenchmark("wire/one-field", 20),
                new PastWritersBenchmark("wire/past-writers", 1_000),
                new ReturnBenchmark("wire/return", 20_000),
                new ForeignChangesBenchmark("wire/foreign-changes", 100_000),
                new ScanBenchmark("wire/scan", 50_000),
                new EqualSetsBenchmark("wire/equal-sets", 100_000, 0),
                new EqualSetsBenchmark("wire/differences", 20_000, 100),
                new MeshBenchmark("wire/mesh", 20, 50),
                new SignedBenchmark("wire/signed", 20_000),
                new MetadataBenchmark("wire/metadata", 10_000),
                new GrowthBenchmark("wire/growth", 1_000, 100),
                new IdleBenchmark("wire/idle-session", 60));
    }
}
