package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The p99 latency of one tenant's reads and writes beside a {@link NoisyTenant}, and alone. The quiet tenant has one
 * connection, and sends the next request when it has the previous response. Beside the noise it also uses each kind of
 * stream once. Any failure fails the benchmark.
 *
 * @param hasExports false where the class path lacks the module {@code transfer}
 */
record NeighbourBenchmark(String name, int liveQueries, boolean hasExports, Duration turn) implements Benchmark {
    private static final double GOAL = 3;
    private static final int ORDERS = 500;

    /** Together more than the buffers of a connection hold, so that an export or a backup stalls. */
    private static final int FILES = 120;

    private static final int FILE_BYTES = 75_000;
    private static final Duration SETTLING = Duration.ofSeconds(20);

    private record Tenants(BenchTenant noisy, NoisyTenant.Keys noisyKeys, BenchTenant quiet, String quietKey) {}

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Fleet.requireFileLimit(2 * liveQueries);
        try (BenchServer server =
                        new BenchServer(settings.folder().resolve(BenchServer.DATABASE), new TlsChoice.LoopbackOnly());
                HttpClient client = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Tenants tenants = prepare(client, server.port());
            IntFunction<String> read = i ->
                    "{\"statement\":\"SELECT * FROM orders WHERE _id = :id\",\"args\":{\"id\":" + id(i % ORDERS) + "}}";
            IntFunction<String> write = i -> BenchTenant.statement("INSERT INTO events DOCUMENTS ({'kind': 'sale'})");
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.LOWER,
                    List.of(
                            slice -> p99BesideNoise(tenants, read),
                            slice -> p99(tenants, read),
                            slice -> p99BesideNoise(tenants, write),
                            slice -> p99(tenants, write)));
            return List.of(
                    rounds.compare(name, "alone", 1, "ms", Better.LOWER, GOAL),
                    rounds.from(2).compare(name + "-writes", "alone", 3, "ms", Better.LOWER, GOAL));
        }
    }

    private static String id(int number) {
        return "{\"shop\":\"north\",\"n\":" + number + "}";
    }

    private static Tenants prepare(HttpClient client, int port) throws IOException, InterruptedException {
        BenchTenant noisy = BenchTenant.create(client, port, "noisy");
        BenchTenant quiet = BenchTenant.create(client, port, "quiet");
        String orders = IntStream.range(0, ORDERS)
                .mapToObj(i -> "({'_id': {'shop': 'north', 'n': " + i + "}, 'k': 1})")
                .collect(Collectors.joining(",", "INSERT INTO orders DOCUMENTS ", ""));
        quiet.execute(BenchServer.SECRET, orders);
        noisy.execute(BenchServer.SECRET, orders);
        noisy.execute(BenchServer.SECRET, "CREATE INDEX by_k ON orders (k)");
        Random random = new Random(1);
        for (int i = 0; i < FILES; i++) {
            noisy.execute(BenchServer.SECRET, insertFile(random));
        }
        String shop =
                "{\"read\":{\"queriesByCollection\":{\"orders\":[\"_id.shop == 'north'\"],\"files\":[\"true\"]}}}";
        NoisyTenant.Keys keys = new NoisyTenant.Keys(
                noisy.createKey("shop", "read", shop),
                noisy.createKey("reader", "read", "null"),
                noisy.createKey("admin", "admin", "null"));
        return new Tenants(noisy, keys, quiet, quiet.createKey("admin", "admin", "null"));
    }

    /** Returns a statement of 100 kB. */
    private static String insertFile(Random random) {
        byte[] content = new byte[FILE_BYTES];
        random.nextBytes(content);
        return "INSERT INTO files DOCUMENTS ({'content': '"
                + Base64.getEncoder().encodeToString(content) + "'})";
    }

    private double p99BesideNoise(Tenants tenants, IntFunction<String> request)
            throws IOException, InterruptedException {
        double p99;
        try (NoisyTenant noise = new NoisyTenant(tenants.noisy())) {
            noise.start(tenants.noisyKeys(), liveQueries, hasExports);
            await(tenants.noisy(), "runningStatements", running -> running > 1);
            p99 = p99(tenants, request);
            useStreams(tenants.quiet(), tenants.quietKey());
            if (tenants.noisy().used("runningStatements") == 0) {
                throw new BenchmarkFailure("the joins of the noisy tenant ended before the measurement did");
            }
        }
        await(tenants.noisy(), "runningStatements", running -> running == 0);
        await(tenants.noisy(), "liveQueries", open -> open == 0);
        return p99;
    }

    private void useStreams(BenchTenant quiet, String key) throws IOException, InterruptedException {
        quiet.execute(key, insertFile(new Random(2)));
        quiet.open(key, "store/observe", BenchTenant.statement("SELECT COUNT(*) FROM orders"))
                .close();
        if (hasExports) {
            quiet.download(key, "export?collection=orders");
        }
        quiet.call(
                key,
                "sync/remote_execute",
                BenchTenant.statement("SYNC CONTEXT (PEERS WHERE true) SELECT * FROM orders"));
        quiet.download(BenchServer.SECRET, "backup");
    }

    private static void await(BenchTenant tenant, String limit, LongPredicate isReached)
            throws IOException, InterruptedException {
        long endNs = System.nanoTime() + SETTLING.toNanos();
        for (long used = tenant.used(limit); !isReached.test(used); used = tenant.used(limit)) {
            if (System.nanoTime() > endNs) {
                throw new BenchmarkFailure("the " + limit + " of the noisy tenant stay at " + used);
            }
            Thread.sleep(50);
        }
    }

    private double p99(Tenants tenants, IntFunction<String> request) throws IOException {
        String path = tenants.quiet().path("store/execute");
        List<Long> latenciesNs = new ArrayList<>();
        try (HttpConnection http = new HttpConnection(tenants.quiet().port(), HttpConnection.Kind.SOCKET)) {
            long endNs = System.nanoTime() + turn.toNanos();
            do {
                String body = request.apply(latenciesNs.size());
                long startNs = System.nanoTime();
                http.post(path, tenants.quietKey(), body);
                latenciesNs.add(System.nanoTime() - startNs);
            } while (System.nanoTime() < endNs);
        }
        latenciesNs.sort(null);
        return latenciesNs.get(latenciesNs.size() * 99 / 100) / 1e6;
    }
}
