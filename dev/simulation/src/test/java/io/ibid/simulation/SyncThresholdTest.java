package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.subscription.RoutingFields;
import io.ibid.core.sync.subscription.SubscriptionQuota;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reaches both sides of every threshold of sync: the tunable ones in storms, and the limits in scenarios that expect
 * them.
 */
@Tag("slow")
class SyncThresholdTest extends SessionFixture {
    private static final int STORMS_MAX = 100;
    private static final int STORMS_MIN = Boolean.getBoolean("ibid.long") ? STORMS_MAX : 20;

    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private final Tuning production = Tuning.production().recordingTo(coverage);

    @Test
    void both_sides_of_every_threshold_keep_every_invariant() {
        under(production, this::scenariosOfOtherTests);
        under(
                production.with(SyncThreshold.RESUME_EVICTIONS, 10).with(SyncThreshold.QUEUED_EVICTIONS, 100),
                this::tooManyEvictions);
        under(production, this::oversizedFrame);
        under(
                production
                        .with(SyncThreshold.SUBSCRIPTIONS, 4)
                        .with(SyncThreshold.SUBSCRIPTION_TEXT_CHARS, 60)
                        .with(SyncThreshold.SUBSCRIPTION_BYTES, 80)
                        .with(SyncThreshold.ALL_SUBSCRIPTIONS_BYTES, 100),
                this::subscriptionLimits);
        under(
                production.with(SyncThreshold.ROUTED_COLLECTIONS, 1).with(SyncThreshold.ROUTING_FIELDS, 1),
                this::routingLimits);
        under(production.with(SyncThreshold.HANDSHAKE_TIMEOUT_MS, 500), this::lateResume);
        under(
                production,
                () -> new TricklingLinkTest().a_request_that_is_never_answered_ends_the_session_after_a_minute());
        under(
                production.with(SyncThreshold.CACHED_TOKENS, 1).with(SyncThreshold.WARNED_ADDRESSES, 1),
                this::moreRemotePeersThanAreRemembered);
        under(production.with(SyncThreshold.LAG_DOCUMENTS, 5), this::cappedLag);
        under(production.with(SyncThreshold.RECONCILIATION_LISTED_ITEMS, 8), this::rangeThatTheReceiverLacks);
        under(
                production
                        .with(SyncThreshold.SUBSCRIPTIONS, 3)
                        .with(SyncThreshold.PENALTY_MS, 2_000)
                        .with(SyncThreshold.PENALTY_MEMORY_MS, 10_000)
                        .with(SyncThreshold.PENALIZED_PEERS, 1),
                this::penalties);
        under(production.with(SyncThreshold.LIST_ITEMS, 16), () -> backfillInterruptedAfterNeeds(3));
        under(production.with(SyncThreshold.INTERRUPTED_BACKFILL_MS, 1_000), this::interruptedBackfillExpires);
        under(production.with(SyncThreshold.LAZY_WAIT_MS, 300), this::eagerLinkIsLate);
        under(production, this::serverLeavesDuringProgressiveSync);
        under(production, this::twoProofsOfOneRestore);
        under(production, new BackgroundProfileTest()::an_idle_link_carries_one_probe_and_its_response_per_tick);
        under(production.with(SyncThreshold.RECONCILIATION_ROUNDS, 1), this::tooManyRounds);
        under(production, this::rangeThatTheReceiverLacks);
        under(production, new NarrowedScanTest()::a_result_that_is_too_long_to_list_is_found_by_the_scan);
        under(
                production,
                () -> new NarrowedScanTest().a_narrowed_first_sync_reads_only_what_it_sends("_id IN ('o3', 'o4')"));
        under(
                production,
                () -> new ReturnCostTest()
                        .random_absences_end_with_the_versions_of_the_server(ReturnCostTest.ShopFilter.RULE));
        under(production, new FanoutTest()::a_very_large_fleet_is_probed_less_often);
        under(
                production,
                () -> new FullDiskTest()
                        .sync_resumes_within_seconds_after_a_long_disk_failure(PowerCutStorage.Fault.DISK_FULL));
        under(production.with(SyncThreshold.ID_ORDER_DOCUMENTS, 1), this::smallDocumentsStayInCommitOrder);
        under(
                production
                        .with(SyncThreshold.SETS_PAGE_BYTES, 200)
                        .with(SyncThreshold.SETS_READY_BYTES, 200)
                        .with(SyncThreshold.SETS_RESPONSE_BYTES, 600),
                () -> new FollowedSetsTest().changes_of_any_size_arrive_online_and_after_a_return());
        tooManyNeeds();
        storms();

        assertThat(gaps()).isEmpty();
    }

    private void smallDocumentsStayInCommitOrder() {
        server = lab.peer(true);
        lab.start(server, List.of());
        List.of("b", "a").forEach(id -> lab.write(server, t -> Lab.insert(t, "cars", id, "x", 1)));
        lab.start(lab.peer(false), List.of(server), CARS);
        lab.run(100);
        assertThat(lab.sent.stream()
                        .flatMap(frame -> frame.messages().stream())
                        .filter(Message.Chunk.class::isInstance)
                        .flatMap(chunk -> ((Message.Chunk) chunk).entries().stream())
                        .map(entry -> entry.key().id().value()))
                .containsExactly(Value.of("b"), Value.of("a"));
    }

    private List<String> gaps() {
        return coverage.gaps(ThresholdGroup.SYNC.members());
    }

    private void under(Tuning tuning, Runnable scenario) {
        try (Tuning.Scope scope = tuning.install()) {
            lab = new Lab();
            scenario.run();
        }
    }

    /** Beyond the minimum, storms run only while a side of a threshold is missing. */
    private void storms() {
        SimulationRuns.inOrder(
                0,
                STORMS_MAX - 1,
                seed -> storm(seed, RunOptions.STORMY.tiny().plan(seed).tuning()),
                report -> {
                    assertThat(report.violation()).as(report.toString()).isNull();
                    return report.seed() + 1 < STORMS_MIN || !gaps().isEmpty();
                });
    }

    private SimulationRun.Report storm(long seed, Tuning tuning) {
        return SimulationRun.run(RunOptions.STORMY.tiny().plan(seed).with(tuning.recordingTo(coverage)));
    }

    private void scenariosOfOtherTests() {
        new LinkTest().a_peer_of_another_database_is_retried_with_backoff();
        new RestoreTest().an_unnoticed_restore_is_proved_by_the_first_remote_peer_that_has_seen_more();
        new StagingTest().a_remote_peer_whose_changes_do_not_end_while_staging_is_full_yields_to_the_others();
        new SetAsideTest().more_refusals_than_the_list_holds_are_all_retried(true);
        new SetAsideTest().a_small_record_that_is_huge_on_the_wire_stops_only_itself(9_000);
        new DocumentBoundsTest().a_large_vector_travels_in_entries_but_never_in_a_request();
        new StalePeerTest()
                .the_device_loses_its_stale_copy_beyond_the_limits_of_reconciliation(
                        SyncThreshold.OFFERED_PAGE_DOCUMENTS, 1);
        new PriorityTest().an_urgent_query_that_stalls_holds_the_bulk_back_for_ten_seconds();
        new PriorityTest().a_bulk_that_has_just_begun_starts_over_only_once();
        new ManyWritersTest().counters_stay_exact_beyond_the_limits_of_bases();
        new MassEvictionTest().a_sender_that_receives_too_many_evictions_reconnects_once();
    }

    private void tooManyRounds() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(), CARS);
        insertCars(server, 900);
        insertCars(device, 800);
        Lab.process(device).database().sync().connect(server.address());
        lab.run(5_000);
        assertThat(Lab.knows(device, "cars", "id-100899")).isTrue();
    }

    private void tooManyEvictions() {
        connect();
        insertCars(server, 300);
        lab.run(2_000);
        lab.write(device, t -> IntStream.range(0, 300).forEach(i -> Lab.evict(t, "cars", "id-" + (100_000 + i))));
        lab.run(10_000);
        assertThat(lab.labels()).contains("ERROR");
        assertThat(Lab.knows(device, "cars", "id-100299")).isTrue();
    }

    private void oversizedFrame() {
        byte[] frame = new byte[SyncThreshold.FRAME_BYTES.intValue() + 1];
        assertThatThrownBy(() -> new FrameReader().open(frame)).hasMessageContaining("1048576 are allowed");
    }

    private void subscriptionLimits() {
        SubscriptionQuota quota = new SubscriptionQuota();
        assertThatThrownBy(() -> quota.acquire(byName("x".repeat(60)))).hasMessageContaining("the limit is 80");
        assertThatThrownBy(() -> quota.acquire(query(CARS + " WHERE name = '" + "x".repeat(60) + "'")))
                .hasMessageContaining("the limit is 60");
        quota.acquire(byName("a"));
        assertThatThrownBy(() -> quota.acquire(byName("b".repeat(20)))).hasMessageContaining("the limit is 100");
        quota.acquire(query(CARS));
        assertThatThrownBy(() -> quota.acquire(query("SELECT * FROM b"))).hasMessageContaining("the limit of 2 ");
        quota.release(query(CARS));
        quota.acquire(query("SELECT * FROM b"));
    }

    private static SubscriptionQuery query(String text) {
        return SubscriptionQuery.ofCanonical(text, Value.Struct.EMPTY);
    }

    private static SubscriptionQuery byName(String name) {
        return SubscriptionQuery.ofCanonical(
                CARS + " WHERE name = :n",
                Value.Struct.builder().put("n", Value.of(name)).build());
    }

    private void routingLimits() {
        RoutingFields routing = new RoutingFields();
        routing.add(query(CARS + " WHERE a = 1 AND b = 2"));
        routing.add(query("SELECT * FROM bikes WHERE a = 1"));

        assertThat(routing.of("cars")).containsExactly("a");
        assertThat(routing.of("bikes")).isEmpty();
    }

    /** Thirty seconds of SUBS, in messages of two and a half seconds each. */
    private void subscribeOverASlowLink() {
        lab = Lab.slow(100_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "c", "color", "x".repeat(60_000) + 7));
        lab.start(
                device,
                List.of(server),
                IntStream.range(0, 50)
                        .mapToObj(i -> CARS + " WHERE color = '" + "x".repeat(60_000) + i + "'")
                        .toArray(String[]::new));
        lab.run(40_000);
    }

    @Test
    void subscriptions_may_take_longer_to_send_than_the_handshake_timeout() {
        subscribeOverASlowLink();

        assertThat(Lab.knows(device, "cars", "c")).isTrue();
        assertThat(lab.errors()).isEmpty();
    }

    private void lateResume() {
        server = lab.peer(true);
        device = lab.peer(false);
        server.interceptor = () -> TricklingLinkTest.dropping(Message.Resume.class);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(5_000);
        assertThat(lab.errors()).anyMatch(error -> error.startsWith("BUSY no RESUME"));
    }

    /** A device with one car meets a server with many for the first time. */
    private void compareWithServer(int cars) {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of());
        insertCars(server, cars);
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "red"));
        device.die(false);
        lab.start(device, List.of(server), CARS);
        lab.run(2_000);
    }

    private void rangeThatTheReceiverLacks() {
        compareWithServer(600);
        assertThat(IntStream.range(0, 600)).allMatch(i -> Lab.knows(device, "cars", "id-" + (100_000 + i)));
        assertThat(lab.errors()).isEmpty();
    }

    private void moreRemotePeersThanAreRemembered() {
        List<SimulatedPeer> senders = List.of(lab.peer(false), lab.peer(false));
        List<SimulatedPeer> strangers = List.of(lab.peer(false, "other"), lab.peer(false, "other"));
        server = lab.peer(true);
        lab.start(server, List.of());
        strangers.forEach(stranger -> lab.start(stranger, List.of(server)));
        for (int round = 1; round <= 2; round++) {
            int written = round;
            for (SimulatedPeer sender : senders) {
                lab.start(sender, List.of(server));
                lab.write(sender, t -> Lab.insert(t, "cars", sender.address(), "round", written));
                lab.run(1_000);
                sender.die(false);
                assertThat(Lab.field(server, "cars", sender.address(), "round")).isEqualTo(String.valueOf(round));
            }
        }
    }

    private void cappedLag() {
        connect();
        server.die(false);
        lab.run(100);
        insertCars(device, 20);
        lab.run(100);

        Value.Struct lag = (Value.Struct)
                Lab.row(device, "sync_peers", server.peerKey().toString()).get("lag");
        assertThat(lag.get("documents")).isEqualTo(Value.of(5));
    }

    /**
     * Peers subscribe to more than the server allows. Each is rejected for a while, and served once it keeps to the
     * limit.
     */
    private void penalties() {
        server = lab.peer(true);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "c", "color", "red"));
        List<SimulatedPeer> greedy = List.of(lab.peer(false), lab.peer(false));
        String[] tooMany = IntStream.range(0, 4)
                .mapToObj(i -> "SELECT * FROM `c" + i + "`")
                .toArray(String[]::new);
        for (SimulatedPeer peer : greedy) {
            lab.start(peer, List.of(server), tooMany);
        }
        lab.run(5_000);
        assertThat(lab.errors()).contains("LIMIT SUBS with more than 3 queries");
        greedy.forEach(peer -> peer.die(false));
        lab.run(20_000);
        lab.start(greedy.getLast(), List.of(server), tooMany);
        lab.start(greedy.getFirst(), List.of(server), CARS);
        lab.run(1_000);
        assertThat(Lab.field(greedy.getFirst(), "cars", "c", "color")).isEqualTo("red");
    }

    /**
     * Forty documents entered a parked query, so each round of NEED names sixteen. The link breaks after some rounds.
     */
    private void backfillInterruptedAfterNeeds(int rounds) {
        String red = CARS + " WHERE `cars`.`color` = 'red'";
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(
                server,
                t -> IntStream.range(0, 40).forEach(i -> Lab.insert(t, "cars", "c" + i, "color", "blue", "seats", 4)));
        lab.start(device, List.of(server), red);
        lab.run(1_000);
        lab.unsubscribe(device, red);
        lab.run(1_000);
        lab.write(server, t -> IntStream.range(0, 40).forEach(i -> Lab.set(t, "cars", "c" + i, "color", "red")));
        lab.run(2_000);
        lab.subscribe(device, red);
        for (int step = 0; step < 10_000 && Collections.frequency(lab.labels(), "NEED") < rounds; step++) {
            lab.time.runUntil(lab.time.nowUs() + 10);
        }
        assertThat(lab.labels()).filteredOn("NEED"::equals).hasSize(rounds);
        lab.network.resetOne();
        lab.run(3_000);

        assertThat(IntStream.range(0, 40))
                .allMatch(i -> Lab.field(device, "cars", "c" + i, "seats").equals("4"));
        assertThat(lab.errors()).isEmpty();
    }

    /**
     * A peer that waits for the device's progressive initial sync is served once the server has been away for a minute.
     */
    private void serverLeavesDuringProgressiveSync() {
        lab = Lab.showing(20_000);
        server = lab.peer(true);
        device = lab.peer(false);
        SimulatedPeer friend = lab.peer(false);
        lab.start(server, List.of());
        insertCars(server, 300);
        lab.start(device, List.of(server), CARS);
        lab.run(1_000);
        server.die(false);
        lab.start(friend, List.of(device), CARS);
        lab.run(50_000);
        assertThat(Lab.knows(friend, "cars", "id-100000")).isFalse();
        lab.run(20_000);
        assertThat(Lab.knows(friend, "cars", "id-100000")).isTrue();
    }

    /** Two peers prove the same restore before the slow disk has the new store id. The store changes its id once. */
    private void twoProofsOfOneRestore() {
        device = lab.deviceWithSlowDisk();
        lab.start(device, List.of());
        lab.write(device, t -> Lab.insert(t, "cars", "before", "color", "red"));
        PowerCutStorage backup = device.disk().copy(7);
        lab.write(device, t -> Lab.insert(t, "cars", "after", "color", "red"));
        lab.start(lab.peer(false), List.of(device), CARS);
        lab.start(lab.peer(false), List.of(device), CARS);
        lab.run(10_000);
        device.die(false);
        device.restore(backup, false);
        lab.sent.clear();
        lab.start(device, List.of(), CARS);
        lab.run(30_000);

        assertThat(lab.resets()).filteredOn(Message.Reset.Reason.AHEAD::equals).hasSize(2);
        assertThat(lab.sent.stream()
                        .filter(frame -> frame.from().equals(device.address()))
                        .flatMap(frame -> frame.messages().stream())
                        .filter(Message.Hello.class::isInstance)
                        .map(hello -> ((Message.Hello) hello).storeId())
                        .distinct())
                .hasSize(2);
        assertThat(Lab.knows(device, "cars", "after")).isTrue();
    }

    private void interruptedBackfillExpires() {
        lab = Lab.slow(20_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        insertCars(server, 300);
        lab.start(device, List.of(server), CARS);
        lab.run(2_000);
        server.die(false);
        lab.run(5_000);
        lab.sent.clear();
        lab.start(server, List.of());
        lab.run(20_000);

        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .noneMatch(message -> message instanceof Message.Resume resume
                        && !resume.backfills().isEmpty());
        assertThat(Lab.knows(device, "cars", "id-100000")).isTrue();
    }

    /**
     * Over links that are at times half a second late, digests overtake their changes, and receivers learn to wait
     * longer.
     */
    private void eagerLinkIsLate() {
        lab = Lab.distant();
        List<SimulatedPeer> mesh = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            List<SimulatedPeer> earlier = List.copyOf(mesh);
            mesh.add(lab.peer(false));
            lab.start(mesh.getLast(), earlier, CARS);
        }
        for (int i = 0; i < 300; i++) {
            String id = "c" + i;
            lab.write(mesh.get(i % 5), t -> Lab.insert(t, "cars", id, "color", "red"));
            lab.run(300);
        }
        lab.run(10_000);

        assertThat(mesh).allMatch(peer -> IntStream.range(0, 300).allMatch(i -> Lab.knows(peer, "cars", "c" + i)));
    }

    private void tooManyNeeds() {
        Tuning strict = production.with(SyncThreshold.NEEDS_PER_DOCUMENT, 1);
        assertThat(LongStream.range(0, STORMS_MAX)
                        .mapToObj(seed -> storm(seed, strict).violation())
                        .anyMatch(violation ->
                                violation != null && violation.getMessage().contains("was needed 1 times")))
                .isTrue();
    }
}
