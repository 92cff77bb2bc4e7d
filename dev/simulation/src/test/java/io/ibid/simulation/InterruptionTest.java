package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.database.WritePath;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A subscription changes, or the link breaks, while a certain message is in flight. Storms have found each of these
 * cases.
 */
class InterruptionTest extends SessionFixture {
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final String BOATS = "SELECT * FROM `boats`";

    private void put(SimulatedPeer peer, String collection, String id) {
        lab.write(peer, t -> Lab.insert(t, collection, id, "x", 1));
    }

    private void putManyBikes() {
        lab.write(server, t -> {
            for (int i = 0; i < 500; i++) {
                Lab.insert(t, "bikes", "b" + i, "text", "x".repeat(400));
            }
        });
    }

    private void scope(SyncScope scope) {
        Lab.process(server).database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("cars", scope))));
    }

    /** Runs until the next matching message has been sent, but has not arrived. */
    private void await(SimulatedPeer from, Predicate<Message> awaited) {
        long endUs = lab.time.nowUs() + 30_000_000;
        do {
            assertThat(lab.time.nowUs()).as("nobody says it").isLessThan(endUs);
            lab.sent.clear();
            lab.time.runUntil(lab.time.nowUs() + 40);
        } while (lab.sent.stream()
                .noneMatch(frame -> frame.from().equals(from.address())
                        && frame.messages().stream().anyMatch(awaited)));
    }

    /** Sets up two peers that have never met. Each has a car of its own, and the device is about to dial. */
    private void strangers() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(), CARS);
        put(server, "cars", "theirs");
        put(device, "cars", "own");
    }

    private void dial() {
        Lab.process(device).database().sync().connect(server.address());
    }

    private void theirCarArrives() {
        lab.run(30_000);
        assertThat(Lab.knows(device, "cars", "theirs")).isTrue();
    }

    private static boolean isRanges(Message message) {
        return message instanceof Message.Recon recon && recon.step() instanceof ReconStep.Ranges;
    }

    @Test
    void a_scope_may_open_while_sets_are_compared() {
        strangers();
        scope(SyncScope.LOCAL_PEER_ONLY);
        dial();
        await(server, InterruptionTest::isRanges);
        scope(SyncScope.ALL_PEERS);
        theirCarArrives();
    }

    @Test
    void it_may_have_closed_during_the_greeting() {
        strangers();
        dial();
        await(device, Message.Resume.class::isInstance);
        scope(SyncScope.LOCAL_PEER_ONLY);
        await(server, InterruptionTest::isRanges);
        scope(SyncScope.ALL_PEERS);
        theirCarArrives();
    }

    @Test
    void a_backfill_does_not_go_on_behind_the_documents_of_a_query_that_was_being_compared() {
        lab = Lab.slow(1_000_000);
        strangers();
        putManyBikes();
        lab.subscribe(device, BIKES);
        dial();
        await(server, Message.Chunk.class::isInstance);
        lab.run(20);
        lab.network.resetOne();
        theirCarArrives();
    }

    /** The device offers two checkpoints: one for the cars alone, and an older one for the cars and the bikes. */
    @Test
    void a_transaction_arrives_whole_although_a_scope_has_reopened_a_part_of_its_backfill() {
        Tuning.Scope prebuilding = Tuning.production()
                .with(SyncThreshold.PREBUILD_BYTES, 400)
                .with(SyncThreshold.PREBUILD_STEP_BYTES, 8_000)
                .install();
        try (prebuilding) {
            lab = Lab.slow(1_000_000);
            server = lab.peer(true);
            device = lab.peer(false);
            device.useFiles(new Inspection());
            lab.start(server, List.of());
            lab.start(device, List.of(), CARS, BIKES);
            insertCars(server, 300);
            lab.write(server, t -> {
                Lab.insert(t, "cars", "pair", "x", 1);
                Lab.insert(t, "bikes", "pair", "x", 1);
            });
            dial();
            await(server, Message.Cut.class::isInstance);

            // The unit stays staged, because the build of its tables waits for the write lock.
            WritePath writer = Lab.process(device).database().writer();
            writer.request(new IdleWrite());
            scope(SyncScope.LOCAL_PEER_ONLY);
            put(server, "cars", "withheld");
            lab.run(5);
            scope(SyncScope.ALL_PEERS);
            lab.run(100);
            lab.network.resetOne();
            lab.run(10);
            lab.sent.clear();
            writer.release();
            lab.run(60_000);
        }

        assertThat(offeredBackfills())
                .extracting(offer -> offer.queries().size())
                .containsExactly(1, 2);
        assertThat(lab.commits)
                .filteredOn(commit -> commit.startsWith(device.address()) && commit.contains("/pair"))
                .first()
                .asString()
                .contains("cars/pair", "bikes/pair");
        assertThat(Lab.knows(device, "cars", "withheld")).isTrue();
    }

    private List<Message.BackfillOffer> offeredBackfills() {
        return lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Resume.class::isInstance)
                .flatMap(resume -> ((Message.Resume) resume).backfills().stream())
                .toList();
    }

    @Test
    void changes_in_flight_when_a_subscription_was_cancelled_arrive_with_the_next_one() {
        connect();
        lab.begin(server, t -> Lab.insert(t, "cars", "theirs", "x", 1));
        await(server, Message.Chunk.class::isInstance);
        lab.unsubscribe(device, CARS);
        put(server, "boats", "b");
        lab.run(2_000);
        lab.subscribe(device, CARS);
        theirCarArrives();
    }

    @Test
    void so_does_what_was_evicted_just_before_it_was_cancelled() {
        connect();
        put(server, "cars", "theirs");
        lab.run(2_000);
        lab.begin(device, t -> Lab.evict(t, "cars", "theirs"));
        await(device, Message.Forget.class::isInstance);
        lab.unsubscribe(device, CARS);
        lab.run(2_000);
        lab.subscribe(device, CARS);
        theirCarArrives();
    }

    @Test
    void a_document_that_was_evicted_on_its_way_to_a_remote_peer_comes_back_in_a_later_session() {
        server = lab.deviceWithSlowDisk();
        device = lab.peer(false);
        lab.start(server, List.of(), CARS);
        lab.start(device, List.of(server), CARS);
        put(server, "cars", "theirs");
        lab.run(20_000);
        set(
                device,
                "evict_unsynced_documents_max",
                Value.of(0)); // a retained copy would bring the change back by itself
        lab.write(device, t -> Lab.set(t, "cars", "theirs", "x", 2));
        lab.run(10);
        lab.write(device, t -> Lab.evict(t, "cars", "theirs"));
        lab.run(20);
        assertThat(Lab.field(device, "cars", "theirs", "x")).isEqualTo("1");

        lab.network.resetOne();
        lab.run(60_000);

        assertThat(Lab.field(device, "cars", "theirs", "x")).isEqualTo("2");
    }

    @Test
    void a_link_on_which_a_ping_waits_for_long_behind_changes_is_not_taken_for_dead() {
        lab = Lab.slow(10_000);
        connect();
        lab.subscribe(device, BIKES);
        lab.run(1_000);
        lab.sent.clear();

        putManyBikes();
        lab.run(60_000);

        assertThat(Lab.knows(device, "bikes", "b499")).isTrue();
        assertThat(lab.labels()).doesNotContain("HELLO");
    }

    @Test
    void a_new_session_does_not_confirm_what_a_backfill_has_still_to_bring() {
        lab = Lab.slow(100_000);
        connect();
        putManyBikes();
        lab.subscribe(device, BIKES);
        lab.run(100);
        put(server, "bikes", "new");
        long commit = Lab.head(server);
        put(server, "cars", "c");
        lab.run(700);
        lab.network.resetOne();
        lab.run(300);

        assertThat(Lab.knows(device, "cars", "c")).isTrue();
        assertThat(Lab.knows(device, "bikes", "new")).isFalse();
        assertThat(MeshOracle.acknowledged(Lab.process(server), device)).isLessThan(commit);
        lab.run(10_000);
        assertThat(MeshOracle.acknowledged(Lab.process(server), device)).isEqualTo(Lab.head(server));
    }

    @Test
    void a_new_subscription_does_not_overtake_a_complete_one_on_the_link_to_a_stranger() {
        lab = Lab.slow(100_000);
        strangers();
        putManyBikes();
        put(server, "boats", "later");
        lab.subscribe(device, BIKES);
        lab.start(lab.peer(false), List.of(device));
        lab.run(1_000);

        boatsComeAfterBikes();
    }

    @Test
    void nor_on_the_link_to_a_sender_that_has_completed_other_subscriptions() {
        lab = Lab.slow(100_000);
        strangers();
        dial();
        theirCarArrives();
        putManyBikes();
        put(server, "boats", "later");
        Lab.process(device).database().sync().disconnect(server.address());
        lab.subscribe(device, BIKES);
        lab.start(lab.peer(false), List.of(device));
        lab.run(1_000);

        boatsComeAfterBikes();
    }

    @Test
    void nor_after_the_sender_that_completed_it_was_replaced() {
        lab = Lab.slow(100_000);
        strangers();
        putManyBikes();
        put(server, "boats", "later");
        lab.subscribe(device, BIKES);
        SimulatedPeer neighbour = lab.peer(false);
        lab.start(neighbour, List.of(device));
        put(neighbour, "bikes", "kept");
        PowerCutStorage backup = neighbour.disk().copy(7);
        put(neighbour, "bikes", "lost");
        lab.run(1_000);
        neighbour.die(false);
        neighbour.restore(backup, false);
        lab.start(neighbour, List.of(device));
        await(device, Message.Recon.class::isInstance);
        neighbour.die(false);

        boatsComeAfterBikes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void a_half_shown_backfill_is_not_passed_on_while_its_restored_server_sends_it_again(boolean restartsMeanwhile) {
        lab = Lab.showing(20_000);
        server = lab.peer(true);
        device = lab.peer(false);
        SimulatedPeer neighbour = lab.peer(false);
        lab.start(server, List.of());
        putManyBikes();
        PowerCutStorage backup = server.disk().copy(7);
        lab.start(device, List.of(server), BIKES);
        runUntil(() -> bikesAt(device) > 0);
        server.die(false);
        lab.start(neighbour, List.of(device), BIKES);
        server.restore(backup, true);
        lab.start(server, List.of());
        await(device, Message.Recon.class::isInstance);
        if (restartsMeanwhile) {
            lab.run(200);
            device.die(false);
            lab.start(device, List.of(server), BIKES);
        }

        runUntil(() -> bikesAt(neighbour) > 0);
        assertThat(bikesAt(neighbour)).isEqualTo(500);

        // The former store's token must not make the device wait for that store after each start.
        device.die(false);
        lab.start(device, List.of(server), BIKES);
        put(device, "bikes", "own");
        lab.run(5_000);
        assertThat(Lab.knows(server, "bikes", "own")).isTrue();
    }

    private static long bikesAt(SimulatedPeer peer) {
        return IntStream.range(0, 500)
                .filter(i -> Lab.knows(peer, "bikes", "b" + i))
                .count();
    }

    private void runUntil(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(step).as("steps of 100 ms").isLessThan(400);
            lab.run(100);
        }
    }

    @Test
    void nor_when_the_sender_is_about_to_reset_the_complete_one() {
        lab = Lab.slow(100_000);
        strangers();
        lab.subscribe(device, BIKES);
        dial();
        theirCarArrives();
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(1_000);
        putManyBikes();
        put(server, "boats", "later");
        server.guard(Permissions.parse("""
                {"read": {"queriesByCollection": {"bikes": ["_id != 'secret'"], "boats": ["true"]}}}
                """));

        dial();
        await(device, Message.Resume.class::isInstance);
        boatsComeLast();
    }

    @Test
    void nor_does_a_collection_whose_scope_opens_while_the_complete_one_is_reset() {
        lab = Lab.slow(100_000);
        strangers();
        lab.subscribe(device, BIKES);
        scope(SyncScope.LOCAL_PEER_ONLY);
        dial();
        lab.run(10_000);
        Lab.process(device).database().sync().disconnect(server.address());
        lab.run(1_000);
        putManyBikes();
        put(server, "cars", "later");
        scope(SyncScope.ALL_PEERS);
        server.guard(Permissions.parse("""
                {"read": {"queriesByCollection": {"bikes": ["_id != 'secret'"], "cars": ["true"]}}}
                """));
        lab.commits.clear();

        dial();
        lab.run(30_000);

        assertThat(lab.commits)
                .filteredOn(line -> line.startsWith("peer-1 unit"))
                .first()
                .asString()
                .contains("cars/later", "bikes/b499");
    }

    private void boatsComeAfterBikes() {
        dial();
        await(server, Message.Chunk.class::isInstance);
        boatsComeLast();
    }

    private void boatsComeLast() {
        lab.commits.clear();

        lab.subscribe(device, BOATS);
        lab.run(10_000);

        assertThat(lab.commits)
                .filteredOn(line -> line.startsWith("peer-1 unit"))
                .last()
                .isEqualTo("peer-1 unit boats/later");
    }
}
