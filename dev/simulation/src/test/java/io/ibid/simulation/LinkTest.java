package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Route;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links between peers: relays, keepalive, backoff, duplicates, rejections and stops. */
class LinkTest extends SessionFixture {
    @Test
    void changes_travel_over_a_peer_in_between() {
        SimulatedPeer a = lab.peer(false);
        SimulatedPeer relay = lab.peer(false);
        SimulatedPeer b = lab.peer(false);
        lab.start(a, List.of(), CARS);
        lab.start(relay, List.of(a), CARS);
        lab.start(b, List.of(relay), CARS);
        lab.run(200);
        lab.write(a, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(100);
        lab.write(b, t -> Lab.set(t, "cars", "c", "x", 2));
        lab.run(100);
        assertThat(Lab.field(a, "cars", "c", "x")).isEqualTo("2");
        // A change from a remote peer is not sent back to it.
        assertThat(lab.commits.stream().filter(line -> line.contains("unit"))).hasSize(4);
    }

    @Test
    void a_link_is_dead_after_twelve_silent_seconds() {
        connect();
        lab.network.cut("peer-0", "peer-1");
        lab.run(13_500);
        assertThat(status()).isEqualTo(Value.of("Not Connected"));
        lab.network.healAll();
        lab.run(6_000);
        assertThat(status()).isEqualTo(Value.of("Connected"));
    }

    @Test
    void a_retry_interval_replaces_the_longest_delay_between_dials() {
        assertThat(dialsInALongOutage(0)).isBetween(120 / 6, 120 / 4 + 1);
        assertThat(dialsInALongOutage(20_000)).isBetween(120 / 24, 120 / 16 + 1);
        assertThat(dialsInALongOutage(500)).isBetween(150, 301);
    }

    @Test
    void a_change_of_network_ends_a_long_backoff() {
        dialsInALongOutage(900_000);
        Lab.process(server).database().sync().start();
        SyncEngine sync = Lab.process(device).database().sync();
        lab.run(2_000);
        assertThat(sync.describe()).noneMatch(line -> line.startsWith("OPEN"));
        sync.onNetworkChanged();
        sync.onNetworkChanged();
        lab.run(500);
        assertThat(sync.describe()).singleElement().asString().startsWith("OPEN");
    }

    @Test
    void a_network_that_keeps_changing_does_not_postpone_the_dial() {
        dialsInALongOutage(900_000);
        Lab.process(server).database().sync().start();
        SyncEngine sync = Lab.process(device).database().sync();
        for (int change = 0; change < 100; change++) {
            sync.onNetworkChanged();
            lab.run(10);
        }
        assertThat(sync.describe()).singleElement().asString().startsWith("OPEN");
    }

    @Test
    void a_live_link_survives_a_change_of_network() {
        connect();
        SyncEngine sync = Lab.process(device).database().sync();
        sync.setBackground(true);
        lab.run(120_000);
        for (int change = 0; change < 3; change++) {
            lab.sent.clear();
            sync.onNetworkChanged();
            lab.run(15_000);
            assertThat(lab.sent).isNotEmpty();
            assertThat(lab.labels()).doesNotContain("HELLO");
        }
    }

    /**
     * Counts the dials of two minutes, after the backoff has reached its cap. A stopped peer responds to each one with
     * ERROR.
     */
    private int dialsInALongOutage(long retryIntervalMs) {
        lab = new Lab();
        connect();
        Lab.process(device).database().sync().setRetryIntervalMs(retryIntervalMs);
        Lab.process(server).database().sync().stop();
        lab.run(120_000);
        lab.sent.clear();
        lab.run(120_000);
        return (int) lab.labels().stream().filter("ERROR"::equals).count();
    }

    @Test
    void the_progress_of_a_remote_peer_is_one_line_with_and_without_a_session() {
        connect();
        insertCars(server, 1);
        lab.run(2_000);
        SyncEngine sync = Lab.process(device).database().sync();
        String progress = "server " + server.peerKey() + " store=\\S+ acked=1 delivered=1 token=1 set-aside=0/0";
        assertThat(sync.describe())
                .singleElement()
                .asString()
                .matches("OPEN peer-0 \\| " + progress + " \\| .* \\| .*");
        sync.stop();
        lab.run(100);
        assertThat(sync.describe()).singleElement().asString().matches("no session: " + progress);
    }

    private Value status() {
        return Lab.row(device, "sync_peers", server.peerKey().toString()).get("status");
    }

    @Test
    void of_two_links_between_two_peers_one_stays() {
        SimulatedPeer a = lab.peer(true);
        SimulatedPeer b = lab.peer(true);
        lab.start(a, List.of(b));
        lab.start(b, List.of(a));
        lab.run(500);
        lab.write(a, t -> Lab.insert(t, "cars", "c", "x", 0));
        lab.run(40_000);
        lab.sent.clear();
        lab.write(a, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(500);
        lab.run(60_000);
        assertThat(lab.labels()).doesNotContain("HELLO", "ERROR");
        assertThat(lab.labels().stream().filter("CHUNK"::equals)).hasSize(1);
    }

    /**
     * While the slow link's HELLO is arriving, the dialer sends a PING on it. That does not mean that it has admitted
     * the link.
     */
    @Test
    void of_two_simultaneous_dials_the_first_stays_although_the_other_is_probed_before_its_hello() {
        server = lab.peer(true);
        device = lab.peer(false);
        Route slow = lab.network.add(new Route("slow", server.address(), LinkProfile.LAN, 20, 1));
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        Lab.process(device).database().sync().connect(slow.address());
        lab.run(60_000);
        assertThat(lab.labels()).filteredOn("HELLO"::equals).hasSize(4);
        assertThat(status()).isEqualTo(Value.of("Connected"));
    }

    @Test
    void a_dialer_that_is_rejected_as_the_duplicate_of_a_half_open_link_dials_again() {
        List<SimulatedPeer> two = Stream.of(lab.peer(true), lab.peer(true))
                .sorted(Comparator.comparing(SimulatedPeer::peerKey))
                .toList();
        SimulatedPeer smaller = two.getFirst();
        SimulatedPeer greater = two.getLast();
        lab.start(greater, List.of());
        lab.start(smaller, List.of(greater));
        lab.run(500);
        lab.network.died(greater.address(), false);
        Lab.process(greater).database().sync().connect(smaller.address());
        lab.run(500);
        assertThat(lab.labels()).contains("ERROR");
        Lab.process(smaller).database().sync().disconnect(greater.address());
        lab.write(smaller, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(3_000);
        assertThat(Lab.field(greater, "cars", "c", "x")).isEqualTo("1");
    }

    @Test
    void a_peer_of_another_database_is_refused_by_name() {
        server = lab.peer(true);
        SimulatedPeer stranger = lab.peer(true, "other");
        lab.start(server, List.of());
        lab.start(stranger, List.of(server));
        lab.run(300);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .anyMatch(message -> message instanceof Message.Fault fault
                        && fault.text().contains("\"other\"")
                        && fault.text().contains("\"simulated\""));
        assertThat(lab.labels()).doesNotContain("SUBS");
    }

    @Test
    void a_peer_of_another_database_is_retried_with_backoff() {
        server = lab.peer(true);
        SimulatedPeer stranger = lab.peer(true, "other");
        lab.start(server, List.of());
        List<String> warnings = Warnings.of("io.ibid.core.sync", () -> {
            lab.start(stranger, List.of(server));
            lab.run(600_000);
        });
        assertThat(warnings).hasSize(2).allMatch(line -> line.contains("this is database"));
        assertThat(lab.labels().stream().filter("HELLO"::equals)).hasSizeBetween(2 * 20, 2 * 35);
    }

    @Test
    void a_peer_that_dials_itself_notices() {
        SimulatedPeer alone = lab.peer(true);
        lab.start(alone, List.of(alone));
        lab.run(300);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .anyMatch(message ->
                        message instanceof Message.Fault fault && fault.text().contains("dialled itself"));
    }

    @Test
    void a_stopped_peer_resumes_after_a_restart() {
        connect();
        Lab.process(device).database().sync().stop();
        lab.run(100);
        assertThat(lab.labels()).endsWith("ERROR");
        assertThat(status()).isEqualTo(Value.of("Disabled"));
        lab.write(server, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(1_000);
        Lab.process(device).database().sync().start();
        lab.run(1_000);
        assertThat(Lab.field(device, "cars", "c", "x")).isEqualTo("1");
    }

    @Test
    void a_remote_peer_that_was_away_for_some_seconds_is_met_again_within_a_second_or_two() {
        connect();
        server.die(false);
        lab.run(12_000);
        lab.start(server, List.of());
        lab.run(1_500);
        lab.write(server, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(100);
        assertThat(Lab.field(device, "cars", "c", "x")).isEqualTo("1");
    }
}
