package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static io.ibid.server.auth.TestDevice.field;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rotations on real sockets. An app logs in only when a test says so, and loses its server when that restarts on
 * another port.
 */
@Tag("slow")
final class KeyRotationTest {
    private static final String AUTHORITY = "/api/v5/auth/authority";
    private static final String MENU = "SELECT _id, price FROM menu";

    @TempDir
    Path folder;

    private final List<Ditto> apps = new ArrayList<>();
    private FakeProvider provider;
    private RealServer server;

    @BeforeEach
    void startServer() throws IOException {
        provider = ShopFixture.provider("orders");
        server = ShopFixture.server(folder, provider);
    }

    @AfterEach
    void stop() {
        apps.reversed().forEach(Ditto::close);
        server.close();
        provider.close();
    }

    private void restartServer() {
        server.close();
        server = ShopFixture.server(folder, provider);
    }

    private HttpResponse<String> step(String name) {
        HttpResponse<String> response = server.call("POST", AUTHORITY + "/" + name, null);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response;
    }

    private Ditto loggedIn(String name) {
        Ditto app = ShopFixture.till(folder.resolve(name), ShopFixture.url(server));
        apps.add(app);
        ShopFixture.logIn(app);
        return app;
    }

    /** Returns the address at which the app listens. */
    private static String start(Ditto app, String... dials) throws IOException {
        int port = FreePort.choose();
        app.updateTransportConfig(config -> {
            config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port);
            config.connect().setTcpServers(List.of(dials));
        });
        app.sync.registerSubscription("SELECT * FROM menu");
        app.sync.registerSubscription("SELECT * FROM orders");
        app.sync.start();
        return "127.0.0.1:" + port;
    }

    private static void order(Ditto app, String id) {
        rows(app, "INSERT INTO orders DOCUMENTS ({'_id': '" + id + "'})");
    }

    private static String selectOrder(String id) {
        return "SELECT * FROM orders WHERE _id = '" + id + "'";
    }

    private static void assertLinked(Ditto one, Ditto other, String id) {
        order(one, id);
        order(other, id + " back");
        Wait.until(() -> !rows(other, selectOrder(id)).isEmpty()
                && !rows(one, selectOrder(id + " back")).isEmpty());
    }

    private int status(String jwt) {
        return server.send("GET", "/api/v5/whoami", jwt, null).statusCode();
    }

    @Test
    void a_token_works_until_its_key_is_retired() throws Exception {
        TestDevice device = new TestDevice();
        String first = field(server.call("GET", AUTHORITY, null), "fingerprint");
        assertThat(server.call("POST", AUTHORITY + "/retire", null).statusCode())
                .isEqualTo(409);
        for (int rotation = 0; rotation < 2; rotation++) {
            String before = device.jwt(server, "shops", "token");
            String fingerprint = field(step("rotate"), "fingerprint");
            assertThat(fingerprint).isNotEqualTo(first);
            String during = device.jwt(server, "shops", "token");
            restartServer();
            assertThat(field(server.call("GET", AUTHORITY, null), "state")).isEqualTo("overlap");
            assertThat(server.call("POST", AUTHORITY + "/rotate", null).body())
                    .contains("retire its previous keys first");
            assertThat(List.of(status(before), status(during))).containsExactly(200, 200);

            assertThat(field(step("retire"), "state")).isEqualTo("stable");
            assertThat(List.of(status(before), status(during))).containsExactly(401, 200);
            restartServer();
            assertThat(List.of(status(before), status(during))).containsExactly(401, 200);
            assertThat(field(server.call("GET", AUTHORITY, null), "fingerprint"))
                    .isEqualTo(fingerprint);
        }
        assertThat(server.call("GET", "/api/v5/audit", null).body()).contains("authority.rotate", "authority.retire");
    }

    @Test
    void an_admin_may_only_read_the_rotation_state() {
        String admin = field(server.call("POST", "/api/v5/keys", "{'name':'a','role':'admin'}"), "key");
        assertThat(server.send("GET", AUTHORITY, admin, null).body())
                .contains("stable")
                .doesNotContain("PRIVATE");
        assertThat(server.send("POST", AUTHORITY + "/rotate", admin, null).statusCode())
                .isEqualTo(401);
        step("rotate");
        assertThat(server.send("POST", AUTHORITY + "/retire", admin, null).statusCode())
                .isEqualTo(401);
    }

    @Test
    void a_login_from_before_the_rotation_syncs_with_a_later_one() throws IOException {
        Ditto offline = loggedIn("offline");
        restartServer();
        step("rotate");
        Ditto gateway = loggedIn("gateway");
        start(offline, start(gateway));
        assertLinked(offline, gateway, "one");
        Wait.until(() -> !rows(server, selectOrder("one")).isEmpty());

        rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'tea', 'price': 2})");
        Wait.until(() -> !rows(offline, MENU).isEmpty());
        server.call("POST", "/api/v5/auth/revocations", "{'filter':'userID = :u','args':{'u':'eve'}}");
        Wait.until(() -> rows(offline, "SELECT * FROM system:revocations").size() == 1);
    }

    @Test
    void only_logins_since_the_rotation_link_after_the_retirement() throws IOException {
        Ditto before = loggedIn("before");
        step("rotate");
        Ditto during = loggedIn("during");
        restartServer();
        step("retire");
        Ditto after = loggedIn("after");
        String address = start(after);
        start(during, address);
        assertLinked(during, after, "one");
        rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'tea', 'price': 2})");
        Wait.until(() -> !rows(during, MENU).isEmpty());

        during.sync.stop();
        order(before, "stale");
        start(before, address);
        Wait.until(() ->
                rows(before, "SELECT * FROM system:sync_diagnosis").toString().contains("rotated and retired"));
        assertThat(rows(after, selectOrder("stale"))).isEmpty();
    }

    @Test
    void a_connected_device_drops_the_previous_ca_without_a_login() throws IOException {
        rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'tea', 'price': 2})");
        server.call("POST", "/api/v5/auth/revocations", "{'filter':'userID = :u','args':{'u':'eve'}}");
        step("rotate");
        Ditto gateway = loggedIn("gateway");
        String address = start(gateway);
        Wait.until(() -> !rows(gateway, MENU).isEmpty());
        Path logins = Path.of(gateway.getAbsolutePersistenceDirectory()).resolve("ditto_auth/logins");
        assertThat(logins).content().contains("successorCredential");

        step("retire");
        order(gateway, "one");
        Wait.until(() -> !rows(server, selectOrder("one")).isEmpty());
        assertThat(Files.readString(logins)).doesNotContain("successorCredential");

        Ditto till = loggedIn("till");
        assertThat(rows(till, "SELECT * FROM system:revocations")).hasSize(1);
        restartServer();
        start(till, address);
        Wait.until(() -> !rows(till, MENU).isEmpty());
    }

    @Test
    void a_device_delivers_its_writes_after_the_server_has_got_a_new_peer_key() throws IOException {
        Ditto till = loggedIn("till");
        till.getAuth().setExpirationHandler((app, left) -> {
            ShopFixture.logIn(till);
            return CompletableFuture.completedStage(null);
        });
        start(till);
        order(till, "before");
        Wait.until(() -> !rows(server, selectOrder("before")).isEmpty());
        PublicKey first = server.database.deviceKeys().getPublic();
        Path key = server.database.directory().resolve("ditto_auth/device_key");
        int port = server.http.port();

        server.close();
        order(till, "after");
        Files.delete(key);
        server = new RealServer(
                folder.resolve(ShopFixture.SERVER),
                port,
                options -> options.providers(List.of(provider.webhook(FakeProvider.TIMEOUT))));
        List.of("rotate", "retire").forEach(this::step);

        assertThat(server.database.deviceKeys().getPublic()).isNotEqualTo(first);
        Wait.until(() -> !rows(server, selectOrder("after")).isEmpty());
    }

    @Test
    void a_device_that_missed_two_rotations_delivers_its_writes() throws IOException {
        Ditto till = loggedIn("till");
        order(till, "one");
        List.of("rotate", "retire", "rotate", "retire").forEach(this::step);
        till.getAuth().setExpirationHandler((app, left) -> {
            ShopFixture.logIn(till);
            return CompletableFuture.completedStage(null);
        });
        start(till);
        Wait.until(() -> !rows(server, selectOrder("one")).isEmpty());
    }
}
