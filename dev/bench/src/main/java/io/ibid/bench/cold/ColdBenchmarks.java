package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows {@code cold/*}. Every round starts its own processes, and nothing is warmed up. */
public final class ColdBenchmarks {

    private ColdBenchmarks() {}

    public static List<Benchmark> all() {
        return all(1);
    }

    /** @param divisor divides the sizes, for tests */
    public static List<Benchmark> all(int divisor) {
        return List.of(
                new OpenBenchmark("cold/open", 10_000 / divisor),
                FirstSyncBenchmark.withDefaultHeap("cold/first-10k", 10_000 / divisor),
                new FirstRowBenchmark("cold/first-row"),
                new PeersBenchmark("cold/peers", 10_000 / divisor, 300 / divisor),
                FirstSyncBenchmark.withDefaultHeap("cold/first-100k", 100_000 / divisor),
                FirstSyncBenchmark.withSmallHeap("cold/small-heap", 100_000 / divisor),
                new WriteWaitBenchmark("cold/write-wait", 100_000 / divisor),
                new UpdateBenchmark("cold/update", 10_000 / divisor, 300 / divisor),
                new WakeUpBenchmark("cold/wake-ups"));
    }
}
