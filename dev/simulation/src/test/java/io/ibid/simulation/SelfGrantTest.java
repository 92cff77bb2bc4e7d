package io.ibid.simulation;

import static io.ibid.simulation.ChannelLab.ADD_BOB;
import static io.ibid.simulation.ChannelLab.BOB;
import static io.ibid.simulation.ChannelLab.DELETE_BOB;
import static io.ibid.simulation.ChannelLab.OF_BOB;
import static io.ibid.simulation.ChannelLab.admin;
import static io.ibid.simulation.ChannelLab.database;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.removal.LoginRecorder;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The server undoes a change that widens its author's own rights, if he may not write the document without it. */
@Tag("slow")
class SelfGrantTest {
    private static final long TOMORROW_MS = SimulatedPeer.WALL_START_MS + 86_400_000;
    private static final String JOIN_TEAM = "INSERT INTO teams DOCUMENTS ({'_id': {'team': 'a', 'who': 'bob'}})";
    private static final String CHANNEL = "INSERT INTO channels DOCUMENTS ({'_id': 'a', 'admins': ['cat']})";
    private static final String SET_LIST = "UPDATE COLLECTION teams (channels LIST) SET channels = ";

    /** A unit above 4 kB is staged on disk, and written in parts. */
    private final ChannelLab chat = new ChannelLab(new Lab(4_000, 1 << 20, 4_000));

    private final SimulatedPeer server = chat.server;
    private final SimulatedPeer cat = chat.cat;
    private final SimulatedPeer bob = chat.bob;

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    private static String set(String assignments) {
        return "UPDATE members SET " + assignments + OF_BOB;
    }

    static Stream<Arguments> removalsAndSelfGrants() {
        return Stream.of(
                arguments(List.of(DELETE_BOB), List.of(ADD_BOB)),
                arguments(List.of(DELETE_BOB), List.of(admin("unknown", "bob"))),
                arguments(List.of(set("ended = 5")), List.of(set("ended = NULL, note = 'back'"))),
                arguments(List.of(set("ended = 5")), List.of("UPDATE members UNSET ended" + OF_BOB)),
                arguments(List.of(set("ended = 5")), List.of(DELETE_BOB, ADD_BOB)),
                arguments(List.of(set("role = 'member'")), List.of(set("role = 'admin'"))),
                arguments(List.of(set("until = 5")), List.of(set("until = " + TOMORROW_MS))),
                arguments(
                        List.of(set("role = 'guest', until = " + TOMORROW_MS)), List.of(set("until = until + 60000"))),
                arguments(
                        List.of(DELETE_BOB),
                        List.of(ADD_BOB, set("begins = %d, until = %d".formatted(TOMORROW_MS, TOMORROW_MS + 60_000)))),
                arguments(List.of(DELETE_BOB, admin("a", "a")), List.of(JOIN_TEAM)),
                arguments(List.of(DELETE_BOB, JOIN_TEAM), List.of(admin("a", "a"))),
                arguments(List.of(DELETE_BOB), List.of(JOIN_TEAM, admin("a", "a"))),
                arguments(
                        List.of(DELETE_BOB, JOIN_TEAM, "UPDATE teams SET channels = ['b']"),
                        List.of("UPDATE teams SET channels = ['b', 'a']")),
                arguments(
                        List.of(DELETE_BOB, CHANNEL), List.of(ADD_BOB, "UPDATE channels SET admins = ['cat', 'bob']")),
                arguments(List.of(DELETE_BOB, JOIN_TEAM, SET_LIST + "['b', 'c']"), List.of(SET_LIST + "['c', 'a']")),
                arguments(
                        List.of("UPDATE members APPLY ended INCREMENT BY 1" + OF_BOB),
                        List.of("UPDATE members APPLY ended INCREMENT BY -1" + OF_BOB)),
                arguments(
                        List.of("UPDATE members APPLY ended INCREMENT BY 1" + OF_BOB),
                        List.of("UPDATE members APPLY ended RESTART WITH 0" + OF_BOB)));
    }

    @ParameterizedTest
    @MethodSource("removalsAndSelfGrants")
    void no_commit_and_no_event_of_a_connector_shows_a_self_grant(List<String> removal, List<String> selfGrant) {
        chat.write(server, removal.toArray(String[]::new));
        List<String> removed = chat.converged();
        List<Object> shown = new ArrayList<>();
        database(server).listen(commit -> shown.addAll(visibleChangesOf(commit)));

        for (int attempt = 0; attempt < 2; attempt++) {
            chat.write(bob, selfGrant.toArray(String[]::new));
            assertThat(chat.converged()).isEqualTo(removed);
        }

        assertThat(shown).isEmpty();
        assertThat(chat.undos()).isNotEmpty().allMatch(undo -> undo.startsWith("bob "));
    }

    private static List<ConnectorEvent> visibleChangesOf(Commit commit) {
        List<ConnectorEvent> events = new ArrayList<>();
        for (Touch touch : commit.touched()) {
            Record old = commit.before().record(touch.key());
            Record now = Objects.requireNonNull(commit.after().record(touch.key()));
            events.addAll(ConnectorEvent.ofLosses(commit.id(), old, now));
            ConnectorEvent event = ConnectorEvent.of(commit.id(), old, now, /* isLocal= */ false);
            if (event != null && (event.concurrentInsert() != null || !Objects.equals(event.before(), event.after()))) {
                events.add(event);
            }
        }
        return events;
    }

    private void assertBobIsRemoved() {
        chat.converged();
        assertThat(chat.isAdmin("bob")).isFalse();
        assertThat(chat.undos()).containsExactly("bob members");
    }

    private void assertNothingIsUndone() {
        chat.converged();
        assertThat(chat.undos()).isEmpty();
    }

    @Test
    void the_self_grant_of_an_unrecorded_device_passes() {
        SimulatedPeer unknown = chat.lab.peer(false);
        unknown.logIn(ChannelLab.grant("bob", chat.nowMs(), Grant.NEVER));
        chat.lab.start(unknown, List.of(cat), "SELECT * FROM members");
        chat.write(server, DELETE_BOB);
        chat.write(unknown, ADD_BOB);

        assertNothingIsUndone();
        assertThat(chat.isAdmin("bob")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"CLUSTER_OUTCOME_UNKNOWN, true", "CLUSTER_UNAVAILABLE, true", "STORE_BACKEND, false"})
    void a_login_fails_only_if_its_record_cannot_be_retried(ErrorCode code, boolean fails) {
        IbidException failure = new IbidException(code, "planted");
        Writer failing = (decision, done) -> done.accept(new Decided.Failed(failure));
        LoginRecorder recorder = new LoginRecorder(() -> failing, database(server)::published, Lab.process(server));
        Grant dan = ChannelLab.grant("dan", chat.nowMs(), Grant.NEVER);
        List<Throwable> outcome = new ArrayList<>();

        recorder.record(new LoginOnDevice(bob.peerKey(), null, dan, ChannelLab.TEMPLATE, 0), outcome::add);

        assertThat(outcome).containsExactly(fails ? failure : null);
    }

    @Test
    void the_authors_other_transactions_on_the_document_stay() {
        chat.write(server, set("ended = 5"));
        chat.without(server, () -> {
            chat.write(bob, set("earlier = 'first'"));
            chat.write(bob, set("ended = NULL, note = 'back'"));
            chat.write(bob, set("later = 'second'"));
        });

        assertBobIsRemoved();
        assertThat(chat.converged().toString()).contains("first", "second").doesNotContain("back");
    }

    @Test
    void the_authors_upsert_of_another_field_stays() {
        chat.write(server, set("ended = 5"));
        chat.without(server, () -> {
            chat.write(bob, set("ended = NULL"));
            chat.write(
                    bob,
                    "INSERT INTO members DOCUMENTS ({'_id': " + ChannelLab.BOB
                            + ", 'later': 'second'}) ON ID CONFLICT DO UPDATE");
        });

        assertBobIsRemoved();
        assertThat(chat.converged().toString()).contains("second");
    }

    @Test
    void a_renewal_that_ends_after_a_change_of_user_does_not_claim_the_next_users_shares() {
        chat.write(server, DELETE_BOB);
        long renewalMs = chat.nowMs();
        chat.changeUser(bob, "ann", 0);
        chat.recordLate(bob, "bob", renewalMs);

        chat.write(bob, ADD_BOB);

        assertNothingIsUndone();
        assertThat(chat.isAdmin("bob")).isTrue();
    }

    @Test
    void a_deletion_and_the_insert_after_it_arrive_in_one_unit() {
        chat.without(server, () -> {
            chat.write(cat, DELETE_BOB);
            chat.write(bob, ADD_BOB);
        });
        assertBobIsRemoved();
    }

    @Test
    void a_removal_counts_against_a_self_grant_in_another_document_of_its_unit() {
        chat.write(server, JOIN_TEAM);
        chat.without(server, () -> {
            chat.write(cat, set("ended = 5"));
            chat.write(bob, admin("a", "a"));
        });
        assertBobIsRemoved();
    }

    static Stream<Arguments> concurrentRemovals() {
        return Stream.of(DELETE_BOB, set("role = 'member'"), "UPDATE members UNSET role" + OF_BOB)
                .flatMap(removal -> Stream.of("ann", "bob", "both").map(late -> arguments(removal, late)));
    }

    @ParameterizedTest
    @MethodSource("concurrentRemovals")
    void a_removal_beats_a_concurrent_upsert_in_every_order_of_arrival(String removal, String late) {
        SimulatedPeer ann = chat.start(chat.lab.peer(false), "ann", late.equals("both") ? cat : server);
        Runnable writes = () -> {
            chat.write(ann, removal);
            chat.write(bob, ADD_BOB);
        };
        switch (late) {
            case "ann" -> chat.without(ann, writes);
            case "bob" -> chat.without(bob, writes);
            default -> chat.without(server, () -> chat.without(cat, writes));
        }
        assertBobIsRemoved();
    }

    /** The backup lacks the grant by which Cat has made Bob an admin again. Only his upsert may be undone. */
    @ParameterizedTest
    @CsvSource({"ann, true", "ann, false", "bob, true", "bob, false"})
    void a_removal_beats_a_concurrent_upsert_at_a_restored_server(String late, boolean isNoticed) {
        SimulatedPeer ann = chat.start(chat.lab.peer(false), "ann", server);
        chat.write(server, DELETE_BOB);
        PowerCutStorage backup = server.disk().copy(1);
        chat.write(cat, ADD_BOB);
        server.die(/* isPowerCut= */ false);
        server.restore(backup, isNoticed);
        chat.lab.start(server, List.of());

        chat.without(late.equals("ann") ? ann : bob, () -> {
            chat.write(ann, DELETE_BOB);
            chat.write(bob, ADD_BOB);
            chat.lab.run(30_000);
        });

        assertBobIsRemoved();
    }

    @Test
    void a_second_self_grant_that_has_not_seen_the_undo_is_undone_too() {
        chat.write(server, set("ended = 5"));
        List<String> removed = chat.converged();
        chat.without(server, () -> {
            chat.write(bob, set("ended = NULL"));
            database(bob).sync().stop();
        });
        chat.without(bob, () -> chat.write(bob, "UPDATE members UNSET ended" + OF_BOB));

        assertThat(chat.converged()).isEqualTo(removed);
    }

    @Test
    void relays_without_sets_carry_the_undo_back() {
        SimulatedPeer relay = chat.lab.peer(false);
        relay.capabilities = OptionalCapabilities.CREDENTIAL_ONLY;
        SimulatedPeer far = chat.start(chat.lab.peer(false), "bob", chat.start(relay, "ann", bob));
        chat.write(server, DELETE_BOB);
        chat.write(far, ADD_BOB);
        assertBobIsRemoved();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    void an_author_is_known_after_evictions(int stubsPerEpoch) {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.EVICTION_STUBS, stubsPerEpoch)
                .install()) {
            chat.write(server, set("role = 'member'"));
            for (int round = 0; round < 5; round++) {
                chat.without(bob, () -> {
                    chat.write(bob, ADD_BOB);
                    chat.write(bob, "EVICT FROM members" + OF_BOB);
                    chat.write(bob, ADD_BOB);
                });
                assertBobIsRemoved();
            }
        }
    }

    @Test
    void the_server_follows_the_epochs_of_a_device_that_writes_to_it() {
        try (Tuning.Scope scope =
                Tuning.production().with(StoreThreshold.EVICTION_STUBS, 1).install()) {
            database(bob).sync().connect(server.address());
            chat.without(
                    cat,
                    () -> IntStream.range(0, 30).forEach(note -> {
                        chat.write(bob, "INSERT INTO notes DOCUMENTS ({'_id': " + note + "})");
                        chat.write(bob, "EVICT FROM notes WHERE _id = " + note);
                    }));
            database(bob).sync().disconnect(server.address());
            chat.write(server, DELETE_BOB);
            chat.write(bob, ADD_BOB);
            assertBobIsRemoved();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 120_000})
    void on_a_shared_device_the_author_is_the_user_of_the_last_login(long clockAheadMs) {
        chat.write(server, DELETE_BOB);
        bob.jumpClock(clockAheadMs);
        chat.without(bob, () -> {
            bob.logOut();
            chat.write(bob, ADD_BOB);
            chat.changeUser(bob, "ann", clockAheadMs);
            chat.write(bob, set("note = 'of Ann'"));
        });
        assertBobIsRemoved();
        assertThat(chat.converged()).anyMatch(document -> document.contains("of Ann"));

        chat.without(server, () -> {
            chat.write(bob, ADD_BOB);
            chat.changeUser(bob, "bob", clockAheadMs);
        });
        assertThat(chat.isAdmin("bob")).isTrue();
    }

    /** Logs a user in at the server, on Bob's device. Returns the login, to which the device can switch offline. */
    private Grant remember(String user) {
        chat.lab.run(100);
        Grant login = ChannelLab.grant(user, chat.nowMs(), Grant.NEVER);
        switchTo(login);
        chat.record(bob.peerKey(), null, login, 0);
        return login;
    }

    private void switchTo(Grant login) {
        bob.logIn(login);
        chat.lab.run(500);
    }

    @Test
    void a_grant_by_an_admin_who_has_switched_in_offline_stays() {
        chat.write(server, DELETE_BOB);
        Grant admin = remember("ann");
        Grant removed = remember("bob");
        chat.without(cat, () -> {
            switchTo(admin);
            chat.write(bob, ADD_BOB);
            switchTo(removed);
        });
        assertNothingIsUndone();
        assertThat(chat.isAdmin("bob")).isTrue();
    }

    @Test
    void a_self_grant_after_an_offline_switch_is_undone_although_a_writer_relays_it_unsigned() {
        Grant removed = remember("bob");
        remember("ann");
        chat.write(server, DELETE_BOB);
        switchTo(removed);
        chat.write(bob, ADD_BOB);
        chat.lab.run(30_000);
        assertBobIsRemoved();
    }

    @Test
    void an_unsigned_grant_of_an_admin_who_switched_in_offline_stays() {
        Grant admin = remember("ann");
        remember("bob");
        chat.write(server, DELETE_BOB);
        switchTo(admin);
        chat.write(bob, ADD_BOB);
        chat.lab.run(30_000);
        assertNothingIsUndone();
        assertThat(chat.isAdmin("bob")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_switch_to_an_admin_does_not_save_a_self_grant(boolean adminEditsIt) {
        chat.write(server, DELETE_BOB);
        Grant admin = remember("ann");
        remember("bob");
        chat.without(cat, () -> {
            chat.write(bob, ADD_BOB);
            switchTo(admin);
            if (adminEditsIt) {
                chat.write(
                        bob,
                        "INSERT INTO members DOCUMENTS ({'_id': " + BOB
                                + ", 'note': 'of Ann'}) ON ID CONFLICT DO UPDATE");
            }
            chat.record(bob.peerKey(), null, admin, 0);
            database(bob).sync().connect(server.address());
            chat.lab.run(2_000);
        });
        assertBobIsRemoved();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_concurrent_edit_of_an_admin_survives(boolean arrivesAfterUndo) {
        SimulatedPeer ann = chat.start(chat.lab.peer(false), "ann", cat);
        chat.write(server, set("role = 'member'"));
        Runnable writes = () -> chat.without(ann, () -> {
            chat.write(ann, set("role = 'editor', note = 'of Ann'"));
            chat.write(bob, set("role = 'admin'"));
        });
        if (arrivesAfterUndo) {
            writes.run();
        } else {
            chat.without(server, writes);
        }
        assertBobIsRemoved();
        assertThat(chat.converged()).anyMatch(document -> document.contains("editor") && document.contains("of Ann"));
    }

    @Test
    void a_self_grant_is_undone_although_the_servers_disk_has_failed_during_the_login() {
        chat.changeUser(bob, "ann", 0);
        server.disk().inject(PowerCutStorage.Fault.SYNC_ERROR);
        chat.changeUser(bob, "bob", 0);
        server.disk().repair();
        chat.lab.run(30_000);
        chat.write(server, DELETE_BOB);
        chat.write(bob, ADD_BOB);
        assertBobIsRemoved();
    }

    @Test
    void a_slow_clock_does_not_give_a_self_grant_to_the_next_user() {
        bob.jumpClock(-120_000);
        chat.write(server, DELETE_BOB);
        chat.without(bob, () -> {
            bob.logOut();
            chat.write(bob, ADD_BOB);
            chat.changeUser(bob, "ann", -120_000);
        });
        assertBobIsRemoved();
    }

    @Test
    void a_change_of_user_counts_although_the_server_has_an_earlier_time() {
        SimulatedPeer shared = chat.start(chat.lab.peer(false), "ann", cat);
        chat.record(shared.peerKey(), null, ChannelLab.grant("bob", chat.nowMs() - 60_000, Grant.NEVER), 0);
        chat.write(server, DELETE_BOB);
        chat.write(shared, ADD_BOB);
        assertBobIsRemoved();
    }

    @Test
    void two_removed_users_of_one_team_do_not_cover_for_each_other() {
        SimulatedPeer dan = chat.start(chat.lab.peer(false), "dan", cat);
        chat.write(server, DELETE_BOB, JOIN_TEAM, JOIN_TEAM.replace("bob", "dan"));
        chat.without(
                server,
                () -> chat.without(cat, () -> {
                    chat.write(bob, admin("a", "a"));
                    chat.write(dan, admin("a", "a"));
                }));
        chat.converged();
        assertThat(chat.undos()).containsExactly("bob members", "dan members");
        assertThat(chat.isAdmin("dan")).isFalse();
    }

    @Test
    void a_removed_admin_cannot_turn_the_rule_against_his_remover() {
        chat.write(server, "DELETE FROM members WHERE true", CHANNEL.replace("'cat'", "'bob', 'cat'"));
        chat.without(bob, () -> {
            chat.write(bob, "UPDATE channels SET admins = ['bob']");
            chat.write(cat, "UPDATE channels SET admins = ['cat']");
        });
        assertThat(chat.converged()).containsExactly("{'_id':'a','admins':['cat']}");
    }

    @Test
    void an_undone_insert_leaves_no_husk_of_its_counter() {
        chat.write(server, DELETE_BOB);
        List<String> removed = chat.converged();
        StatementOptions schema =
                StatementOptions.FLEXIBLE.withSchema(Schemas.parse("COLLECTION members (role STRING, credit COUNTER)"));
        chat.lab.write(
                bob,
                transaction -> Statement.prepare(
                                "INSERT INTO members DOCUMENTS ({'_id': " + BOB + ", 'role': 'admin', 'credit': 5})",
                                schema)
                        .execute(transaction, Value.Struct.EMPTY, Limits.of(0, 1 << 20))
                        .close());
        assertThat(chat.converged()).isEqualTo(removed);
        assertBobIsRemoved();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 500})
    void a_large_unit_is_reviewed_across_a_power_cut(int cutAfterMs) {
        chat.write(server, DELETE_BOB);
        chat.lab.begin(bob, transaction -> {
            IntStream.range(0, 100).forEach(i -> TransactionModel.execute(transaction, admin("a", "user " + i)));
            TransactionModel.execute(transaction, ADD_BOB);
        });
        chat.lab.run(cutAfterMs);
        server.die(/* isPowerCut= */ true);
        chat.lab.start(server, List.of());
        assertThat(chat.isAdmin("bob")).isFalse();
        chat.lab.run(30_000);

        assertBobIsRemoved();
        assertThat(chat.converged()).hasSize(102);
    }

    // ---- rightful changes

    @Test
    void an_admin_shares_and_saves_his_own_row_offline() {
        chat.without(server, () -> {
            chat.write(cat, set("note = 'of Cat'"));
            chat.write(bob, ADD_BOB, set("note = 'of Bob'"), admin("a", "dan"), JOIN_TEAM);
        });
        assertNothingIsUndone();
        assertThat(chat.isAdmin("dan")).isTrue();
    }

    @Test
    void an_owner_creates_a_channel_and_his_membership_offline() {
        chat.write(
                bob,
                "INSERT INTO members DOCUMENTS ({'_id': {'channel': {'owner': 'bob'}, 'who': 'bob'}, 'role': 'admin'})",
                "INSERT INTO teams DOCUMENTS ({'_id': {'team': {'owner': 'bob'}, 'who': 'bob'}})",
                "INSERT INTO channels DOCUMENTS ({'_id': {'owner': 'bob'}, 'admins': ['bob']})");
        assertNothingIsUndone();
    }

    @Test
    void a_user_who_was_made_an_admin_offline_uses_that() {
        chat.write(server, DELETE_BOB);
        chat.without(server, () -> {
            chat.write(cat, ADD_BOB);
            chat.write(bob, JOIN_TEAM, set("note = 'thanks'"));
        });
        assertNothingIsUndone();
    }

    @Test
    void a_grant_outlasts_its_authors_resignation() {
        chat.write(bob, JOIN_TEAM, DELETE_BOB);
        assertNothingIsUndone();
    }

    @Test
    void a_deletion_that_its_writer_has_taken_back_is_no_removal() {
        chat.without(server, () -> {
            chat.write(cat, DELETE_BOB);
            chat.write(cat, ADD_BOB);
            chat.write(bob, ADD_BOB);
        });
        assertNothingIsUndone();
    }

    @Test
    void a_removed_user_may_shorten_his_share_and_edit_other_fields() {
        chat.write(server, set("role = 'guest', until = " + TOMORROW_MS));
        chat.write(bob, set("until = until - 1000, note = 'bye'"));
        assertNothingIsUndone();
    }

    @Test
    void an_admin_adds_the_user_again_after_an_undo() {
        chat.write(server, DELETE_BOB);
        chat.write(bob, ADD_BOB);
        chat.write(cat, ADD_BOB);
        chat.converged();
        assertThat(chat.isAdmin("bob")).isTrue();
    }

    // ---- bounds

    @Test
    void a_document_without_room_for_the_undo_is_refused() {
        try (Tuning.Scope scope =
                Tuning.production().with(StoreThreshold.DOCUMENT_ACTORS, 2).install()) {
            chat.write(server, DELETE_BOB);
            chat.write(bob, ADD_BOB);
            chat.write(bob, admin("a", "dan"));
            assertThat(chat.isAdmin("bob")).isFalse();
            assertThat(chat.isAdmin("dan")).isTrue();
        }
    }

    @Test
    void the_record_is_bounded_and_expires() {
        ThresholdCoverage coverage = new ThresholdCoverage();
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.RECORDED_LOGIN_BYTES, 12_000)
                .with(StoreThreshold.EXPIRED_LOGIN_MS, 1)
                .with(StoreThreshold.RECORDED_USER_CHANGES, 3)
                .with(StoreThreshold.REVIEWED_DOCUMENT_BYTES, 1_000)
                .recordingTo(coverage)
                .install()) {
            chat.write(server, DELETE_BOB);
            for (int i = 0; i < 8; i++) {
                chat.record(bob.peerKey(), null, ChannelLab.grant("bob", chat.nowMs(), Grant.NEVER), 0);
                chat.write(bob, ADD_BOB, admin("a", "dan"));
            }
            assertBobIsRemoved();

            recordDevices(chat.nowMs());
            assertThat(recordedDevices())
                    .hasSizeLessThan(12)
                    .contains(bob.peerKey().toString());
            recordDevices(Grant.NEVER);
            assertThat(recordedDevices())
                    .hasSizeLessThan(12)
                    .doesNotContain(bob.peerKey().toString());
        }
        assertThat(coverage.gaps(ThresholdGroup.SELF_GRANT.members())).isEmpty();
    }

    private void recordDevices(long expiresAtMs) {
        for (int device = 0; device < 15; device++) {
            PeerKey key = chat.lab.peer(false).peerKey();
            for (int login = 0; login < 5; login++) {
                chat.record(
                        key,
                        new StoreId(device, login),
                        ChannelLab.grant("user " + login, chat.nowMs(), expiresAtMs),
                        0);
            }
        }
    }

    private Set<String> recordedDevices() {
        return database(server).localState().list("device logins").keySet();
    }
}
