package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Permissions;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Attachments, presence and remote queries on both sides of every {@link ChannelThreshold}. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChannelThresholdTest {
    private static final ThresholdCoverage COVERAGE = new ThresholdCoverage();

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Boolean.getBoolean("ibid.long") ? 150 : 8);
    }

    private static Tuning.Scope install(Tuning tuning) {
        return tuning.recordingTo(COVERAGE).install();
    }

    private static Tuning.Scope install(ChannelThreshold threshold, long value) {
        return install(Tuning.production().with(threshold, value));
    }

    // ---- seeded workloads

    /**
     * Two peers have the attachments, a relay lies between them and the peer that fetches, and links fail meanwhile.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void attachments_arrive_whole_over_a_relay_and_failing_links(int seed) {
        try (Tuning.Scope scope = install(Tuning.tiny(seed))) {
            SplittableRandom random = new SplittableRandom(seed);
            AttachmentLab fixture = new AttachmentLab(seed % 2 == 0 ? new Lab() : Lab.slow(500_000));
            SimulatedPeer first = fixture.peer();
            SimulatedPeer second = fixture.peer(first);
            SimulatedPeer relay = fixture.peer(first, second);
            SimulatedPeer fetcher = fixture.peer(relay);
            List<Blob> contents = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                byte[] bytes = bytes(random.nextInt(1 + i * 8 * CHUNK));
                contents.add(fixture.share(first, "p" + i, bytes));
                fixture.add(second, bytes);
            }
            fixture.lab.run(5_000);
            List<AttachmentLab.Watched> fetches = fetchAll(fixture, fetcher, contents);
            for (int fault = 0; fault < 3; fault++) {
                fixture.lab.run(random.nextInt(seed % 2 == 0 ? 60 : 2_000));
                SimulatedPeer other = List.of(first, second, fetcher).get(random.nextInt(3));
                fixture.lab.network.cut(relay.address(), other.address());
                fixture.lab.run(random.nextInt(14_000));
                fixture.lab.network.healAll();
            }

            runUntilFetched(fixture, fetches);
            for (Blob content : contents) {
                assertThat(read(fetcher, content.id())).isEqualTo(bytes((int) content.length()));
            }
            assertNobodyWasAccused(fixture.lab);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void presence_converges_after_any_faults(int seed) {
        try (Tuning.Scope scope = install(Tuning.tiny(seed))) {
            new PresenceTest().all_peers_see_the_same_graph_after_any_sequence_of_faults(seed);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void remote_queries_are_answered_whole_within_the_size_limit(int seed) {
        try (Tuning.Scope scope = install(Tuning.tiny(seed))) {
            Lab lab = new Lab();
            SimulatedPeer server = lab.peer(true);
            SimulatedPeer device = lab.peer(false);
            lab.start(server, List.of());
            lab.start(device, List.of(server));
            lab.run(1_000);
            remoteQueries(device).setHandler((question, requester, done) -> {
                done.accept(new RemoteResponse.Rows(bytes(Integer.parseInt(question.statement()))));
                return () -> {};
            });
            List<RemoteResponse> replies = new ArrayList<>();
            RemoteQueries.Limits terms = new RemoteQueries.Limits(90_000, bytes -> true);
            for (String statement : List.of("x".repeat(1_000_000), "200000", "0", "3000", "17")) {
                RemoteRequest question = new RemoteRequest(statement, false, Value.Struct.EMPTY);
                remoteQueries(server).send(device.peerKey(), question, terms, replies::add);
            }

            runUntil(lab, () -> replies.size() == 5);
            assertThat(replies.removeFirst()).asString().contains("more than 1000000 bytes");
            assertThat(replies)
                    .map(reply -> ((RemoteResponse.Rows) reply).body())
                    .containsExactly(bytes(200_000), bytes(0), bytes(3_000), bytes(17));
        }
    }

    // ---- attachments, in numbers that production thresholds meet

    @Test
    void hundreds_of_fetches_at_once_do_not_end_the_session() {
        AttachmentLab fixture = new AttachmentLab();
        SimulatedPeer owner = fixture.peer();
        SimulatedPeer fetcher = fixture.peer(owner);
        List<Blob> thumbnails = shareMany(fixture, owner, 300, 100);

        runUntilFetched(fixture, fetchAll(fixture, fetcher, thumbnails));
        assertNobodyWasAccused(fixture.lab);
    }

    @Test
    void fetches_that_queue_on_a_slow_link_are_not_requested_again() {
        AttachmentLab fixture = new AttachmentLab(Lab.slow(100_000));
        SimulatedPeer owner = fixture.peer();
        SimulatedPeer fetcher = fixture.peer(owner);
        List<Blob> photos = shareMany(fixture, owner, 30, 4 * CHUNK - 100);

        runUntilFetched(fixture, fetchAll(fixture, fetcher, photos));
        assertNobodyWasAccused(fixture.lab);
        assertThat(fixture.flowedBytes()).isLessThan(31L * 4 * CHUNK);
    }

    @Test
    void any_number_of_private_references_do_not_hide_a_shared_one() {
        AttachmentLab fixture = new AttachmentLab();
        SimulatedPeer owner = fixture.peer();
        SimulatedPeer fetcher = fixture.peer(owner);
        Lab.process(owner)
                .database()
                .sync()
                .restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY))));
        Blob logo = fixture.add(owner, bytes(100));
        for (int i = 0; i < 101; i++) {
            fixture.refer(owner, "drafts", "d" + i, logo);
        }
        fixture.refer(owner, "p", logo);

        runUntilFetched(fixture, fetchAll(fixture, fetcher, List.of(logo)));
    }

    @Test
    void a_server_fetches_attachments_by_itself() {
        AutoFetchTest tests = new AutoFetchTest();
        try (Tuning.Scope scope = install(Tuning.production())) {
            tests.missing_blobs_are_asked_for_less_and_less_often();
        }
        try (Tuning.Scope scope = install(ChannelThreshold.AUTO_FETCH_QUEUED_IDS, 2)) {
            tests.missing_blobs_do_not_delay_the_others();
        }
        try (Tuning.Scope scope = install(ChannelThreshold.AUTO_FETCH_STALL_MS, 6_000)) {
            tests.a_slow_link_delivers_everything();
        }
    }

    // ---- limits of attachments

    @Test
    void photos_arrive_despite_the_limits_of_offers_and_partial_chunks() {
        Tuning tuning = Tuning.production()
                .with(ChannelThreshold.ATTACHMENT_ACCEPTED_OFFERS, 2)
                .with(ChannelThreshold.ATTACHMENT_PARTIAL_CHUNKS, 1);
        try (Tuning.Scope scope = install(tuning)) {
            BlobDeliveryTest.Fixture fixture = new BlobDeliveryTest.Fixture(Lab.slow(20_000));
            List<SimulatedPeer> tills = List.of(fixture.device(Permissions.ALL), fixture.device(Permissions.ALL));
            List<Blob> photos = IntStream.range(0, 10)
                    .mapToObj(i -> fixture.photos.share(tills.get(i % 2), "p" + i, bytes(CHUNK - i)))
                    .toList();
            tills.forEach(till -> fixture.connect(till, fixture.server));
            fixture.lab.run(2_000);
            fixture.breakLinks(fixture.server);
            photos.forEach(photo -> tills.forEach(till -> fixture.awaitDelivery(till, photo)));
        }
    }

    @Test
    void a_fetch_that_the_server_has_given_up_as_stalled_resumes() {
        try (Tuning.Scope scope = install(ChannelThreshold.AUTO_FETCH_STALL_MS, 2_000)) {
            BlobDeliveryTest.Fixture fixture = new BlobDeliveryTest.Fixture(Lab.slow(100_000));
            SimulatedPeer till = fixture.device(Permissions.ALL);
            Blob photo = fixture.photos.share(till, bytes(10 * CHUNK));
            fixture.connect(till, fixture.server);
            fixture.lab.run(3_000);
            fixture.lab.network.cut(till.address(), fixture.server.address());
            fixture.lab.run(8_000);
            fixture.lab.network.healAll();
            fixture.awaitDelivery(till, photo);
            assertThat(fixture.photos.flowedBytes()).isLessThan(12L * CHUNK);
        }
    }

    @Test
    void the_count_of_missing_attachments_ignores_the_list_limit() {
        Tuning tuning = Tuning.production()
                .with(ChannelThreshold.ATTACHMENT_LISTED_ROWS, 2)
                .with(ChannelThreshold.ATTACHMENT_LISTED_DOCUMENTS, 2);
        try (Tuning.Scope scope = install(tuning)) {
            AttachmentLab fixture = new AttachmentLab();
            SimulatedPeer peer = fixture.peer();
            List<Blob> lost = IntStream.range(1, 4)
                    .mapToObj(length -> AttachmentLab.elsewhere(bytes(length)))
                    .toList();
            for (int i = 0; i < 9; i++) {
                fixture.refer(peer, "p" + i, lost.get(i % 3));
            }
            assertThat(attachments(peer).missing().count()).isEqualTo(3);
            assertThat(attachments(peer).missing().rows())
                    .hasSize(2)
                    .allMatch(row ->
                            ((Value.Array) row.get("documents")).elements().size() == 2);
        }
    }

    @Test
    void requests_beyond_the_queue_are_retried() {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_QUEUED_REQUESTS, 8)) {
            AttachmentLab fixture = new AttachmentLab();
            SimulatedPeer owner = fixture.peer();
            SimulatedPeer fetcher = fixture.peer(owner);

            runUntilFetched(fixture, fetchAll(fixture, fetcher, shareMany(fixture, owner, 12, 2 * CHUNK)));
            assertNobodyWasAccused(fixture.lab);
        }
    }

    @Test
    void wants_of_attachments_that_no_peer_has_do_not_block_the_others() {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_PEER_WANTS, 2)) {
            AttachmentLab fixture = new AttachmentLab();
            SimulatedPeer owner = fixture.peer();
            SimulatedPeer fetcher = fixture.peer(owner);
            for (int i = 0; i < 3; i++) {
                Blob lost = AttachmentLab.elsewhere(bytes(i + 1));
                fixture.refer(owner, "lost" + i, lost);
                fixture.lab.run(1_000);
                fixture.fetch(fetcher, lost);
            }

            runUntilFetched(fixture, fetchAll(fixture, fetcher, shareMany(fixture, owner, 5, 100)));
        }
    }

    @Test
    void a_relay_at_its_limit_takes_attachments_in_turns() {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_RELAYED_FETCHES, 1)) {
            AttachmentLab fixture = new AttachmentLab();
            SimulatedPeer owner = fixture.peer();
            SimulatedPeer fetcher = fixture.peer(fixture.peer(owner));

            runUntilFetched(fixture, fetchAll(fixture, fetcher, shareMany(fixture, owner, 3, 100)));
        }
    }

    @Test
    void a_fetch_continues_after_its_want_has_expired_at_the_relay() {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_WANT_LIFETIME_MS, 3_000)) {
            AttachmentLab fixture = new AttachmentLab(Lab.slow(100_000));
            SimulatedPeer owner = fixture.peer();
            SimulatedPeer fetcher = fixture.peer(fixture.peer(owner));

            runUntilFetched(fixture, fetchAll(fixture, fetcher, shareMany(fixture, owner, 1, 12 * CHUNK)));
            assertNobodyWasAccused(fixture.lab);
        }
    }

    @Test
    void an_attachment_beyond_the_largest_size_is_refused() {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_BYTES, 1_000)) {
            AttachmentLab fixture = new AttachmentLab();
            SimulatedPeer peer = fixture.peer();
            assertThat(fixture.add(peer, bytes(1_000)).length()).isEqualTo(1_000);
            assertThatThrownBy(() -> fixture.add(peer, bytes(1_001))).hasMessageContaining("at most 1000 bytes");
        }
    }

    @Test
    void garbage_beyond_one_collection_goes_with_the_next_ones() {
        Tuning tuning = Tuning.production()
                .with(ChannelThreshold.ATTACHMENT_GARBAGE_CANDIDATES, 2)
                .with(ChannelThreshold.ATTACHMENT_SCAN_ROWS, 2);
        try (Tuning.Scope scope = install(tuning)) {
            AttachmentLab fixture = new AttachmentLab();
            SimulatedPeer peer = fixture.peer();
            Blob referenced = fixture.share(peer, bytes(300_000));
            for (int i = 1; i <= 3; i++) {
                attachments(peer).unpin(fixture.add(peer, bytes(300_000 + i)).id());
            }
            fixture.lab.run(45 * 60_000);
            assertThat(peer.blobs().names()).containsExactly(referenced.id().toString());
        }
    }

    @Test
    void the_part_of_an_abandoned_fetch_goes_after_its_grace() {
        assertThat(bytesAtResumption(50)).isGreaterThan(4 * CHUNK);
        assertThat(bytesAtResumption(80)).isEqualTo(CHUNK);
    }

    /**
     * Returns the first progress that a fetch reports when it is resumed after the given minutes, with a grace period
     * of an hour.
     */
    private static long bytesAtResumption(int minutes) {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_PART_GRACE_MS, 3_600_000)) {
            AttachmentLab fixture = new AttachmentLab(Lab.slow(100_000));
            SimulatedPeer owner = fixture.peer();
            SimulatedPeer fetcher = fixture.peer(owner);
            Blob video = shareMany(fixture, owner, 1, 20 * CHUNK).getFirst();
            AttachmentLab.Watched abandoned = fixture.fetch(fetcher, video);
            runUntil(fixture.lab, () -> abandoned.progress.size() >= 10);
            fetcher.die(false);
            fixture.lab.start(fetcher, List.of(owner), ALL_PHOTOS);
            fixture.lab.run(minutes * 60_000L);
            AttachmentLab.Watched resumed = fixture.fetch(fetcher, video);
            runUntilFetched(fixture, List.of(resumed));
            return resumed.progress.getFirst();
        }
    }

    @Test
    void chunks_that_arrive_faster_than_they_are_hashed_are_queued() {
        Tuning tuning = Tuning.production()
                .with(ChannelThreshold.ATTACHMENT_HASHING_WORKERS, 1)
                .with(ChannelThreshold.ATTACHMENT_HASHING_BATCH_CHUNKS, 1);
        try (Tuning.Scope scope = install(tuning)) {
            AttachmentLab fixture = new AttachmentLab(Lab.slow(1_000_000_000));
            SimulatedPeer owner = fixture.peer();
            SimulatedPeer fetcher = fixture.peer(owner);
            Blob video = shareMany(fixture, owner, 1, 40 * CHUNK).getFirst();

            runUntilFetched(fixture, fetchAll(fixture, fetcher, List.of(video)));
            assertThat(read(fetcher, video.id())).isEqualTo(bytes(40 * CHUNK));
        }
    }

    @Test
    void a_search_for_a_readable_reference_ends_at_its_limit() {
        try (Tuning.Scope scope = install(ChannelThreshold.ATTACHMENT_SEARCHED_REFERENCES, 3)) {
            new AttachmentPermissionTest().a_device_names_its_document_among_many_of_other_shops();
        }
    }

    // ---- limits of revocations

    @Test
    void revocations_are_paced_and_bounded() {
        Tuning tuning = Tuning.production()
                .with(ChannelThreshold.REVOCATION_LIST_BYTES, 1_500)
                .with(ChannelThreshold.REVOCATION_LINK_QUEUE_BYTES, 100);
        try (Tuning.Scope scope = install(tuning)) {
            new GrantTest().peers_that_connect_late_exchange_all_revocations_up_to_the_limit();
        }
    }

    // ---- limits of presence

    @Test
    void a_record_beyond_a_limit_is_left_out() {
        assertThat(isSeen(Tuning.production(), "x".repeat(200), 100_000)).isTrue();
        assertThat(isSeen(Tuning.production(), "x".repeat(300), 0)).isFalse();
        assertThat(isSeen(Tuning.production(), "till", 140_000)).isFalse();
        for (ChannelThreshold memory :
                List.of(ChannelThreshold.PRESENCE_ROSTER_BYTES, ChannelThreshold.PRESENCE_UNVERIFIED_BYTES)) {
            assertThat(isSeen(Tuning.production().with(memory, 2_000), "till", 100))
                    .isTrue();
            assertThat(isSeen(Tuning.production().with(memory, 2_000), "till", 3_000))
                    .isFalse();
        }
    }

    /** Whether a peer learns the description of its neighbour. */
    private static boolean isSeen(Tuning tuning, String name, int metadataBytes) {
        try (Tuning.Scope scope = install(tuning)) {
            Lab lab = new Lab();
            SimulatedPeer watcher = lab.peer(false);
            SimulatedPeer watched = lab.peer(false);
            lab.start(watcher, List.of());
            lab.start(watched, List.of(watcher));
            PeerDescription description =
                    new PeerDescription(name, "Linux", "1", "{\"a\":\"" + "x".repeat(metadataBytes) + "\"}");
            Lab.process(watched).database().presence().introduce(description);
            lab.run(3_000);
            return Lab.process(watcher).database().presence().graph().others().stream()
                    .map(PresenceGraph.Member::description)
                    .anyMatch(description::equals);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void the_tests_above_reach_both_sides_of_every_threshold() {
        assertThat(COVERAGE.gaps(ThresholdGroup.CHANNEL.members())).isEmpty();
    }

    /** Attachments of slightly different lengths, whose documents have reached all peers. */
    private static List<Blob> shareMany(AttachmentLab fixture, SimulatedPeer owner, int count, int length) {
        List<Blob> contents = IntStream.range(0, count)
                .mapToObj(i -> fixture.share(owner, "p" + i, bytes(length + i)))
                .toList();
        fixture.lab.run(3_000);
        return contents;
    }

    private static List<AttachmentLab.Watched> fetchAll(
            AttachmentLab fixture, SimulatedPeer fetcher, List<Blob> contents) {
        return contents.stream().map(content -> fixture.fetch(fetcher, content)).toList();
    }

    private static void runUntilFetched(AttachmentLab fixture, List<AttachmentLab.Watched> fetches) {
        runUntil(fixture.lab, () -> fetches.stream().allMatch(fetch -> fetch.completed != null));
    }

    private static void runUntil(Lab lab, BooleanSupplier isDone) {
        for (int second = 0; !isDone.getAsBoolean(); second++) {
            assertThat(second).as("simulated seconds until done").isLessThan(300);
            lab.run(1_000);
        }
    }

    private static void assertNobodyWasAccused(Lab lab) {
        assertThat(lab.sent.stream().flatMap(sent -> sent.messages().stream()))
                .isNotEmpty()
                .noneMatch(message -> message instanceof Message.Fault fault && fault.code() == FaultCode.PROTOCOL);
    }

    private static RemoteQueries remoteQueries(SimulatedPeer peer) {
        return Lab.process(peer).database().remoteQueries();
    }
}
