package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoTransportConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DittoSyncTest {
    @TempDir
    Path directory;

    private Ditto sender;
    private Ditto receiver;
    private int port;

    @BeforeEach
    void open() throws IOException {
        port = FreePort.choose();
        sender = open("sender");
        receiver = open("receiver");
        sender.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        receiver.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
    }

    private Ditto open(String name) {
        return DittoFactory.create(new DittoConfig.Builder("cars")
                .persistenceDirectory(directory.resolve(name).toFile())
                .build());
    }

    @AfterEach
    void close() {
        receiver.close();
        sender.close();
    }

    private static void insert(Ditto ditto, int id, String color) {
        ditto.store
                .execute("INSERT INTO cars DOCUMENTS (:car)", Map.of("car", Map.of("_id", id, "color", color)))
                .close();
    }

    @Test
    void a_subscriber_receives_only_matching_documents() throws Exception {
        BlockingQueue<List<Object>> seen = new LinkedBlockingQueue<>();
        receiver.store.registerObserver(
                "SELECT _id FROM cars ORDER BY _id",
                result -> seen.add(result.getItems().stream()
                        .map(item -> item.getValue().get((Object) "_id"))
                        .toList()));
        assertThat(seen.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEmpty();
        receiver.getSync().registerSubscription("SELECT * FROM cars WHERE color = :color", Map.of("color", "blue"));
        insert(sender, 1, "blue");
        insert(sender, 2, "red");
        sender.sync.start();
        receiver.sync.start();
        assertThat(receiver.sync.isActive()).isTrue();
        assertThat(seen.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly(1L);
        insert(sender, 3, "blue");
        assertThat(seen.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).containsExactly(1L, 3L);
    }

    @Test
    void changes_arrive_only_while_sync_runs() throws Exception {
        receiver.sync.registerSubscription("SELECT * FROM cars");
        sender.sync.start();
        receiver.sync.start();
        receiver.sync.start();
        insert(sender, 1, "blue");
        awaitCars(receiver, 1);
        receiver.sync.stop();
        receiver.sync.stop();
        assertThat(receiver.sync.isActive()).isFalse();
        insert(sender, 2, "blue");
        Markers.awaitNewPeer(sender, "cars", directory.resolve("later"));
        assertThat(cars(receiver)).isEqualTo(1);
        receiver.startSync();
        awaitCars(receiver, 2);
    }

    @Test
    void closing_a_subscription_keeps_what_arrived() throws Exception {
        DittoSyncSubscription subscription = receiver.sync.registerSubscription("SELECT * FROM cars");
        assertThat(receiver.sync.subscriptions).containsExactly(subscription);
        sender.sync.start();
        receiver.sync.start();
        insert(sender, 1, "blue");
        awaitCars(receiver, 1);
        subscription.close();
        subscription.close();
        assertThat(subscription.isClosed()).isTrue();
        assertThat(receiver.getSync().getSubscriptions()).isEmpty();
        assertThat(cars(receiver)).isEqualTo(1);
    }

    @Test
    void a_port_in_use_and_a_public_address_are_refused_by_name() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            sender.updateTransportConfig(config -> config.listen().tcp().port(taken.getLocalPort()));
            assertThatThrownBy(() -> sender.sync.start())
                    .isInstanceOfSatisfying(
                            DittoException.TransportException.class,
                            e -> assertThat(e.getCode()).isEqualTo("transport/listen-failed"))
                    .hasMessageContaining(String.valueOf(taken.getLocalPort()));
        }
        DittoTransportConfig open = new DittoTransportConfig();
        open.getListen().getTcp().setEnabled(true);
        sender.setTransportConfig(open);
        assertThatThrownBy(() -> sender.getSync().start())
                .isInstanceOfSatisfying(
                        DittoException.TransportException.class,
                        e -> assertThat(e.getCode()).isEqualTo("transport/identity-required"))
                .hasMessageContaining("4040");
        assertThat(sender.sync.isActive()).isFalse();
    }

    @Test
    void a_subscription_that_selects_no_whole_documents_is_refused() {
        assertThatThrownBy(() -> receiver.sync.registerSubscription("SELECT color FROM cars"))
                .isInstanceOfSatisfying(
                        DittoException.StoreException.class,
                        e -> assertThat(e.getCode()).isEqualTo("query/unsupported"));
    }

    private static int cars(Ditto ditto) throws DittoException {
        try (DittoQueryResult result = ditto.store.execute("SELECT COUNT(*) AS n FROM cars")) {
            return result.getItems().getFirst().getValue().get("n").asInt();
        }
    }

    private static void awaitCars(Ditto ditto, int count) {
        Wait.until(() -> cars(ditto), found -> found == count);
    }
}
