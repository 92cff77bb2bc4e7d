package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.ibid.Ditto;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A server and restricted devices on real sockets, with logins of a few seconds. */
@Tag("slow")
final class QuietDevicesTest {
    private static final int LOGIN_SECONDS = 6;

    @TempDir
    Path folder;

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    private final List<OpenDatabase> devices = new ArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private FakeProvider provider;
    private RealServer server;

    @BeforeEach
    void start() throws IOException {
        provider = new FakeProvider();
        String orders = "'orders':['_id.shop == `north`']";
        provider.replies(
                200,
                "{'authenticated':true,'userID':'ann','expirationSeconds':" + LOGIN_SECONDS + ",'permissions':{"
                        + "'read':{'everything':false,'queriesByCollection':{'menu':['true']," + orders + "}},"
                        + "'write':{'everything':false,'queriesByCollection':{" + orders + "}}}}");
        server = ShopFixture.server(folder, provider);
        appender.start();
        root.addAppender(appender);
    }

    @AfterEach
    void stop() {
        root.detachAppender(appender);
        devices.forEach(OpenDatabase::close);
        server.close();
        provider.close();
    }

    /** The device dials the server and all earlier devices. */
    private void startDevice(String name, String ordersQuery) throws IOException {
        List<String> addresses = new ArrayList<>(List.of(ShopFixture.url(server)));
        devices.forEach(earlier -> addresses.addAll(earlier.sync().listening()));
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(folder.resolve(name), "demo"));
        devices.add(device);
        device.sync().logins().use(ServerAddress.parse(addresses.getFirst()), "shops", "token");
        device.sync().askBeforeConnecting((peer, transport, metadata, answer) -> {
            connections.incrementAndGet();
            answer.accept(true);
        });
        device.mesh().introduce(new PeerDescription(name, "Linux", "1", "{}"));
        device.mesh().tellServers(true, "{}");
        device.subscribe("SELECT * FROM menu", Value.Struct.EMPTY);
        device.subscribe(ordersQuery, Value.Struct.EMPTY);
        device.sync().start(List.of("127.0.0.1:0"), addresses);
        rows(device, "INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'by': '" + name + "'}, 'open': true})");
    }

    private static List<String> rows(OpenDatabase database, String statement) {
        try (Execution result = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return result.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }

    private List<String> findings(List<OpenDatabase> peers) {
        return peers.stream()
                .flatMap(peer -> rows(peer, "SELECT cause, message FROM system:sync_diagnosis").stream())
                .toList();
    }

    /**
     * Waits until each device has renewed its login {@code renewals} times, and returns the findings of that period.
     */
    private List<String> findingsDuringRenewals(List<OpenDatabase> peers, int renewals) throws InterruptedException {
        List<String> seen = new ArrayList<>();
        int logins = provider.requests.size() + renewals * devices.size();
        while (provider.requests.size() < logins) {
            seen.addAll(findings(peers));
            Thread.sleep(50);
        }
        return seen;
    }

    @Test
    @Tag("long")
    void idle_devices_renew_their_logins_without_a_warning_a_finding_a_commit_or_a_reconnect() throws Exception {
        startDevice("till", "SELECT * FROM orders");
        startDevice("kitchen", "SELECT * FROM orders WHERE open");
        startDevice("bar", "SELECT * FROM orders");
        ShopFixture.rows(server, "INSERT INTO menu DOCUMENTS ({'_id': 'pie'})");
        List<OpenDatabase> peers = new ArrayList<>(devices);
        peers.add(server.database);
        for (OpenDatabase peer : peers) {
            Wait.until(() -> rows(peer, "SELECT * FROM orders").size() == 3
                    && rows(peer, "SELECT * FROM menu").size() == 1);
        }
        findingsDuringRenewals(peers, 2); // each device describes itself to the server once it is connected

        List<Long> commits = peers.stream().map(OpenDatabase::publishedCommit).toList();
        assertThat(findingsDuringRenewals(peers, 3)).isEmpty();
        assertThat(peers).map(OpenDatabase::publishedCommit).isEqualTo(commits);
        assertThat(connections)
                .as("three links to the server, and both ends of three between devices")
                .hasValue(9);
        assertThat(warnings).isEmpty();
    }

    @Test
    @Tag("long") // the second call has one second before the login expires
    void a_handler_that_hangs_once_is_called_again_before_the_login_expires() {
        AtomicInteger calls = new AtomicInteger();
        try (Ditto till = ShopFixture.till(folder, ShopFixture.url(server))) {
            till.getAuth()
                    .setExpirationHandler((ditto, left) -> calls.incrementAndGet() == 2
                            ? new CompletableFuture<>()
                            : ditto.getAuth().login("token", "shops").thenRun(() -> {}));
            till.sync.start();
            Wait.until(() -> provider.requests.size() >= 2);
            assertThat(warnings)
                    .first()
                    .asString()
                    .contains("The expiration handler " + getClass().getName(), "has not completed");
        }
    }
}
