package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.Shops.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.Absences;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.status.CommitOutcomes.Outcome;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A till's writes stay until they are delivered or discarded, through rejections, narrower logins and changes of user.
 */
class UndeliveredWorkTest {
    private static final Permissions READ_ONLY = SimulatedAuthority.permit(PHOTOS, "true", "false");

    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private SimulatedPeer till;

    /** Ann's till has synced the document a/1, and is offline. */
    private void annIsOffline(Permissions permissions) {
        shops.put(server, "a/1", "original");
        till = lab.peer(false);
        till.logIn(grant("ann", permissions));
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(2_000);
        database().sync().stop();
    }

    private Grant grant(String user, Permissions permissions) {
        return new Grant(user, permissions, Value.Struct.EMPTY, false, shops.wallMs(), Grant.NEVER);
    }

    private Database database() {
        return Lab.process(till).database();
    }

    private void logInOffline(String user, Permissions permissions) {
        database().sync().stop();
        till.logIn(grant(user, permissions));
        lab.run(200);
    }

    private void sync() {
        database().sync().start();
        lab.run(3_000);
    }

    private void logIn(String user, Permissions permissions) {
        logInOffline(user, permissions);
        sync();
    }

    private long put(String id, String text) {
        shops.put(till, id, text);
        return Lab.head(till);
    }

    /** Returns whether the commit is synced, by the same rule as the SDK's wait. */
    private boolean isSynced(long commit) {
        return MeshOracle.acknowledged(Lab.process(till), server) >= commit
                && database().sync().status().isDelivered(commit);
    }

    private List<String> undelivered() {
        return database().sync().status().undeliveredWork().stream()
                .map(work -> String.join(
                        " ",
                        ((Value.Text) work.document().id().value()).value(),
                        work.kind().name().toLowerCase(Locale.ROOT),
                        work.isHidden() ? "hidden" : "visible",
                        work.reason(),
                        work.userId()))
                .toList();
    }

    private static DocumentId id(String id) {
        return DocumentId.of(Value.of(id));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "ben", "carl"})
    void after_a_salvage_has_lost_a_change_of_user_each_user_sees_only_own_work(String next) {
        annIsOffline(Permissions.ALL);
        List<SidePut> salvaged = List.of(
                new LoginTable.User(1, "ben", Permissions.ALL.toValue(), LoginTable.LOGGED_IN).put(),
                LoginTable.presentSince(put("a/ann", "draft")),
                LoginTable.putLostChange(1));
        put("a/ben", "draft");
        database().writer().submit(head -> head.localState(salvaged), decided -> {});
        lab.run(200);

        logInOffline(next, Shops.of("a"));

        assertThat(List.of("ann", "ben"))
                .allSatisfy(user ->
                        assertThat(text(till, "a/" + user).equals("draft")).isEqualTo(user.equals(next)));
        logIn("ann", Permissions.ALL);
        logIn("ben", Permissions.ALL);
        assertThat(List.of(text(server, "a/ann"), text(server, "a/ben"))).containsOnly("draft");
    }

    @ParameterizedTest
    @CsvSource({"ann, true", "ben, true", "ben, false"})
    void work_whose_user_a_salvage_has_lost_is_delivered_unseen(String next, boolean isKnown) {
        annIsOffline(Permissions.ALL);
        put("a/ann", "draft");
        LoginTable.User ann = new LoginTable.User(0, "ann", Permissions.ALL.toValue(), LoginTable.LOGGED_IN);
        List<SidePut> salvaged =
                List.of(isKnown ? ann.put() : ann.removal(), LoginTable.putUsersLostAt(put("b/ann", "draft")));
        database().writer().submit(head -> head.localState(salvaged), decided -> {});
        lab.run(200);

        logInOffline(next, Shops.of("a"));
        assertThat(undelivered())
                .containsExactly(
                        "a/ann change hidden otherUser <unknown user>", "b/ann change hidden otherUser <unknown user>");
        assertThat(Lab.knows(till, PHOTOS, "a/ann")).isFalse();

        sync();
        assertThat(List.of(text(server, "a/ann"), text(till, "a/ann"))).containsOnly("draft");
        assertThat(Lab.knows(server, PHOTOS, "b/ann")).isFalse();
        logIn("carl", Permissions.ALL);
        assertThat(text(server, "b/ann")).isEqualTo("draft");
        assertThat(undelivered()).isEmpty();
    }

    @Test
    void a_returning_user_sees_hidden_work_that_takes_several_steps_to_restore() {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS, 2)
                .install()) {
            annIsOffline(Permissions.ALL);
            List<String> ids = IntStream.range(0, 5)
                    .boxed()
                    .flatMap(i -> Stream.of("b/" + i, "c/" + i))
                    .toList();
            ids.forEach(id -> put(id, "ann's"));
            logInOffline("ben", Shops.of("a"));

            logInOffline("ann", Shops.of("c"));
            assertThat(ids)
                    .filteredOn(id -> text(till, id).equals("ann's"))
                    .containsExactly("c/0", "c/1", "c/2", "c/3", "c/4");
            logInOffline("ann", Permissions.ALL);
            assertThat(ids).allMatch(id -> text(till, id).equals("ann's"));
        }
    }

    @Test
    void the_delivery_of_anns_copy_does_not_pass_for_that_of_bens_refused_change() {
        annIsOffline(Shops.of("a"));
        put("a/1", "by ann");
        SimulatedPeer carrier = shops.device(Shops.of("a"), till);
        database().sync().disconnect(server.address());
        sync();
        assertThat(Shops.text(carrier, "a/1")).isEqualTo("by ann");
        carrier.die(false);
        logInOffline("ben", Shops.of("b"));
        long commit = put("a/1", "by ben");
        database().sync().connect(server.address());
        sync();
        lab.start(carrier, List.of(server), ALL_PHOTOS);
        for (int step = 0; step < 600; step++) {
            lab.run(100);
            assertThat(isSynced(commit)).isFalse();
        }
        assertThat(Shops.text(server, "a/1")).isEqualTo("by ann");
        assertThat(Shops.notSynced(till)).containsExactly("a/1 permissionDenied");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_after_a_change_of_user_on_a_full_disk_belongs_to_the_new_user(boolean logsOut) {
        annIsOffline(Shops.of("a"));
        put("a/2", "by ann");
        till.disk().inject(PowerCutStorage.Fault.DISK_FULL);
        if (logsOut) {
            till.logOut();
        }
        logInOffline("ben", Shops.of("a"));
        till.disk().repair();
        put("a/3", "by ben");
        lab.run(3_000);
        assertThat(List.of(Shops.text(till, "a/2"), Shops.text(till, "a/3"))).containsExactly("nothing", "by ben");
        sync();
        assertThat(Shops.text(server, "a/3")).isEqualTo("by ben");
    }

    private Outcome outcome(long commit) {
        return database().sync().status().outcomes().of(commit, null);
    }

    private void assertFails(long commit, String cause) {
        assertThat(outcome(commit))
                .isInstanceOfSatisfying(
                        Outcome.Failed.class,
                        failed -> assertThat(failed.message()).contains(cause));
    }

    @ParameterizedTest
    @ValueSource(strings = {"refused", "evicted", "hidden", "clock"})
    void a_refusal_fails_the_waits_from_its_commit_on(String how) {
        annIsOffline(how.equals("hidden") || how.equals("clock") ? Permissions.ALL : Shops.of("a"));
        long before = put("a/before", "good");
        till.jumpClock(how.equals("clock") ? 1_000L * 24 * 3_600_000 : 0);
        long refused = put("b/1", "refused");
        if (how.equals("evicted")) {
            lab.write(till, t -> Lab.evict(t, PHOTOS, "b/1"));
        } else if (how.equals("hidden")) {
            logInOffline("ann", Shops.of("a"));
        }
        long later = how.equals("clock") ? refused : put("a/later", "good");
        assertThat(outcome(refused)).isEqualTo(new Outcome.Waiting());

        sync();

        if (!how.equals("hidden")) { // a hidden copy does not know the first commit of its changes
            assertThat(outcome(before)).isEqualTo(new Outcome.Arrived());
        }
        assertFails(refused, "b/1 in photos is refused");
        assertFails(later, "b/1 in photos is refused");
    }

    @Test
    void a_failed_wait_names_the_earliest_refused_work() {
        annIsOffline(Permissions.ALL);
        long first = put("b/2", "refused");
        put("b/1", "refused later");
        logIn("ann", Shops.of("a"));
        assertFails(first, "b/2 in photos is refused");
    }

    @Test
    void a_wait_outlasts_a_refusal_that_a_new_login_may_end() {
        annIsOffline(READ_ONLY);
        long refused = put("a/1", "changed");
        sync();
        logInOffline("ann", Permissions.ALL);
        assertThat(outcome(refused)).isEqualTo(new Outcome.Waiting());
        sync();
        assertThat(outcome(refused)).isEqualTo(new Outcome.Arrived());
    }

    @Test
    void the_refusal_of_an_earlier_user_fails_no_wait_of_the_next() {
        annIsOffline(READ_ONLY);
        put("a/1", "of ann");
        sync();
        logInOffline("ben", Shops.of("b"));
        long ofBen = put("b/1", "of ben");
        assertThat(outcome(ofBen)).isEqualTo(new Outcome.Waiting());
        sync();
        assertThat(outcome(ofBen)).isEqualTo(new Outcome.Arrived());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void giving_up_fails_only_the_waits_for_that_work(boolean evicts) {
        annIsOffline(Permissions.ALL);
        long overwritten = put("a/1", "first");
        long between = put("a/2", "kept");
        long last = put("a/1", "second");
        if (evicts) {
            lab.write(till, t -> Lab.evict(t, PHOTOS, "a/1"));
        }
        lab.write(till, t -> Lab.giveUp(t, PHOTOS, "a/1"));
        long givenUp = Lab.head(till);
        sync();

        assertFails(overwritten, "given up its undelivered work on document a/1");
        assertFails(last, "given up");
        assertThat(List.of(outcome(between), outcome(givenUp))).containsOnly(new Outcome.Arrived());
        till.die(true);
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(3_000);
        assertFails(last, "given up");
    }

    private void assertAllSynced() {
        assertThat(undelivered()).isEmpty();
        assertThat(Shops.notSynced(till)).isEmpty();
        assertThat(isSynced(Lab.head(till))).isTrue();
    }

    @AfterEach
    void theStoreIsSound() {
        try (Published state = database().published()) {
            assertThat(Check.run(state.image().snapshot())).isEmpty();
        }
    }

    // ---- rejections

    @Test
    void a_refused_change_holds_back_no_earlier_commit_of_a_long_backlog() {
        annIsOffline(Shops.of("a"));
        IntStream.range(0, 100).forEach(i -> put("a/before" + i, "permitted"));
        long refused = put("b/1", "forbidden");
        IntStream.range(0, 100).forEach(i -> put("a/after" + i, "permitted"));
        put("b/1", "overwritten");
        sync();
        assertThat(isSynced(refused - 1)).isTrue();
        assertThat(isSynced(refused)).isFalse();
    }

    /**
     * A deletion removes only the changes that its author has seen. So the till cannot determine whether the server has
     * this tombstone.
     */
    @Test
    void a_forbidden_draft_that_is_deleted_again_has_no_effect() {
        annIsOffline(READ_ONLY);
        put("a/2", "draft");
        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/2"));
        sync();
        assertThat(Lab.knows(server, PHOTOS, "a/2")).isFalse();
        assertAllSynced();

        shops.put(server, "a/2", "another");
        lab.run(5_000);
        assertThat(text(till, "a/2")).isEqualTo("another");
        logIn("ann", Permissions.ALL);
        assertThat(List.of(server, till)).allMatch(peer -> text(peer, "a/2").equals("another"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_deletion_outlasts_a_narrower_login_although_the_server_lacks_the_document(
            boolean mayRead, boolean changesUser) {
        annIsOffline(Permissions.ALL);
        put("a/2", "draft");
        SimulatedPeer neighbour = connectToNeighbour();
        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/2"));
        lab.unsubscribe(till, ALL_PHOTOS);
        logIn("ann", mayRead ? READ_ONLY : Shops.of("b"));
        assertThat(undelivered()).singleElement().asString().startsWith("a/2 deletion");
        if (changesUser) {
            logIn("ben", Shops.of("c"));
        }
        lab.start(neighbour, List.of(server), ALL_PHOTOS);
        lab.run(5_000);
        assertThat(text(server, "a/2")).isEqualTo("draft");

        logIn("ann", Permissions.ALL);
        assertThat(text(server, "a/2")).isEqualTo("nothing");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_forbidden_deletion_that_the_server_has_ignored_arrives_with_a_wider_login(boolean changesUser) {
        annIsOffline(Permissions.ALL);
        put("a/2", "draft");
        SimulatedPeer neighbour = connectToNeighbour();
        lab.unsubscribe(till, ALL_PHOTOS);
        logInOffline("ann", READ_ONLY);
        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/2"));
        sync();
        if (changesUser) {
            logIn("ben", Shops.of("c"));
        }
        lab.start(neighbour, List.of(server), ALL_PHOTOS);
        lab.run(5_000);
        assertThat(text(server, "a/2")).isEqualTo("draft");

        logIn("ann", Permissions.ALL);
        assertThat(text(server, "a/2")).isEqualTo("nothing");
    }

    @Test
    void a_forbidden_deletion_of_a_neighbours_document_is_not_synced_while_the_server_lacks_it() {
        annIsOffline(READ_ONLY);
        SimulatedPeer neighbour = shops.device(Permissions.ALL, till);
        shops.put(neighbour, "a/2", "the neighbour's");
        database().sync().disconnect(server.address());
        sync();
        assertThat(text(till, "a/2")).isEqualTo("the neighbour's");
        neighbour.die(false);

        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/2"));
        long deletion = Lab.head(till);
        database().sync().connect(server.address());
        lab.run(5_000);

        assertThat(MeshOracle.acknowledged(Lab.process(till), server)).isLessThan(deletion);
        assertThat(undelivered()).singleElement().asString().startsWith("a/2 deletion");
    }

    @Test
    void a_forbidden_draft_that_is_deleted_after_a_restart_holds_nothing_back() {
        annIsOffline(READ_ONLY);
        put("a/2", "draft");
        till.die(false);
        lab.start(till, List.of(), ALL_PHOTOS);
        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/2"));

        database().sync().connect(server.address());
        lab.run(5_000);

        assertAllSynced();
    }

    private void deleteForbiddenDraft(String id) {
        put(id, "draft");
        lab.write(till, t -> Lab.delete(t, PHOTOS, id));
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "20, 1"})
    void a_draft_that_no_login_has_permitted_is_dropped_while_the_device_remembers_them_all(
            int logins, int undelivered) {
        annIsOffline(Shops.of("a"));
        IntStream.range(0, logins).forEach(i -> logInOffline("ann", Shops.of("s".repeat(1_000) + i)));
        logInOffline("ann", READ_ONLY);

        deleteForbiddenDraft("b/1");
        sync();

        assertThat(undelivered()).hasSize(undelivered);
    }

    /** The values are a stored format: the write permission for shop a, and a time. */
    @ParameterizedTest
    @CsvSource({
        "former rights, "
                + "81a1657772697465a173717565726965734279436f6c6c656374696f6ea16670686f746f7381767374617274735f77697468285f69642c2027612f2729"
                + ", a/2",
        "rights since, 1b019b76daa8000000, a/2 b/2"
    })
    void recorded_rights_of_former_logins_keep_deletions_undelivered(String name, String cbor, String kept) {
        annIsOffline(READ_ONLY);
        SidePut row = new SidePut(
                ("S\5login" + (char) name.length() + name).getBytes(StandardCharsets.UTF_8),
                HexFormat.of().parseHex(cbor));
        database().writer().submit(head -> head.localState(List.of(row)), decided -> {});

        deleteForbiddenDraft("a/2");
        deleteForbiddenDraft("b/2");
        sync();

        assertThat(undelivered()).map(work -> work.substring(0, 3)).containsExactly(kept.split(" "));
    }

    /** A neighbour gets the till's version of a/2 while the server is out of reach, and is switched off. */
    private SimulatedPeer connectToNeighbour() {
        SimulatedPeer neighbour = shops.device(Permissions.ALL, till);
        database().sync().disconnect(server.address());
        sync();
        assertThat(Lab.knows(neighbour, PHOTOS, "a/2")).isTrue();
        neighbour.die(false);
        database().sync().stop();
        database().sync().connect(server.address());
        return neighbour;
    }

    @Test
    void an_eviction_keeps_a_refused_change_hidden_until_a_login_permits_it() {
        annIsOffline(READ_ONLY);
        long commit = put("a/1", "changed");
        sync();
        assertThat(undelivered()).containsExactly("a/1 change visible permissionDenied ann");

        lab.write(till, t -> Lab.evict(t, PHOTOS, "a/1"));
        lab.run(3_000);
        till.die(true);
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(3_000);

        assertThat(text(till, "a/1")).isEqualTo("original");
        assertThat(undelivered()).containsExactly("a/1 change hidden permissionDenied ann");
        assertThat(isSynced(commit)).isFalse();

        logIn("ann", Permissions.ALL);

        assertThat(List.of(text(server, "a/1"), text(till, "a/1"))).containsOnly("changed");
        assertAllSynced();
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "delete", "evicted update"})
    void giving_up_a_refused_change_brings_the_servers_copy_back(String change) {
        annIsOffline(READ_ONLY);
        if (change.equals("delete")) {
            lab.write(till, t -> Lab.delete(t, PHOTOS, "a/1"));
        } else {
            put("a/1", "changed");
        }
        assertThat(undelivered()).hasSize(1);
        sync();
        if (change.equals("evicted update")) {
            lab.write(till, t -> Lab.evict(t, PHOTOS, "a/1"));
            lab.run(3_000);
        }

        lab.write(till, t -> Lab.giveUp(t, PHOTOS, "a/1"));
        lab.run(3_000);

        assertThat(text(till, "a/1")).isEqualTo("original");
        assertAllSynced();
        logIn("ann", Permissions.ALL);
        assertThat(text(server, "a/1")).isEqualTo("original");
    }

    @ParameterizedTest
    @ValueSource(strings = {"clock", "permitted since"})
    void an_eviction_retains_a_refused_change_that_can_still_arrive(String refusal) {
        long aheadMs = refusal.equals("clock") ? 1_000L * 24 * 3_600_000 : 0;
        annIsOffline(aheadMs > 0 ? Permissions.ALL : READ_ONLY);
        till.jumpClock(aheadMs);
        put("a/1", "changed");
        sync();
        assertThat(Shops.notSynced(till)).hasSize(1);
        logInOffline("ann", Permissions.ALL);

        lab.write(till, t -> Lab.evict(t, PHOTOS, "a/1"));
        till.jumpClock(-aheadMs);
        sync();
        lab.run(120_000);

        assertThat(text(server, "a/1")).isEqualTo("changed");
        assertAllSynced();
    }

    @Test
    void a_change_that_a_backfill_carries_is_refused_beside_another_users_copy() {
        annIsOffline(Shops.of("a"));
        lab.write(till, t -> Lab.insert(t, PHOTOS, "b/1", "ann", 1));
        logInOffline("ben", Shops.of("a"));
        database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of(PHOTOS, SyncScope.SMALL_PEERS_ONLY))));
        put("b/1", "of ben");
        sync();
        lab.run(60_000);
        database().sync().stop();
        database().sync().restrictTo(new SyncScopes(new TreeMap<>()));
        sync();

        assertThat(undelivered()).contains("b/1 change visible permissionDenied ben");
        logIn("ben", Permissions.ALL);
        assertThat(text(server, "b/1")).isEqualTo("of ben");
    }

    @Test
    void a_statement_that_fails_gives_nothing_up() {
        annIsOffline(Permissions.ALL);
        put("a/2", "kept");
        lab.write(till, t -> Lab.evict(t, PHOTOS, "a/2"));

        lab.write(till, t -> {
            t.savepoint();
            t.giveUp(PHOTOS, id("a/2"), null);
            t.rollbackToSavepoint();
            Lab.insert(t, PHOTOS, "a/3");
        });
        sync();

        assertThat(text(server, "a/2")).isEqualTo("kept");
    }

    @Test
    void a_document_rewritten_after_giving_up_has_only_the_new_change() {
        annIsOffline(Permissions.ALL);
        put("a/2", "given up");
        lab.write(till, t -> Lab.evict(t, PHOTOS, "a/2"));

        lab.write(till, t -> {
            t.giveUp(PHOTOS, id("a/2"), null);
            Lab.insert(t, PHOTOS, "a/2", "note", "new");
            Lab.evict(t, PHOTOS, "a/2");
        });
        sync();

        assertThat(List.of(text(server, "a/2"), Lab.field(server, PHOTOS, "a/2", "note")))
                .containsExactly("nothing", "new");
        assertAllSynced();
    }

    @Test
    void more_refused_copies_than_a_report_names_do_not_hold_up_the_others() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.SET_ASIDE_BYTES, 200).install()) {
            annIsOffline(Shops.of("a"));
            lab.write(
                    till,
                    t -> IntStream.range(0, 20).forEach(i -> {
                        for (String shop : List.of("a/new", "b/new")) {
                            Lab.insert(t, PHOTOS, shop + i);
                            Lab.evict(t, PHOTOS, shop + i);
                        }
                    }));
            sync();
            assertThat(undelivered()).hasSize(20).allMatch(row -> row.startsWith("b/new"));

            logIn("ben", Shops.of("a"));
            long commit = put("a/ben", "of ben");
            lab.run(3_000);

            assertThat(isSynced(commit)).isTrue();
        }
    }

    // ---- narrower logins

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_narrower_login_hides_a_change_until_a_wider_one(boolean deletes) {
        annIsOffline(Shops.of("a"));
        if (deletes) {
            lab.write(till, t -> Lab.delete(t, PHOTOS, "a/1"));
        } else {
            put("a/1", "changed");
        }
        long commit = Lab.head(till);

        logInOffline("ann", Shops.of("b"));
        assertThat(Lab.knows(till, PHOTOS, "a/1")).isFalse();
        sync();
        assertThat(undelivered())
                .containsExactly("a/1 " + (deletes ? "deletion" : "change") + " hidden permissionDenied ann");
        assertThat(isSynced(commit)).isFalse();
        assertThat(text(server, "a/1")).isEqualTo("original");

        logInOffline("ann", Shops.of("a"));
        assertThat(Lab.knows(till, PHOTOS, "a/1")).isTrue();
        assertThat(isSynced(commit)).isFalse();
        sync();

        assertThat(text(server, "a/1")).isEqualTo(deletes ? "nothing" : "changed");
        assertAllSynced();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_change_that_a_neighbour_has_carried_to_the_server_holds_nothing_back(boolean arrivesFirst) {
        annIsOffline(Permissions.ALL);
        put("a/1", "changed");
        database().sync().disconnect(server.address());
        SimulatedPeer neighbour = shops.device(Shops.of("a"), till);
        sync();
        lab.write(neighbour, t -> Lab.set(t, PHOTOS, "a/1", "note", "later"));
        lab.run(1_000);
        Lab.process(neighbour).database().sync().disconnect(till.address());
        lab.write(neighbour, t -> Lab.set(t, PHOTOS, "a/1", "note", "a secret"));
        if (arrivesFirst) {
            Lab.process(neighbour).database().sync().connect(server.address());
            lab.run(2_000);
        }

        database().sync().connect(server.address());
        logIn("ann", Shops.of("b"));
        if (!arrivesFirst) {
            assertThat(undelivered()).containsExactly("a/1 change hidden permissionDenied ann");
            Lab.process(neighbour).database().sync().connect(server.address());
            lab.run(10_000);
        }

        // The server does not tell this login whether it has the neighbour's later change.
        assertThat(database().sync().status().undeliveredWork()).singleElement().matches(Undelivered::isCarried);
        assertThat(Shops.notSynced(till)).isEmpty();
        assertThat(isSynced(Lab.head(till))).isTrue();
        assertThat(Lab.knows(till, PHOTOS, "a/1")).isFalse();
        assertThat(shops.wasSent(till, "a secret")).isFalse();
    }

    /** If the tombstone stayed, every new remote peer would be offered it, and would reject it. */
    @Test
    void a_delivered_deletion_that_may_no_longer_be_read_holds_nothing_back_after_a_restore() {
        PowerCutStorage backup = server.disk().copy(7);
        annIsOffline(Shops.of("a"));
        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/1"));
        sync();
        logIn("ann", Shops.of("b"));

        server.die(false);
        server.restore(backup, true);
        lab.start(server, List.of());
        put("b/1", "later");
        lab.run(30_000);

        assertAllSynced();
        assertThat(Lab.knows(till, PHOTOS, "a/1")).isFalse();
    }

    /** A user who leaves a team loses the right to the membership before its deletion is acknowledged. */
    @Test
    void a_restore_lists_a_lost_deletion_that_was_confirmed_after_its_right_had_ended() {
        annIsOffline(Shops.of("a"));
        PowerCutStorage backup = server.disk().copy(7);
        lab.write(till, t -> Lab.delete(t, PHOTOS, "a/1"));
        database().sync().disconnect(server.address());
        SimulatedPeer relay = lab.peer(false);
        lab.start(relay, List.of(till), ALL_PHOTOS);
        sync();
        logInOffline("ann", Shops.of("b"));
        Lab.process(relay).database().sync().connect(server.address());
        lab.run(3_000);
        relay.die(false);
        database().sync().connect(server.address());
        sync();
        assertAllSynced();

        server.die(false);
        server.restore(backup, true);
        lab.start(server, List.of());
        lab.run(30_000);

        assertThat(RestoredServerTest.losses(till)).containsExactly("a/1");
    }

    @Test
    void the_server_does_not_reveal_whether_it_has_the_changes_of_another_device() {
        annIsOffline(Shops.of("a"));
        database().sync().disconnect(server.address());
        SimulatedPeer relay = lab.peer(false);
        lab.start(relay, List.of(till), ALL_PHOTOS);
        sync();
        assertThat(text(relay, "a/1")).isEqualTo("original");
        SimulatedPeer guarded = lab.peer(true);
        lab.start(guarded, List.of(relay));
        lab.run(2_000);
        guarded.die(false);
        guarded.guard(Shops.of("b"));
        lab.start(guarded, List.of());

        SimulatedPeer stranger = lab.peer(false);
        lab.start(stranger, List.of(relay), ALL_PHOTOS);
        lab.run(2_000);
        Lab.process(stranger).database().sync().connect(guarded.address());
        lab.run(2_000);

        assertThat(text(guarded, "a/1")).isEqualTo("original");
        assertThat(Shops.notSynced(stranger)).containsExactly("a/1 permissionDenied");
    }

    /** The neighbour overwrites the text twice, and never reaches the server. */
    private void neighbourOverwrites() {
        database().sync().disconnect(server.address());
        SimulatedPeer neighbour = shops.device(Permissions.ALL, till);
        sync();
        for (String text : List.of("draft", "neighbour's")) {
            lab.write(neighbour, t -> Lab.set(t, PHOTOS, "a/1", "text", text));
            lab.run(1_000);
        }
        Lab.process(neighbour).database().sync().stop();
    }

    @ParameterizedTest
    @ValueSource(strings = {"eviction", "second eviction", "narrower login", "other user"})
    void a_change_that_a_neighbour_has_overwritten_is_undelivered_until_the_server_has_it(String hiding) {
        annIsOffline(Permissions.ALL);
        lab.write(till, t -> Lab.set(t, PHOTOS, "a/1", "text", "ann's"));
        if (hiding.equals("second eviction")) {
            lab.write(till, t -> Lab.evict(t, PHOTOS, "a/1"));
        }
        neighbourOverwrites();
        assertThat(text(till, "a/1")).isEqualTo("neighbour's");
        assertThat(undelivered()).containsExactly("a/1 change visible waiting ann");

        switch (hiding) {
            case "narrower login" -> logInOffline("ann", Shops.of("b"));
            case "other user" -> logInOffline("ben", Shops.of("b"));
            default -> lab.write(till, t -> Lab.evict(t, PHOTOS, "a/1"));
        }
        assertThat(undelivered()).singleElement().asString().startsWith("a/1 change hidden");
        database().sync().connect(server.address());
        logIn("ann", Permissions.ALL);

        assertThat(text(server, "a/1")).isEqualTo("neighbour's");
        assertAllSynced();
    }

    @Test
    void a_delivered_change_that_a_neighbour_overwrites_is_not_the_tills_work() {
        annIsOffline(Permissions.ALL);
        put("a/1", "ann's");
        sync();
        neighbourOverwrites();

        assertThat(text(till, "a/1")).isEqualTo("neighbour's");
        assertThat(undelivered()).isEmpty();
    }

    @Test
    void a_merge_of_other_devices_changes_is_not_the_tills_work() {
        annIsOffline(Permissions.ALL);
        database().sync().disconnect(server.address());
        for (String field : List.of("x", "y")) {
            SimulatedPeer neighbour = shops.device(Shops.of("a"));
            lab.write(neighbour, t -> Lab.insert(t, PHOTOS, "a/1", field, 1));
            Lab.process(neighbour).database().sync().connect(till.address());
        }
        sync();
        assertThat(Lab.field(till, PHOTOS, "a/1", "y")).isEqualTo("1");

        database().sync().connect(server.address());
        logIn("ann", Shops.of("b"));

        assertThat(database().sync().status().undeliveredWork()).singleElement().matches(Undelivered::isCarried);
        assertThat(database().sync().status().isDelivered(Lab.head(till))).isTrue();
    }

    @Test
    void a_login_before_the_sync_scopes_are_set_again_spares_a_local_collection() {
        annIsOffline(Permissions.ALL);
        database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY))));
        lab.write(till, t -> Lab.insert(t, "drafts", "1"));
        sync();
        lab.run(60_000);
        till.die(false);
        till.open();

        logInOffline("ben", Shops.of("b"));

        assertThat(Lab.knows(till, "drafts", "1")).isTrue();
    }

    /** Sync sends such a collection, so the next user would otherwise deliver the former user's work. */
    @Test
    void a_collection_is_no_longer_local_once_sync_starts_without_its_scope() {
        annIsOffline(Permissions.ALL);
        database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY))));
        sync();
        lab.run(60_000);
        till.die(false);
        lab.start(till, List.of(), ALL_PHOTOS);
        lab.write(till, t -> Lab.insert(t, "drafts", "1"));

        logInOffline("ben", Permissions.ALL);
        assertThat(Lab.knows(till, "drafts", "1")).isFalse();

        database().sync().connect(server.address());
        logIn("ann", Permissions.ALL);
        assertThat(Lab.knows(server, "drafts", "1")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void without_stored_scopes_forbidden_work_is_only_hidden(boolean staysLocal) {
        annIsOffline(Permissions.ALL);
        SyncScopes local = new SyncScopes(new TreeMap<>(Map.of("drafts", SyncScope.LOCAL_PEER_ONLY)));
        database().sync().restrictTo(local);
        lab.write(till, t -> Lab.insert(t, "drafts", "1"));
        put("a/2", "delivered");
        sync();
        lab.run(60_000);
        List<SidePut> lost = List.of(LocalStateTable.put("sync", "withheld from servers", null));
        database().writer().submit(head -> head.localState(lost), decided -> {});
        lab.run(200);
        till.die(false);
        lab.start(till, List.of(), ALL_PHOTOS);

        logInOffline("ben", Shops.of("b"));
        assertThat(List.of(Lab.knows(till, "drafts", "1"), Lab.knows(till, PHOTOS, "a/2")))
                .containsOnly(false);

        if (staysLocal) {
            database().sync().restrictTo(local);
            lab.run(200);
        } else {
            database().sync().connect(server.address());
            logIn("ben", Permissions.ALL);
        }
        assertThat(Lab.knows(till, "drafts", "1")).isTrue();
        assertThat(Lab.knows(server, "drafts", "1")).isEqualTo(!staysLocal);
    }

    // ---- changes of user

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void without_permits_a_former_users_work_waits_for_her_next_login(boolean evicts) {
        annIsOffline(Shops.of("a"));
        long ofAnn = put("a/2", "of ann");
        if (evicts) {
            lab.write(till, t -> Lab.evict(t, PHOTOS, "a/2"));
        }

        logInOffline("ben", SimulatedAuthority.permit(PHOTOS, "true", Shops.rule("b")));
        assertThat(Lab.knows(till, PHOTOS, "a/2")).isFalse();
        long ofBen = put("b/1", "of ben");
        till.die(true);
        till.capabilities = OptionalCapabilities.WITHOUT_PERMITS;
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(3_000);

        assertThat(undelivered()).containsExactly("a/2 change hidden otherUser ann");
        assertThat(Shops.notSynced(till)).isEmpty();
        assertThat(List.of(isSynced(ofAnn), isSynced(ofBen))).containsExactly(false, true);
        assertThat(shops.wasSent(server, "of ann")).isFalse();

        logInOffline("ann", Shops.of("a"));
        assertThat(text(till, "a/2")).isEqualTo(evicts ? "nothing" : "of ann");
        assertThat(MeshOracle.acknowledged(Lab.process(till), server)).isLessThan(ofAnn);
        sync();

        assertThat(text(server, "a/2")).isEqualTo("of ann");
        assertThat(isSynced(ofAnn)).isTrue();
        assertAllSynced();
    }

    @Test
    void stuck_work_holds_back_no_commit_of_another_user() {
        annIsOffline(READ_ONLY);
        logInOffline("ben", Shops.of("b"));
        long before = put("b/1", "of ben");
        logInOffline("ann", READ_ONLY);
        long first = put("a/1", "of ann");
        logIn("ben", Shops.of("b"));
        long between = put("b/2", "of ben");
        logIn("ann", READ_ONLY);
        long second = put("a/1", "of ann again");

        logIn("ben", Shops.of("b"));

        assertThat(List.of(isSynced(before), isSynced(first), isSynced(between), isSynced(second)))
                .containsExactly(true, false, true, false);
    }

    @Test
    void only_the_newest_absences_of_a_user_are_kept() {
        annIsOffline(READ_ONLY);
        long ofAnn = put("a/1", "of ann");
        List<Long> ofBen = new ArrayList<>();
        for (int visit = 0; visit <= Absences.COUNT_MAX; visit++) {
            logInOffline("ben", Shops.of("b"));
            ofBen.add(Lab.head(till));
            logInOffline("ann", READ_ONLY);
        }

        logIn("ben", Shops.of("b"));

        assertThat(List.of(isSynced(ofAnn), isSynced(ofBen.get(0)), isSynced(ofBen.get(1))))
                .containsExactly(false, false, true);
    }

    @Test
    void changes_that_both_users_may_write_are_sent_under_the_next_login() {
        annIsOffline(Shops.of("a"));
        long commit = put("a/1", "of ann");

        logIn("ben", Shops.of("a"));

        assertThat(List.of(text(server, "a/1"), text(till, "a/1"))).containsOnly("of ann");
        assertThat(isSynced(commit)).isTrue();
        assertAllSynced();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 5, 8, 13, 200})
    void a_refused_write_never_goes_out_under_the_next_users_rights_wherever_the_power_fails(int afterMs) {
        annIsOffline(READ_ONLY);
        put("a/1", "of ann");
        sync();

        till.logIn(grant("boss", Permissions.ALL));
        database().sync().stop();
        database().sync().start();
        lab.run(afterMs);
        till.die(true);
        lab.start(till, List.of(server), ALL_PHOTOS);
        lab.run(5_000);

        assertThat(List.of(text(server, "a/1"), text(till, "a/1"))).containsOnly("original");
        assertThat(undelivered()).containsExactly("a/1 change hidden otherUser ann");
        assertThat(isSynced(Lab.head(till))).isTrue();
    }

    @Test
    void each_users_change_of_a_document_arrives_separately() {
        annIsOffline(READ_ONLY);
        put("a/1", "of ann");
        logIn("ben", READ_ONLY);
        lab.write(till, t -> Lab.set(t, PHOTOS, "a/1", "note", "of ben"));
        logIn("boss", Permissions.ALL);
        lab.write(till, t -> Lab.set(t, PHOTOS, "a/1", "table", 7));
        lab.run(1_000);
        assertThat(undelivered()).containsExactly("a/1 change hidden otherUser ann", "a/1 change hidden otherUser ben");

        logIn("ben", Permissions.ALL);
        assertThat(List.of(text(server, "a/1"), Lab.field(server, PHOTOS, "a/1", "note")))
                .containsExactly("original", "of ben");
        logIn("ann", Permissions.ALL);

        for (SimulatedPeer peer : List.of(server, till)) {
            assertThat(List.of("text", "note", "table").stream().map(field -> Lab.field(peer, PHOTOS, "a/1", field)))
                    .containsExactly("of ann", "of ben", "7");
        }
        assertAllSynced();
    }

    @Test
    void giving_up_another_users_change_leaves_the_present_users_own() {
        annIsOffline(READ_ONLY);
        put("a/1", "of ann");
        logIn("boss", Permissions.ALL);
        database().sync().stop();
        lab.write(till, t -> Lab.set(t, PHOTOS, "a/1", "table", 7));

        lab.write(till, t -> assertThat(t.giveUp(PHOTOS, id("a/1"), "ann")).isTrue());
        assertThat(undelivered()).containsExactly("a/1 change visible waiting boss");
        sync();
        logIn("ann", Permissions.ALL);

        assertThat(List.of(text(server, "a/1"), Lab.field(server, PHOTOS, "a/1", "table")))
                .containsExactly("original", "7");
        assertAllSynced();
    }

    @Test
    void writes_after_a_logout_belong_to_the_next_user() {
        annIsOffline(Shops.of("a"));
        put("a/2", "of ann");
        database().setLogin(Login.NONE);
        put("b/1", "of nobody");

        logInOffline("ben", Shops.of("b"));
        assertThat(undelivered())
                .containsExactlyInAnyOrder("a/2 change hidden otherUser ann", "b/1 change visible waiting ben");
        sync();

        assertThat(List.of(text(server, "a/2"), text(server, "b/1"))).containsExactly("of ann", "of nobody");
    }

    @Test
    void peer_info_causes_no_commits_on_a_restricted_device() {
        annIsOffline(Shops.of("a"));
        for (SimulatedPeer peer : List.of(server, till)) {
            Lab.process(peer).database().presence().introduce(new PeerDescription("till", "Linux", "1", "{}"));
        }
        database().smallPeerInfo().configure(true, "{}");
        sync();
        logIn("ann", Shops.of("b"));
        lab.run(5_000);
        long head = Lab.head(till);

        lab.run(45_000);

        assertThat(Lab.knows(till, DocumentKey.SMALL_PEER_INFO, till.peerKey().toString()))
                .isTrue();
        assertThat(Lab.head(till)).isEqualTo(head);
    }
}
