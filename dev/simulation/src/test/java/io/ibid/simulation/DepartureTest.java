package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Any number of documents may leave a query. The receiver gets each once more, so that it keeps no outdated copy. */
class DepartureTest extends SessionFixture {
    private static final String OPEN = "SELECT * FROM `orders` WHERE `orders`.`open` = 1";
    private static final String OPEN_TODAY = OPEN + " AND `orders`.`day` = 2";

    private void deviceHoldsOpenOrders(int count) {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(
                server,
                t -> IntStream.range(0, count).forEach(i -> Lab.insert(t, "orders", "o" + i, "open", 1, "day", 2)));
        lab.start(device, List.of(server), OPEN);
        lab.run(2_000);
        assertThat(openOrders(count)).isEqualTo(count);
    }

    private void setOpen(int count, int open) {
        lab.write(server, t -> IntStream.range(0, count).forEach(i -> Lab.set(t, "orders", "o" + i, "open", open)));
    }

    private long openOrders(int count) {
        return IntStream.range(0, count)
                .filter(i -> Lab.field(device, "orders", "o" + i, "open").equals("1"))
                .count();
    }

    private void ordersCloseBeforeANewSubscription(int count) {
        deviceHoldsOpenOrders(count);
        device.die(false);
        setOpen(count, 0);
        lab.start(device, List.of(server), OPEN_TODAY);
        lab.run(5_000);

        assertThat(openOrders(count)).isZero();
        assertThat(lab.labels()).doesNotContain("ERROR");
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 20, 21, 100})
    void a_new_subscription_updates_them_on_both_sides_of_the_limit_of_names(int count) {
        try (Tuning.Scope scope = Tuning.production()
                .with(SyncThreshold.RECONCILIATION_WANTED, 20)
                .install()) {
            ordersCloseBeforeANewSubscription(count);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 16})
    void a_departure_is_sent_although_the_sender_evicted_it(int crowd) {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.CROWD_SESSIONS, crowd).install()) {
            SimulatedPeer relay = lab.peer(false);
            SimulatedPeer kitchen = lab.peer(false);
            device = lab.peer(false);
            lab.start(relay, List.of(), "SELECT * FROM `orders` WHERE `orders`.`open` = 0");
            lab.start(device, List.of(relay), OPEN);
            lab.start(kitchen, List.of(relay), "SELECT * FROM `orders`");
            lab.write(relay, t -> Lab.insert(t, "orders", "o0", "open", 1));
            lab.run(2_000);
            lab.write(relay, t -> Lab.evict(t, "orders", "o0"));
            lab.run(10_000);
            lab.write(kitchen, t -> Lab.set(t, "orders", "o0", "open", 0));
            lab.run(2_000);
            assertThat(Lab.field(device, "orders", "o0", "open")).isEqualTo("0");
        }
    }

    /**
     * The wider subscription selects the closed orders, so writing them is not a departure. The link's credit delays
     * the scan.
     */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM `orders`", "SELECT * FROM `orders` WHERE `orders`.`day` = 2"})
    void they_are_updated_if_a_wider_subscription_is_cancelled_before_they_are_sent(String wider) {
        lab = Lab.slow(200_000);
        deviceHoldsOpenOrders(300);
        lab.subscribe(device, wider);
        lab.run(5_000);
        SplittableRandom random = new SplittableRandom(1);
        lab.write(
                server,
                t -> IntStream.range(0, 300).forEach(i -> {
                    Lab.set(t, "orders", "o" + i, "open", 0);
                    Lab.set(t, "orders", "o" + i, "receipt", noise(random));
                }));

        lab.unsubscribe(device, wider);
        lab.run(30_000);

        assertThat(openOrders(300)).isZero();
    }

    private static String noise(SplittableRandom random) {
        byte[] bytes = new byte[4_000];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /**
     * The receiver responds to the first HELD with a filter, which the sender applies to the remaining documents by
     * itself.
     */
    @ParameterizedTest
    @ValueSource(ints = {10, 11, 31, 101})
    void a_new_subscription_updates_more_of_them_than_one_request_asks_about(int count) {
        Tuning tuning = Tuning.production()
                .with(SyncThreshold.RECONCILIATION_WANTED, 5)
                .with(SyncThreshold.HELD_CANDIDATES, 10);
        try (Tuning.Scope scope = tuning.install()) {
            ordersCloseBeforeANewSubscription(count);
        }
    }

    @Test
    @Tag("long")
    void a_new_subscription_updates_them_at_full_size() {
        ordersCloseBeforeANewSubscription(SyncThreshold.RECONCILIATION_WANTED.intValue() + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 10, 11, 500})
    void a_live_session_sends_more_departures_and_arrivals_than_it_tracks(int count) {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.TRACKED_DOCUMENTS, 10).install()) {
            deviceHoldsOpenOrders(count);
            setOpen(count, 0);
            lab.run(2_000);
            assertThat(openOrders(count)).isZero();

            setOpen(count, 1);
            lab.run(2_000);
            assertThat(openOrders(count)).isEqualTo(count);
            assertThat(lab.labels()).doesNotContain("ERROR", "NEED");
        }
    }
}
