package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures the median time from an update at one end of a chain of in-memory peers until the observer at the other end
 * has it.
 *
 * @param fewestHops each distance from this one on gets a row, with the distance after its name; the longest has the
 *     plain name
 * @param hops the links of the chain
 * @param updates the updates of a round
 */
record HopsBenchmark(String name, int fewestHops, int hops, int updates) implements Benchmark {
    private static final double MILLIS_PER_HOP_MAX = 6;
    private static final long PAUSE_MS = 30;

    /** The values that one observer has seen, and how long each update took to reach it. */
    private record Station(BlockingQueue<Long> seen, List<Double> millis) {}

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        SortedMap<Integer, Station> byDistance = new TreeMap<>();
        List<Observer> watches = new ArrayList<>();
        try (Peers peers = new Peers()) {
            List<OpenDatabase> chain = peers.chain(hops + 1);
            Peers.fill(chain.getFirst(), 0, 1);
            for (int distance = 1; distance <= hops; distance = Math.max(distance + 1, fewestHops)) {
                Station station = new Station(new LinkedBlockingQueue<>(), new ArrayList<>());
                byDistance.put(distance, station);
                watches.add(watch(chain.get(distance), station.seen()));
            }
            Peers.await("the document", () -> Peers.count(chain.getLast()) == 1);
            for (int i = 1; i <= settings.rounds() * updates; i++) {
                Thread.sleep(PAUSE_MS);
                long start = System.nanoTime();
                Peers.execute(chain.getFirst(), "UPDATE c SET number = " + -i + " WHERE TRUE", Value.Struct.EMPTY);
                for (Station station : byDistance.values()) {
                    station.millis().add((arrival(station.seen(), -i) - start) / 1e6);
                }
            }
            watches.forEach(Observer::close);
        }
        double one = median(byDistance.firstEntry().getValue().millis());
        List<Measurement> rows = new ArrayList<>();
        byDistance
                .tailMap(fewestHops)
                .forEach((distance, station) -> rows.add(Figure.of(
                        distance == hops ? name : name + "-" + distance,
                        "one-hop",
                        List.of(median(station.millis())),
                        one,
                        "ms",
                        Better.LOWER,
                        distance * MILLIS_PER_HOP_MAX)));
        return rows;
    }

    private static double median(List<Double> values) {
        return values.stream().mapToDouble(value -> value).sorted().toArray()[values.size() / 2];
    }

    private static Observer watch(OpenDatabase peer, BlockingQueue<Long> seen) {
        return peer.observe("SELECT number FROM c", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE, result -> {
            ResultRow row = result.next();
            if (row != null && row.value().get("number") instanceof Value.Int(long value)) {
                seen.add(value);
                seen.add(System.nanoTime());
            }
        });
    }

    private static long arrival(BlockingQueue<Long> seen, long wanted) throws InterruptedException {
        while (true) {
            @Nullable Long value = seen.poll(20, TimeUnit.SECONDS);
            @Nullable Long nanos = seen.poll(20, TimeUnit.SECONDS);
            if (value == null || nanos == null) {
                throw new BenchmarkFailure("an update did not come");
            }
            if (value == wanted) {
                return nanos;
            }
        }
    }
}
