package io.ibid.simulation;

import static io.ibid.simulation.OracleLab.ANSWERS;
import static io.ibid.simulation.OracleLab.BOTH;
import static io.ibid.simulation.OracleLab.QUESTIONS;
import static io.ibid.simulation.OracleLab.assertViolates;
import static io.ibid.simulation.OracleLab.local;
import static io.ibid.simulation.OracleLab.question;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.data.Typing;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Value;
import io.ibid.simulation.disk.Destruction;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.FileDisk;
import io.ibid.simulation.machine.RunTuning;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.population.Rights;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.User;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One test for each exemption that docs/internals/verification.md lists. Each plants a fault where the exemption applies,
 * which the oracle must accept, and then just outside it, where the invariant must fail.
 */
class ExemptionTest {
    private static final String FIRST = "t0-1";
    private static final String SECOND = "t0-2";
    private static final String FORBIDDEN = "t2-1";
    private static final SimulatedQuery OPEN = new SimulatedQuery("questions", 0, SimulatedQuery.Form.MUTABLE);
    private static final User ANN = new User("ann", Rights.NORTH);
    private static final User BEN = new User("ben", Rights.NORTH);

    private OracleLab run;
    private SimulatedPeer server;
    private SimulatedPeer device;

    /** Starts a server and a device, in a network of so many peers that all subscribe to everything. */
    private void connect(int peers) {
        connect(new OracleLab(false, Collections.nCopies(peers, BOTH)), BOTH);
    }

    private void connect(OracleLab lab, List<SimulatedQuery> ofDevice) {
        run = lab;
        server = run.add(List.of());
        device = run.add(ofDevice);
    }

    private void connectByKind() {
        connect(new OracleLab(true, List.of(BOTH, List.of(OPEN, ANSWERS))), List.of(OPEN, ANSWERS));
    }

    private void setKind(SimulatedPeer peer, String id, int kind) {
        run.write(peer, t -> Lab.insert(t, "questions", id, SimulatedQuery.KIND_FIELD, kind));
    }

    // ---- timestamps

    @Test
    void an_initial_document_may_repeat_the_event_of_its_hidden_copy() {
        connect(2);
        String seed = "INSERT INTO questions INITIAL DOCUMENTS ({'_id': '" + FIRST + "', 'at': 0})";
        run.write(device, t -> TransactionModel.execute(t, seed));
        run.ask(device, FIRST);
        run.deafen(device, QUESTIONS);
        run.evict(device, FIRST);
        run.inspect(
                device,
                state -> assertThat(state.retained().deliveredCopy(OracleLab.question(FIRST)))
                        .isNotNull());

        run.write(device, t -> TransactionModel.execute(t, seed));

        assertThat(Lab.knows(device, "questions", FIRST)).isTrue();
    }

    /** The last write follows its document's time, and so gets that of the transaction which has written the other one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_clock_that_was_far_ahead_at_an_eviction_may_repeat_a_time(boolean isEvictionKnown) {
        connect(2);
        run.disconnect(device);
        run.ask(device, FORBIDDEN);
        device.jumpClock(-60_000);
        run.ask(device, FIRST);
        run.ask(device, SECOND);
        device.die(true);
        device.jumpClock(TimeUnit.HOURS.toMillis(2));
        run.startUnwatched(device, BOTH);
        if (isEvictionKnown) {
            run.evict(device, FORBIDDEN);
        } else {
            run.lab.write(device, t -> Lab.evict(t, "questions", FORBIDDEN));
        }
        device.jumpClock(-TimeUnit.HOURS.toMillis(2));

        if (isEvictionKnown) {
            run.ask(device, FIRST);
        } else {
            assertThatThrownBy(() -> run.ask(device, FIRST)).hasStackTraceContaining("I7: ");
        }
    }

    // ---- the merge of all writes

    /** All peers lose the same sibling, so their documents are equal, and only I5 can notice it. */
    @Test
    void only_a_document_whose_merge_has_added_an_event_is_exempt_from_the_merge_of_all_writes() {
        RunTuning.run(Ablation.DROP_LOSING_SIBLINGS, () -> {
            connect(2);
            run.ask(device, FIRST);
            run.ask(device, SECOND);
            updateConcurrently(FIRST, "SET at = 1, n = 5", "APPLY n INCREMENT BY 1 SET at = 2");
            run.mesh.requireMergeOfSurvivingWrites();

            updateConcurrently(SECOND, "SET at = 1", "SET at = 2");
            assertViolates("I5", run.mesh::requireMergeOfSurvivingWrites);
            return run;
        });
    }

    private void updateConcurrently(String id, String onDevice, String onServer) {
        String update = "UPDATE questions %s WHERE _id = '" + id + "'";
        run.restrict(device, local("questions"));
        run.write(device, t -> TransactionModel.execute(t, update.formatted(onDevice)));
        run.write(server, t -> TransactionModel.execute(t, update.formatted(onServer)));
        run.restrict(device, local());
        run.lab.run(5_000);
    }

    @Test
    void a_write_must_reach_every_peer_unless_a_scope_withholds_it() {
        connect(3);
        SimulatedPeer behind = run.add(BOTH);
        run.restrict(server, local("questions"));
        run.ask(server, FIRST);
        run.mesh.requireMergeOfSurvivingWrites();

        run.deafen(behind, QUESTIONS);
        run.restrict(server, local());
        run.lab.run(5_000);
        assertViolates("I5", run.mesh::requireMergeOfSurvivingWrites);
    }

    // ---- causal order

    @Test
    void an_eviction_exempts_the_document_until_it_is_back() {
        connect(2);
        run.ask(server, FIRST);
        run.deafen(device, QUESTIONS);
        run.evict(device, FIRST);
        run.answer(server, device);
        run.requireTokensHold(device);

        run.listen(device, QUESTIONS);
        run.deafen(device, QUESTIONS);
        run.ask(server, FIRST);
        assertViolates("I9", () -> run.requireTokensHold(device));
        assertViolates("I2", () -> run.answer(server, device));
    }

    @Test
    void a_senders_gap_exempts_only_that_document_at_the_receiver() {
        connect(3);
        run.ask(server, FIRST);
        run.evict(server, FIRST);
        run.deafen(device, QUESTIONS);
        run.evict(device, FIRST);
        SimulatedPeer behind = run.add(BOTH);
        run.answer(device, behind);

        run.deafen(behind, QUESTIONS);
        run.ask(device, SECOND);
        assertViolates("I2", () -> run.answer(device, behind));
    }

    @Test
    void a_relay_exempts_the_peers_behind_it_only_from_what_it_does_not_subscribe_to() {
        SimulatedQuery north = new SimulatedQuery("questions", 1, SimulatedQuery.Form.ID_PREFIX);
        connect(new OracleLab(false, List.of(BOTH, List.of(north, ANSWERS), BOTH)), List.of(north, ANSWERS));
        SimulatedPeer behind = run.add(BOTH);
        run.ask(server, FIRST);
        run.answer(server, behind);

        run.deafen(behind, QUESTIONS);
        run.ask(server, "t1-1");
        assertViolates("I2", () -> run.answer(server, behind));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_later_subscription_is_exempt_until_it_is_complete(boolean isTree) {
        connect(new OracleLab(isTree, List.of(BOTH, List.of(ANSWERS))), List.of(ANSWERS));
        run.ask(server, FIRST);
        run.answer(server, device);
        run.guarantees.added(device.number(), QUESTIONS);
        run.answer(server, device);

        run.listen(device, QUESTIONS);
        run.deafen(device, QUESTIONS);
        run.ask(server, SECOND);
        assertViolates("I2", () -> run.answer(server, device));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_overtaken_backfill_is_exempt_until_it_is_complete(boolean hasPriorities) {
        run = new OracleLab(false, List.of(BOTH, hasPriorities ? BOTH : List.of(QUESTIONS)));
        if (hasPriorities) {
            run.guarantees.prioritized(
                    1, query -> query.collection().equals("answers") ? Priority.NORMAL : Priority.LOW);
        } else {
            run.guarantees.added(1, ANSWERS);
        }
        connect(run, List.of(ANSWERS));
        run.ask(server, FIRST);
        run.answer(server, device);

        run.listen(device, QUESTIONS);
        run.deafen(device, QUESTIONS);
        run.ask(server, SECOND);
        assertViolates("I2", () -> run.answer(server, device));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_further_subscription_exempts_a_restored_device_only_if_its_backup_was_incomplete(boolean wasComplete) {
        connect(new OracleLab(false, List.of(BOTH, List.of(QUESTIONS))), List.of());
        run.ask(device, "t0-0");
        Disk incomplete = device.disk().copy(1);
        run.ask(server, FIRST);
        run.listen(device, QUESTIONS);
        Disk backup = wasComplete ? device.disk().copy(1) : incomplete;
        device.die(false);
        run.ask(server, SECOND);
        device.restore(backup, true);
        run.guarantees.restored(device.number());
        run.start(device, List.of(ANSWERS));
        run.guarantees.added(device.number(), ANSWERS);

        if (wasComplete) {
            assertViolates("I2", () -> run.answer(server, device));
        } else {
            run.answer(server, device);
        }
    }

    /** {@link RestoredGapsTest} shows the batches that are exempt. */
    @Test
    void early_rows_exempt_no_device_whose_backfills_have_finished() {
        connect(2);
        run.guarantees.trustCompleteness((peer, query) -> false);
        run.ask(server, FIRST);

        run.deafen(device, QUESTIONS);
        run.ask(server, SECOND);
        assertViolates("I2", () -> run.answer(server, device));
    }

    @Test
    void a_match_by_an_own_write_is_exempt_unlike_one_that_the_sender_knows() {
        connectByKind();
        Lab.process(device).restrictTo(local("questions"));
        setKind(server, FIRST, 1);
        setKind(device, FIRST, 0);
        run.answer(server, device);
        run.requireTokensHold(device);

        setKind(server, SECOND, 0);
        run.deafen(device, OPEN);
        run.ask(server, SECOND);
        assertViolates("I9", () -> run.requireTokensHold(device));
        assertViolates("I2", () -> run.answer(server, device));
    }

    @Test
    void a_restored_sender_is_exempt_only_from_the_departures_that_it_has_lost() {
        connectByKind();
        Lab.process(device).restrictTo(local("questions"));
        setKind(server, FIRST, 0);
        Disk backup = server.disk().copy(1);
        setKind(server, SECOND, 0);
        run.deafen(device, OPEN);
        server.die(false);
        server.restore(backup, true);
        run.oracle.forgetStoresOf(server.number());
        run.start(server, List.of());
        run.lab.run(30_000);
        setKind(server, SECOND, 1);
        run.requireTokensHold(device);

        setKind(server, FIRST, 1);
        assertViolates("I9", () -> run.requireTokensHold(device));
    }

    @Test
    void only_a_tombstone_that_may_be_purged_is_exempt() {
        connect(2);
        run.ask(server, FIRST);
        run.ask(server, SECOND);
        run.deafen(device, QUESTIONS);
        run.write(server, t -> Lab.delete(t, "questions", FIRST));
        run.guarantees.outlived();
        run.answer(server, device);

        run.write(server, t -> Lab.delete(t, "questions", SECOND));
        assertViolates("I2", () -> run.answer(server, device));
    }

    // ---- sync scopes

    @Test
    void a_scope_exempts_the_order_only_of_its_own_sender() {
        connect(2);
        run.restrict(device, local("questions"));
        run.ask(device, FIRST);
        run.answer(device, server);

        run.deafen(device, QUESTIONS);
        run.ask(server, SECOND);
        assertViolates("I2", () -> run.answer(server, device));
    }

    @Test
    void a_scope_exempts_a_neighbour_from_catching_up_while_it_applies() {
        connect(2);
        run.restrict(server, local("questions"));
        run.ask(server, FIRST);
        run.requireCaughtUp(server, device);
        run.requireTokensHold(device);

        run.guarantees.restricted(server.number(), local());
        assertViolates("I4", () -> run.requireCaughtUp(server, device));
    }

    // ---- evictions, damage and logins

    @Test
    void an_unselected_copy_exempts_only_the_versions_that_it_includes() {
        connectByKind();
        setKind(server, FIRST, 0);
        run.disconnect(device);
        setKind(device, FIRST, 1);
        run.evict(device, FIRST);
        run.requireCaughtUp(server, device);

        run.ask(server, FIRST);
        assertViolates("I4", () -> run.requireCaughtUp(server, device));
    }

    @Test
    void only_an_eviction_under_a_local_scope_may_lose_a_write() {
        connect(2);
        Runnable check =
                () -> run.inspect(device, state -> run.oracle.evictionsLostNothing(device.number(), state, false));
        run.restrict(device, local("questions"));
        run.ask(device, FIRST);
        run.evict(device, FIRST);
        check.run();

        run.guarantees.restricted(device.number(), local());
        run.ask(device, SECOND);
        run.evict(device, SECOND);
        assertViolates("I15", check);
    }

    @Test
    void a_local_initial_document_is_exempt_unlike_one_that_may_sync() {
        connect(2);
        run.disconnect(device);
        Consumer<String> insert = id -> run.write(
                device,
                t -> t.seed(
                        "questions",
                        Value.Struct.builder().put("_id", Value.of(id)).build(),
                        Typing.FLEXIBLE,
                        any -> id.equals(SECOND)));
        insert.accept(FIRST);
        run.requireCaughtUp(device, server);

        insert.accept(SECOND);
        assertViolates("I4", () -> run.requireCaughtUp(device, server));
    }

    /** Lets the device lose the first question, in a folder of which the oracle does not know that it is a backup. */
    private void seedOpenQuestionLocally() {
        Value.Struct open = Value.Struct.builder()
                .put("_id", Value.of(FIRST))
                .put(SimulatedQuery.KIND_FIELD, Value.of(0))
                .build();
        run.write(device, t -> t.seed("questions", open, Typing.FLEXIBLE, any -> false));
    }

    @Test
    void a_match_by_a_local_initial_document_is_exempt_until_the_daily_comparison() {
        connectByKind();
        seedOpenQuestionLocally();
        setKind(server, FIRST, 1);
        run.requireCaughtUp(server, device);

        run.lab.peers.forEach(peer -> peer.jumpClock(TimeUnit.HOURS.toMillis(30)));
        device.die(false);
        run.start(device, List.of(OPEN, ANSWERS));
        run.lab.run(120_000);
        assertThat(Lab.field(device, "questions", FIRST, SimulatedQuery.KIND_FIELD))
                .isEqualTo("1");
    }

    @Test
    void a_local_initial_document_does_not_exempt_a_version_that_matches_at_the_sender() {
        connectByKind();
        run.deafen(device, OPEN);
        seedOpenQuestionLocally();
        setKind(server, FIRST, 0);

        assertViolates("I4", () -> run.requireCaughtUp(server, device));
    }

    private void loseQuestion(Consumer<Published> excuse) {
        lose(() -> run.ask(server, FIRST), excuse);
    }

    private void lose(Runnable write, Consumer<Published> excuse) {
        Disk before = device.disk().copy(1);
        write.run();
        device.die(false);
        device.restore(before, false);
        device.takeRestored();
        run.startUnwatched(device, BOTH);
        run.inspect(device, excuse.andThen(state -> run.oracle.reopened(device.number(), state)));
    }

    @Test
    void damage_exempts_only_the_documents_that_it_has_destroyed() {
        connect(2);
        loseQuestion(state -> run.oracle.damaged(device.number(), state, question(FIRST)::equals, false));

        connect(2);
        assertViolates(
                "I8",
                () -> loseQuestion(
                        state -> run.oracle.damaged(device.number(), state, question(SECOND)::equals, false)));
    }

    /** The oracle sees no transaction of a device's own report, only its commit. */
    @Test
    void damage_exempts_a_document_that_no_app_has_written_only_if_it_has_destroyed_it() {
        Runnable report = () -> run.lab.write(device, t -> Lab.insert(t, "questions", FIRST, "at", 0));
        connect(2);
        lose(report, state -> run.oracle.damaged(device.number(), state, question(FIRST)::equals, false));

        connect(2);
        assertViolates(
                "I8",
                () -> lose(
                        report, state -> run.oracle.damaged(device.number(), state, question(SECOND)::equals, false)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damage_is_not_blamed_for_a_local_write_that_its_app_has_evicted_just_before(boolean isEvictedByApp) {
        connect(2);
        run.disconnect(device);
        run.restrict(device, OracleLab.local("questions"));
        run.ask(device, FIRST);
        device.die(false);
        run.startUnwatched(device, BOTH);
        run.restrict(device, OracleLab.local("questions"));
        Runnable check =
                () -> run.inspect(device, state -> run.oracle.damaged(device.number(), state, key -> true, false));

        if (isEvictedByApp) {
            run.evict(device, FIRST);
            check.run();
        } else {
            run.lab.write(device, t -> Lab.evict(t, "questions", FIRST));
            assertViolates("I20", check);
        }
    }

    /** Evicts the first question in a commit that the oracle does not see, as a login may do just before a crash. */
    private void hideQuestion() {
        run.ask(server, FIRST);
        run.disconnect(device);
        device.die(false);
        run.startUnwatched(device, BOTH);
        run.lab.write(device, t -> Lab.evict(t, "questions", FIRST));
        device.die(false);
        run.start(device, BOTH);
    }

    @Test
    void a_shared_device_is_exempt_only_from_what_a_login_has_hidden() {
        connect(2);
        List.of(ANN, BEN).forEach(user -> run.shop.loggedIn(device.number(), user));
        hideQuestion();

        connect(2);
        List.of(ANN, BEN).forEach(user -> run.shop.loggedIn(device.number(), user));
        assertViolates("I8", () -> loseQuestion(state -> {}));
    }

    @Test
    void a_device_of_one_user_may_hide_a_readable_document_only_if_it_has_lost_its_users() {
        connect(2);
        run.shop.loggedIn(device.number(), ANN);
        run.guarantees.usersLost(device.number());
        hideQuestion();

        connect(2);
        run.shop.loggedIn(device.number(), ANN);
        assertViolates("I8", this::hideQuestion);
    }

    @Test
    void a_forbidden_document_may_be_visible_only_until_the_login_has_taken_effect() {
        connect(2);
        run.ask(server, "t2-1");
        run.disconnect(device);
        run.shop.loggedIn(device.number(), ANN);
        device.logIn(new Grant(ANN.name(), Permissions.ALL, Value.Struct.EMPTY, false, 0, Grant.NEVER));
        run.shop.inspect();

        run.runUntil(() -> Lab.process(device).hasAppliedLogin());
        assertViolates("I18", run.shop::inspect);
    }

    /** Tells only the oracle of the next user, so that the device still shows Ann's question. */
    private void leaveQuestionTo(User next, String id, boolean hasPinPad) {
        annIsOffline();
        device.logIn(new Grant(ANN.name(), Permissions.ALL, Value.Struct.EMPTY, false, 0, Grant.NEVER));
        run.runUntil(() -> Lab.process(device).hasAppliedLogin());
        run.ask(device, id);
        device.hasPinPad = hasPinPad;
        run.shop.loggedIn(device.number(), next);
    }

    @Test
    void only_a_remembered_user_may_see_a_former_ones_permitted_work() {
        leaveQuestionTo(BEN, FIRST, /* hasPinPad= */ true);
        run.shop.inspect();

        leaveQuestionTo(BEN, FIRST, /* hasPinPad= */ false);
        assertViolates("I18", run.shop::inspect);

        leaveQuestionTo(new User("ben", Rights.BOTH), FORBIDDEN, /* hasPinPad= */ true);
        assertViolates("I18", run.shop::inspect);
    }

    // ---- custody

    /** Runs the steps on a device that carries no copies, so that its evictions discard a colleague's writes. */
    private void withoutCustody(Runnable steps) {
        RunTuning.run(Ablation.NO_CUSTODY, () -> {
            steps.run();
            return run;
        });
    }

    /** Lets the device receive both questions from a colleague, while it has no connection to its server. */
    private void receiveOffline() {
        connect(3);
        SimulatedPeer colleague = run.add(BOTH);
        run.shop.loggedIn(device.number(), ANN);
        run.disconnect(device);
        run.ask(colleague, FIRST);
        run.ask(colleague, SECOND);
        colleague.die(/* isPowerCut= */ true);
    }

    private void scopeQuestions(SyncScope scope) {
        run.restrict(device, new SyncScopes(new TreeMap<>(Map.of("questions", scope))));
    }

    @Test
    void only_a_scope_that_excludes_servers_ends_custody() {
        withoutCustody(() -> {
            receiveOffline();
            scopeQuestions(SyncScope.SMALL_PEERS_ONLY);
            run.evict(device, FIRST);

            receiveOffline();
            scopeQuestions(SyncScope.BIG_PEER_ONLY);
            assertViolates("I15", () -> run.evict(device, FIRST));
        });
    }

    @Test
    void a_scope_ends_no_custody_of_another_collection() {
        withoutCustody(() -> {
            receiveOffline();
            run.restrict(device, local("answers"));
            assertViolates("I15", () -> run.evict(device, FIRST));
        });
    }

    /** The device edits both questions under a login that may only read, and the server refuses that work. */
    private void editAndBeRefused() {
        receiveOffline();
        Permissions readOnly = Permissions.parse("{\"read\": {\"everything\": true}}");
        device.logIn(new Grant(ANN.name(), readOnly, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        run.runUntil(() -> Lab.process(device).hasAppliedLogin());
        run.ask(device, FIRST);
        run.ask(device, SECOND);
        run.reconnect(device);
        assertThat(Shops.notSynced(device)).containsExactly(FIRST + " permissionDenied", SECOND + " permissionDenied");
    }

    private void giveUp(String id) {
        run.shop.gaveUp(device.number(), ANN.name(), question(id));
        run.write(device, t -> Lab.giveUp(t, "questions", id));
    }

    @Test
    void giving_refused_work_up_ends_the_custody_of_only_that_document() {
        editAndBeRefused();
        giveUp(FIRST);
        assertThat(Lab.knows(device, "questions", FIRST)).isFalse();

        assertViolates("I15", () -> run.write(device, t -> Lab.giveUp(t, "questions", SECOND)));
    }

    @Test
    void giving_up_work_that_no_server_has_refused_ends_no_custody() {
        withoutCustody(() -> {
            receiveOffline();
            run.ask(device, FIRST);
            assertViolates("I15", () -> giveUp(FIRST));
        });
    }

    // ---- lost users

    /** Damages both manifests of another device, and perhaps the spare copy of its users. */
    private static Destruction destruction(boolean losesUsers) {
        Lab lab = new Lab();
        SimulatedPeer other = lab.peer(false);
        other.useFiles(new Inspection());
        other.logIn(new Grant(ANN.name(), Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        lab.start(other, List.of());
        lab.write(other, t -> Lab.insert(t, "questions", FIRST, "at", 0));
        lab.run(1_000);
        other.die(false);
        List<String> damaged =
                losesUsers ? List.of("manifest-a", "manifest-b", "names") : List.of("manifest-a", "manifest-b");
        damaged.forEach(name -> Objects.requireNonNull(other.files()).damage(name, FileDisk.Damage.GARBAGE_SECTOR));
        lab.start(other, List.of());
        return Objects.requireNonNull(other.files()).takeDestruction();
    }

    /** Tells the oracles of damage that has destroyed no document, and for which the device lists this one. */
    private void damage(boolean losesUsers, String listed) {
        Loss loss = new Loss(Loss.DAMAGED, "planted").withDocument(question(listed));
        Lab.process(device).database().losses().add(List.of(loss), failure -> {});
        run.lab.run(100);
        run.inspect(device, state -> run.oracle.damaged(device.number(), state, key -> false, false));
        run.shop.damaged(device.number(), destruction(losesUsers));
    }

    private void connectAnn() {
        connect(2);
        run.shop.loggedIn(device.number(), ANN);
        device.logIn(new Grant(ANN.name(), Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        run.runUntil(() -> Lab.process(device).hasAppliedLogin());
    }

    /** Ann's write counts as synced, because a scope of which the oracles know nothing withholds it. */
    private void annIsWithheld() {
        connectAnn();
        Lab.process(device).restrictTo(local("questions"));
        run.ask(device, FIRST);
    }

    @Test
    void lost_users_exempt_only_the_earlier_writes_from_a_true_sync_status() {
        annIsWithheld();
        damage(/* losesUsers= */ true, FIRST);
        run.shop.inspect();

        run.ask(device, FIRST);
        assertViolates("I17", run.shop::inspect);
    }

    @ParameterizedTest
    @CsvSource({"false, " + FIRST, "true, " + SECOND})
    void a_false_sync_status_needs_both_lost_users_and_a_listed_loss(boolean losesUsers, String listed) {
        annIsWithheld();
        damage(losesUsers, listed);
        assertViolates("I17", run.shop::inspect);
    }

    @Test
    void lost_users_exempt_only_the_earlier_writes_from_their_authors_rights() {
        annIsOffline();
        run.ask(device, FORBIDDEN);
        damage(/* losesUsers= */ true, FORBIDDEN);
        run.reconnect(device);
        assertThat(Lab.knows(server, "questions", FORBIDDEN)).isTrue();

        assertViolates("I18", () -> run.ask(device, FORBIDDEN));
    }

    @ParameterizedTest
    @CsvSource({"false, " + FORBIDDEN, "true, " + SECOND})
    void a_forbidden_delivery_needs_both_lost_users_and_a_listed_loss(boolean losesUsers, String listed) {
        annIsOffline();
        run.ask(device, FORBIDDEN);
        damage(losesUsers, listed);
        assertViolates("I18", () -> run.reconnect(device));
    }

    // ---- delivery in shops

    private void annIsOffline() {
        connect(2);
        run.shop.loggedIn(device.number(), ANN);
        run.disconnect(device);
    }

    @Test
    void giving_up_exempts_only_the_earlier_writes() {
        annIsOffline();
        run.ask(device, FIRST);
        run.shop.gaveUp(device.number(), ANN.name(), question(FIRST));
        run.shop.requireAllDelivered();

        run.ask(device, FIRST);
        assertViolates("I16", run.shop::requireAllDelivered);
    }

    @Test
    void a_restore_exempts_only_the_writes_that_it_has_taken_back() {
        annIsOffline();
        Disk empty = device.disk().copy(1);
        run.ask(device, FIRST);
        run.restore(device, empty, BOTH);
        run.shop.requireAllDelivered();

        run.ask(device, SECOND);
        run.restore(device, device.disk().copy(1), BOTH);
        assertViolates("I16", run.shop::requireAllDelivered);
    }

    @Test
    void a_scope_exempts_no_write_after_its_end() {
        annIsOffline();
        run.restrict(device, local("questions"));
        run.ask(device, FIRST);
        run.restrict(device, local());
        run.shop.requireAllDelivered();

        run.ask(device, SECOND);
        assertViolates("I16", run.shop::requireAllDelivered);
    }

    @Test
    void a_deleted_document_is_exempt_only_if_it_was_forbidden() {
        annIsOffline();
        run.ask(device, "t2-1");
        run.write(device, t -> Lab.delete(t, "questions", "t2-1"));
        run.shop.requireAllDelivered();

        run.ask(device, FIRST);
        run.write(device, t -> Lab.delete(t, "questions", FIRST));
        assertViolates("I16", run.shop::requireAllDelivered);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void a_missing_attachment_counts_as_synced_only_after_an_eviction_and_a_lost_right(boolean evicts, boolean loses) {
        connectAnn();
        String northern = "t1-1";
        Blob missing = AttachmentLab.elsewhere(AttachmentLab.bytes(100));
        Value token = AttachmentToken.of(missing.id(), missing.length(), Value.Struct.EMPTY);
        run.write(device, t -> Lab.insert(t, "questions", northern, "photo", token));
        if (evicts) {
            run.evict(server, northern);
        }
        setKind(device, northern, 1);
        Lab.process(device).restrictTo(local("questions")); // the oracles know nothing of this scope
        run.lab.run(1_000);
        run.shop.loggedIn(device.number(), loses ? new User(ANN.name(), Rights.SOUTH) : ANN);

        if (evicts && loses) {
            run.shop.inspect();
            assertThat(run.shop.blobInTransfer()).isNotNull();
        } else {
            assertViolates("I17", run.shop::inspect);
        }
    }

    @Test
    void a_restored_server_may_lack_only_the_attachments_from_before_its_restore() {
        connect(2);
        Blob missing = AttachmentLab.elsewhere(AttachmentLab.bytes(100));
        Value token = AttachmentToken.of(missing.id(), missing.length(), Value.Struct.EMPTY);
        run.write(device, t -> Lab.insert(t, "questions", FIRST, "photo", token));
        run.shop.restored(server.number());
        run.shop.requireAllDelivered();

        run.write(device, t -> Lab.insert(t, "questions", SECOND, "photo", token));
        assertThat(Lab.knows(server, "questions", SECOND)).isTrue();
        assertViolates("I16", run.shop::requireAllDelivered);
    }
}
