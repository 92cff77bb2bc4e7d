package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A long backfill beside queries that are already up to date. Neither delays the other. */
class LanesTest extends SessionFixture {
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final String BOATS = "SELECT * FROM `boats`";

    /** Slows the link, so that a backfill takes a while. */
    private void slowly() {
        lab = Lab.slow(1_000_000);
    }

    private void insertBikes(int count) {
        lab.write(server, t -> {
            for (int i = 0; i < count; i++) {
                Lab.insert(t, "bikes", "b" + i, "text", "x".repeat(400) + i);
            }
        });
    }

    private String stateOf(String query) {
        return ((Value.Text) Lab.row(device, "sync_subscriptions", query).get("state")).value();
    }

    private static boolean has(SimulatedPeer peer, String collection, String id, String field) {
        return !Lab.field(peer, collection, id, field).equals("nothing");
    }

    @Test
    void changes_of_complete_queries_arrive_in_the_middle_of_a_backfill() {
        slowly();
        connect();
        insertBikes(4_000);
        lab.run(1_500);
        lab.subscribe(device, BIKES);
        lab.run(300);
        for (int i = 0; i < 5; i++) {
            String id = "c" + i;
            lab.write(server, t -> Lab.insert(t, "cars", id, "x", 1));
            lab.run(100);
            assertThat(has(device, "cars", id, "x")).isTrue();
            assertThat(has(device, "bikes", "b0", "text")).isFalse();
        }
        assertThat(stateOf(BIKES)).isEqualTo("syncing");
        assertThat(stateOf(CARS)).isEqualTo("complete");
        lab.commits.clear();
        lab.run(5_000);
        assertThat(has(device, "bikes", "b0", "text")).isTrue();
        assertThat(has(device, "bikes", "b3999", "text")).isTrue();
        assertThat(lab.commits).hasSize(1);
        assertThat(stateOf(BIKES)).isEqualTo("complete");
    }

    /** Runs against a server, which accepts everything, and against a peer that subscribes to both collections. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void changes_arrive_while_a_large_collection_comes_that_a_scope_kept_away(boolean isServer) {
        slowly();
        device = lab.peer(isServer);
        server = lab.peer(false);
        lab.start(device, List.of(), isServer ? new String[0] : new String[] {CARS, BIKES});
        lab.start(server, List.of(device), CARS);
        scope(SyncScope.LOCAL_PEER_ONLY);
        insertBikes(4_000);
        lab.run(3_000);
        scope(SyncScope.ALL_PEERS);
        lab.run(800);
        for (int i = 0; i < 5; i++) {
            String id = "c" + i;
            lab.write(server, t -> Lab.insert(t, "cars", id, "x", 1));
            lab.run(100);
            assertThat(has(device, "cars", id, "x")).isTrue();
            assertThat(has(device, "bikes", "b0", "text")).isFalse();
        }
        lab.write(server, t -> Lab.insert(t, "bikes", "new", "text", "x"));
        lab.network.resetOne();
        lab.run(10_000);
        assertThat(has(device, "bikes", "b0", "text")).isTrue();
        assertThat(has(device, "bikes", "b3999", "text")).isTrue();
        assertThat(has(device, "bikes", "new", "text")).isTrue();
        assertThat(has(device, "cars", "c4", "x")).isTrue();
        assertThat(lab.labels()).doesNotContain("ERROR");
    }

    private void scope(SyncScope scope) {
        TreeMap<String, SyncScope> scopes = new TreeMap<>();
        scopes.put("bikes", scope);
        Lab.process(server).database().sync().restrictTo(new SyncScopes(scopes));
    }

    @Test
    void a_small_query_does_not_wait_for_a_large_one() {
        slowly();
        connect();
        insertBikes(4_000);
        lab.write(server, t -> Lab.insert(t, "boats", "b", "x", 1));
        lab.run(1_500);
        lab.subscribe(device, BIKES);
        lab.run(300);
        lab.subscribe(device, BOATS);
        lab.run(100);
        assertThat(has(device, "boats", "b", "x")).isTrue();
        assertThat(stateOf(BOATS)).isEqualTo("complete");
        assertThat(stateOf(BIKES)).isEqualTo("syncing");
        lab.run(5_000);
        assertThat(stateOf(BIKES)).isEqualTo("complete");
    }

    @Test
    @Tag("slow")
    void a_small_query_waits_for_one_that_was_complete_before_the_token_was_dropped() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.RESUME_EVICTIONS, 10).install()) {
            slowly();
            connect();
            insertBikes(4_000);
            lab.write(server, t -> Lab.insert(t, "boats", "b", "x", 1));
            lab.subscribe(device, BIKES);
            lab.run(5_000);
            Lab.process(device).database().sync().disconnect(server.address());
            lab.run(100);
            lab.write(device, t -> IntStream.range(0, 4_000).forEach(i -> Lab.evict(t, "bikes", "b" + i)));
            Lab.process(device).database().sync().connect(server.address());
            lab.run(300);

            lab.subscribe(device, BOATS);
            lab.run(300);

            assertThat(has(device, "bikes", "b0", "text")).isFalse();
            assertThat(has(device, "boats", "b", "x")).isFalse();
            lab.run(10_000);
            assertThat(has(device, "bikes", "b0", "text")).isTrue();
            assertThat(has(device, "boats", "b", "x")).isTrue();
        }
    }

    @Test
    void more_backfills_than_there_are_lanes_end_all_the_same() {
        slowly();
        connect();
        for (int i = 0; i < 10; i++) {
            String collection = "many" + i;
            lab.write(server, t -> {
                for (int j = 0; j < 100; j++) {
                    Lab.insert(t, collection, "d" + j, "text", "x".repeat(400));
                }
            });
        }
        lab.run(1_500);
        for (int i = 0; i < 10; i++) {
            lab.subscribe(device, "SELECT * FROM `many" + i + "`");
            lab.run(2);
        }
        lab.run(5_000);
        for (int i = 0; i < 10; i++) {
            assertThat(has(device, "many" + i, "d99", "text")).isTrue();
            assertThat(stateOf("SELECT * FROM `many" + i + "`")).isEqualTo("complete");
        }
        assertThat(lab.labels()).doesNotContain("ERROR");
    }

    @Test
    void a_backfill_without_a_subscription_is_discarded() {
        slowly();
        connect();
        insertBikes(4_000);
        lab.run(1_500);
        lab.subscribe(device, BIKES);
        lab.run(300);
        lab.unsubscribe(device, BIKES);
        lab.run(2_000);
        assertThat(has(device, "bikes", "b0", "text")).isFalse();
        lab.subscribe(device, BIKES);
        lab.run(5_000);
        assertThat(has(device, "bikes", "b3999", "text")).isTrue();
        assertThat(lab.labels()).doesNotContain("ERROR");
    }

    /** A commit is confirmed only when the remote peer has it for all its queries, not only for the completed ones. */
    @Test
    void a_change_is_not_confirmed_before_its_backfill_has_ended() {
        slowly();
        connect();
        insertBikes(4_000);
        lab.run(1_500);
        lab.subscribe(device, BIKES);
        lab.run(300);
        lab.write(server, t -> Lab.insert(t, "bikes", "new", "text", "x"));
        long commit = Lab.head(server);
        lab.write(server, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(100);
        assertThat(has(device, "cars", "c", "x")).isTrue();
        assertThat(confirmed()).isLessThan(commit);
        lab.run(5_000);
        assertThat(has(device, "bikes", "new", "text")).isTrue();
        assertThat(confirmed()).isEqualTo(Lab.head(server));
    }

    private long confirmed() {
        Value.Struct row = Lab.row(server, "data_sync_info", device.peerKey().toString());
        return row.get("documents") instanceof Value.Struct documents
                        && documents.get("synced_up_to_local_commit_id") instanceof Value.Int commit
                ? commit.value()
                : -1;
    }

    @Test
    void a_document_that_leaves_the_query_during_the_backfill_is_not_shown_as_it_was() {
        slowly();
        connect();
        insertBikes(1_000);
        lab.write(server, t -> Lab.set(t, "bikes", "b0", "kind", "race"));
        lab.write(server, t -> {
            for (int i = 1; i < 1_000; i++) {
                Lab.set(t, "bikes", "b" + i, "kind", "race");
            }
        });
        lab.run(1_500);
        lab.subscribe(device, "SELECT * FROM `bikes` WHERE `bikes`.`kind` = 'race'");
        lab.run(100);
        lab.write(server, t -> Lab.set(t, "bikes", "b0", "kind", "city"));
        lab.run(5_000);
        assertThat(Lab.field(device, "bikes", "b0", "kind")).isNotEqualTo("race");
        assertThat(Lab.field(device, "bikes", "b9", "kind")).isEqualTo("race");
    }
}
