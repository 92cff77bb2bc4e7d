package io.ibid.acceptance.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * All that an operator may have to do to one tenant of a server process, while a shared till holds undelivered orders
 * with photos.
 */
@Tag("long")
class BadDayTest {
    private static final String OPERATOR = Child.API_KEY;

    @TempDir
    private Path folder;

    private final HttpClient client = Endpoint.client();
    private final Map<String, String> photoIds = new HashMap<>();
    private HttpServer webhook;
    private Child server;
    private Ditto till;
    private volatile String user = "ann";

    @AfterEach
    void stop() {
        try (Child process = server;
                Ditto app = till) {
            webhook.stop(0);
        }
    }

    @Test
    void no_order_is_lost_on_a_day_of_incidents() throws Exception {
        startWebhook();
        serve("data", 0);
        operate("POST", "demo", "databases", "{'id': 'shop'}");
        operate("POST", "demo", "databases", "{'id': 'other'}");
        String admin = field(operate("POST", "shop", "keys", "{'name': 'former', 'role': 'admin'}"), "key");
        String neighbour = field(operate("POST", "other", "keys", "{'name': 'app', 'role': 'write'}"), "key");
        openTill();
        order("erased");
        awaitOrder("erased");

        // The tenant is full, so Ann's order stays on the till, through an eviction and Ben's login.
        operate("POST", "shop", "limits", "{'diskBytes': 1}");
        order("evicted");
        assertThat(insert("shop", admin)).isEqualTo(507);
        assertThat(insert("other", neighbour)).isEqualTo(200);
        till.store.execute("EVICT FROM orders WHERE true").close();
        changeUser("ben");
        order("of ben");

        // Erasing, revoking and rotating work at the quota, and survive a kill.
        assertThat(send("DELETE", "shop", photo("erased"), admin, "").statusCode())
                .isEqualTo(409);
        operate("POST", "shop", "store/execute", "{'statement': 'DELETE FROM orders WHERE true'}");
        operate("DELETE", "shop", photo("erased"), "");
        operate("DELETE", "shop", "keys/former", "");
        assertThat(operate("POST", "shop", "auth/revocations", "{'filter': 'userID = :u', 'args': {'u': 'ben'}}"))
                .doesNotContain("matches no device");
        operate("POST", "shop", "auth/authority/rotate", "");
        killAndServe("data");
        assertThat(insert("shop", admin)).isEqualTo(401);
        assertThat(insert("shop", OPERATOR)).isEqualTo(507);
        String authority = field(operate("POST", "shop", "auth/authority/retire", ""), "fingerprint");
        operate("POST", "shop", "limits", "{'diskBytes': 100000000}");
        awaitOrder("of ben");

        String backup = folder.resolve("backup").toString();
        run("backup", backup, "--url", server.url().toString(), "--api-key", OPERATOR);
        order("after the backup");
        awaitOrder("after the backup");
        assertThat(insert("other", neighbour)).isEqualTo(200);
        run("restore", backup, "--data", folder.resolve("restored").toString(), "--void-credentials");
        killAndServe("restored");
        run("hold", "release", "--url", server.url().toString(), "--api-key", OPERATOR);

        awaitOrder("after the backup");
        assertThat(orders()).doesNotContain("evicted");
        changeUser("ann");
        List.of("evicted", "of ben").forEach(this::awaitOrder);
        assertThat(orders()).doesNotContain("erased");
        assertThat(send("GET", "shop", photo("erased"), OPERATOR, "").statusCode())
                .isEqualTo(404);
        assertThat(List.of(insert("shop", admin), insert("other", neighbour))).containsOnly(401);
        assertThat(operate("POST", "other", "store/execute", "{'statement': 'SELECT * FROM notes'}"))
                .contains("\"n\":1");
        assertThat(operate("GET", "shop", "auth/authority", "")).contains(authority);
        assertThat(operate("GET", "shop", "limits", "")).contains("100000000");
        assertThat(operate("GET", "shop", "audit", ""))
                .contains("attachment.erase", "authority.rotate", "authority.retire");
    }

    /** The token is the user's name, and each user may read and write their own orders. */
    private void startWebhook() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                String name = field(new String(exchange.getRequestBody().readAllBytes(), UTF_8), "token");
                String rules = "{\"everything\": false, \"queriesByCollection\": {\"orders\": [\"_id.owner == '" + name
                        + "'\"]}}";
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody()
                        .write("""
                        {"authenticated": true, "userID": "%s", "expirationSeconds": 3600, "permissions": {"read": %s, "write": %s}}""".formatted(name, rules, rules).getBytes(UTF_8));
            }
        });
        webhook.start();
    }

    private void serve(String data, int port) throws IOException {
        server = Child.start(
                "server",
                folder,
                "serve",
                "--data=" + folder.resolve(data),
                "--http=127.0.0.1:" + port,
                "--peer=127.0.0.1:0",
                "--api-key=" + OPERATOR,
                "--webhook-database=staff=shop",
                "--auth-webhook=staff=http://127.0.0.1:" + webhook.getAddress().getPort());
    }

    private void killAndServe(String data) throws Exception {
        server.kill();
        serve(data, server.url().getPort());
    }

    private void run(String... arguments) throws Exception {
        Child.Ended ended = Child.run(folder, arguments);
        assertThat(ended.code()).as(ended.err()).isZero();
    }

    private void openTill() {
        till = DittoFactory.create(new DittoConfig.Builder("shop")
                .serverConnect(server.url().toString())
                .persistenceDirectory(folder.resolve("till"))
                .build());
        till.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        till.getAuth().setExpirationHandler((app, left) -> {
            var unused = app.getAuth().login(user, "staff");
            return CompletableFuture.completedStage(null);
        });
        till.sync.registerSubscription("SELECT * FROM orders");
        changeUser("ann");
        till.sync.start();
    }

    private void changeUser(String name) {
        user = name;
        assertThat(till.getAuth()
                        .login(name, "staff")
                        .toCompletableFuture()
                        .join()
                        .exception())
                .isNull();
    }

    private static String contentOf(String order) {
        return order.repeat(60_000);
    }

    private String photo(String order) {
        return "attachments/" + photoIds.get(order);
    }

    private void order(String name) throws IOException {
        DittoAttachment photo = till.store.newAttachment(
                new ByteArrayInputStream(contentOf(name).getBytes(UTF_8)));
        photoIds.put(name, photo.getId());
        till.store
                .execute(
                        "INSERT INTO COLLECTION orders (photo ATTACHMENT) DOCUMENTS (:order)",
                        Map.of("order", Map.of("_id", Map.of("owner", user, "name", name), "photo", photo)))
                .close();
    }

    private void awaitOrder(String name) {
        Wait.explained(server::log)
                .untilTrue(() -> orders().contains(name)
                        && send("GET", "shop", photo(name), OPERATOR, "").body().equals(contentOf(name)));
    }

    private String orders() throws Exception {
        return operate("POST", "shop", "store/execute", "{'statement': 'SELECT _id FROM orders'}");
    }

    private int insert(String database, String key) throws Exception {
        return send(
                        "POST",
                        database,
                        "store/execute",
                        key,
                        "{'statement': 'INSERT INTO notes DOCUMENTS (:d)', 'args': {'d': {'n': 1}}}")
                .statusCode();
    }

    private String operate(String method, String database, String route, String body) throws Exception {
        HttpResponse<String> response = send(method, database, route, OPERATOR, body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return response.body();
    }

    /** @param body JSON with single quotes */
    private HttpResponse<String> send(String method, String database, String route, String key, String body)
            throws Exception {
        return client.send(
                HttpRequest.newBuilder(server.url().resolve(database + "/api/v5/" + route))
                        .header("Authorization", "Bearer " + key)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String field(String json, String name) {
        return ((Value.Text) ((Value.Struct) Json.parse(json)).get(name)).value();
    }
}
