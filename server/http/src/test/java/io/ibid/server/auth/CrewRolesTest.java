package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.Ditto;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The purser, Bob and Ann stand in a row, and only Ann reaches the server. A roster lets each write what is theirs. */
@Tag("slow")
final class CrewRolesTest {
    private static final String LOGIN = """
            {'authenticated': true, 'userID': 'USER', 'expirationSeconds': 3600, 'permissions': {
              'sets': [{'name': 'me', 'query': 'SELECT _id FROM roster WHERE _id = :user'},
                       {'name': 'leads', 'query': 'SELECT _id FROM roster WHERE _id = :user AND isPurser'}],
              'read': {'queriesByCollection': {'orders': ['true'], 'refunds': ['true']}},
              'write': {'queriesByCollection': {'orders': ['_id.user IN {{me}}'], 'refunds': ['_id.user IN {{leads}}']}}}}""";

    @TempDir
    Path folder;

    private final List<Ditto> tablets = new ArrayList<>();
    private FakeProvider provider;
    private RealServer server;
    private Ditto purser;
    private Ditto bob;
    private Ditto ann;

    /** The purser and Bob log in. Then the server moves to a port that only Ann knows. */
    @BeforeEach
    void board() throws IOException {
        provider = new FakeProvider();
        server = ShopFixture.server(folder, provider);
        rows(
                server,
                "INSERT INTO roster DOCUMENTS ({'_id': 'ann'}), ({'_id': 'bob'}), ({'_id': 'pam', 'isPurser': true})");
        purser = loggedIn("pam");
        bob = loggedIn("bob");
        server.close();
        server = ShopFixture.server(folder, provider);
        ann = loggedIn("ann");
        start(purser, List.of(start(bob, List.of(start(ann, List.of())))));
    }

    @AfterEach
    void stop() {
        tablets.reversed().forEach(Ditto::close);
        server.close();
        provider.close();
    }

    private Ditto loggedIn(String user) {
        provider.replies(200, LOGIN.replace("USER", user));
        Ditto tablet = ShopFixture.till(folder.resolve(user), ShopFixture.url(server));
        tablets.add(tablet);
        ShopFixture.logIn(tablet);
        return tablet;
    }

    /** Returns the address at which the tablet listens. */
    private static String start(Ditto tablet, List<String> dials) throws IOException {
        int port = FreePort.choose();
        tablet.updateTransportConfig(config -> {
            config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port);
            config.connect().setTcpServers(dials);
        });
        tablet.sync.registerSubscription("SELECT * FROM orders");
        tablet.sync.registerSubscription("SELECT * FROM refunds");
        tablet.sync.start();
        return "127.0.0.1:" + port;
    }

    private static void insert(Ditto tablet, String collection, String user, int number) {
        rows(
                tablet,
                "INSERT INTO %s DOCUMENTS ({'_id': {'user': '%s', 'n': %d}, 'cents': 6000})"
                        .formatted(collection, user, number));
    }

    @Test
    void a_feed_names_the_signer_of_an_order_that_has_crossed_a_colleagues_tablet() throws IOException {
        List<String> events = new CopyOnWriteArrayList<>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                events.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
                        .replace('"', '\''));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        webhook.start();
        try {
            String feed = "{'name':'f','collection':'orders','sink':{'type':'webhook','url':'http://127.0.0.1:%d/'}}"
                    .formatted(webhook.getAddress().getPort());
            assertThat(server.call("POST", "/api/v5/feeds", feed).statusCode()).isEqualTo(201);
            insert(bob, "orders", "bob", 1);
            Wait.until(() -> !events.isEmpty());
        } finally {
            webhook.stop(0);
        }
        assertThat(events.getFirst())
                .containsPattern("'authorship':'claimed','receivedAt':'[^']+Z','user':'bob','writtenAt':'[^']+Z'}$");
    }

    @Test
    void a_tablet_behind_a_relay_says_that_its_rights_have_changed() throws IOException {
        provider.replies(
                200, LOGIN.replace("USER", "dan").replace("'orders': ['true']", "'orders': ['_id.user IN {{me}}']"));
        Ditto dan = ShopFixture.till(folder.resolve("dan"), ShopFixture.url(server));
        tablets.add(dan);
        ShopFixture.logIn(dan);
        rows(server, "INSERT INTO roster DOCUMENTS ({'_id': 'dan'})");
        server.close();
        server = ShopFixture.server(folder, provider);

        start(dan, List.of(start(loggedIn("eve"), List.of())));

        Wait.untilAsserted(() -> assertThat(
                        rows(dan, "SELECT * FROM system:sync_diagnosis").toString())
                .contains("rights_outdated", "have changed at the server", "Connect this device to the server itself"));
    }

    @Test
    void changes_cross_the_readers_under_their_signers_present_rights() {
        insert(bob, "orders", "bob", 1);
        insert(purser, "refunds", "pam", 1);
        Wait.until(() -> rows(server, "SELECT * FROM orders").size() == 1);
        Wait.until(() -> rows(server, "SELECT * FROM refunds").size() == 1);
        assertThat(tablets)
                .allSatisfy(tablet -> assertThat(
                                rows(tablet, "SELECT * FROM system:sync_diagnosis WHERE cause != 'server_unreachable'"))
                        .isEmpty());

        rows(server, "DELETE FROM roster WHERE _id = 'bob'");
        insert(bob, "orders", "bob", 2);
        Wait.until(() -> rows(ann, "SELECT * FROM system:sync_degradations").size() == 1);
        assertThat(rows(server, "SELECT * FROM orders")).hasSize(1);

        rows(server, "INSERT INTO roster DOCUMENTS ({'_id': 'bob'})");
        Wait.until(() -> rows(server, "SELECT * FROM orders").size() == 2);
    }
}
