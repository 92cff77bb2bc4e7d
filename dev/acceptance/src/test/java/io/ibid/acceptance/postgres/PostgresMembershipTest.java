package io.ibid.acceptance.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.acceptance.mesh.Fixture;
import io.ibid.server.auth.WebhookProvider;
import io.ibid.server.auth.WebhookSigner;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table of PostgreSQL decides which orders an app gets, with the set of docs/operations/postgres.md. */
@Tag("long")
class PostgresMembershipTest {
    private static final String LOGIN = """
            {"authenticated": true, "userID": "7", "expirationSeconds": 36000, "permissions": {
              "sets": [{"name": "mine", "query":
                "SELECT _id.job FROM members WHERE _id.who = cast(:user, 'integer') AND (ends IS NULL OR ends > clock())"}],
              "read": {"queriesByCollection": {"orders": ["_id IN {{mine}}"]}}}}
            """;

    private final AtomicInteger logins = new AtomicInteger();
    private HttpServer webhook;

    @BeforeEach
    void startWebhook() throws IOException {
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", call -> {
            try (call) {
                logins.incrementAndGet();
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write(LOGIN.getBytes(StandardCharsets.UTF_8));
            }
        });
        webhook.start();
    }

    @AfterEach
    void stopWebhook() {
        webhook.stop(0);
    }

    @Test
    void each_kind_of_statement_takes_effect_without_a_login(@TempDir Path folder) throws Exception {
        WebhookProvider provider = new WebhookProvider(
                "staff",
                "http://127.0.0.1:" + webhook.getAddress().getPort(),
                new WebhookSigner(List.of()),
                Wait.LIMIT);
        try (LocalPostgres postgres = Shop.startPostgres();
                Fixture servers = new Fixture()) {
            Fixture.Member server = servers.server(folder.resolve("server")).start();
            String url = server.serve(options -> options.providers(List.of(provider)));
            try (Shop shop = new Shop(postgres, List.of(url));
                    Ditto app = startApp(server.database.databaseId(), url, folder.resolve("app"))) {
                changeMemberships(shop, app);
            }
        }
        assertThat(logins).hasValue(1);
    }

    private static void changeMemberships(Shop shop, Ditto app) {
        shop.sql("""
                CREATE TABLE members (job text, who integer, ends timestamptz, PRIMARY KEY (job, who));
                INSERT INTO orders VALUES ('a'), ('b'), ('c'), ('d');
                INSERT INTO members VALUES ('a', 7), ('d', 8);
                """);
        shop.sql(Shop.ibid(Stream.of("connectors", "setup", shop.name, "--read-only=members")));
        shop.connect("--read-only=members");
        awaitOrders(shop, app, "a");

        shop.sql("INSERT INTO members VALUES ('b', 7, NULL), ('c', 7, now() + interval '1 day')");
        awaitOrders(shop, app, "a", "b", "c");
        shop.sql("UPDATE members SET ends = now() - interval '1 day' WHERE job = 'a'");
        awaitOrders(shop, app, "b", "c");
        shop.sql("UPDATE members SET job = 'd' WHERE job = 'b'");
        awaitOrders(shop, app, "c", "d");
        shop.sql("DELETE FROM members WHERE job = 'c'");
        awaitOrders(shop, app, "d");
        shop.sql("TRUNCATE members");
        awaitOrders(shop, app);
        shop.sql("INSERT INTO members VALUES ('c', 7), ('d', 7)");
        awaitOrders(shop, app, "c", "d");
        shop.sql("BEGIN; TRUNCATE members; INSERT INTO members VALUES ('a', 7), ('d', 7); COMMIT");
        awaitOrders(shop, app, "a", "d");
    }

    private static Ditto startApp(String database, String url, Path folder) {
        Ditto app = DittoFactory.create(new DittoConfig.Builder(database)
                .serverConnect(url)
                .persistenceDirectory(folder)
                .build());
        app.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        app.getAuth()
                .setExpirationHandler(
                        (ditto, left) -> ditto.getAuth().login("token", "staff").thenRun(() -> {}));
        app.sync.registerSubscription("SELECT * FROM orders");
        app.sync.start();
        return app;
    }

    private static void awaitOrders(Shop shop, Ditto app, String... ids) {
        shop.waiting().untilValue(() -> orders(app), List.of(ids)::equals);
    }

    private static List<String> orders(Ditto app) {
        return app.store.execute("SELECT _id FROM orders ORDER BY _id").getItems().stream()
                .map(order -> order.getValue().get("_id").asString())
                .toList();
    }
}
