package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A subscription is complete only when the device has all that it selects of the sender's state at connection. */
class CompletionTest extends SessionFixture {
    private static final String ORDERS = "SELECT * FROM `orders`";
    private static final int COUNT = 300;

    @BeforeEach
    void syncOneOrder() {
        lab = Lab.slow(50_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "orders", "first", "cents", 1));
        lab.start(device, List.of(server), ORDERS);
        runUntil(this::isComplete);
    }

    private void addOrders() {
        lab.write(server, t -> {
            for (int i = 0; i < COUNT; i++) {
                Lab.insert(t, "orders", "o" + i, "text", "x".repeat(400) + i);
            }
        });
    }

    private boolean isComplete() {
        return Lab.row(device, "sync_subscriptions", ORDERS).get("state").equals(Value.of("complete"));
    }

    private static boolean mayStopWaiting(SimulatedPeer peer) {
        return Lab.process(peer).database().sync().status().areSubscriptionsComplete();
    }

    private void runUntil(BooleanSupplier condition) {
        lab.run(60); // the status shows the subscription
        for (int ms = 0; ms < 30_000 && !condition.getAsBoolean(); ms += 5) {
            lab.run(5);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    @Test
    void a_returning_device_is_complete_only_with_the_changes_of_its_absence() {
        device.die(false);
        addOrders();

        lab.start(device, List.of(server), ORDERS);
        runUntil(this::isComplete);

        assertThat(Lab.knows(device, "orders", "o" + (COUNT - 1))).isTrue();
    }

    @Test
    void a_returning_device_is_complete_only_with_the_documents_that_it_has_evicted() {
        addOrders();
        runUntil(() -> Lab.knows(device, "orders", "o0"));
        device.die(false);
        lab.start(device, List.of());
        lab.write(device, t -> {
            for (int i = 0; i < COUNT; i++) {
                Lab.evict(t, "orders", "o" + i);
            }
        });
        device.die(false);

        lab.start(device, List.of(server), ORDERS);
        runUntil(this::isComplete);

        assertThat(Lab.knows(device, "orders", "o" + (COUNT - 1))).isTrue();
    }

    @Test
    void a_device_that_starts_offline_knows_which_subscriptions_were_complete() {
        String notes = "SELECT * FROM `notes`";
        device.die(false);

        lab.start(device, List.of(), ORDERS, notes);
        lab.run(100);

        assertThat(isComplete()).isFalse();
        assertThat(Lab.row(device, "sync_subscriptions", ORDERS).get("was_complete"))
                .isEqualTo(Value.TRUE);
        assertThat(Lab.row(device, "sync_subscriptions", notes).get("was_complete"))
                .isEqualTo(Value.FALSE);
    }

    @Test
    void an_evicted_document_is_back_before_the_wait_ends() {
        lab.write(device, t -> Lab.evict(t, "orders", "first"));
        for (int ms = 0; ms < 1_000 && !isComplete() && !mayStopWaiting(device); ms++) {
            lab.run(1);
        }

        assertThat(isComplete()).isTrue();
        assertThat(Lab.knows(device, "orders", "first")).isTrue();
    }

    @Test
    void an_offline_eviction_ends_a_past_completion() {
        server.die(false);
        lab.run(5_000);
        assertThat(wasComplete(device)).isTrue();

        lab.write(device, t -> Lab.evict(t, "orders", "first"));
        assertThat(wasComplete(device)).isFalse();

        device.die(false);
        lab.start(device, List.of(), ORDERS);
        lab.run(100);
        assertThat(wasComplete(device)).isFalse();
    }

    @Test
    void a_completion_after_an_eviction_counts_offline() {
        lab.write(device, t -> Lab.evict(t, "orders", "first"));
        runUntil(this::isComplete);
        server.die(false);
        lab.run(5_000);

        assertThat(wasComplete(device)).isTrue();
    }

    @Test
    void a_completion_after_an_eviction_outlasts_a_restart() {
        String large = ORDERS + " WHERE (`orders`.`cents` > 100)";
        device.die(false);
        lab.start(device, List.of(server), large);
        runUntil(() -> mayStopWaiting(device));
        lab.write(device, t -> Lab.evict(t, "orders", "first"));
        runUntil(() -> mayStopWaiting(device));
        lab.run(1_000);

        device.die(false);
        lab.start(device, List.of(), large);
        lab.run(100);

        assertThat(Lab.row(device, "sync_subscriptions", large).get("was_complete"))
                .isEqualTo(Value.TRUE);
    }

    @Test
    void a_neighbour_ends_the_wait_if_the_server_has_stopped_its_sync() {
        SimulatedPeer report = lab.peer(false);
        Lab.process(server).database().sync().stop();

        lab.start(report, List.of(server, device), ORDERS);
        runUntil(() -> mayStopWaiting(report));

        assertThat(Lab.knows(report, "orders", "first")).isTrue();
    }

    private static boolean wasComplete(SimulatedPeer peer) {
        return Lab.row(peer, "sync_subscriptions", ORDERS).get("was_complete").equals(Value.TRUE);
    }

    @Test
    void an_empty_neighbour_is_no_past_completion_during_the_servers_backfill() {
        addOrders();
        SimulatedPeer neighbour = lab.peer(false);
        SimulatedPeer report = lab.peer(false);
        lab.start(neighbour, List.of(), ORDERS);
        lab.start(report, List.of(neighbour, server), ORDERS);
        Lab.process(report).database().sync().deliveries().expectServer();

        runUntil(() -> wasComplete(report));

        assertThat(Lab.knows(report, "orders", "o0")).isTrue();
    }

    @Test
    void a_failure_on_the_former_network_does_not_end_the_wait() {
        server.die(false);
        SimulatedPeer neighbour = lab.peer(false);
        SimulatedPeer report = lab.peer(false);
        lab.start(neighbour, List.of(), ORDERS);
        lab.start(report, List.of(neighbour, server), ORDERS);
        runUntil(() -> mayStopWaiting(report));

        lab.start(server, List.of());
        Lab.process(report).database().sync().onNetworkChanged();
        runUntil(() -> mayStopWaiting(report));

        assertThat(Lab.knows(report, "orders", "first")).isTrue();
    }

    @Test
    void a_failure_before_the_first_login_does_not_end_the_wait() {
        CrewLab crew = new CrewLab(Lab.slow(50_000));
        lab = crew.lab;
        crew.sell(crew.server, "bob/1", 300);
        SimulatedPeer neighbour = crew.tablet("cat");
        crew.server.die(false);
        SimulatedPeer tablet = lab.peer(false);
        lab.start(tablet, List.of(crew.server), ORDERS);
        lab.run(60_000);

        lab.start(crew.server, List.of());
        tablet.logIn(crew.grant("ann"));
        Lab.process(tablet).database().sync().connect(neighbour.address());
        runUntil(() -> mayStopWaiting(tablet));

        assertThat(Lab.knows(tablet, "orders", "bob/1")).isTrue();
    }

    @Test
    void commits_of_other_collections_do_not_delay_completion() {
        device.die(false);
        lab.write(server, t -> Lab.insert(t, "notes", "n", "text", "x"));

        lab.start(device, List.of(server), ORDERS);
        lab.run(300);

        assertThat(isComplete()).isTrue();
    }

    @Test
    void an_empty_neighbour_does_not_end_the_wait_before_the_server_has_answered() {
        SimulatedPeer neighbour = lab.peer(false);
        SimulatedPeer report = lab.peer(false);
        lab.start(neighbour, List.of(), ORDERS);
        lab.start(report, List.of(neighbour), ORDERS);
        runUntil(() -> mayStopWaiting(report));

        Lab.process(report).database().sync().connect(server.address());
        Lab.process(report).database().sync().status().refresh();
        runUntil(() -> mayStopWaiting(report));

        assertThat(Lab.knows(report, "orders", "first")).isTrue();
    }

    @Test
    void a_neighbour_ends_the_wait_if_the_server_cannot_be_reached() {
        SimulatedPeer report = lab.peer(false);
        server.die(false);

        lab.start(report, List.of(server, device), ORDERS);
        runUntil(() -> mayStopWaiting(report));

        assertThat(Lab.knows(report, "orders", "first")).isTrue();
    }

    @Test
    void the_progress_of_a_backfill_keeps_rising_across_a_broken_link() {
        device.die(false);
        addOrders();
        lab.run(100);
        device = lab.peer(false);
        lab.start(device, List.of(server), ORDERS);

        List<Double> shown = new ArrayList<>();
        for (int step = 0; step < 100 && !shown.contains(1.0); step++) {
            lab.run(100);
            if (step == 12) {
                lab.network.resetOne();
            }
            shown.add(
                    ((Value.Float) Lab.row(device, "sync_subscriptions", ORDERS).get("progress")).value());
        }

        assertThat(shown).isSorted().endsWith(1.0).anyMatch(fraction -> fraction > 0.2 && fraction < 0.8);
        assertThat(Lab.knows(device, "orders", "o0")).isTrue();
    }
}
