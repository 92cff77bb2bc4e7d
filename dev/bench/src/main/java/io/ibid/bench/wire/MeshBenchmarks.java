package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows {@code mesh/*}. Their peers share one process, and use only the loopback interface. */
public final class MeshBenchmarks {
    private MeshBenchmarks() {}

    public static List<Benchmark> all() {
        return List.of(
                new FirstContactBenchmark("mesh/first-contact"),
                new HopsBenchmark("mesh/hops", 1, 8, 30),
                new IdleBytesBenchmark("mesh/idle-bytes", 50, 8_000),
                new DuplicatesBenchmark("mesh/duplicates", 20, 100),
                new MeetingBenchmark("mesh/meeting", 32, 100));
    }
}
