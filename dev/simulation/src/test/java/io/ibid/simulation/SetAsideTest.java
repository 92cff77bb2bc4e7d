package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A document that cannot sync stops only itself, is listed on both sides, and holds back the commit that is shown as
 * synced.
 */
class SetAsideTest extends DegradationFixture {
    private static final DocumentKey SECRET = new DocumentKey("cars", DocumentId.of(Value.of("secret")));

    /** The server rejects changes of the document "secret". */
    private void connectGuarded(Lab where) {
        lab = where;
        server = lab.peer(true);
        device = lab.peer(false);
        server.guard(SimulatedAuthority.allBut(SECRET));
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        insert(device, "before");
        lab.run(2_000);
    }

    private void restartServer() {
        server.die(false);
        lab.start(server, List.of());
        lab.run(6_000);
    }

    private void assertOnlySecretIsSetAside() {
        assertThat(Lab.knows(server, "cars", "after")).isTrue();
        assertThat(synced()).as("the commit before the refused one").isLessThanOrEqualTo(1);
        assertThat(degradations(device)).containsExactly("outgoing secret permissionDenied");
        assertThat(degradations(server)).containsExactly("incoming secret permissionDenied");
    }

    private void assertNothingIsSetAside() {
        assertThat(degradations(device)).isEmpty();
        assertThat(degradations(server)).isEmpty();
        assertThat(synced()).isEqualTo(Lab.head(device));
    }

    private void refuseSecret() {
        connectGuarded(lab);
        insert(device, "secret");
        insert(device, "after");
        lab.run(2_000);
    }

    @Test
    void the_stamp_of_the_degradations_changes_only_with_their_rows() {
        connectGuarded(lab);
        StampedRows listed = new StampedRows(
                device, Lab.process(device).database().sync().status().degradations());
        insert(device, "secret");
        lab.run(2_000);
        assertThat(listed.checkedRows()).hasSize(1);

        insert(device, "after");
        lab.run(2_000);
        listed.assertSameStamp();
    }

    @Test
    void a_refusal_holds_back_the_synced_commit_across_restarts_until_the_change_is_accepted() {
        refuseSecret();
        assertOnlySecretIsSetAside();
        assertThat(Lab.process(device).database().sync().peers().serverHas())
                .as("the cleanup of others does not wait")
                .isEqualTo(3);

        restartDevice(false);
        assertThat(synced()).isEqualTo(1);
        assertThat(degradations(device)).hasSize(1);
        restartDevice(true);
        restartServer();
        assertOnlySecretIsSetAside();
        assertThat(lab.resets()).isEmpty();

        server.guard(Permissions.ALL);
        restartServer();
        assertThat(Lab.knows(server, "cars", "secret")).isTrue();
        assertNothingIsSetAside();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_refused_change_arrives_although_its_scope_was_closed_when_the_server_lost_power(boolean isAcknowledged) {
        refuseSecret();
        lab.run(120_000);
        server.guard(Permissions.ALL);
        server.die(false);
        SyncEngine sync = Lab.process(device).database().sync();
        sync.restrictTo(new SyncScopes(new TreeMap<>(Map.of("cars", SyncScope.SMALL_PEERS_ONLY))));
        lab.start(server, List.of());
        lab.sent.clear();
        Class<?> awaited = isAcknowledged ? Message.Ack.class : Message.ResumeOk.class;
        for (int i = 0; i < 100_000 && !hasSent(isAcknowledged ? server : device, awaited); i++) {
            lab.time.runUntil(lab.time.nowUs() + 100);
        }
        assertThat(hasSent(isAcknowledged ? server : device, awaited)).isTrue();
        server.die(true);
        lab.run(1_000);

        sync.restrictTo(new SyncScopes(new TreeMap<>()));
        lab.start(server, List.of());
        lab.run(30_000);

        assertThat(Lab.knows(server, "cars", "secret")).isTrue();
        assertNothingIsSetAside();
    }

    /** A deposed leader of a cluster can write nothing, and so must not refuse by the rights that it still sees. */
    @Test
    void a_server_that_cannot_write_refuses_nothing() {
        connectGuarded(lab);
        lab.run(60_000);
        server.disk().inject(PowerCutStorage.Fault.SYNC_ERROR);
        insert(device, "secret");
        lab.run(100);
        assertThat(hasSent(device, Message.Chunk.class)).isTrue();
        assertThat(hasSent(server, Message.Refused.class)).isFalse();

        restartServer();
        assertThat(degradations(device)).containsExactly("outgoing secret permissionDenied");
    }

    private boolean hasSent(SimulatedPeer peer, Class<?> type) {
        return lab.sent.stream()
                .filter(frame -> frame.from().equals(peer.address()))
                .anyMatch(frame -> frame.messages().stream().anyMatch(type::isInstance));
    }

    @Test
    void a_refused_change_survives_an_eviction_after_the_server_has_expired() {
        refuseSecret();
        server.die(false);
        lab.run(30_000);
        assertThat(Lab.process(device).database().sync().tryExpirePeer(server.peerKey()))
                .isTrue();
        lab.write(device, t -> Lab.evict(t, "cars", "secret"));

        server.guard(Permissions.ALL);
        lab.start(server, List.of());
        lab.run(60_000);

        assertThat(Lab.knows(server, "cars", "secret")).isTrue();
    }

    @Test
    void giving_up_the_refused_document_clears_it() {
        refuseSecret();
        lab.write(device, t -> Lab.giveUp(t, "cars", "secret"));
        lab.run(2_000);
        assertNothingIsSetAside();
    }

    @Test
    void giving_up_a_document_that_is_refused_for_its_time_clears_it() {
        connect();
        device.jumpClock(YEARS_MS);
        insert(device, "far");
        lab.run(2_000);
        assertThat(degradations(server)).containsExactly("incoming far timestampTooFarAhead");
        lab.write(device, t -> t.giveUp("cars", DocumentId.of(Value.of("far")), null));
        lab.run(2_000);
        assertNothingIsSetAside();
    }

    @Test
    void deleting_a_document_that_the_receiver_never_accepted_clears_it() {
        refuseSecret();
        lab.write(device, t -> Lab.delete(t, "cars", "secret"));
        lab.run(2_000);
        assertNothingIsSetAside();
    }

    /** Each round kills one side a millisecond later, from before the rejection until after its report. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_crash_loses_a_refusal(boolean killsServer) {
        int lostReports = 0;
        for (int ms = 0; ms < 8; ms++) {
            connectGuarded(new Lab());
            lab.write(device, t -> {
                Lab.insert(t, "cars", "secret", "x", 1);
                Lab.insert(t, "cars", "after", "x", 1);
            });
            lab.run(ms);
            SimulatedPeer killed = killsServer ? server : device;
            killed.die(true);
            lab.start(
                    killed,
                    killsServer ? List.of() : List.of(server),
                    killsServer ? new String[0] : new String[] {CARS});
            for (int step = 0; step < 400; step++) {
                lab.run(50);
                assertThat(synced()).isLessThan(2);
            }
            assertOnlySecretIsSetAside();
            lostReports += lab.resets().contains(Message.Reset.Reason.REFUSALS) ? 1 : 0;
        }
        assertThat(lostReports).isGreaterThanOrEqualTo(killsServer ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void more_refusals_than_the_list_holds_are_all_retried(boolean inOneUnit) {
        Tuning tuning = Tuning.production().with(SyncThreshold.SET_ASIDE_BYTES, 200);
        try (Tuning.Scope scope = tuning.install()) {
            connect();
            server.jumpClock(-YEARS_MS);
            if (inOneUnit) {
                insertCars(device, 20);
            } else {
                IntStream.range(0, 20).forEach(i -> {
                    insert(device, "id-" + (100_000 + i));
                    lab.run(50);
                });
            }
            lab.run(2_000);
            assertThat(degradations(device)).hasSize(5).endsWith("outgoing null tooManyToList");
            restartDevice(true);
            lab.run(5_000);
            assertThat(degradations(server)).hasSizeLessThanOrEqualTo(5);
            assertThat(synced()).isZero();

            server.jumpClock(YEARS_MS);
            lab.run(15_000);
            assertThat(IntStream.range(0, 20)).allMatch(i -> Lab.knows(server, "cars", "id-" + (100_000 + i)));
            assertNothingIsSetAside();
        }
        assertThat(tuning.coverage().gaps(SyncThreshold.SET_ASIDE_BYTES)).isEmpty();
    }

    /** 2,000 fields below one long key: the record is small, but the entry repeats the key. */
    @ParameterizedTest
    @ValueSource(ints = {9_000, 200_000})
    void a_small_record_that_is_huge_on_the_wire_stops_only_itself(int keyLength) {
        connect();
        insertWide(keyLength);
        insert(device, "after");
        lab.run(2_000);
        assertThat(Lab.knows(server, "cars", "after")).isTrue();
        assertThat(degradations(device)).containsExactly("outgoing wide documentTooBig");
        assertThat(degradations(server)).containsExactly("incoming wide documentTooBig");
        assertThat(synced()).isZero();

        lab.write(device, t -> Lab.delete(t, "cars", "wide"));
        lab.run(2_000);
        assertNothingIsSetAside();
        assertThat(lab.labels()).doesNotContain("ERROR");
    }

    private void insertWide(int keyLength) {
        Value.Struct.Builder flags = Value.Struct.builder();
        IntStream.range(0, 2_000).forEach(i -> flags.put("f" + i, Value.of(true)));
        Value.Struct wide = Value.Struct.builder()
                .put("_id", Value.of("wide"))
                .put("k".repeat(keyLength), flags.build())
                .build();
        lab.write(device, t -> {
            t.insert("cars", wide, Typing.FLEXIBLE, Target.Conflict.FAIL, false);
            assertThat(t.warnings().toString()).contains("will not sync", "16777216 bytes");
        });
    }

    @Test
    void a_withheld_change_that_proves_too_large_is_not_synced() {
        connect();
        restrictCars(SyncScope.SMALL_PEERS_ONLY);
        insertWide(9_000);
        long withheld = Lab.head(device);
        mergeThenOpenScope("wide");

        assertThat(synced()).isLessThan(withheld);
    }

    @Test
    void a_withheld_change_that_the_only_neighbour_refuses_is_not_synced() {
        server = lab.peer(false);
        device = lab.peer(false);
        lab.start(server, List.of(), CARS);
        lab.start(device, List.of(server), CARS);
        restrictCars(SyncScope.BIG_PEER_ONLY);
        device.jumpClock(YEARS_MS);
        insert(device, "early");
        long withheld = Lab.head(device);
        mergeThenOpenScope("early");

        assertThat(synced()).isLessThan(withheld);
    }

    private void restrictCars(SyncScope scope) {
        Lab.process(device).database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("cars", scope))));
    }

    /** The merge gives the document a later commit than the device's own change has. */
    private void mergeThenOpenScope(String id) {
        lab.run(2_000);
        lab.write(server, t -> Lab.insert(t, "cars", id, "y", 2));
        lab.run(5_000);
        assertThat(Lab.field(device, "cars", id, "y")).isEqualTo("2");
        restrictCars(SyncScope.ALL_PEERS);
        lab.run(5_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_document_that_was_too_large_is_given_up_or_arrives_once_it_has_shrunk(boolean isShrunk) {
        connect();
        insertWide(9_000);
        lab.run(2_000);
        restartDevice(false);
        if (isShrunk) {
            lab.write(device, t -> Lab.delete(t, "cars", "wide"));
            insert(device, "wide");
        }
        lab.write(device, t -> {
            if (isShrunk) {
                Lab.evict(t, "cars", "wide");
            } else {
                Lab.giveUp(t, "cars", "wide");
            }
        });
        restartDevice(true);
        lab.run(5_000);
        assertThat(Lab.knows(server, "cars", "wide")).isEqualTo(isShrunk);
        assertNothingIsSetAside();
    }

    @Test
    void a_refusal_holds_back_no_commit_before_the_documents_first_change() {
        connectGuarded(lab);
        restartDevice(false);
        insert(device, "sale");
        long sale = Lab.head(device);
        insert(device, "secret");
        lab.write(device, t -> Lab.set(t, "cars", "secret", "x", 2));
        Lab.process(device).database().sync().connect(server.address());
        lab.run(2_000);
        assertThat(synced()).isEqualTo(sale);
    }
}
