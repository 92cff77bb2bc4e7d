package io.ibid.bench;

import io.ibid.bench.cold.ColdBenchmarks;
import io.ibid.bench.query.QueryBenchmarks;
import io.ibid.bench.server.ServerBenchmarks;
import java.time.Duration;
import java.util.List;

/** A benchmark with the rounds and the warm-up that a run gives it. */
record Step(Benchmark benchmark, int rounds, Duration warmUp) {

    /** Enough where ours runs in the measuring JVM, because {@link Rounds} then waits for its compilers. */
    private static final Duration SHORT_WARM_UP = Duration.ofSeconds(4);

    /** For rounds that start and load whole processes. */
    private static final int FEW_ROUNDS = 3;

    /**
     * The run behind docs/performance.md. It must take less than a quarter of an hour on two cores.
     *
     * @param divisor of the large sizes, for tests
     */
    static List<Step> ofPage(int divisor) {
        List<Benchmark> cold = ColdBenchmarks.all(divisor);
        List<String> queries = List.of(
                "query/by-id",
                "query/index-equality-1pct",
                "query/index-range-order-limit20",
                "query/scan-filter-2-nested",
                "query/group-3-aggregates",
                "query/join-1000-by-index");
        List<String> beyondCache = List.of("query/by-id", "query/scan-filter-2-nested", "query/join-1000-by-index");
        return List.of(
                unwarmed(find(cold, "cold/open"), Settings.ROUNDS_MIN),
                unwarmed(find(cold, "cold/first-10k"), Settings.ROUNDS_MIN),
                unwarmed(find(cold, "cold/first-100k"), FEW_ROUNDS),
                unwarmed(find(cold, "cold/update"), FEW_ROUNDS),
                warmed(find("store/insert-100"), SHORT_WARM_UP),
                warmed(find("store/insert-1"), SHORT_WARM_UP),
                warmed(find("store/update-8threads"), SHORT_WARM_UP),
                warmed(QueryBenchmarks.together(100_000 / divisor, queries), SHORT_WARM_UP),
                warmed(QueryBenchmarks.beyondCache(100_000 / divisor, beyondCache), SHORT_WARM_UP),
                warmed(find("sync/first-10k"), Settings.WARM_UP),
                warmed(find("sync/update-latency"), SHORT_WARM_UP),
                unwarmed(find("sync/update-bytes"), 1),
                unwarmed(find("sync/hundred-changes"), 1),
                unwarmed(find("links/transfers"), 1),
                warmed(find("server/reads"), Settings.WARM_UP),
                warmed(find("server/writes"), Settings.WARM_UP),
                unwarmed(ServerBenchmarks.idleDevices("server/idle-1000", 1_000 / divisor), 1),
                new Step(find("cluster/failover"), FEW_ROUNDS, Settings.WARM_UP));
    }

    private static Step warmed(Benchmark benchmark, Duration warmUp) {
        return new Step(benchmark, Settings.ROUNDS_MIN, warmUp);
    }

    static Step unwarmed(Benchmark benchmark, int rounds) {
        return new Step(benchmark, rounds, Duration.ZERO);
    }

    private static Benchmark find(String name) {
        return find(Bench.all(), name);
    }

    private static Benchmark find(List<Benchmark> benchmarks, String name) {
        return benchmarks.stream()
                .filter(benchmark -> benchmark.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
