package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.hidden.MergeMarks;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.scenario.Bias;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bob's tablet breaks during a flight, and Ann's has the only copy of his sales. */
class CustodyTest {
    private static final Permissions CREW = Shops.of("f1");
    private static final Permissions OTHER_CREW = Shops.of("f2");
    private static final String GIVE_UP = "DELETE FROM system:undelivered WHERE user_id = 'a'";

    private Lab lab;
    private BlobDeliveryTest.Fixture fixture;
    private SimulatedPeer server;
    private SimulatedPeer ann;
    private SimulatedPeer bob;

    CustodyTest() {
        SessionFixture.silenceLogs();
        board(new Lab());
    }

    private void board(Lab links) {
        lab = links;
        fixture = new BlobDeliveryTest.Fixture(lab);
        server = fixture.server;
        ann = fixture.device(CREW);
        bob = fixture.device(CREW);
        lab.subscribe(ann, ALL_PHOTOS);
    }

    private static List<String> sales(int count) {
        return IntStream.range(0, count).mapToObj(i -> "f1/" + (1_000 + i)).toList();
    }

    private void sell(List<String> ids, int characters) {
        lab.write(bob, t -> ids.forEach(id -> Lab.insert(t, PHOTOS, id, "text", "x".repeat(characters))));
        fixture.connect(bob, ann);
        fixture.runUntil(() -> Lab.knows(ann, PHOTOS, ids.getLast()), 600_000);
    }

    /** A permit would let the next user deliver the sales at once, as in {@link SharedTabletTest}. */
    private void dropPermits() {
        ann.die(/* isPowerCut= */ false);
        ann.capabilities = OptionalCapabilities.WITHOUT_PERMITS;
        fixture.start(ann);
        lab.subscribe(ann, ALL_PHOTOS);
    }

    private void sellAndBreak(List<String> ids) {
        sell(ids, 100);
        bob.die(/* isPowerCut= */ true);
    }

    private void evict(List<String> ids) {
        lab.unsubscribe(ann, ALL_PHOTOS);
        lab.write(ann, t -> ids.forEach(id -> Lab.evict(t, PHOTOS, id)));
    }

    private void logIn(String user, Permissions permissions) {
        fixture.logIn(ann, user, permissions);
        lab.run(3_000);
    }

    private void land() {
        fixture.connect(ann, server);
        lab.run(5_000);
    }

    private Database database() {
        return Lab.process(ann).database();
    }

    private List<String> carried() {
        return database().sync().status().undeliveredWork().stream()
                .filter(Undelivered::isCarried)
                .map(work -> ((Value.Text) work.document().id().value()).value())
                .toList();
    }

    private List<Value.Struct> overflows() {
        return database().losses().rows().stream()
                .filter(row -> row.get("reason").equals(Value.of(Loss.CARRIED_OVERFLOW)))
                .toList();
    }

    private void assertDelivered(List<String> ids) {
        assertThat(ids).allMatch(id -> Lab.knows(server, PHOTOS, id));
        assertThat(carried()).isEmpty();
    }

    @AfterEach
    void the_store_is_sound() {
        try (Published now = database().published()) {
            assertThat(Check.run(now.image().snapshot())).isEmpty();
        }
    }

    // ---- the ways in which a document leaves the screen

    @Test
    void the_simulator_detects_a_device_that_does_not_carry() {
        Ablation rule = Rule.NO_CUSTODY.ablation();
        assertThat(SimulationRun.run(Bias.plan(0, 0, rule, rule)).violation())
                .asString()
                .contains("I15", "no server has had");
    }

    @Test
    void evicted_sales_arrive_after_a_power_cut() {
        sellAndBreak(sales(3));
        evict(sales(3));
        ann.die(/* isPowerCut= */ true);
        fixture.start(ann);
        assertThat(carried()).isEqualTo(sales(3));

        land();

        assertDelivered(sales(3));
    }

    @Test
    void without_permits_sales_that_another_crew_may_not_send_wait_for_any_login_that_may() {
        dropPermits();
        sellAndBreak(sales(3));
        logIn("cat", OTHER_CREW);
        land();
        assertThat(carried()).isEqualTo(sales(3));
        assertThat(Lab.knows(ann, PHOTOS, "f1/1000")).isFalse();
        assertThat(database().sync().status().isDelivered(Lab.head(ann))).isTrue();

        logIn("dan", CREW);

        assertDelivered(sales(3));
    }

    @Test
    void sales_arrive_over_a_breaking_link_after_the_right_to_read_them_has_ended() {
        board(Lab.slow(3_000));
        sellAndBreak(sales(60));
        fixture.connect(ann, server);
        logIn("a", SimulatedAuthority.permit(PHOTOS, Shops.rule("f2"), Shops.rule("f1")));
        for (int breaks = 0; breaks < 3; breaks++) {
            fixture.breakLinks(ann);
            lab.run(2_500);
        }
        lab.run(60_000);
        assertDelivered(sales(60));
    }

    @Test
    void an_acknowledgement_releases_nothing_that_the_login_has_withheld() {
        dropPermits();
        sellAndBreak(sales(1));
        logIn("cat", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        land();
        logIn("dan", OTHER_CREW);
        assertThat(carried()).isEqualTo(sales(1));

        logIn("a", CREW);

        assertDelivered(sales(1));
    }

    @Test
    void a_fetched_photo_arrives_with_its_sale() {
        Blob photo = fixture.photos.share(bob, "f1/p", AttachmentLab.bytes(5_000));
        sell(sales(1), 1);
        fixture.photos.fetch(ann, photo);
        lab.run(2_000);
        database().attachments().unpin(photo.id());
        bob.die(/* isPowerCut= */ true);
        evict(List.of("f1/p"));
        lab.run(30 * 60_000);

        land();

        fixture.awaitDelivery(ann, photo);
    }

    @Test
    void a_carried_sale_keeps_no_photo_that_was_not_fetched() {
        Blob photo = fixture.photos.share(bob, "f1/p", AttachmentLab.bytes(5_000));
        sell(sales(1), 1);
        evict(List.of("f1/p"));
        lab.run(60_000);
        assertThat(carried()).containsExactly("f1/p");
        assertThat(AttachmentLab.read(ann, photo.id())).isNull();
        bob.die(/* isPowerCut= */ true);

        land();

        assertDelivered(List.of("f1/p"));
        assertThat(database().sync().status().undeliveredWork()).isEmpty();
        assertThat(database().losses().rows()).isEmpty();
    }

    @Test
    void a_sale_rewritten_after_its_eviction_arrives_with_both_changes() {
        sellAndBreak(sales(1));
        lab.write(ann, t -> {
            Lab.evict(t, PHOTOS, "f1/1000");
            Lab.insert(t, PHOTOS, "f1/1000", "note", "of ann");
            Lab.evict(t, PHOTOS, "f1/1000");
        });
        land();
        assertThat(Lab.field(server, PHOTOS, "f1/1000", "note")).isEqualTo("of ann");
        assertThat(Shops.text(server, "f1/1000")).startsWith("x");
    }

    @ParameterizedTest
    @CsvSource({
        "a, SET bob = 2, false, 2",
        "cat, SET bob = 2, false, 2",
        "a, SET bob = 2, true, 2",
        "cat, SET bob = 2, true, 2",
        "a, UNSET bob, false, nothing",
        "cat, UNSET bob, true, nothing"
    })
    void a_later_change_of_bob_outlasts_the_confirmation_of_anns_own(
            String nextUser, String change, boolean hasReturned, String expected) {
        lab.subscribe(bob, ALL_PHOTOS);
        lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/stock", "ann", 1, "bob", 1));
        fixture.connect(bob, ann);
        fixture.connect(bob, server);
        lab.run(3_000);
        fixture.disconnect(bob, server);
        if (hasReturned) {
            evict(List.of("f1/stock"));
        }
        lab.write(bob, t -> TransactionModel.execute(t, "UPDATE photos " + change));
        if (hasReturned) {
            lab.subscribe(ann, ALL_PHOTOS);
        }
        lab.run(3_000);
        bob.die(/* isPowerCut= */ true);
        logIn(nextUser, OTHER_CREW);
        land();
        assertThat(database().sync().status().undeliveredWork()).allMatch(Undelivered::isCarried);

        logIn("dan", CREW);

        assertThat(Lab.field(server, PHOTOS, "f1/stock", "bob")).isEqualTo(expected);
    }

    @Test
    void giving_up_a_document_without_own_work_spares_the_sale() {
        sellAndBreak(sales(1));
        lab.write(ann, t -> Lab.giveUp(t, PHOTOS, "f1/1000"));
        assertThat(carried()).isEqualTo(sales(1));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void a_sale_arrives_that_is_evicted_just_after_gaining_the_right_to_send_it(boolean isByLogin, boolean restarts) {
        dropPermits();
        logIn("cat", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        sellAndBreak(sales(1));
        land();
        lab.run(SyncThreshold.PEER_STATE_SAVE_MS.value());
        fixture.disconnect(ann, server);
        logIn("cat", CREW);
        if (restarts) {
            ann.die(/* isPowerCut= */ true);
            fixture.start(ann);
            lab.subscribe(ann, ALL_PHOTOS);
        }
        if (isByLogin) {
            logIn("dan", OTHER_CREW);
        } else {
            evict(sales(1));
        }
        assertThat(carried()).isEqualTo(sales(1));

        logIn("cat", CREW);
        land();

        assertDelivered(sales(1));
    }

    // ---- giving up work that is merged with a sale

    private void execute(String statement) {
        lab.write(ann, t -> TransactionModel.execute(t, statement));
    }

    private Decided giveUpAll() {
        List<Decided> outcome = lab.begin(ann, t -> TransactionModel.execute(t, GIVE_UP));
        lab.run(100);
        return outcome.getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "UPDATE photos SET note = 1, false",
        "UPDATE photos SET note = 1, true",
        "DELETE FROM photos WHERE true, false"
    })
    void work_is_not_given_up_together_with_an_undelivered_sale(String work, boolean isEvicted) {
        land();
        fixture.disconnect(ann, server);
        lab.run(1_000);
        sellAndBreak(sales(1));
        execute(work);
        if (isEvicted) {
            evict(sales(1));
        }

        assertThat(giveUpAll())
                .isInstanceOfSatisfying(
                        Decided.Failed.class,
                        failed -> assertThat(failed.cause()).hasMessageContainingAll("f1/1000", "#discard_carried"));

        land();
        assertDelivered(sales(1));
    }

    @ParameterizedTest
    @CsvSource({"UPDATE photos SET note = 1, a", "DELETE FROM photos WHERE true, a", "UPDATE photos SET note = 1, dan"})
    void work_is_not_given_up_together_with_a_withheld_sale(String work, String lastUser) {
        dropPermits();
        logIn("a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        sellAndBreak(sales(1));
        land();
        fixture.disconnect(ann, server);
        lab.run(1_000);
        execute(work);
        if (!lastUser.equals("a")) {
            logIn(lastUser, CREW);
            land();
        }

        assertGivingUpFails();
    }

    private void assertGivingUpFails() {
        assertThat(giveUpAll())
                .isInstanceOfSatisfying(
                        Decided.Failed.class,
                        failed -> assertThat(failed.cause()).hasMessageContaining("#discard_carried"));
    }

    /** Both tablets have a delivered sale. Bob changes it, and meets Ann only after her last contact with the server. */
    private void bobChangesADeliveredSale(String change) {
        lab.subscribe(bob, ALL_PHOTOS);
        sell(sales(1), 1);
        land();
        fixture.disconnect(bob, ann);
        lab.write(bob, t -> TransactionModel.execute(t, change));
        lab.run(5_000);
        lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/own"));
        lab.run(SyncThreshold.PEER_STATE_SAVE_MS.value());
        fixture.disconnect(ann, server);
    }

    private void bobConnectsToAnnAndBreaks() {
        fixture.connect(bob, ann);
        lab.run(3_000);
        bob.die(/* isPowerCut= */ true);
    }

    @ParameterizedTest
    @CsvSource({
        "UPDATE photos SET text = 1, UPDATE photos SET text = 2, nothing",
        "UPDATE photos SET text = 1, DELETE FROM photos WHERE true, restart",
        "UPDATE photos SET text = 1, UPDATE photos SET text = 2, evict",
        "UPDATE photos UNSET text, UPDATE photos SET text = 2, login"
    })
    void work_is_not_given_up_together_with_an_older_change_that_it_has_overwritten(
            String change, String work, String next) {
        bobChangesADeliveredSale(change);
        bobConnectsToAnnAndBreaks();
        execute(work + (work.contains("WHERE") ? " AND" : " WHERE") + " _id = 'f1/1000'");
        switch (next) {
            case "evict" -> evict(sales(1));
            case "login" -> logIn("cat", OTHER_CREW);
            case "restart" -> {
                ann.die(/* isPowerCut= */ true);
                fixture.start(ann);
            }
            default -> {}
        }
        assertGivingUpFails();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void work_is_not_given_up_together_with_an_older_deletion_that_arrives_after_it(boolean isHidden) {
        bobChangesADeliveredSale("DELETE FROM photos WHERE true");
        execute("UPDATE photos SET note = 1 WHERE _id = 'f1/1000'");
        bobConnectsToAnnAndBreaks();
        if (isHidden) {
            logIn("cat", OTHER_CREW);
        }
        assertGivingUpFails();
    }

    @Test
    void later_work_is_given_up_once_the_server_has_the_overwritten_change() {
        bobChangesADeliveredSale("UPDATE photos SET text = 1");
        bobConnectsToAnnAndBreaks();
        execute("UPDATE photos SET text = 2");
        land();
        fixture.disconnect(ann, server);
        execute("UPDATE photos SET text = 3");
        assertThat(giveUpAll()).isInstanceOf(Decided.Committed.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_mark_of_a_merge_leaves_with_its_document(boolean isEvictedFirst) {
        sellAndBreak(sales(1));
        execute("UPDATE photos SET text = 2");
        if (isEvictedFirst) {
            evict(sales(1));
        }
        assertThat(markedCommit()).isPositive();
        land();
        if (!isEvictedFirst) {
            evict(sales(1));
        }
        assertThat(markedCommit()).isZero();
    }

    private long markedCommit() {
        try (Published now = database().published()) {
            return MergeMarks.commitOf(now.image(), new DocumentKey(PHOTOS, DocumentId.of(Value.of("f1/1000"))));
        }
    }

    @Test
    void work_is_not_given_up_together_with_a_sale_that_an_earlier_users_rights_have_withheld() {
        dropPermits();
        logIn("cat", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        sellAndBreak(sales(1));
        land();
        fixture.disconnect(ann, server);
        logIn("a", CREW);
        execute("UPDATE photos SET note = 1");
        logIn("dan", OTHER_CREW);
        assertGivingUpFails();
    }

    @ParameterizedTest
    @CsvSource({
        "UPDATE photos SET text = 2, true",
        "DELETE FROM photos WHERE true, true",
        "UPDATE photos SET text = 2, false"
    })
    void a_forbidden_edit_of_a_servers_document_is_given_up_among_busy_neighbours(String work, boolean isRefused) {
        logIn("a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        lab.write(server, t -> Lab.insert(t, PHOTOS, "f1/menu", "text", 0));
        lab.write(server, t -> Lab.set(t, PHOTOS, "f1/menu", "text", 1));
        land();
        if (!isRefused) {
            fixture.disconnect(ann, server);
        }
        execute(work);
        lab.run(3_000);
        sell(sales(1), 1);

        assertThat(giveUpAll()).isInstanceOf(Decided.Committed.class);
        assertThat(database().sync().status().undeliveredWork()).isEmpty();
    }

    @Test
    void a_user_of_another_crew_gives_up_earlier_work_on_a_delivered_sale() {
        dropPermits();
        sellAndBreak(sales(1));
        land();
        fixture.disconnect(ann, server);
        lab.run(1_000);
        execute("UPDATE photos SET note = 1");
        logIn("cat", OTHER_CREW);
        land();
        assertThat(giveUpAll()).isInstanceOf(Decided.Committed.class);
    }

    @Test
    void work_that_the_server_has_refused_is_given_up_with_a_sale() {
        dropPermits();
        logIn("a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        sellAndBreak(sales(1));
        execute("UPDATE photos SET note = 1");
        land();
        assertThat(giveUpAll()).isInstanceOf(Decided.Committed.class);
    }

    @Test
    void work_on_a_delivered_sale_is_given_up_after_the_right_to_write_it_has_ended() {
        sellAndBreak(sales(1));
        land();
        fixture.disconnect(ann, server);
        execute("UPDATE photos SET note = 1");
        logIn("a", OTHER_CREW);
        land();
        assertThat(giveUpAll()).isInstanceOf(Decided.Committed.class);
    }

    @Test
    void a_directive_gives_up_the_merged_sale_too() {
        sellAndBreak(sales(1));
        execute("UPDATE photos SET note = 1");
        execute("/*+ {\"#discard_carried\": true} */ " + GIVE_UP);
        assertThat(database().sync().status().undeliveredWork()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE photos SET text = 1", "DELETE FROM photos WHERE true"})
    void work_on_a_delivered_sale_is_given_up_offline(String work) {
        sellAndBreak(sales(1));
        land();
        lab.run(SyncThreshold.PEER_STATE_SAVE_MS.value());
        fixture.disconnect(ann, server);
        ann.die(/* isPowerCut= */ false);
        fixture.start(ann);
        execute(work);
        assertThat(giveUpAll()).isInstanceOf(Decided.Committed.class);
        assertThat(database().sync().status().undeliveredWork()).isEmpty();
    }

    @Test
    void a_tablet_that_has_had_no_server_gives_its_first_one_what_it_has_evicted_lately() {
        ann = lab.peer(false);
        fixture.logIn(ann, "a", CREW);
        lab.start(ann, List.of(), ALL_PHOTOS);
        sellAndBreak(sales(2));
        evict(List.of("f1/1000"));
        lab.run(50 * 3_600_000L);
        lab.write(ann, t -> Lab.evict(t, PHOTOS, "f1/1001"));
        assertThat(database().sync().status().undeliveredWork()).isEmpty();

        land();

        assertDelivered(List.of("f1/1001"));
        assertThat(Lab.knows(server, PHOTOS, "f1/1000")).isFalse();
        assertThat(database().losses().rows()).isEmpty();
    }

    // ---- what needs no custody

    @Test
    void a_connected_tablet_carries_nothing() {
        land();
        sell(sales(2), 100);
        lab.run(3_000);
        evict(List.of("f1/1000"));
        logIn("cat", OTHER_CREW);
        assertDelivered(sales(2));
    }

    @Test
    void a_delivered_sale_is_not_carried_after_a_restart() {
        sellAndBreak(sales(1));
        land();
        lab.run(SyncThreshold.PEER_STATE_SAVE_MS.value());
        fixture.disconnect(ann, server);
        ann.die(/* isPowerCut= */ false);
        fixture.start(ann);
        lab.write(ann, t -> Lab.evict(t, PHOTOS, "f1/1000"));
        assertDelivered(sales(1));
    }

    @Test
    void a_sale_that_a_neighbour_brings_back_needs_no_copy() {
        sell(sales(1), 100);
        lab.write(ann, t -> Lab.evict(t, PHOTOS, "f1/1000"));
        lab.run(5_000);
        assertThat(Lab.knows(ann, PHOTOS, "f1/1000")).isTrue();
        assertThat(carried()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_server_that_has_had_the_sales_is_sent_only_digests(boolean hasErasedThem) {
        sell(sales(20), 5_000);
        evict(sales(20));
        fixture.connect(bob, server);
        lab.run(3_000);
        bob.die(/* isPowerCut= */ true);
        if (hasErasedThem) {
            lab.write(server, t -> sales(20).forEach(id -> Lab.evict(t, PHOTOS, id)));
        }

        assertThat(lab.bytesWhile(this::land)).isLessThan(5_000);

        assertThat(carried()).isEmpty();
        assertThat(sales(20)).allMatch(id -> Lab.knows(server, PHOTOS, id) != hasErasedThem);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_an_older_server_must_drop_its_token_to_check_the_sales_against_its_evictions(boolean isOlder) {
        ann.die(/* isPowerCut= */ false);
        ann.capabilities = isOlder ? OptionalCapabilities.WITHOUT_HELD_BY_QUERY : OptionalCapabilities.ALL;
        fixture.start(ann);
        lab.subscribe(ann, ALL_PHOTOS);
        lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/own"));
        land();
        fixture.disconnect(ann, server);
        sellAndBreak(sales(1));
        evict(sales(1));
        lab.sent.clear();

        land();

        assertThat(lab.labels().stream().anyMatch(label -> label.startsWith("RESET")))
                .isEqualTo(isOlder);
        assertDelivered(sales(1));
    }

    @Test
    void a_neighbour_is_offered_the_sales_only_once() {
        sellAndBreak(sales(100));
        evict(sales(100));
        SimulatedPeer purser = fixture.device(CREW);
        lab.subscribe(purser, ALL_PHOTOS);
        fixture.connect(ann, purser);
        lab.run(70_000);
        assertThat(sales(100)).allMatch(id -> Lab.knows(purser, PHOTOS, id));
        fixture.disconnect(ann, purser);
        lab.run(1_000);
        lab.sent.clear();

        fixture.connect(ann, purser);
        lab.run(5_000);

        assertThat(lab.labels()).doesNotContain("CHUNK");
        assertThat(carried()).hasSize(100);
    }

    // ---- bounds

    @Test
    void own_work_does_not_wait_for_all_carried_sales() {
        sell(sales(100), 10_000);
        bob.die(/* isPowerCut= */ true);
        evict(sales(100));
        lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/own"));
        lab.commits.clear();

        land();

        assertThat(lab.commits.stream()
                        .filter(commit -> commit.startsWith(server.address()))
                        .findFirst()
                        .orElseThrow())
                .contains("f1/own")
                .doesNotContain("f1/1099");
        assertDelivered(sales(100));
    }

    @Test
    void carried_sales_do_not_count_towards_the_limit_of_own_work() {
        SessionFixture.set(ann, "evict_unsynced_documents_max", Value.of(1));
        sellAndBreak(sales(3));
        evict(sales(3));
        lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/own"));
        lab.write(ann, t -> Lab.evict(t, PHOTOS, "f1/own"));
        assertThat(database().sync().status().undeliveredWork())
                .map(Undelivered::isCarried)
                .containsExactly(false, true, true, true);
    }

    @Test
    void the_oldest_sales_beyond_the_bound_are_dropped() {
        try (Tuning.Scope scope =
                Tuning.inForce().with(StoreThreshold.CARRIED_BYTES, 3_500).install()) {
            lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/own"));
            sell(sales(4), 1_000);
            evict(List.of("f1/own"));
            for (String id : sales(4).reversed()) {
                lab.write(ann, t -> Lab.evict(t, PHOTOS, id));
            }
            lab.run(1_000);

            assertThat(carried()).isEqualTo(sales(2));
            assertThat(overflows()).singleElement().satisfies(row -> {
                assertThat(row.get("document_id")).isEqualTo(Value.of("f1/1003"));
                assertThat(row.get("detail").toString()).contains("the 2 oldest", PHOTOS);
            });
            land();
            assertDelivered(List.of("f1/own", "f1/1000", "f1/1001"));
        }
    }

    @Test
    void a_sale_that_no_server_confirms_in_time_is_dropped() {
        sellAndBreak(sales(1));
        evict(sales(1));
        for (long awayMs : List.of(StoreThreshold.CARRIED_MS.value() - 3_600_000, 3_600_000L)) {
            assertThat(carried()).hasSize(1);
            ann.die(/* isPowerCut= */ false);
            ann.jumpClock(awayMs);
            fixture.start(ann);
            lab.run(120_000);
        }
        assertThat(carried()).isEmpty();
        assertThat(overflows()).hasSize(1);
    }

    // ---- a server that is restored after a change of user

    /** Ann's sale is delivered, her permit expires, Cat logs in, and the server loses the sale. */
    @ParameterizedTest
    @CsvSource({"true, 0", "true, 5000", "false, 0", "false, 5000"})
    void a_former_users_sale_returns_although_the_next_user_evicts_it(boolean isNoticed, long delayMs) {
        land();
        PowerCutStorage backup = server.disk().copy(1);
        lab.write(ann, t -> Lab.insert(t, PHOTOS, "f1/own", "text", "of ann"));
        lab.run(1_000);
        lab.write(server, t -> Lab.set(t, PHOTOS, "f1/own", "note", "checked"));
        lab.run(1_000);
        fixture.disconnect(ann, server);
        long nowMs = Lab.process(ann).wallMs();
        ann.logIn(new Grant("a", CREW, Value.Struct.EMPTY, false, nowMs, nowMs + 1_000));
        lab.run(2_000);
        logIn("cat", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        server.die(/* isPowerCut= */ false);
        server.restore(backup, isNoticed);
        fixture.startServer(server, true);
        lab.sent.clear();
        fixture.connect(ann, server);
        fixture.runUntil(() -> lab.labels().contains("REFUSED"), 10_000);
        lab.run(delayMs);

        logIn("cat", OTHER_CREW);
        logIn("a", CREW);
        lab.run(5_000);

        assertThat(Shops.text(server, "f1/own")).isEqualTo("of ann");
    }
}
