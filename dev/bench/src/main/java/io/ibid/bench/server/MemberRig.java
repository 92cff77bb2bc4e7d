package io.ibid.bench.server;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Resources;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A server in its own process, and one real device of the user {@code bob} behind a proxy. Confined to one thread. */
final class MemberRig {
    private static final int DOCUMENTS_PER_INSERT = 5_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The server closes idle connections, so a request after this time opens a new one. */
    private static final long IDLE_MS_MAX = 5_000;

    final ServerProcess server;
    final CountingProxy proxy;
    private final OpenDatabase device;
    private HttpConnection http;
    private long lastRequestNs = System.nanoTime();

    MemberRig(Resources resources, Path folder) throws IOException {
        server =
                resources.add(new ServerProcess(Files.createDirectories(folder.resolve("server")), false, Filter.SETS));
        proxy = resources.add(new CountingProxy(server.url()));
        http = server.connect();
        resources.<AutoCloseable>add(() -> http.close());
        device = resources.add(OpenDatabase.open(
                StoreVariant.SORTED.chosenIn(DatabaseOptions.peer(folder.resolve("device"), BenchServer.DATABASE))));
    }

    /** Returns a UUID in quotes, which both JSON and DQL read as a string. */
    static String id(int number) {
        return "\"" + UUID.nameUUIDFromBytes(Integer.toString(number).getBytes(StandardCharsets.UTF_8)) + "\"";
    }

    /** Runs a statement on the server. */
    void execute(String statement, String argumentsJson) throws IOException {
        if (msSince(lastRequestNs) > IDLE_MS_MAX) {
            http.close();
            http = server.connect();
        }
        http.execute(statement, argumentsJson);
        lastRequestNs = System.nanoTime();
    }

    /** Inserts a document on the server for each number from {@code from} to before {@code to}. */
    void insert(String collection, int from, int to, IntFunction<String> json) throws IOException {
        for (int first = from; first < to; first += DOCUMENTS_PER_INSERT) {
            execute(
                    "INSERT INTO " + collection + " DOCUMENTS (:all)",
                    IntStream.range(first, Math.min(to, first + DOCUMENTS_PER_INSERT))
                            .mapToObj(json)
                            .collect(Collectors.joining(",", "{\"all\":[", "]}")));
        }
    }

    void logIn(String permissions, String... collections) {
        String token = LoginWebhook.tokenOf("bob", permissions);
        device.sync().logins().use(ServerAddress.parse(proxy.url()), LoginWebhook.PROVIDER, token);
        for (String collection : collections) {
            device.subscribe("SELECT * FROM " + collection, Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
        }
        connect();
    }

    void connect() {
        device.sync().start(List.of(), List.of(proxy.url()));
    }

    void disconnect() {
        device.sync().stop();
    }

    /** Counts the device's rows of a FROM clause. */
    long count(String from) {
        return BenchServer.count(device, from);
    }

    void awaitCount(String from, long expected) throws InterruptedException {
        long startNs = System.nanoTime();
        while (count(from) != expected) {
            requireInTime(startNs, from, expected);
            Thread.sleep(1);
        }
    }

    /** Fails the benchmark if the device has lacked the expected rows for too long. */
    void requireInTime(long startNs, String from, long expected) {
        if (msSince(startNs) > LIMIT.toMillis()) {
            throw new BenchmarkFailure("the device has " + count(from) + " rows of " + from + " instead of " + expected
                    + " after " + LIMIT.toSeconds() + " s");
        }
    }

    static double msSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e6;
    }
}
