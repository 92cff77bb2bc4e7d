package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ibid.Ditto;
import io.ibid.server.RealServer;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Three apps in a row that may only read the menu, of which only the first syncs with the server. */
@Tag("slow")
final class ReadOnlyGatewayTest {
    private static final String MENU = "SELECT _id, price FROM menu ORDER BY _id";

    @TempDir
    Path folder;

    private final List<Ditto> apps = new ArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger syncLog = (Logger) LoggerFactory.getLogger("io.ibid.core.sync");
    private FakeProvider provider;
    private RealServer server;
    private Ditto gateway;
    private Ditto till;
    private Ditto kitchen;
    private String tillAddress;

    @BeforeEach
    void startServer() throws IOException {
        log.start();
        syncLog.addAppender(log);
        provider = ShopFixture.provider("orders");
        server = ShopFixture.server(folder, provider);
    }

    @AfterEach
    void stop() {
        syncLog.detachAppender(log);
        apps.reversed().forEach(Ditto::close);
        server.close();
        provider.close();
    }

    /** The till and the kitchen log in. Then the server moves to a port that only the gateway knows. */
    private void openShop(String gatewayWrites) throws IOException {
        till = loggedIn("till");
        kitchen = loggedIn("kitchen");
        server.close();
        server = ShopFixture.server(folder, provider);
        provider.replies(200, ShopFixture.grant(gatewayWrites).replace("'ann'", "'boss'"));
        gateway = loggedIn("gateway");
        tillAddress = start(till, List.of(start(gateway, List.of())));
        start(kitchen, List.of(tillAddress));
    }

    private Ditto loggedIn(String name) {
        Ditto app = ShopFixture.till(folder.resolve(name), ShopFixture.url(server));
        apps.add(app);
        ShopFixture.logIn(app);
        return app;
    }

    /** Returns the address at which the app listens. */
    private static String start(Ditto app, List<String> dials) throws IOException {
        int port = FreePort.choose();
        app.updateTransportConfig(config -> {
            config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port);
            config.connect().setTcpServers(dials);
        });
        app.sync.registerSubscription("SELECT * FROM menu");
        app.sync.start();
        return "127.0.0.1:" + port;
    }

    private void changeAtServer(String statement, Ditto receiver) {
        rows(server, statement);
        Wait.until(() -> rows(receiver, MENU).equals(rows(server, MENU)));
    }

    @Test
    void a_gateway_relays_the_menu_that_it_cannot_change() throws IOException {
        openShop("orders");
        changeAtServer(
                "INSERT INTO menu DOCUMENTS ({'_id': 'pie', 'price': 4}), ({'_id': 'tea', 'price': 2})", kitchen);
        changeAtServer("UPDATE menu SET price = 3 WHERE _id = 'tea'", kitchen);
        changeAtServer("DELETE FROM menu WHERE _id = 'pie'", kitchen);
        assertThat(rows(kitchen, "SELECT * FROM system:sync_peers WHERE status = 'Connected'"))
                .hasSize(1);
        assertThat(List.copyOf(log.list))
                .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .allMatch(event -> event.getFormattedMessage().startsWith("cannot connect to"));
        assertThat(apps)
                .allSatisfy(app -> assertThat(
                                rows(app, "SELECT * FROM system:sync_diagnosis WHERE cause != 'server_unreachable'"))
                        .isEmpty());

        rows(gateway, "ALTER SYSTEM SET forbidden_writes = 'WARN'"); // as a modified app would
        rows(gateway, "UPDATE menu SET price = 0");
        Wait.until(() -> rows(gateway, "SELECT * FROM system:sync_degradations").size() == 2);
        assertThat(rows(kitchen, MENU)).containsExactly("{\"_id\":\"tea\",\"price\":3}");
        changeAtServer("UPDATE menu SET price = 5", kitchen);
    }

    @Test
    void a_gateway_that_may_write_signs_for_the_apps_behind_it() throws IOException {
        openShop("menu");
        changeAtServer("INSERT INTO menu DOCUMENTS ({'_id': 'tea', 'price': 2})", kitchen);
        rows(gateway, "UPDATE menu SET price = 3");
        Wait.until(() -> rows(kitchen, MENU).equals(List.of("{\"_id\":\"tea\",\"price\":3}")));
    }

    @Test
    void a_relay_names_the_versions_whose_signer_is_revoked() throws IOException {
        openShop("menu");
        changeAtServer("INSERT INTO menu DOCUMENTS ({'_id': 'tea', 'price': 2})", till);
        server.call("POST", "/api/v5/auth/revocations", "{'filter':'userID = :u','args':{'u':'boss'}}");
        provider.replies(200, ShopFixture.grant("orders"));
        Ditto bar = loggedIn("bar");
        server.close();
        server = ShopFixture.server(folder, provider);
        start(bar, List.of(tillAddress));

        String finding = "SELECT cause, message FROM system:sync_diagnosis WHERE message LIKE '%no valid signature%'";
        Wait.until(() -> !rows(till, finding).isEmpty());
        assertThat(rows(till, finding).getFirst()).contains("relay_not_permitted", "menu", "tea");
        assertThat(rows(bar, MENU)).isEmpty();
    }
}
