package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long first backfills, which are interrupted and resumed, and may become visible progressively. */
class BackfillTest extends SessionFixture {
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final String BARGES = "SELECT * FROM `barges`";
    private static final String BLUE = "SELECT * FROM `cars` WHERE `cars`.`color` = 'blue'";
    private static final int COUNT = 4_000;

    /** The barge precedes the bikes both in commit order and in id order. */
    private void serverWithBikes() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "barges", "b", "x", 1));
        lab.write(server, t -> {
            for (int i = 0; i < COUNT; i++) {
                Lab.insert(t, "bikes", "b" + i, "text", "x".repeat(400) + i);
            }
        });
    }

    private boolean has(SimulatedPeer peer, String collection, String id, String field) {
        return !Lab.field(peer, collection, id, field).equals("nothing");
    }

    /** Returns the number of documents sent to the device, including repeats. */
    private long sentDocuments() {
        return lab.sent.stream()
                .filter(frame -> frame.to().equals(device.address()))
                .flatMap(frame -> frame.messages().stream())
                .filter(message -> message instanceof Message.Chunk)
                .mapToLong(message -> ((Message.Chunk) message).entries().size())
                .sum();
    }

    private String state(String query) {
        return ((Value.Text) Lab.row(device, "sync_subscriptions", query).get("state")).value();
    }

    @Test
    @Tag("slow")
    void an_interrupted_backfill_resumes_where_it_stopped() {
        lab = Lab.slow(1_000_000);
        serverWithBikes();
        lab.start(device, List.of(server), BIKES);
        for (int i = 0; i < 4; i++) {
            lab.run(500);
            lab.network.resetOne();
        }
        lab.run(10_000);
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isTrue();
        assertThat(state(BIKES)).isEqualTo("complete");
        assertThat(sentDocuments()).isBetween((long) COUNT, COUNT + 2_000L);
        assertThat(lab.commits.stream().filter(line -> line.startsWith("peer-1 unit")))
                .hasSize(1);
    }

    @Test
    @Tag("slow")
    void it_resumes_after_a_restart_of_the_sender_too() {
        lab = Lab.slow(1_000_000);
        serverWithBikes();
        lab.start(device, List.of(server), BIKES);
        lab.run(1_000);
        server.die(false);
        lab.start(server, List.of());
        lab.run(10_000);
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isTrue();
        assertThat(sentDocuments()).isBetween((long) COUNT, COUNT + 1_000L);
    }

    @Test
    @Tag("slow")
    void changes_and_deletions_of_the_time_between_are_not_lost() {
        lab = Lab.slow(1_000_000);
        serverWithBikes();
        lab.start(device, List.of(server), BIKES);
        lab.run(1_000);
        lab.network.resetOne();
        lab.write(server, t -> {
            Lab.set(t, "bikes", "b0", "text", "changed");
            Lab.delete(t, "bikes", "b1");
            Lab.insert(t, "bikes", "new", "text", "x");
        });
        lab.run(10_000);
        assertThat(Lab.field(device, "bikes", "b0", "text")).isEqualTo("changed");
        assertThat(has(device, "bikes", "b1", "text")).isFalse();
        assertThat(has(device, "bikes", "new", "text")).isTrue();
    }

    @Test
    void a_partly_visible_backfill_is_not_completed_by_another_peer_until_its_server_is_abandoned() {
        lab = Lab.showing(1_000_000);
        serverWithBikes();
        SimulatedPeer friend = lab.peer(false);
        lab.start(device, List.of(server), BIKES);
        lab.run(1_000);
        server.die(false);
        lab.start(friend, List.of(device));
        lab.run(30_000);
        assertThat(state(BIKES)).isEqualTo("syncing");
        lab.run(45_000);
        assertThat(state(BIKES)).isEqualTo("complete");
    }

    @Test
    @Tag("slow")
    void a_long_backfill_may_be_shown_as_it_comes() {
        lab = Lab.showing(1_000_000);
        serverWithBikes();
        lab.start(device, List.of(server), BIKES);
        lab.run(1_000);
        assertThat(has(device, "bikes", "b0", "text")).isTrue();
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isFalse();
        assertThat(state(BIKES)).isEqualTo("syncing");
        lab.run(10_000);
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isTrue();
        assertThat(state(BIKES)).isEqualTo("complete");
    }

    @Test
    @Tag("slow")
    void visible_documents_are_not_resent_after_a_restart() {
        lab = Lab.showing(1_000_000);
        serverWithBikes();
        lab.start(device, List.of(server), BIKES);
        lab.run(1_200);
        device.die(true);
        lab.start(device, List.of(server), BIKES);
        lab.run(10_000);
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isTrue();
        assertThat(state(BIKES)).isEqualTo("complete");
        assertThat(sentDocuments()).isBetween((long) COUNT, COUNT + 1_500L);
    }

    /** The device shows documents without their causal dependencies, so it must not pass them on. */
    @Test
    @Tag("slow")
    void a_peer_that_shows_a_part_of_a_backfill_relays_it_only_when_it_has_ended() {
        lab = Lab.showing(1_000_000);
        serverWithBikes();
        SimulatedPeer friend = lab.peer(false);
        lab.start(device, List.of(server), BIKES);
        lab.run(1_000);
        assertThat(has(device, "bikes", "b0", "text")).isTrue();
        lab.start(friend, List.of(device), BIKES);
        lab.run(300);
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isFalse();
        assertThat(has(friend, "bikes", "b0", "text")).isFalse();
        lab.run(10_000);
        assertThat(has(friend, "bikes", "b" + (COUNT - 1), "text")).isTrue();
    }

    /** The sender has skipped a document that a sync scope withheld at that time. */
    @Test
    @Tag("slow")
    void a_scope_that_opens_while_a_backfill_is_broken_off_keeps_nothing_back() {
        assertThat(hasBarge()).isTrue();
        try (Tuning.Scope broken = Ablation.RESUME_AFTER_FILTER_CHANGE.install()) {
            assertThat(hasBarge()).isFalse();
        }
    }

    private boolean hasBarge() {
        lab = Lab.slow(1_000_000);
        serverWithBikes();
        scope(SyncScope.BIG_PEER_ONLY);
        lab.start(device, List.of(server), BIKES, BARGES);
        lab.run(1_000);
        lab.network.resetOne();
        scope(SyncScope.ALL_PEERS);
        lab.run(15_000);
        assertThat(has(device, "bikes", "b" + (COUNT - 1), "text")).isTrue();
        return has(device, "barges", "b", "x");
    }

    private void scope(SyncScope scope) {
        TreeMap<String, SyncScope> scopes = new TreeMap<>();
        scopes.put("barges", scope);
        Lab.process(server).database().sync().restrictTo(new SyncScopes(scopes));
    }

    /**
     * A document entered the query while no session observed it, so the sender wrongly assumed that its old fields were
     * known.
     */
    @Test
    void a_document_that_had_to_be_resent_is_requested_in_the_next_session() {
        assertThat(hasPainted()).isTrue();
        try (Tuning.Scope broken = Ablation.RESUME_DROPS_NEEDED.install()) {
            assertThat(hasPainted()).isFalse();
        }
    }

    /**
     * The deltas that the sender sent between the NEED and its response depend on the delta that could not be applied.
     */
    @Test
    @Tag("slow")
    void a_document_that_has_to_come_again_may_change_all_the_time() {
        lab = Lab.distant();
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "r", "color", "red", "km", 1, "doors", 4));
        lab.start(device, List.of(server), BLUE, BIKES);
        lab.run(10_000);
        lab.unsubscribe(device, BLUE);
        lab.run(5_000);
        lab.write(server, t -> Lab.set(t, "cars", "r", "color", "blue"));
        lab.run(5_000);
        lab.sent.clear();
        lab.subscribe(device, BLUE);
        for (int i = 0; i < 1_000; i++) {
            int km = i;
            lab.write(server, t -> Lab.set(t, "cars", "r", "km", km));
            lab.run(5);
        }
        lab.run(2_000);
        assertThat(lab.labels()).contains("NEED").doesNotContain("ERROR");
        assertThat(lab.labels().stream().filter("NEED"::equals)).hasSize(1);
        assertThat(Lab.field(device, "cars", "r", "doors")).isEqualTo("4");
        assertThat(Lab.field(device, "cars", "r", "km")).isEqualTo("999");
    }

    /** A delta that was applied early does not fit, and the CUT that ends the backfill arrives before that is known. */
    @Test
    @Tag("slow")
    void changes_that_cannot_be_shown_early_are_still_a_part_of_the_backfill() {
        for (int count = 1; count < 60; count++) {
            assertThat(isPaintedInAnyCase(count)).as("%s cars", count).isTrue();
        }
    }

    private boolean isPaintedInAnyCase(int count) {
        lab = Lab.showing(10_000_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(server, t -> {
            Lab.insert(t, "cars", "a", "color", "red", "km", 1);
            for (int i = 0; i < count; i++) {
                Lab.insert(t, "cars", "b" + i, "color", "red", "km", 1);
            }
        });
        lab.start(device, List.of(server), BLUE, BIKES);
        lab.run(1_500);
        lab.unsubscribe(device, BLUE);
        lab.run(1_500);
        lab.write(server, t -> Lab.set(t, "cars", "a", "color", "blue"));
        lab.write(server, t -> {
            for (int i = 0; i < count; i++) {
                Lab.set(t, "cars", "b" + i, "text", "x".repeat(400));
                Lab.set(t, "cars", "b" + i, "color", "blue");
            }
        });
        lab.run(1_500);
        lab.subscribe(device, BLUE);
        lab.run(5_000);
        return has(device, "cars", "a", "km") && has(device, "cars", "b" + (count - 1), "km");
    }

    private boolean hasPainted() {
        lab = new Lab();
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(server, t -> {
            Lab.insert(t, "cars", "b", "color", "blue", "km", 1);
            Lab.insert(t, "cars", "r", "color", "red", "km", 1);
        });
        lab.start(device, List.of(server), BLUE, BIKES);
        lab.run(1_500);
        lab.unsubscribe(device, BLUE);
        lab.run(1_500);
        lab.write(server, t -> Lab.set(t, "cars", "r", "color", "blue"));
        lab.run(1_500);
        lab.sent.clear();
        lab.subscribe(device, BLUE);
        while (!lab.labels().contains("NEED")) {
            lab.time.runUntil(lab.time.nowUs() + 10);
        }
        lab.network.resetOne();
        lab.run(5_000);
        return has(device, "cars", "r", "km");
    }
}
