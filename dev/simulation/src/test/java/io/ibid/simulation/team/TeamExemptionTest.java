package io.ibid.simulation.team;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.UserMark;
import io.ibid.core.database.Database;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests each exemption of {@code --teams} that docs/internals/verification.md lists. The oracle must accept a planted fault
 * where the exemption applies, and report it just outside. Only the server and Ann's device run.
 */
class TeamExemptionTest {
    private static final String ANN = "ann";
    private static final Value JOB = TeamSchema.JOB_IDS.getFirst();
    private static final Value OTHER_JOB = TeamSchema.JOB_IDS.get(1);
    private static final DocumentKey WORK = TeamSchema.work(JOB, 0);
    private static final StoreId OTHER_STORE = new StoreId(1, 2);

    private final VirtualTime time = new VirtualTime();
    private final Checks checks = new Checks();
    private final EditOracle edits = new EditOracle(checks);
    private final HoldingsOracle holdings = new HoldingsOracle(checks);
    private final TeamEdits statements = new TeamEdits(new SplittableRandom(1), time);
    private final TeamFleet fleet = LongStream.range(0, 100)
            .mapToObj(seed -> new TeamFleet(time, new SplittableRandom(seed), (who, what, with) -> {}, checks, edits))
            .filter(drawn -> drawn.deployment() instanceof Deployment.Single)
            .findFirst()
            .orElseThrow();
    private final TeamApp app = fleet.apps().getFirst();
    private final SimulatedPeer device = app.device();

    private void start(OptionalCapabilities capabilities) {
        device.capabilities = capabilities;
        fleet.start(fleet.peers().getFirst());
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(JOB, ANN)));
        fleet.start(device);
        run(10);
    }

    private void startOffline(OptionalCapabilities capabilities) {
        start(capabilities);
        fleet.network().cut(device.address(), fleet.server().address());
        fleet.network().cut(fleet.server().address(), device.address());
    }

    private void run(int seconds) {
        time.runUntil(time.nowUs() + seconds * 1_000_000L);
    }

    private Database server() {
        return Objects.requireNonNull(fleet.server().database());
    }

    private Database database() {
        return Objects.requireNonNull(device.process()).database();
    }

    private Grant login() {
        return Objects.requireNonNull(app.login());
    }

    private void writeAsBackend(Consumer<Transaction> writes) {
        fleet.writeAsBackend(server(), writes, isAcknowledged -> {});
        run(2);
    }

    private void write(Consumer<Transaction> writes) {
        fleet.write(device.address(), database(), writes, isAcknowledged -> {});
        run(5);
    }

    private void assertReports(String invariant) {
        assertThatThrownBy(checks::throwFirst).hasMessageStartingWith(invariant + ": ");
    }

    // ---- M3

    private void editOffline() {
        List<TeamEdits.Write> writes = new ArrayList<>();
        write(t -> writes.addAll(statements.addNote(t, WORK)));
        edits.onAcknowledged(device, login(), writes.getFirst());
    }

    private @Nullable Violation missingEdit() {
        return edits.missing(server(), device, login());
    }

    @Test
    void a_restored_device_may_lose_only_the_edits_after_its_backup() {
        startOffline(OptionalCapabilities.ALL);
        try (Published earlier = database().published()) {
            editOffline();
            try (Published later = database().published()) {
                edits.onDeviceRestored(device, later);
            }
            assertThat(missingEdit()).hasMessageStartingWith("M3");

            edits.onDeviceRestored(device, earlier);
            assertThat(missingEdit()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_lost_edit_needs_both_a_restored_server_and_a_row(boolean isListedFirst) {
        startOffline(OptionalCapabilities.ALL);
        editOffline();
        Runnable list = () -> {
            List<Loss> rows = List.of(new Loss(Loss.SERVER_ROLLBACK, "planted").withDocument(WORK));
            database().writer().submit(head -> head.addLosses(rows), decided -> {});
            run(2);
        };
        Runnable restore = edits::onServerRestored;

        (isListedFirst ? list : restore).run();
        assertThat(missingEdit()).hasMessageStartingWith("M3");

        (isListedFirst ? restore : list).run();
        assertThat(missingEdit()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_document_that_never_left_its_device_needs_no_delivery_only_after_a_forbidden_deletion(boolean isForbidden) {
        startOffline(OptionalCapabilities.ALL);
        DocumentKey key = TeamSchema.member(isForbidden ? OTHER_JOB : JOB, "bob");
        List<TeamEdits.Write> writes = new ArrayList<>();
        write(t -> writes.addAll(TeamEdits.enrol(t, key)));
        edits.onAcknowledged(device, login(), writes.getFirst());
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(OTHER_JOB, ANN)));
        assertThat(missingEdit()).hasMessageStartingWith("M3");

        write(t -> {
            t.delete(key.collection(), key.id());
            writes.add(new TeamEdits.Write(key, t.dotOf(key), null, Value.of("delete")));
        });
        edits.onAcknowledged(device, login(), writes.getLast());

        assertThat(missingEdit() == null).isEqualTo(isForbidden);
    }

    // ---- M4 and M6

    private @Nullable Violation difference() {
        return holdings.difference(server(), app, login());
    }

    @Test
    void only_its_author_may_see_an_unreadable_document() {
        startOffline(OptionalCapabilities.ALL);
        DocumentKey unreadable = TeamSchema.work(OTHER_JOB, 0);
        write(t -> statements.addNote(t, unreadable));

        holdings.onWritten(device, "bob", unreadable);
        assertThat(difference()).hasMessageContainingAll("M4", "still sees");

        holdings.onWritten(device, ANN, unreadable);
        assertThat(difference()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann", "bob"})
    void a_device_may_lack_a_job_only_if_its_retained_edit_takes_it_out_of_the_subscription(String assignee) {
        start(OptionalCapabilities.ALL);
        DocumentKey job = TeamSchema.job(JOB);
        writeAsBackend(t -> TeamEdits.put(t, job, "assignee", Value.of(ANN)));
        SplittableRandom random = new SplittableRandom(1);
        while (app.subscriptions().queries().contains("SELECT * FROM jobs")
                || !app.subscriptions().queries().contains("SELECT * FROM jobs WHERE assignee = 'ann'")) {
            app.subscriptions().change(random);
        }
        run(5);
        assertThat(difference()).isNull();
        fleet.network().cut(device.address(), fleet.server().address());
        fleet.network().cut(fleet.server().address(), device.address());

        write(t -> TeamEdits.put(t, job, "assignee", Value.of(assignee)));
        write(t -> t.evict(job.collection(), job.id()));

        if (assignee.equals(ANN)) {
            assertThat(difference()).hasMessageContainingAll("M4", "lacks the server's version");
        } else {
            assertThat(difference()).isNull();
        }
    }

    @Test
    void a_device_without_sets_may_lack_a_right_only_once_its_credential_is_full() {
        startOffline(OptionalCapabilities.CREDENTIAL_ONLY);
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(OTHER_JOB, ANN)));
        assertThat(difference()).hasMessageContainingAll("M4", "other rights");

        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        assertThat(difference()).isNull();
    }

    @Test
    void only_a_device_without_sets_may_lose_its_session_by_a_change_of_rights() {
        start(OptionalCapabilities.CREDENTIAL_ONLY);
        ContinuityOracle.Uplink uplink = fleet.server().continuityOf(device).onConnected(Map.of());
        Message fault = new Message.Fault(FaultCode.RIGHTS, "planted", 0);
        uplink.onServerSent(fault);
        checks.throwFirst();

        device.capabilities = OptionalCapabilities.ALL;
        uplink.onServerSent(fault);
        assertReports("M6");
    }

    @Test
    void only_a_login_that_is_dated_before_the_same_users_last_one_may_end_the_session() {
        start(OptionalCapabilities.ALL);
        ContinuityOracle oracle = fleet.server().continuityOf(device);
        Message fault = new Message.Fault(FaultCode.RIGHTS, "planted", 0);
        issue(oracle, ANN, 30);
        issue(oracle, "bob", 10);
        ContinuityOracle.Uplink uplink = oracle.onConnected(Map.of());
        issue(oracle, ANN, 20);
        uplink.onServerSent(fault);
        checks.throwFirst();

        uplink = oracle.onConnected(Map.of());
        issue(oracle, "bob", 15);
        issue(oracle, ANN, 21);
        uplink.onServerSent(fault);
        assertReports("M6");
    }

    @Test
    void a_backdated_login_may_end_only_a_session_that_has_begun_before_its_arrival() {
        start(OptionalCapabilities.ALL);
        ContinuityOracle oracle = fleet.server().continuityOf(device);
        Message fault = new Message.Fault(FaultCode.RIGHTS, "planted", 0);
        issue(oracle, ANN, 30);
        issue(oracle, ANN, 20);
        ContinuityOracle.Uplink uplink = oracle.onConnected(Map.of());
        oracle.onLogin(ANN);
        uplink.onServerSent(fault);
        checks.throwFirst();

        run(1);
        uplink = oracle.onConnected(Map.of());
        oracle.onLogin(ANN);
        uplink.onServerSent(fault);
        assertReports("M6");
    }

    private void issue(ContinuityOracle oracle, String user, long atMs) {
        oracle.onIssued(new Grant(user, Permissions.ALL, Value.Struct.EMPTY, false, atMs, Grant.NEVER));
        run(1);
    }

    // ---- M8

    @Test
    void returned_memberships_keep_their_seniority_only_if_no_credential_was_issued_meanwhile() {
        fleet.start(fleet.peers().getFirst());
        ContinuityOracle oracle = fleet.server().continuityOf(device);
        Grant withoutJob = new Grant(ANN, Permissions.NONE, Value.Struct.EMPTY, false, 1, Grant.NEVER);
        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(JOB, ANN)));
        writeAsBackend(TeamEdits::drain);
        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        oracle.onIssued(withoutJob);
        checks.throwFirst();

        writeAsBackend(TeamEdits::drain);
        oracle.onIssued(withoutJob);
        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        oracle.onIssued(withoutJob);
        assertReports("M8");
    }

    @Test
    void a_break_that_only_another_login_has_seen_ends_the_seniority_only_for_that_login() {
        fleet.start(fleet.peers().getFirst());
        ContinuityOracle oracle = fleet.server().continuityOf(device);
        Grant offline = new Grant(ANN, Permissions.NONE, Value.Struct.EMPTY, false, 1, Grant.NEVER);
        Grant online = new Grant(ANN, Permissions.NONE, Value.Struct.EMPTY, false, 2, Grant.NEVER);
        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        oracle.onIssued(offline);
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(JOB, ANN)));
        writeAsBackend(TeamEdits::drain);
        oracle.onIssued(online);
        writeAsBackend(t -> TeamEdits.flood(t, ANN));

        oracle.onIssued(offline);
        checks.throwFirst();

        oracle.onIssued(online);
        assertReports("M8");
    }

    @Test
    void memberships_that_a_restore_brings_back_keep_their_seniority() {
        SimulatedPeer peer = fleet.peers().getFirst();
        fleet.start(peer);
        ContinuityOracle oracle = fleet.server().continuityOf(device);
        Grant withoutJob = new Grant(ANN, Permissions.NONE, Value.Struct.EMPTY, false, 1, Grant.NEVER);
        writeAsBackend(t -> TeamEdits.flood(t, ANN));
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(JOB, ANN)));
        PowerCutStorage backup = peer.disk().copy(1);
        writeAsBackend(TeamEdits::drain);
        oracle.onIssued(withoutJob);
        peer.die(/* isPowerCut= */ false);
        peer.restore(backup, /* isNoticed= */ false);
        fleet.restored(peer);
        fleet.start(peer);

        oracle.onIssued(withoutJob);

        assertThatCode(checks::throwFirst).doesNotThrowAnyException();
    }

    // ---- M5

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_deletion_that_beats_an_earlier_upsert_of_the_removed_user_is_not_itself_undone(boolean isUpsertObserved) {
        startOffline(OptionalCapabilities.ALL);
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.member(JOB, "bob")));
        SimulatedPeer ofBob = fleet.apps().get(1).device();
        ofBob.capabilities = OptionalCapabilities.ALL;
        fleet.network().cut(ofBob.address(), device.address());
        fleet.start(ofBob);
        run(10);
        Database bob = Objects.requireNonNull(ofBob.process()).database();
        bob.sync().stop();
        DocumentKey key = TeamSchema.member(JOB, ANN);
        fleet.write(
                ofBob.address(),
                bob,
                t -> {
                    t.delete(key.collection(), key.id());
                    fleet.server()
                            .grants()
                            .onWritten(ofBob.address(), t.base().storeId(), "bob", key, t.dotOf(key), false);
                },
                isAcknowledged -> {});
        fleet.network().heal(device.address(), fleet.server().address());
        List<TeamEdits.Write> upsert = new ArrayList<>();
        Runnable tellOracle = () -> fleet.server()
                .grants()
                .onWritten(
                        device.address(),
                        database().store().storeId(),
                        ANN,
                        key,
                        upsert.getFirst().dot(),
                        true);
        write(t -> {
            upsert.addAll(TeamEdits.enrol(t, key));
            if (isUpsertObserved) {
                tellOracle.run();
            }
        });
        run(60);
        if (!isUpsertObserved) {
            tellOracle.run();
        }

        bob.sync().start();
        run(30);

        assertThat(checks.counts()).containsKey("M5 undone changes");
        assertThatCode(checks::throwFirst).doesNotThrowAnyException();
    }

    /** Ann adds the user to her job, and the oracle is told that these authors have done so. */
    private void grant(String user, @Nullable StoreId claimedStore, String... authors) {
        write(t -> {
            TeamEdits.Write write =
                    TeamEdits.enrol(t, TeamSchema.member(JOB, user)).getFirst();
            StoreId store = claimedStore == null ? t.base().storeId() : claimedStore;
            for (String author : authors) {
                fleet.server().grants().onWritten(device.address(), store, author, write.key(), write.dot(), true);
            }
        });
    }

    @Test
    void a_self_grant_may_pass_only_from_a_store_that_the_server_has_not_seen() {
        start(OptionalCapabilities.ALL);
        grant("bob", OTHER_STORE, "bob");
        checks.throwFirst();
        assertThat(checks.counts()).containsKey("M5 exempt as of unknown authors");

        grant("o'neil", null, "o'neil");
        assertReports("M5");
    }

    @Test
    void a_self_grant_may_pass_only_together_with_that_of_another_user() {
        start(OptionalCapabilities.ALL);
        grant("bob", null, "bob", ANN);
        checks.throwFirst();

        grant("o'neil", null, "o'neil", "o'neil");
        assertReports("M5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_that_returns_after_a_restore_excuses_a_self_grant_only_if_it_is_a_grant(boolean isGrant) {
        DocumentKey key = TeamSchema.member(JOB, "bob");
        start(OptionalCapabilities.ALL);
        SimulatedPeer peer = fleet.peers().getFirst();
        PowerCutStorage backup = peer.disk().copy(1);
        write(t -> {
            TeamEdits.enrol(t, key);
            attribute(t, key, ANN, isGrant);
        });
        database().sync().stop();
        peer.die(/* isPowerCut= */ false);
        peer.restore(backup, /* isNoticed= */ true);
        fleet.restored(peer);
        fleet.start(peer);
        grant("bob", null, "bob");
        fleet.server().authors().onSynced(device.address(), database().store().storeId());

        database().sync().start();
        run(30);

        if (isGrant) {
            checks.throwFirst();
        } else {
            assertReports("M5");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bob", ANN})
    void a_self_grant_may_rest_on_a_team_only_if_its_author_leaves_that_team_himself(String remover) {
        DocumentKey bobInTeam = TeamSchema.staff("red", "bob");
        start(OptionalCapabilities.ALL);
        writeAsBackend(t -> TeamEdits.enrol(t, TeamSchema.staff("red", ANN)));
        writeAsBackend(t -> TeamEdits.enrol(t, bobInTeam));
        run(5);

        write(t -> {
            TeamEdits.enrol(t, TeamSchema.member(JOB, "red"));
            attribute(t, TeamSchema.member(JOB, "red"), ANN, /* canGrant= */ true);
            TeamEdits.enrol(t, TeamSchema.member(JOB, "bob"));
            attribute(t, TeamSchema.member(JOB, "bob"), "bob", /* canGrant= */ true);
            t.delete(bobInTeam.collection(), bobInTeam.id());
            attribute(t, bobInTeam, remover, /* canGrant= */ false);
        });

        assertThat(checks.counts()).containsKey("M5 own grants");
        if (remover.equals(ANN)) {
            assertReports("M5");
        } else {
            checks.throwFirst();
        }
    }

    private void attribute(Transaction transaction, DocumentKey key, String author, boolean canGrant) {
        fleet.server()
                .grants()
                .onWritten(
                        device.address(), transaction.base().storeId(), author, key, transaction.dotOf(key), canGrant);
    }

    @Test
    void a_write_just_after_a_change_of_user_is_of_unknown_author_only_without_its_mark() {
        KnownAuthors authors = fleet.server().authors();
        authors.onIssued("tablet", ANN);
        run(1);
        authors.onClockRead(1_000);
        authors.onIssued("tablet", "bob");
        authors.onSynced("tablet", OTHER_STORE);
        long hlc = HybridClock.at(1_000);

        assertThat(authors.knows("tablet", OTHER_STORE, "bob", hlc, time.nowUs()))
                .isFalse();
        assertThat(authors.knows(
                        "tablet", OTHER_STORE, "bob", UserMark.of("bob").roundUp(hlc), time.nowUs()))
                .isTrue();
    }
}
