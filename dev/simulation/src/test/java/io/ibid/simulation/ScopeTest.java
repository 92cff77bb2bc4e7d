package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sync scopes limit what a device sends, and to which peers. They do not limit what it accepts. */
class ScopeTest extends SessionFixture {
    private static final String SECRET = "secret";

    private SimulatedPeer friend;

    /** Sets up a device that dials a server and a small peer, which both subscribe to its cars. */
    private void star() {
        server = lab.peer(true);
        friend = lab.peer(false);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(friend, List.of(), CARS);
        lab.start(device, List.of(server, friend), CARS);
        lab.run(100);
    }

    private static void scope(SimulatedPeer peer, String collection, SyncScope scope) {
        TreeMap<String, SyncScope> scopes = new TreeMap<>();
        scopes.put(collection, scope);
        Lab.process(peer).database().sync().restrictTo(new SyncScopes(scopes));
    }

    @Test
    void a_subscription_is_not_complete_while_a_progressive_backfill_repeats_it() {
        lab = Lab.showing(100_000_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(1_000);
        scope(server, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.write(server, t -> IntStream.range(0, 300).forEach(n -> Lab.insert(t, "cars", "c" + n, "color", n)));
        lab.run(1_000);
        SimulatedPeer.Process process = Lab.process(device);
        assertThat(process.stateOf(CARS)).isEqualTo("complete");
        List<String> statesAtCommits = new ArrayList<>();
        process.database().listen(commit -> statesAtCommits.add(process.stateOf(CARS)));

        scope(server, "cars", SyncScope.ALL_PEERS);
        lab.run(60_000);

        assertThat(statesAtCommits).hasSizeGreaterThan(1).containsOnly("syncing");
        assertThat(process.stateOf(CARS)).isEqualTo("complete");
    }

    private static boolean has(SimulatedPeer peer, String id) {
        return !Lab.field(peer, "cars", id, "color").equals("nothing");
    }

    @ParameterizedTest
    @EnumSource
    void a_scope_decides_who_is_sent_a_collection(SyncScope scope) {
        star();
        scope(device, "cars", scope);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", SECRET));
        lab.run(2_000);
        assertThat(has(server, "c")).isEqualTo(scope.admits(true));
        assertThat(has(friend, "c")).isEqualTo(scope.admits(false));
    }

    @ParameterizedTest
    @EnumSource
    void a_scope_does_not_restrict_what_is_taken(SyncScope scope) {
        star();
        scope(device, "cars", scope);
        lab.write(friend, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(500);
        assertThat(has(device, "c")).isTrue();
    }

    @Test
    void the_log_names_once_the_peer_from_which_a_scope_withholds_a_subscribed_collection() {
        star();
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        List<String> warnings = Warnings.of("io.ibid.core.sync.send", () -> {
            insertCars(device, 200);
            lab.run(2_000);
        });
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("cars", friend.peerKey().toString(), "LocalPeerOnly");
    }

    @Test
    void a_collection_reaches_the_server_through_a_peer_without_the_scope() {
        star();
        SimulatedPeer relay = lab.peer(false);
        lab.start(relay, List.of(device, server), CARS);
        scope(device, "cars", SyncScope.SMALL_PEERS_ONLY);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(2_000);
        assertThat(has(server, "c"))
                .as("only if every peer has the scope does the collection stay away")
                .isTrue();
    }

    @Test
    void a_local_write_is_acknowledged_without_leaving_the_device() {
        star();
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.sent.clear();
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", SECRET));
        lab.write(device, t -> Lab.set(t, "cars", "c", "color", "none of your business"));
        lab.write(device, t -> Lab.delete(t, "cars", "c"));
        lab.run(3_000);
        assertThat(lab.labels()).doesNotContain("CHUNK").contains("CUT", "ACK");
        Value.Struct row = Lab.row(device, "data_sync_info", server.peerKey().toString());
        assertThat(row.get("documents").toString())
                .contains("synced_up_to_local_commit_id")
                .contains("3");
    }

    @Test
    void other_collections_go_on() {
        star();
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.write(device, t -> {
            Lab.insert(t, "cars", "c", "color", SECRET);
            Lab.insert(t, "bikes", "b", "color", "red");
        });
        lab.run(500);
        assertThat(has(server, "c")).isFalse();
        assertThat(Lab.field(server, "bikes", "b", "color")).isEqualTo("red");
    }

    @Test
    void closing_a_scope_withholds_only_later_changes() {
        star();
        lab.write(device, t -> Lab.insert(t, "cars", "before", "color", "red"));
        lab.run(500);
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "cars", "after", "color", "red"));
        lab.write(device, t -> Lab.set(t, "cars", "before", "color", "blue"));
        lab.run(2_000);
        assertThat(Lab.field(server, "cars", "before", "color")).isEqualTo("red");
        assertThat(has(server, "after")).isFalse();
    }

    @Test
    void a_scope_that_opens_lets_through_what_it_kept_away() {
        star();
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(3_000);
        scope(device, "cars", SyncScope.ALL_PEERS);
        lab.run(1_000);
        assertThat(has(server, "c")).isTrue();
        assertThat(has(friend, "c")).isTrue();
    }

    @Test
    void a_scope_that_opens_while_no_peer_is_connected_is_noticed_at_the_next_contact() {
        star();
        lab.write(device, t -> Lab.insert(t, "cars", "known", "color", "red"));
        lab.run(500);
        scope(device, "cars", SyncScope.BIG_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(3_000);
        assertThat(has(friend, "c")).isFalse();
        friend.die(false);
        lab.run(20_000);
        scope(device, "cars", SyncScope.ALL_PEERS);
        lab.start(friend, List.of(), CARS);
        lab.run(20_000);
        assertThat(has(friend, "c")).isTrue();
    }

    /**
     * The server's own change makes the device queue a repair with the newer version, which only the scope withholds.
     */
    @Test
    void opening_a_scope_sends_the_withheld_repair() {
        star();
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(3_000);
        scope(device, "cars", SyncScope.SMALL_PEERS_ONLY);
        lab.write(device, t -> Lab.set(t, "cars", "c", "color", "green"));
        lab.run(300);
        lab.write(server, t -> Lab.set(t, "cars", "c", "size", 1));
        lab.run(100);
        assertThat(Lab.field(device, "cars", "c", "size")).isEqualTo("1");
        scope(device, "cars", SyncScope.ALL_PEERS);
        lab.run(2_000);
        assertThat(Lab.field(server, "cars", "c", "color")).isEqualTo("green");
    }

    /** No peer announces the filter of a collection that has no subscriber at the moment. */
    @Test
    void a_scope_that_opens_while_a_query_is_cancelled_loses_nothing() {
        star();
        scope(device, "cars", SyncScope.BIG_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(2_000);
        lab.unsubscribe(friend, CARS);
        lab.run(500);
        scope(device, "cars", SyncScope.ALL_PEERS);
        lab.run(500);
        lab.subscribe(friend, CARS);
        lab.run(2_000);
        assertThat(has(friend, "c")).isTrue();
    }

    /**
     * The token's tag matches the reopened scope, so only the documents skipped in between show that data is missing.
     */
    @Test
    void a_scope_reopened_during_an_outage_loses_nothing() {
        star();
        lab.write(device, t -> Lab.insert(t, "cars", "known", "color", "red"));
        lab.run(500);
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(5);
        friend.die(false);
        scope(device, "cars", SyncScope.ALL_PEERS);
        lab.run(20_000);
        lab.start(friend, List.of(), CARS);
        lab.run(20_000);
        assertThat(has(friend, "c")).isTrue();
        assertThat(has(server, "c")).isTrue();
    }

    @Test
    void only_one_cut_carries_a_new_filter() {
        star();
        scope(device, "cars", SyncScope.LOCAL_PEER_ONLY);
        lab.sent.clear();
        for (int i = 0; i < 5; i++) {
            int number = i;
            lab.write(device, t -> Lab.insert(t, "cars", "c" + number, "color", "red"));
            lab.run(1_500);
        }
        long tagged = lab.sent.stream()
                .filter(frame ->
                        frame.from().equals(device.address()) && frame.to().equals(server.address()))
                .flatMap(frame -> frame.messages().stream())
                .filter(message ->
                        message instanceof Message.Cut cut && !cut.tags().isEmpty())
                .count();
        assertThat(tagged).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void a_deletion_that_the_server_never_gets_is_not_forgotten() {
        star();
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(500);
        scope(device, "cars", SyncScope.SMALL_PEERS_ONLY);
        lab.write(device, t -> Lab.delete(t, "cars", "c"));
        lab.run(20 * 24 * 3_600_000L);
        lab.write(device, t -> Lab.insert(t, "bikes", "b", "color", "red"));
        lab.run(2_000);
        scope(device, "cars", SyncScope.ALL_PEERS);
        lab.run(2_000);
        assertThat(has(server, "c")).isFalse();
    }
}
