package io.ibid.simulation;

import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.env.PeerKey;
import io.ibid.core.refusal.RefusalReview;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server lists the work that it refuses, up to a quota, until an operator accepts or dismisses it. */
class RefusedWorkTest {
    private static final long DAY_MS = 86_400_000;
    private static final ThresholdCoverage COVERAGE = new ThresholdCoverage();

    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    @AfterEach
    void the_servers_store_is_sound() {
        try (Published now = database(server).published()) {
            assertThat(Check.run(now.image().snapshot())).isEmpty();
        }
    }

    @Test
    void a_refused_edit_is_shown_beside_the_stored_document() {
        annChangesBobsOrder();
        assertThat(rows()).singleElement().satisfies(row -> {
            assertThat(row.get("user_id")).isEqualTo(Value.of("ann"));
            assertThat(((Value.Struct) row.get("stored")).get("total")).isEqualTo(Value.of(6_000));
            assertThat(((Value.Struct) row.get("accepted")).get("total")).isEqualTo(Value.of(2));
        });
        crew.assertIdle();
    }

    @Test
    void accepting_refused_work_delivers_it() {
        SimulatedPeer ann = annChangesBobsOrder();
        assertThat(accept(onlyId())).isEqualTo(RefusalReview.Outcome.DONE);
        assertThat(total(server, "bob/1")).isEqualTo("2");
        assertThat(rows()).isEmpty();
        assertThat(undelivered(ann)).isEmpty();
    }

    @Test
    void a_newer_version_voids_the_id_of_the_listed_one() {
        SimulatedPeer ann = annChangesBobsOrder();
        String seen = onlyId();
        crew.sell(ann, "bob/1", 3);
        assertThat(accept(seen)).isEqualTo(RefusalReview.Outcome.NOT_LISTED);
        accept(onlyId());
        assertThat(total(server, "bob/1")).isEqualTo("3");
    }

    @Test
    void a_refused_deletion_can_be_accepted() {
        crew.sell(server, "bob/1", 6_000);
        SimulatedPeer ann = crew.tablet("ann", server);
        lab.run(2_000);
        lab.write(ann, t -> Lab.delete(t, ORDERS, "bob/1"));
        lab.run(2_000);
        assertThat(rows().getFirst().get("kind")).isEqualTo(Value.of("deletion"));
        accept(onlyId());
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void a_retry_does_not_list_dismissed_work_again() {
        SimulatedPeer ann = annChangesBobsOrder();
        dismiss(onlyId());
        lab.write(server, t -> Lab.set(t, ORDERS, "bob/1", "paid", 1));
        lab.run(2_000);
        reconnect(ann);
        assertThat(rows()).isEmpty();
        assertThat(undelivered(ann)).containsExactly("bob/1");
    }

    @Test
    void hidden_work_is_requested_whole_once() {
        SimulatedPeer ann = hideWork("ann");
        assertThat(listed()).containsExactly("ann/1");
        reconnect(ann);
        assertThat(lab.labels()).filteredOn("NEED"::equals).hasSize(1);
    }

    @Test
    void a_former_users_work_is_never_listed_under_the_next_user() {
        hideWork("cat");
        assertThat(rows()).noneMatch(row -> row.get("user_id").equals(Value.of("cat")));
    }

    @Test
    void accepted_hidden_work_leaves_the_device_within_the_session() {
        SimulatedPeer tablet = hideWork("ann");
        accept(onlyId());
        lab.run(120_000);
        assertThat(total(server, "ann/1")).isEqualTo("6000");
        assertThat(undelivered(tablet)).isEmpty();
    }

    @Test
    void a_signed_version_is_listed_under_its_signer() {
        SimulatedPeer ann = crew.tablet("ann");
        SimulatedPeer bob = crew.tablet(crew.grant("bob", CrewLab.rightsOf("bob"), 10_000), ann);
        crew.sell(bob, "bob/1", 6_000);
        bob.die(true);
        lab.run(20_000);
        crew.connect(ann, server);
        assertThat(rows()).singleElement().satisfies(row -> {
            assertThat(row.get("user_id")).isEqualTo(Value.of("bob"));
            assertThat(row.get("delivered_by")).isEqualTo(Value.of(ann.peerKey().toString()));
        });
        accept(onlyId());
        assertThat(total(server, "bob/1")).isEqualTo("6000");
    }

    @Test
    void a_row_ends_when_its_author_gets_the_right() {
        SimulatedPeer ann = annChangesBobsOrder();
        ann.logIn(crew.grant("ann", CrewLab.rightsOf(CrewLab.PURSER), DAY_MS));
        lab.run(10_000);
        assertThat(total(server, "bob/1")).isEqualTo("2");
        assertThat(rows()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasing_the_document_erases_its_refused_work_for_good(boolean evicts) {
        SimulatedPeer ann = annChangesBobsOrder();
        String id = onlyId();
        crew.disconnect(ann, server);
        lab.write(server, t -> {
            if (evicts) {
                Lab.evict(t, ORDERS, "bob/1");
            } else {
                Lab.delete(t, ORDERS, "bob/1");
            }
        });
        lab.run(1_000);
        assertThat(isKept(id)).isFalse();
        crew.connect(ann, server);
        assertThat(rows()).isEmpty();
    }

    @Test
    void a_late_edit_of_a_deleted_document_lists_no_deleted_value() {
        lab.write(server, t -> Lab.insert(t, ORDERS, "bob/1", "card", "4111"));
        SimulatedPeer ann = crew.tablet("ann", server);
        lab.run(2_000);
        crew.disconnect(ann, server);
        crew.sell(ann, "bob/1", 2);
        lab.write(server, t -> Lab.delete(t, ORDERS, "bob/1"));
        crew.connect(ann, server);
        Document kept = new Document();
        try (Published now = database(server).published()) {
            kept.merge(RefusedTable.delta(now.image().snapshot(), onlyId()), 1);
        }
        assertThat(Json.write(Record.of(CrewLab.order("bob/1"), kept).row().document()))
                .contains("total")
                .doesNotContain("4111");
    }

    @Test
    void a_late_edit_of_an_evicted_document_is_unmergeable() {
        annEditsLate(() -> lab.write(server, t -> Lab.evict(t, ORDERS, "bob/1")));
        assertThat(keptValues()).doesNotContain("4111");
        assertThat(accept(onlyId())).isEqualTo(RefusalReview.Outcome.UNMERGEABLE);
    }

    @Test
    void a_late_edit_of_a_reinserted_document_lists_no_deleted_value() {
        annEditsLate(() -> {
            lab.write(server, t -> Lab.delete(t, ORDERS, "bob/1"));
            lab.write(server, t -> Lab.insert(t, ORDERS, "bob/1", "paid", 1));
        });
        assertThat(keptValues()).contains("total").doesNotContain("4111");
    }

    @Test
    void a_late_edit_lists_no_deleted_value_after_the_tombstone_is_purged() {
        annEditsLate(() -> {
            lab.write(server, t -> Lab.delete(t, ORDERS, "bob/1"));
            for (int day = 0; day < 33; day++) {
                crew.sell(server, "today", day);
                lab.run(DAY_MS);
            }
            try (Published now = database(server).published()) {
                assertThat(now.record(CrewLab.order("bob/1"))).isNull();
            }
        });
        assertThat(keptValues()).contains("total").doesNotContain("4111");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_erasure_between_a_refusal_and_its_listing_leaves_no_value(boolean evicts) {
        annEditsLate(() -> beforeListing(() -> lab.begin(server, t -> {
            if (evicts) {
                Lab.evict(t, ORDERS, "bob/1");
            } else {
                Lab.delete(t, ORDERS, "bob/1");
            }
        })));
        assertThat(Lab.field(server, ORDERS, "bob/1", "card")).isEqualTo("nothing");
        assertThat(keptValues()).isNotEmpty().doesNotContain("4111");
    }

    /** Lets the next sessions run the task between the review of a refused version and the write that lists it. */
    private void beforeListing(Runnable task) {
        RefusalKeeper keeper = database(server).sync().access().refusalKeeper();
        database(server).sync().access().setRefusalKeeper(new RefusalKeeper() {
            @Override
            public Collector collectFrom(PeerKey device, String userId) {
                Collector collector = keeper.collectFrom(device, userId);
                return new Collector() {
                    private boolean hasRefused;

                    @Override
                    public Proposal review(Head head, IncomingUnit unit, Refusals refusals, Proposal proposal) {
                        hasRefused = refusals.documents().containsKey(CrewLab.order("bob/1"));
                        return collector.review(head, unit, refusals, proposal);
                    }

                    @Override
                    public void onRequested(DocumentKey document) {
                        collector.onRequested(document);
                    }

                    @Override
                    public boolean wasRequested(DocumentKey document) {
                        return collector.wasRequested(document);
                    }

                    @Override
                    public void onApplied() {
                        if (hasRefused) {
                            task.run();
                        }
                        collector.onApplied();
                    }
                };
            }
        });
    }

    /** Ann edits Bob's order offline, and connects after the erasure. */
    private void annEditsLate(Runnable erasure) {
        lab.write(server, t -> Lab.insert(t, ORDERS, "bob/1", "card", "4111"));
        SimulatedPeer ann = crew.tablet("ann", server);
        lab.run(2_000);
        crew.disconnect(ann, server);
        editAndHide(ann, "bob/1");
        erasure.run();
        ann.logIn(crew.grant("ann", CrewLab.rightsOf("ann"), DAY_MS));
        crew.connect(ann, server);
    }

    /** A hidden edit reaches the server with all fields of its document. */
    private void editAndHide(SimulatedPeer tablet, String id) {
        lab.write(tablet, t -> {
            Lab.insert(t, ORDERS, id, "total", 2);
            Lab.evict(t, ORDERS, id);
        });
    }

    /** Returns the stored bytes of all listed versions, as text. */
    private String keptValues() {
        StringBuilder kept = new StringBuilder();
        try (Published now = database(server).published()) {
            for (Value.Struct row : rows()) {
                String id = ((Value.Text) row.get("_id")).value();
                byte[] delta = DeltaCodec.encode(RefusedTable.delta(now.image().snapshot(), id));
                kept.append(new String(delta, StandardCharsets.ISO_8859_1));
            }
        }
        return kept.toString();
    }

    @Test
    void the_list_is_persisted_outside_the_local_state() {
        long before = localStateBytes();
        annChangesBobsOrder();
        assertThat(localStateBytes()).isEqualTo(before);
        server.die(true);
        lab.start(server, List.of());
        assertThat(listed()).containsExactly("bob/1");
    }

    @Test
    void both_sides_of_every_threshold_give_the_right_result() {
        Tuning tuning = Tuning.production()
                .with(StoreThreshold.REFUSED_USER_BYTES, 2_048)
                .with(StoreThreshold.REFUSED_BYTES, 3_072)
                .with(StoreThreshold.REFUSED_CONCURRENT_VERSIONS, 1)
                .with(StoreThreshold.REFUSED_MS, DAY_MS)
                .with(StoreThreshold.REFUSED_REMEMBERED_MS, 3 * DAY_MS);
        try (Tuning.Scope scope = tuning.recordingTo(COVERAGE).install()) {
            SimulatedPeer ann = crew.tablet("ann", server);
            crew.sell(ann, "bob/1", 1);
            lab.write(ann, t -> Lab.giveUp(t, ORDERS, "bob/1"));
            List.of("bob/1", "bob/2", "bob/3").forEach(id -> crew.sell(ann, id, 2));
            SimulatedPeer cat = crew.tablet("cat", server);
            List.of("bob/4", "bob/5").forEach(id -> crew.sell(cat, id, 1));
            assertThat(listed()).containsExactly("bob/1", "bob/2", "bob/4");

            String oldest = rows().getFirst().get("_id") instanceof Value.Text(String id) ? id : "";
            ann.die(true);
            cat.die(true);
            lab.run(5 * DAY_MS / 2);
            assertThat(rows()).isEmpty();
            assertThat(isKept(oldest)).isFalse();
            lab.run(2 * DAY_MS);
            try (Published now = database(server).published()) {
                assertThat(RefusedTable.isEmpty(now.image().snapshot())).isTrue();
            }
        }
        assertThat(COVERAGE.gaps(ThresholdGroup.REFUSAL.members())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void all_work_refused_in_a_storm_can_be_accepted(int seed) {
        Random random = new Random(seed);
        List<String> users = List.of("ann", "bob", "cat");
        List<SimulatedPeer> tablets =
                users.stream().map(user -> crew.tablet(user, server)).toList();
        for (int step = 0; step < 60; step++) {
            int who = random.nextInt(users.size());
            SimulatedPeer tablet = tablets.get(who);
            String id = users.get(random.nextInt(users.size())) + "/" + random.nextInt(4);
            switch (random.nextInt(8)) {
                case 0 -> crew.restart(tablet, server);
                case 1 -> crew.disconnect(tablet, server);
                case 2 ->
                    lab.write(tablet, t -> {
                        Lab.insert(t, ORDERS, id, "by" + who, -1);
                        Lab.evict(t, ORDERS, id);
                    });
                case 3 -> {
                    server.die(true);
                    lab.start(server, List.of());
                }
                default -> lab.write(tablet, t -> Lab.insert(t, ORDERS, id, "by" + who, random.nextInt(100)));
            }
            lab.run(random.nextInt(300));
        }
        tablets.forEach(this::reconnect);
        for (int who = 0; who < users.size(); who++) {
            String user = users.get(who);
            assertThat(rows().stream()
                            .filter(row -> row.get("user_id").equals(Value.of(user)))
                            .map(row -> ((Value.Text) row.get("document_id")).value()))
                    .containsAll(undelivered(tablets.get(who)));
        }
        assertThat(rows()).isNotEmpty();
        while (!rows().isEmpty()) {
            assertThat(accept(((Value.Text) rows().getFirst().get("_id")).value()))
                    .isEqualTo(RefusalReview.Outcome.DONE);
        }
        tablets.forEach(this::reconnect);
        assertThat(tablets).allSatisfy(tablet -> assertThat(undelivered(tablet)).isEmpty());
    }

    private SimulatedPeer annChangesBobsOrder() {
        crew.sell(server, "bob/1", 6_000);
        SimulatedPeer ann = crew.tablet("ann", server);
        lab.run(2_000);
        crew.sell(ann, "bob/1", 2);
        return ann;
    }

    /** Ann sells offline. Then this user logs in without any right, and the tablet connects. */
    private SimulatedPeer hideWork(String nextUser) {
        SimulatedPeer tablet = lab.peer(false);
        tablet.logIn(crew.grant("ann", CrewLab.rightsOf("ann"), 10_000));
        lab.start(tablet, List.of(), CrewLab.QUERIES);
        database(tablet).sync().deliveries().expectServer();
        crew.sell(tablet, "ann/1", 6_000);
        lab.run(20_000);
        tablet.logIn(crew.grant(nextUser, Permissions.NONE, DAY_MS));
        lab.run(2_000);
        crew.connect(tablet, server);
        return tablet;
    }

    private void reconnect(SimulatedPeer tablet) {
        crew.restart(tablet, server);
        lab.run(10_000);
    }

    private RefusalReview.Outcome accept(String id) {
        RefusalReview review = new RefusalReview(id);
        database(server)
                .writer()
                .submit(review::accept, decided -> assertThat(decided.failure()).isNull());
        lab.run(3_000);
        return review.outcome();
    }

    private void dismiss(String id) {
        database(server)
                .writer()
                .submit(
                        new RefusalReview(id)::dismiss,
                        decided -> assertThat(decided.failure()).isNull());
        lab.run(1_000);
    }

    private List<Value.Struct> rows() {
        try (Published now = database(server).published()) {
            return List.copyOf(now.source(ReadSettings.SHOWN).system("refused"));
        }
    }

    private List<String> listed() {
        return rows().stream()
                .map(row -> ((Value.Text) row.get("document_id")).value())
                .toList();
    }

    private String onlyId() {
        assertThat(rows()).hasSize(1);
        return ((Value.Text) rows().getFirst().get("_id")).value();
    }

    private boolean isKept(String id) {
        try (Published now = database(server).published()) {
            return RefusedTable.delta(now.image().snapshot(), id) != null;
        }
    }

    private long localStateBytes() {
        try (Published now = database(server).published()) {
            return LocalStateTable.bytes(now.image().snapshot());
        }
    }

    private static List<String> undelivered(SimulatedPeer tablet) {
        return database(tablet).sync().status().undeliveredWork().stream()
                .map(work -> ((Value.Text) work.document().id().value()).value())
                .toList();
    }
}
