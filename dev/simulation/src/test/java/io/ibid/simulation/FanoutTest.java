package io.ibid.simulation;

import static io.ibid.core.store.record.DocumentKey.SMALL_PEER_INFO;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with many devices does work only for those that a commit concerns, and the others lose nothing by that. */
@Tag("slow")
class FanoutTest {
    private static final int DEVICES = 24;
    private static final long KEEPALIVE_MS = 4_100;

    private final Lab lab = new Lab();
    private final SimulatedPeer server = lab.peer(true);
    private final List<SimulatedPeer> devices = new ArrayList<>();

    private void connectShops() {
        connect(FanoutTest::ordersOf);
    }

    private static String ordersOf(int shop) {
        return "SELECT * FROM orders WHERE shop = " + shop;
    }

    private void connect(IntFunction<String> queryOfShop) {
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "orders", "first", "shop", 3));
        for (int shop = 0; shop < DEVICES; shop++) {
            devices.add(lab.peer(false));
            lab.start(devices.getLast(), List.of(server), queryOfShop.apply(shop));
        }
        lab.run(1_000);
    }

    private SyncEngine engine() {
        return Lab.process(server).database().sync();
    }

    /** How often a session was given a commit during the scenario. */
    private long deliveriesWhile(Runnable scenario) {
        long before = engine().commitDeliveries();
        scenario.run();
        lab.run(100);
        return engine().commitDeliveries() - before;
    }

    private void insertOrders(int count, int shop) {
        for (int i = 0; i < count; i++) {
            String id = "order" + i;
            lab.write(server, t -> Lab.insert(t, "orders", id, "shop", shop, "tenant", 1));
            lab.run(100);
        }
    }

    private Value.Struct statusOf(int shop) {
        return Lab.row(server, "sync_peers", devices.get(shop).peerKey().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop = %d",
                "tenant = 1 AND shop = %d",
                "shop IN (%d, 1000)",
                "shop >= %1$d AND shop <= %1$d",
                "shop + 1 = %d + 1"
            })
    void a_write_reaches_only_the_session_that_it_concerns(String condition) {
        connect(shop -> "SELECT * FROM orders WHERE " + condition.formatted(shop));

        assertThat(deliveriesWhile(() -> insertOrders(10, 5))).isEqualTo(10);
        assertThat(Lab.field(devices.get(5), "orders", "order9", "shop")).isEqualTo("5");
        assertThat(Lab.knows(devices.get(6), "orders", "order9")).isFalse();
    }

    @Test
    void a_write_that_concerns_no_device_reaches_no_session() {
        connectShops();
        lab.sent.clear();

        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.insert(t, "logs", "a", "shop", 5))))
                .isZero();
        assertThat(deliveriesWhile(() -> insertOrders(10, 1_000))).isZero();
        assertThat(lab.sent).isEmpty();
    }

    @Test
    void a_document_that_moves_or_is_deleted_reaches_its_former_holder() {
        connectShops();

        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.set(t, "orders", "first", "shop", 4))))
                .isEqualTo(2);
        assertThat(Lab.field(devices.get(3), "orders", "first", "shop")).isEqualTo("4");
        assertThat(Lab.field(devices.get(4), "orders", "first", "shop")).isEqualTo("4");

        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.delete(t, "orders", "first"))))
                .isEqualTo(1);
        assertThat(Lab.field(devices.get(4), "orders", "first", "shop")).isEqualTo("nothing");
    }

    @Test
    void a_write_of_a_device_reaches_its_own_session_and_the_subscriber() {
        connectShops();

        assertThat(deliveriesWhile(() -> lab.write(devices.get(1), t -> Lab.insert(t, "orders", "a", "shop", 2))))
                .isEqualTo(2);
        assertThat(Lab.field(devices.get(2), "orders", "a", "shop")).isEqualTo("2");
    }

    @Test
    void small_peer_info_is_delivered_only_to_its_own_device() {
        connectShops();
        devices.forEach(device -> Lab.process(device)
                .database()
                .presence()
                .introduce(new PeerDescription(device.address(), "Linux", "1", "{}")));
        lab.run(2_000);
        String id = devices.get(5).peerKey().toString();

        assertThat(deliveriesWhile(() -> insertOrders(10, 5))).isEqualTo(10);
        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.set(t, SMALL_PEER_INFO, id, "note", "hello"))))
                .isEqualTo(1);
        assertThat(Lab.field(devices.get(5), SMALL_PEER_INFO, id, "note")).isEqualTo("hello");
    }

    @Test
    void devices_that_write_at_once_do_not_get_each_others_commits_while_their_own_wait() {
        connectShops();

        assertThat(deliveriesWhile(() -> {
                    devices.forEach(
                            device -> lab.begin(device, t -> Lab.insert(t, "orders", device.address(), "shop", 1_000)));
                    lab.run(1_000);
                }))
                .isEqualTo(DEVICES);
        assertThat(devices).allMatch(device -> Lab.knows(server, "orders", device.address()));
    }

    @Test
    void an_idle_link_carries_one_probe_in_each_interval() {
        connectShops();
        lab.run(2 * KEEPALIVE_MS);
        insertOrders(1, 1_000);
        lab.sent.clear();
        lab.run(3 * KEEPALIVE_MS);

        String address = devices.get(6).address();
        assertThat(lab.sent.stream()
                        .filter(frame ->
                                frame.from().equals(address) || frame.to().equals(address))
                        .map(frame -> frame.from().equals(address) + " " + frame.labels()))
                .startsWith("false [CUT]", "true [ACK]", "false [PING]", "true [PING]", "false [PING]", "true [PING]");
    }

    @Test
    void a_very_large_fleet_is_probed_less_often() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.KEEPALIVE_SESSIONS, 4).install()) {
            connectShops();
            lab.run(30_000);
            lab.sent.clear();
            lab.run(60_000);

            assertThat(lab.labels()).containsOnly("PING").hasSizeBetween(2 * 5 * DEVICES, 2 * 6 * DEVICES);
            assertThat(statusOf(6).get("status")).isEqualTo(Value.of("Connected"));

            lab.network.cut(devices.get(6).address(), server.address());
            lab.run(21_000);
            assertThat(statusOf(6).get("status")).isEqualTo(Value.of("Not Connected"));
        }
    }

    @Test
    void a_new_subscription_replaces_the_indexed_one() {
        connectShops();
        insertOrders(1, 100);
        lab.unsubscribe(devices.get(7), ordersOf(7));
        lab.subscribe(devices.get(7), ordersOf(100));
        lab.run(500);

        assertThat(Lab.field(devices.get(7), "orders", "order0", "shop")).isEqualTo("100");
        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.insert(t, "orders", "a", "shop", 7))))
                .isZero();
        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.insert(t, "orders", "b", "shop", 100))))
                .isEqualTo(1);
        assertThat(Lab.field(devices.get(7), "orders", "b", "shop")).isEqualTo("100");
    }

    @Test
    void an_unconcerned_device_acknowledges_the_head_with_its_keepalive() {
        connectShops();
        insertOrders(10, 5);
        assertThat(((Value.Struct) statusOf(6).get("lag")).get("documents")).isEqualTo(Value.of(0));

        lab.sent.clear();
        lab.run(KEEPALIVE_MS);

        assertThat(lab.labels().stream().filter("CUT"::equals)).hasSizeBetween(DEVICES - 1, DEVICES);
        assertThat(engine().status().totals().slowestCommit()).isEqualTo(Lab.head(server));
        assertThat(statusOf(6).get("last_commit_acked")).isEqualTo(Value.of(Lab.head(server)));
        assertThat(((Value.Struct) statusOf(6).get("withheld")).get("subscription"))
                .isEqualTo(Value.of(1 + 10));
    }

    @Test
    void a_resumed_session_skips_unrelated_commits_at_once() {
        connectShops();
        insertOrders(10, 5);
        lab.run(KEEPALIVE_MS);
        SyncEngine device = Lab.process(devices.get(6)).database().sync();
        device.stop();
        lab.run(100);
        lab.sent.clear();
        device.start();
        lab.run(100);

        assertThat(deliveriesWhile(() -> lab.write(server, t -> Lab.insert(t, "orders", "a", "shop", 1_000))))
                .isZero();
        assertThat(lab.sent.stream()
                        .filter(frame -> frame.from().equals(server.address()))
                        .flatMap(frame -> frame.labels().stream()))
                .containsOnly("HELLO", "SUBS", "RESUME", "RESUME_OK", "ACK");
    }

    @Test
    void a_commit_that_is_too_large_to_match_reaches_every_session() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.DISPATCH_TESTS, 100).install()) {
            connectShops();

            long deliveries = deliveriesWhile(() -> lab.write(server, t -> {
                for (int shop = 0; shop < 10; shop++) {
                    Lab.insert(t, "orders", "order" + shop, "shop", shop);
                }
            }));

            assertThat(deliveries).isEqualTo(DEVICES);
            assertThat(Lab.field(devices.get(9), "orders", "order9", "shop")).isEqualTo("9");
        }
    }
}
