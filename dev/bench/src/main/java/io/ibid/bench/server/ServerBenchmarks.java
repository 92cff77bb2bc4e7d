package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import java.time.Duration;
import java.util.List;

/** The rows {@code server/*}, {@code fanout/*} and {@code sharing/*}. */
public final class ServerBenchmarks {
    private static final Duration TURN = Duration.ofMillis(500);

    private static final Duration KEEPALIVE = Duration.ofSeconds(4);

    /** Four keepalive intervals. A session frees its dictionaries at the first keepalive after ten idle seconds. */
    private static final Duration IDLE = Duration.ofSeconds(16);

    private static final int WARM_UP_FLEETS = 10;

    /** The earlier fleets were never idle, so the code for keepalives is compiled during the first idle period. */
    private static final Duration WARM_IDLE = Duration.ofSeconds(40);

    private ServerBenchmarks() {}

    /** Returns 1,000 devices, divided for tests, at a server that has just started. */
    public static Benchmark devicesOfColdServer(int divisor) {
        return new IdleDevicesBenchmark("server/idle-1000", 1_000 / divisor, 0, IDLE);
    }

    /** Returns the same devices at a server that has served others before. */
    public static Benchmark devicesOfWarmServer(int divisor) {
        return new IdleDevicesBenchmark("server/warm-1000", 1_000 / divisor, WARM_UP_FLEETS, WARM_IDLE);
    }

    /** @param divisor divides the large sizes, for tests */
    public static List<Benchmark> ofLargeSets(int divisor) {
        return List.of(
                new MembershipsBenchmark("sharing/member", 10, 50_000 / divisor),
                new RemovalsBenchmark("sharing/removals", 35_000 / divisor));
    }

    public static List<Benchmark> all() {
        return List.of(
                new ReadsBenchmark("server/reads", 10_000, TURN),
                new WritesBenchmark("server/writes", TURN),
                new ArchiveBenchmark("server/archive", TURN.multipliedBy(3)),
                new NeighbourBenchmark("server/neighbour", 1_024, true, Duration.ofSeconds(2)),
                new FloodBenchmark("server/flood", 4, 256, Duration.ofSeconds(1)),
                devicesOfColdServer(1),
                devicesOfWarmServer(1),
                new IdleDevicesBenchmark("server/idle-devices", 10_000, 0, IDLE),
                new UnconcernedBenchmark("fanout/unconcerned", Filter.CONDITION, 30, 300, 10_000, KEEPALIVE),
                new UnconcernedBenchmark("fanout/unpermitted", Filter.PERMISSIONS, 30, 300, 10_000, KEEPALIVE),
                new BroadcastBenchmark("fanout/all", 1_000, 100),
                new ReconnectStormBenchmark("fanout/reconnect-storm", 10_000),
                new SharingBenchmark("sharing/share", 10_000, 1_000_000, 16),
                new UnchangedSetsBenchmark("sharing/unconcerned", 1_000, Duration.ofSeconds(2)));
    }
}
