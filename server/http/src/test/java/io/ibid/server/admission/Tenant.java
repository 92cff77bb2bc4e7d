package io.ibid.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One database of a test's server. */
record Tenant(RealServer server, String id) {
    /** Runs for minutes on {@link #withOrders}. */
    static final String SLOW_JOIN =
            "FROM orders a JOIN orders b ON b.k = a.k JOIN orders c ON c.k = b.k JOIN orders d ON d.k = c.k";

    static Tenant create(RealServer server, String id) {
        assertThat(server.call("POST", "/api/v5/databases", "{'id': '" + id + "'}")
                        .statusCode())
                .isEqualTo(201);
        return new Tenant(server, id);
    }

    Tenant withOrders() {
        run(RealServer.KEY, "CREATE INDEX by_k ON orders (k)");
        run(
                RealServer.KEY,
                IntStream.range(0, 300)
                        .mapToObj(i -> "({'_id': {'shop': 'north', 'n': " + i + "}, 'k': 1})")
                        .collect(Collectors.joining(",", "INSERT INTO orders DOCUMENTS ", "")));
        return this;
    }

    String key(String name, String role) {
        return createKey("{\"name\": \"" + name + "\", \"role\": \"" + role + "\"}");
    }

    String shopKey(String shop) {
        String rule = "{\"queriesByCollection\": {\"orders\": [\"_id.shop == '" + shop + "'\"]}}";
        return createKey("{\"name\": \"" + shop + "\", \"role\": \"write\", \"permissions\": {\"read\": " + rule
                + ", \"write\": " + rule + "}}");
    }

    private String createKey(String body) {
        return ((Value.Text) TestServer.envelope(server.send("POST", path("keys"), RealServer.KEY, body))
                        .get("key"))
                .value();
    }

    String path(String route) {
        return "/" + id + "/api/v5/" + route;
    }

    HttpRequest.Builder request(String key, String statement) {
        return HttpRequest.newBuilder(server.uri(path("store/execute")))
                .header("Authorization", key)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(RealServer.body(statement, "{}")));
    }

    CompletableFuture<HttpResponse<String>> start(HttpRequest.Builder request) {
        return server.client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> run(String key, String statement) {
        return start(request(key, statement)).join();
    }

    /** Sends the beginning of a request on a connection of its own. */
    RawConnection open(String key, String method, String route, String rest) throws IOException {
        return new RawConnection(server.http.port())
                .send(method + " " + path(route) + " HTTP/1.1\r\nHost: x\r\nAuthorization: " + key + "\r\n" + rest);
    }

    RawConnection observe(String key) throws IOException {
        String body = RealServer.body("SELECT * FROM orders LIMIT 1", "{}");
        return open(key, "POST", "store/observe", "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    void setLimits(String changes) {
        HttpResponse<String> response = server.call("POST", path("limits"), changes);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    long used(String limit) {
        Value.Struct used = (Value.Struct)
                TestServer.envelope(server.call("GET", path("limits"), null)).get("used");
        return ((Value.Int) used.get(limit)).value();
    }

    void awaitMetric(String name, String resource, int value) {
        String sample = "ibid_server_admission_" + name + "{database=\"" + id + "\",resource=\"" + resource + "\"} "
                + value + ".0";
        Wait.until(sample, () -> server.call("GET", "/metrics", null).body().contains(sample));
    }

    void revoke(String name) {
        assertThat(server.call("DELETE", path("keys/" + name), null).statusCode())
                .isEqualTo(200);
    }
}
