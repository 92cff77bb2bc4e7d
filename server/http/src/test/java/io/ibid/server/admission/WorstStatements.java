package io.ibid.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The process of {@link WorstStatementsTest}: a server, a key that strains it, and a neighbour with a feed. */
final class WorstStatements {
    private static final Duration STATED_WAIT = Duration.ofSeconds(1);

    /** The work between two checks of the deadline, a rollback, and the neighbour's own write. */
    private static final Duration EXCESS_MAX = Duration.ofMillis(500);

    /** A busy machine stretches the excess. This bound notices a wait that uses no processor. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(4);

    private final Tenant tenant;
    private final String key;
    private final String neighbour;
    private int neighbourWrites;

    private WorstStatements(Tenant tenant) {
        this.tenant = tenant;
        this.key = tenant.shopKey("north");
        this.neighbour = tenant.key("neighbour", "write");
    }

    public static void main(String[] arguments) throws Exception {
        AtomicInteger events = new AtomicInteger();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                if (new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("upsert")) {
                    events.incrementAndGet();
                }
                exchange.sendResponseHeaders(204, -1);
            }
        });
        webhook.start();
        try (RealServer server = new RealServer(Path.of(arguments[0]))) {
            Tenant tenant = Tenant.create(server, "shop");
            String feed = "{'name':'f','collection':'notes','sink':{'type':'webhook','url':'http://127.0.0.1:"
                    + webhook.getAddress().getPort() + "'}}";
            assertThat(server.call("POST", tenant.path("feeds"), feed).statusCode())
                    .isEqualTo(201);
            WorstStatements statements = new WorstStatements(tenant);
            statements.matchLongStrings();
            statements.writeAndJoinTooMuch();
            statements.readWideMaps();
            statements.changeWideMap();
            Wait.until(() -> events.get() >= statements.neighbourWrites);
        } finally {
            webhook.stop(0);
        }
    }

    private void matchLongStrings() {
        store("text", "\"" + "a".repeat(4_000_000) + "\"");
        for (String match : List.of(
                "regexp_like(v, '(a?){150}b')",
                "v SIMILAR TO '%(a?){150}b'",
                "v LIKE '%" + "a_".repeat(2_000) + "b%'")) {
            assertThat(besideNeighbour(1, "UPDATE orders SET x = 1 WHERE _id.n = 'text' AND " + match, "{}"))
                    .allMatch(response -> response.startsWith("429") && response.contains("write lock"));
        }
    }

    private void writeAndJoinTooMuch() {
        String numbers = joined(10_000, i -> "1");
        String lists = "{\"l\":[" + joined(40, i -> "{\"_id\":\"" + i + "\",\"n\":[" + numbers + "]}") + "]}";
        String insert = "INSERT INTO COLLECTION orders (l LIST OF MAP (n LIST))"
                + " DOCUMENTS ({'_id': {'shop': 'north'}, 'l': :l})";
        assertThat(besideNeighbour(1, insert, lists)).allMatch(response -> response.contains("exceeds limit"));

        String joins = IntStream.range(0, 10_000)
                .mapToObj(i -> " JOIN orders t" + i + " ON t" + i + "._id = o._id")
                .collect(Collectors.joining());
        assertThat(besideNeighbour(1, "/*+ {'#max_joins': 10000} */ SELECT o._id FROM orders o" + joins, "{}"))
                .allMatch(response -> response.contains("Too many joins"));
    }

    private void readWideMaps() {
        assertThat(readWideMap(25_000)).allMatch(response -> response.startsWith("200"));
        assertThat(readWideMap(250_000))
                .allMatch(response -> response.startsWith("200") || response.contains("more memory"));
    }

    private void changeWideMap() {
        for (String write : List.of("UPDATE orders SET v.a.a = 2", "UPDATE orders UNSET v.b")) {
            assertThat(besideNeighbour(1, write + " WHERE _id.n = 'map250000'", "{}"))
                    .allMatch(response -> response.startsWith("200")
                            || response.contains("write lock")
                            || response.contains("more memory"));
        }
    }

    private List<String> readWideMap(int entries) {
        store("map" + entries, "{" + joined(entries, i -> "\"" + Integer.toHexString(i) + "\":{\"a\":1}") + "}");
        String select = "SELECT object_length(v) FROM orders WHERE _id = {'shop': 'north', 'n': 'map" + entries + "'}";
        return besideNeighbour(16, select, "{}");
    }

    private static String joined(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    private void store(String name, String json) {
        String insert = "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'n': '" + name + "'}, 'v': :v})";
        HttpResponse<String> response = start(insert, "{\"v\":" + json + "}").join();
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
    }

    private CompletableFuture<HttpResponse<String>> start(String statement, String arguments) {
        return tenant.start(tenant.request(key, statement)
                .POST(HttpRequest.BodyPublishers.ofString(RealServer.body(statement, arguments))));
    }

    /** The time beyond the stated second counts only as far as this process has had a processor. */
    private void writeAsNeighbour() {
        long sinceNs = System.nanoTime();
        CompletableFuture<HttpResponse<String>> pending =
                tenant.start(tenant.request(neighbour, "INSERT INTO notes DOCUMENTS ({'n': 1})"));
        pending.copy()
                .completeOnTimeout(null, STATED_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        Duration usedAtLimit = processorTime();
        HttpResponse<String> write = pending.join();
        Duration wait = Duration.ofNanos(System.nanoTime() - sinceNs);

        assertThat(write.statusCode()).as(write::body).isEqualTo(200);
        assertThat(wait).isLessThan(WAIT_MAX);
        if (wait.minus(STATED_WAIT).compareTo(EXCESS_MAX) > 0) {
            assertThat(processorTime().minus(usedAtLimit))
                    .as("after a wait of %s", wait)
                    .isLessThan(EXCESS_MAX);
        }
        neighbourWrites++;
    }

    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    /** Sends copies of a statement at once, while the neighbour writes. Returns each status with its body. */
    private List<String> besideNeighbour(int copies, String statement, String arguments) {
        List<CompletableFuture<HttpResponse<String>>> sent =
                Stream.generate(() -> start(statement, arguments)).limit(copies).toList();
        do {
            writeAsNeighbour();
        } while (!sent.stream().allMatch(CompletableFuture::isDone));
        return sent.stream()
                .map(response ->
                        response.join().statusCode() + " " + response.join().body())
                .toList();
    }
}
