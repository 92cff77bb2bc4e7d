package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;

/**
 * Measures the lookups per second of a tenant with a few connections, once beside a tenant with many and once beside
 * one with as few. On a fair server the two rates are equal.
 */
record FloodBenchmark(String name, int few, int many, Duration turn) implements Benchmark {
    private static final double GOAL = 0.5;
    private static final String LOOKUP = BenchTenant.statement("SELECT * FROM orders WHERE _id = 1");

    private record Reader(BenchTenant tenant, String key) {
        static Reader create(HttpClient client, int port, String id) throws IOException, InterruptedException {
            BenchTenant tenant = BenchTenant.create(client, port, id);
            tenant.execute(BenchServer.SECRET, "INSERT INTO orders DOCUMENTS ({'_id': 1})");
            return new Reader(tenant, tenant.createKey("reader", "read", "null"));
        }

        /** Returns the number of responses after {@code fromNs}. */
        int read(long fromNs, long untilNs) throws IOException {
            int count = 0;
            try (HttpConnection http = new HttpConnection(tenant.port(), HttpConnection.Kind.SOCKET)) {
                for (long nowNs = fromNs; nowNs < untilNs; ) {
                    http.post(tenant.path("store/execute"), key, LOOKUP);
                    nowNs = System.nanoTime();
                    count += nowNs > fromNs ? 1 : 0;
                }
            }
            return count;
        }
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (BenchServer server =
                        new BenchServer(settings.folder().resolve(BenchServer.DATABASE), new TlsChoice.LoopbackOnly());
                HttpClient client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Reader quiet = Reader.create(client, server.port(), "quiet");
            Reader noisy = Reader.create(client, server.port(), "noisy");
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.HIGHER,
                    List.of(slice -> rate(quiet, noisy, many), slice -> rate(quiet, noisy, few)));
            return List.of(rounds.compare(name, "equal-neighbour", 1, "requests/s", Better.HIGHER, GOAL));
        }
    }

    /** Measures the quiet tenant's rate. The connections have one period to open, which does not count. */
    private double rate(Reader quiet, Reader noisy, int noisyConnections) throws InterruptedException {
        long fromNs = System.nanoTime() + turn.toNanos();
        long untilNs = fromNs + turn.toNanos();
        List<Integer> counts = Workers.run(
                noisyConnections + few, worker -> (worker < noisyConnections ? noisy : quiet).read(fromNs, untilNs));
        return counts.stream()
                        .skip(noisyConnections)
                        .mapToInt(Integer::intValue)
                        .sum()
                * 1e9
                / turn.toNanos();
    }
}
