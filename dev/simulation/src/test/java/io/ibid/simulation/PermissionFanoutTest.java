package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write costs a server nothing for the devices that may not read it, regardless of their subscriptions. */
@Tag("slow")
class PermissionFanoutTest {
    private static final int DEVICES = 20;
    private static final long KEEPALIVE_MS = 4_100;
    private static final String ALL_ORDERS = "SELECT * FROM orders";

    /** How many subscriptions the server has considered, and how many sessions it has woken. */
    private record Work(long candidates, long deliveries) {}

    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final List<SimulatedPeer> devices = new ArrayList<>();

    private static Permissions reading(String collection, String... rules) {
        Value list =
                new Value.Array(List.of(rules).stream().<Value>map(Value::of).toList());
        return Permissions.parse(
                "{\"read\": {\"queriesByCollection\": {\"%s\": %s}}}".formatted(collection, Json.write(list)));
    }

    private void connect(IntFunction<Permissions> permissions, IntFunction<String> query) {
        insertOrder(1_000);
        for (int shop = 0; shop < DEVICES; shop++) {
            devices.add(lab.peer(false));
            shops.logIn(devices.getLast(), permissions.apply(shop));
            lab.start(devices.getLast(), List.of(server), query.apply(shop));
        }
        lab.run(1_000);
    }

    private void connectShops() {
        connect(shop -> reading("orders", "starts_with(_id, '" + shop + "/')"), shop -> ALL_ORDERS);
    }

    private void insertOrder(int shop) {
        Value.Struct order = (Value.Struct) Json.parse("""
                {"_id": {"tenant": 1, "shop": %1$d, "path": "%1$d/a"}, "shop": %1$d, "state": "open", "day": 9}""".formatted(shop));
        lab.write(server, t -> t.insert("orders", order, Typing.FLEXIBLE, Target.Conflict.UPDATE, false));
    }

    private Work workOf(Runnable write) {
        SyncEngine engine = Lab.process(server).database().sync();
        Work before = new Work(engine.commitCandidates(), engine.commitDeliveries());
        write.run();
        lab.run(100);
        return new Work(engine.commitCandidates() - before.candidates, engine.commitDeliveries() - before.deliveries);
    }

    private long ordersOf(int shop) {
        try (Published now = Lab.process(devices.get(shop)).database().published()) {
            return now.source(ReadSettings.SHOWN).count("orders");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            _id.shop == %d                   ; true             ; 1
            contains([%d, 99], _id.shop)     ; true             ; 1
            starts_with(_id.path, '%d/')     ; true             ; 1
            _id.tenant = 1 AND _id.shop = %d ; true             ; 2
            _id.shop == %d                   ; state = 'open'   ; 1
            _id.shop == %d                   ; day > %d - 30    ; 1
            starts_with(_id.path, '%d/')     ; state LIKE 'op%%' ; 1
            _id.tenant == 1                  ; shop = %d        ; 2
            _id.shop + 1 = %d + 1            ; true             ; 20
            """)
    void a_write_wakes_only_the_session_that_may_read_it(String rule, String condition, int candidates) {
        connect(
                shop -> reading("orders", rule.formatted(shop)),
                shop -> ALL_ORDERS + " WHERE " + condition.formatted(shop));

        assertThat(workOf(() -> insertOrder(5))).isEqualTo(new Work(candidates, 1));
        assertThat(ordersOf(5)).isEqualTo(1);
        assertThat(ordersOf(6)).isZero();
    }

    @Test
    void each_of_several_rules_counts_also_if_one_has_no_key() {
        connect(
                shop -> reading(
                        "orders",
                        "_id.shop == " + shop,
                        shop == 7 ? "_id.shop + 1 = 6" : "_id.shop == " + (100 + shop)),
                shop -> ALL_ORDERS);

        assertThat(workOf(() -> insertOrder(5))).isEqualTo(new Work(2, 2));
        assertThat(workOf(() -> insertOrder(105))).isEqualTo(new Work(2, 1));
        assertThat(List.of(ordersOf(5), ordersOf(6), ordersOf(7))).containsExactly(2L, 0L, 1L);
    }

    @Test
    void a_deletion_reaches_the_reader() {
        connectShops();
        lab.write(server, t -> Lab.insert(t, "orders", "5/a", "state", "open"));
        lab.run(100);
        assertThat(ordersOf(5)).isEqualTo(1);

        assertThat(workOf(() -> lab.write(server, t -> Lab.delete(t, "orders", "5/a"))))
                .isEqualTo(new Work(1, 1));
        assertThat(ordersOf(5)).isZero();
    }

    @Test
    void a_skipped_document_is_withheld_until_a_wider_login() {
        connectShops();
        lab.write(server, t -> Lab.insert(t, "orders", "5/a", "state", "open"));
        lab.run(KEEPALIVE_MS);
        Value.Struct status =
                Lab.row(server, "sync_peers", devices.get(6).peerKey().toString());
        assertThat(status.get("withheld"))
                .isEqualTo(Json.parse("{\"scope\": 0, \"permission\": 2, \"subscription\": 0}"));
        assertThat(status.get("last_commit_acked")).isEqualTo(Value.of(Lab.head(server)));

        shops.logIn(devices.get(6), reading("orders", "starts_with(_id, '5/')"));
        lab.run(2_000);
        assertThat(ordersOf(6)).isEqualTo(1);
        assertThat(workOf(() -> lab.write(server, t -> Lab.insert(t, "orders", "5/b"))))
                .isEqualTo(new Work(2, 2));
        assertThat(ordersOf(6)).isEqualTo(2);
    }

    @Test
    void sessions_that_can_receive_nothing_cost_nothing() {
        connect(
                shop -> reading(shop % 2 == 0 ? "orders" : "menu", "true"),
                shop -> shop % 2 == 0 ? ALL_ORDERS + " WHERE shop = null" : ALL_ORDERS);
        assertThat(workOf(() -> insertOrder(5))).isEqualTo(new Work(0, 0));

        devices.forEach(device -> Lab.process(device).database().sync().stop());
        lab.run(1_000);
        assertThat(workOf(() -> insertOrder(6))).isEqualTo(new Work(0, 0));
    }
}
