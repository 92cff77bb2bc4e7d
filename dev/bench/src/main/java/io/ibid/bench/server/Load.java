package io.ibid.bench.server;

import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * A closed loop of clients, 32 unless stated: each sends its next request when it has the previous response. Measures
 * requests per second.
 */
public final class Load implements Rounds.Side {
    /** The key that clients send over HTTP. */
    public static final String API_KEY = BenchServer.SECRET;

    static final int CLIENTS = 32;

    /** Confined to one thread. */
    @FunctionalInterface
    public interface Client extends Closeable {
        /** @param number unique among the requests of this load */
        void request(long number) throws IOException, InterruptedException;

        @Override
        default void close() throws IOException {}
    }

    @FunctionalInterface
    public interface ClientFactory {
        Client open() throws IOException;
    }

    private record Latency(double p50Ms, double p99Ms) {}

    private final Duration turn;
    private final int count;
    private final ClientFactory clients;
    private final AtomicLong requests = new AtomicLong();

    /** One entry for each run of the load, including those of the warm-up. */
    private final List<Latency> latencies = new ArrayList<>();

    public Load(Duration turn, ClientFactory clients) {
        this(turn, CLIENTS, clients);
    }

    private Load(Duration turn, int count, ClientFactory clients) {
        this.count = count;
        this.turn = turn;
        this.clients = clients;
    }

    /** Returns a copy of this load with another number of clients. */
    public Load withClients(int otherCount) {
        return new Load(turn, otherCount, clients);
    }

    /** Each client posts statements on a connection of its own, and fails if a response lacks the expected text. */
    public static Load overHttp(Duration turn, int port, LongFunction<String> bodies, String expected) {
        return new Load(turn, () -> new Client() {
            private final HttpConnection connection = new HttpConnection(port, HttpConnection.Kind.SOCKET);

            @Override
            public void request(long number) throws IOException {
                String response = connection.post(BenchServer.EXECUTE_PATH, bodies.apply(number));
                if (!response.contains(expected)) {
                    throw new IOException("the response lacks " + expected + ": " + response);
                }
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        });
    }

    @Override
    public double measure(int slice) throws InterruptedException {
        long startNs = System.nanoTime();
        long[] sortedNs = Workers.run(count, worker -> requestUntil(startNs + turn.toNanos())).stream()
                .flatMapToLong(Arrays::stream)
                .toArray();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        Arrays.sort(sortedNs);
        latencies.add(new Latency(percentileMs(sortedNs, 0.5), percentileMs(sortedNs, 0.99)));
        return sortedNs.length / seconds;
    }

    /** Returns the nanoseconds of each request; there is at least one. */
    private long[] requestUntil(long endNs) throws IOException, InterruptedException {
        LongStream.Builder durations = LongStream.builder();
        try (Client client = clients.open()) {
            long sentNs = System.nanoTime();
            do {
                client.request(requests.getAndIncrement());
                long respondedNs = System.nanoTime();
                durations.add(respondedNs - sentNs);
                sentNs = respondedNs;
            } while (sentNs - endNs < 0);
        }
        return durations.build().toArray();
    }

    private static double percentileMs(long[] sortedNs, double fraction) {
        return sortedNs[(int) (sortedNs.length * fraction)] / 1e6;
    }

    public long requests() {
        return requests.get();
    }

    /** Returns the lines {@code -p50} and {@code -p99}, over the last {@code turns} runs. */
    public List<Measurement> latencyBeside(Load reference, String row, String referenceName, int turns) {
        return List.of(
                latencyBeside(reference, row + "-p50", referenceName, turns, Latency::p50Ms),
                latencyBeside(reference, row + "-p99", referenceName, turns, Latency::p99Ms));
    }

    private Measurement latencyBeside(
            Load reference, String row, String referenceName, int turns, ToDoubleFunction<Latency> percentile) {
        List<Double> ours = Arrays.stream(last(turns, percentile)).boxed().toList();
        double theirs = Rounds.median(reference.last(turns, percentile));
        return Figure.of(row, referenceName, ours, theirs, "ms", Better.LOWER, null);
    }

    private double[] last(int turns, ToDoubleFunction<Latency> percentile) {
        return latencies.reversed().stream()
                .limit(turns)
                .mapToDouble(percentile)
                .toArray();
    }
}
