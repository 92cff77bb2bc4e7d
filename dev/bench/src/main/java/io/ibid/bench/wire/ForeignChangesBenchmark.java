package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Measures a till's return after other shops have written many orders, beside the first sync of a new till of the same
 * shop: in the processor time of both ends, and in the records that the server reads.
 */
record ForeignChangesBenchmark(String name, int foreignChanges) implements Benchmark {
    private static final String OF_SHOP = "SELECT * FROM c WHERE _id.shop = 0";
    private static final int KNOWN_ORDERS = 20;
    private static final int ALL_ORDERS = 25;
    private static final int BATCH = 1_000;
    private static final int WARM_UP_ROUNDS = 20;
    private static final double RATIO_MAX = 1.5;

    private record SyncCost(double millis, double records) {}

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<SyncCost> returns = new ArrayList<>();
        List<SyncCost> firsts = new ArrayList<>();
        int warmUp = settings.warms() ? WARM_UP_ROUNDS : 0;
        try (Peers peers = new Peers()) {
            OpenDatabase server = peers.server(Files.createTempDirectory(settings.folder(), "shops"));
            Peers.execute(server, "CREATE INDEX by_shop ON c (_id.shop, day)", Value.Struct.EMPTY);
            insert(server, 0, 0, KNOWN_ORDERS);
            List<OpenDatabase> tills = new ArrayList<>();
            while (tills.size() < warmUp + settings.rounds()) {
                tills.add(peers.wanting(OF_SHOP));
                sync(tills.getLast(), server, KNOWN_ORDERS);
            }
            for (int shop = 1; shop <= foreignChanges / BATCH; shop++) {
                insert(server, shop, 0, BATCH);
            }
            insert(server, 0, KNOWN_ORDERS, ALL_ORDERS);
            for (OpenDatabase till : tills) {
                returns.add(sync(till, server, ALL_ORDERS));
                firsts.add(sync(peers.wanting(OF_SHOP), server, ALL_ORDERS));
            }
        }
        returns.subList(0, warmUp).clear();
        firsts.subList(0, warmUp).clear();
        return List.of(
                line(name, returns, firsts, SyncCost::millis, "ms"),
                line(name + "-reads", returns, firsts, SyncCost::records, "records"));
    }

    private static Measurement line(
            String row, List<SyncCost> returns, List<SyncCost> firsts, ToDoubleFunction<SyncCost> part, String unit) {
        double first = firsts.stream().mapToDouble(part).sorted().toArray()[firsts.size() / 2];
        return Figure.of(
                row,
                "first-sync",
                returns.stream().map(part::applyAsDouble).toList(),
                first,
                unit,
                Better.LOWER,
                RATIO_MAX * first);
    }

    /** Connects the till until it has so many orders. */
    private static SyncCost sync(OpenDatabase till, OpenDatabase server, int orders) throws InterruptedException {
        long records = server.statistics().sync().readRecords();
        Map<Long, Long> before = nanosOfOtherThreads();
        Peers.connect(till, server);
        Peers.await("the orders", () -> Peers.count(till) == orders);
        long nanos = nanosOfOtherThreads().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
        SyncCost cost =
                new SyncCost(nanos / 1e6, (double) (server.statistics().sync().readRecords() - records));
        Peers.connect(till);
        Peers.await("the end of the session", () -> server.statistics().sync().sessions() == 0);
        return cost;
    }

    /** Leaves out this thread, which polls. */
    private static Map<Long, Long> nanosOfOtherThreads() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> nanos = new HashMap<>();
        Arrays.stream(threads.getAllThreadIds()).forEach(id -> nanos.put(id, threads.getThreadCpuTime(id)));
        nanos.remove(Thread.currentThread().threadId());
        return nanos;
    }

    private static void insert(OpenDatabase server, int shop, int from, int to) {
        List<Value> orders = IntStream.range(from, to)
                .mapToObj(number ->
                        Json.parse("{\"_id\": {\"number\": %d, \"shop\": %d}, \"day\": 1}".formatted(number, shop)))
                .toList();
        Peers.execute(
                server,
                "INSERT INTO c DOCUMENTS (:orders)",
                Value.Struct.EMPTY.with("orders", new Value.Array(orders)));
    }
}
