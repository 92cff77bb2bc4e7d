package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.HeldSets;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.database.Database;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.LocalState;
import io.ibid.core.store.hidden.WriteRightsHistory;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.OwnSets;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sets of a device and their effect on its store. The test stands in for the session that follows them. */
class OwnSetsTest {
    private static final String JOBS = "jobs";
    private static final String BY_ID = "_id IN :mine";
    private static final String BY_SCAN = "lower(_id) IN :mine";
    private static final long EPOCH = 7;

    private final Lab lab = new Lab();
    private final SimulatedPeer device = lab.peer(false);
    private String rule = BY_ID;
    private long serverMs;

    OwnSetsTest() {
        lab.start(device, List.of());
    }

    private Database database() {
        return Lab.process(device).database();
    }

    private OwnSets sets() {
        return database().ownSets();
    }

    private static SetMembers members(String... ids) {
        return SetMembers.EMPTY.with(
                "mine", MerkleSet.of(Stream.of(ids).map(Value::of).toList()));
    }

    private static Value.Struct rules(String text) {
        String half = "{\"queriesByCollection\": {\"jobs\": [" + Json.write(Value.of(text)) + "]}}";
        return (Value.Struct) Json.parse("{\"qlVersion\": 1, \"read\": " + half + ", \"write\": " + half + "}");
    }

    private Login login(String user, List<String> truncated, String... ids) {
        String list = Json.write(new Value.Array(members(ids).of("mine").values()));
        Permissions credential = Permissions.parse(rules(rule.replace(":mine", list)));
        return new Login(
                new Grant(user, credential, Value.Struct.EMPTY, false, 0, Grant.NEVER),
                List.of(),
                null,
                new LoginSets(Permissions.parseWithSets(rules(rule)).withMembers(members(ids)), truncated, ++serverMs));
    }

    private Login complete(String user, String... ids) {
        return login(user, List.of(), ids);
    }

    private Login truncated(String user, String... ids) {
        return login(user, List.of("mine"), ids);
    }

    private void logIn(Login login) {
        List<String> outcome = new ArrayList<>();
        database().setLogin(login, () -> outcome.add("applied"), failure -> outcome.add(failure.toString()));
        for (int ms = 0; ms < 1_000 && outcome.isEmpty(); ms++) {
            lab.run(1);
        }
        assertThat(outcome).containsExactly("applied");
    }

    private void update(SetMembers members) {
        sets().update(new HeldSets(members, SetMembers.EMPTY, EPOCH, ++serverMs));
    }

    void apply(String... ids) {
        update(members(ids));
        settle();
    }

    private void settle() {
        lab.run(200);
        assertThat(sets().isApplied()).isTrue();
    }

    private void write(String... ids) {
        lab.write(device, t -> Stream.of(ids).forEach(id -> Lab.insert(t, JOBS, id, "n", 1)));
    }

    /** Ann holds the jobs a, b and c, and her credential only a. */
    void startAsAnn() {
        logIn(truncated("ann", "a"));
        apply("a", "b", "c");
        write("a", "b", "c");
    }

    private String shown() {
        return String.join(
                "",
                Stream.of("a", "b", "c", "d")
                        .filter(id -> Lab.knows(device, JOBS, id))
                        .toList());
    }

    private void restart() {
        device.die(/* isPowerCut= */ true);
        lab.start(device, List.of());
    }

    private <T> T read(Function<Image, T> reader) {
        try (Published now = database().published()) {
            return reader.apply(now.image());
        }
    }

    boolean wasEverWritable(String id) {
        return read(WriteRightsHistory::of).covers(new DocumentKey(JOBS, DocumentId.of(Value.of(id))));
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_ID, BY_SCAN, "ANY id IN :mine SATISFIES id = _id END"})
    void a_document_is_shown_only_while_some_rule_covers_it(String test) {
        rule = test + " OR _id = 'c'";
        startAsAnn();
        write("d"); // which she could never read
        apply("a");
        assertThat(shown()).isEqualTo("acd");
        apply("a", "b");
        assertThat(shown()).isEqualTo("abcd");
    }

    @Test
    void a_loss_finds_more_documents_than_one_search_holds_by_a_field_of_their_ids() {
        rule = "_id.job IN :mine";
        logIn(complete("ann", "a", "b"));
        lab.write(
                device,
                t -> IntStream.range(0, 120)
                        .forEach(i -> t.insert(
                                JOBS,
                                Value.Struct.EMPTY.with(
                                        "_id",
                                        Value.Struct.EMPTY
                                                .with("job", Value.of(i < 110 ? "a" : "b"))
                                                .with("n", Value.of(i))),
                                Typing.FLEXIBLE,
                                Target.Conflict.UPDATE,
                                false)));
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS, 2)
                .install()) {
            apply("b");
        }
        assertThat(read(image -> image.evictedAfter(0, 120)).size()).isEqualTo(110);
    }

    @Test
    void the_sets_outlast_an_exchange_a_logout_and_a_restart() {
        startAsAnn();
        logIn(truncated("ann", "b"));
        logIn(Login.NONE);
        assertThat(sets().held()).isEqualTo(HeldSets.NONE);
        Login saved = truncated("ann", "d");
        logIn(saved);
        restart();
        logIn(saved);
        assertThat(sets().held()).isEqualTo(new HeldSets(members("a", "b", "c", "d"), members("d"), EPOCH, serverMs));
        assertThat(shown()).isEqualTo("abc");
    }

    @Test
    void a_newer_credential_counts_once_no_session_follows_the_sets() {
        startAsAnn();
        sets().setFollowed(true);
        logIn(complete("ann", "a", "b"));
        assertThat(shown()).isEqualTo("abc");
        sets().setFollowed(false);
        settle();
        assertThat(shown()).isEqualTo("ab");
        logIn(complete("ann", "a"));
        assertThat(shown()).isEqualTo("a");
    }

    @Test
    void a_saved_login_from_before_the_servers_clock_went_back_does_not_pass_for_newer() {
        serverMs = 1_000;
        Login saved = complete("ann", "a");
        logIn(saved);
        sets().setFollowed(true);
        serverMs = 0;
        logIn(complete("ann", "a", "b")); // the device fails to save this one
        apply("a", "b");
        write("a", "b");

        restart();
        logIn(saved);

        assertThat(shown()).isEqualTo("ab");
    }

    @Test
    void a_truncated_set_evicts_only_when_it_is_complete() {
        logIn(new Login(complete("ann", "a", "b", "c", "d").grant(), List.of()));
        write("a", "b", "c", "d");
        rule = BY_SCAN + " AND _id != 'c'";
        logIn(truncated("ann", "a"));
        assertThat(shown()).isEqualTo("abd");
        restart();
        logIn(truncated("ann", "a"));
        assertThat(shown()).isEqualTo("abd");
        apply("a", "b");
        assertThat(shown()).isEqualTo("ab");
    }

    @Test
    void each_user_keeps_separate_sets() {
        startAsAnn();
        apply("a", "b");
        logIn(truncated("bob", "d"));
        assertThat(shown()).isEmpty();
        assertThat(sets().held()).isEqualTo(HeldSets.NONE.changedTo(members("d"), serverMs));
        assertThat(read(image -> LoginTable.permissionsOf(image, 0)).members()).isEqualTo(members("a", "b"));
        assertThat(Stream.of("a", "b", "c", "d", "e").filter(this::wasEverWritable))
                .containsExactly("a", "b", "c", "d");

        logIn(truncated("ann", "a"));
        assertThat(shown()).isEqualTo("a");
        apply("a", "b");
        assertThat(shown()).isEqualTo("ab");
    }

    @Test
    void a_value_held_only_between_two_writes_is_swept() {
        startAsAnn();
        update(members("a", "b"));
        update(members("a", "b", "d"));
        lab.begin(device, t -> Lab.insert(t, JOBS, "d"));
        apply("a", "b");
        assertThat(shown()).isEqualTo("ab");
        assertThat(wasEverWritable("d")).isTrue();
    }

    @Test
    void a_value_that_returns_at_once_loses_no_document() {
        startAsAnn();
        long head = Lab.head(device);
        update(members("a"));
        apply("a", "b", "c");
        assertThat(Lab.head(device)).isEqualTo(head);
    }

    @Test
    void the_documents_agree_with_the_sets_after_a_power_cut_at_any_time() {
        startAsAnn();
        Login saved = truncated("ann");
        Set<String> atRestart = new TreeSet<>();
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS, 1)
                .install()) {
            for (int us = 0; us < 6_000; us += 150) {
                apply("a", "b", "c");
                update(members());
                lab.time.runUntil(lab.time.nowUs() + us);
                restart();
                atRestart.add(shown());
                logIn(saved);
                assertThat(shown()).isEqualTo(sets().held().members().isEmpty() ? "" : "abc");
                assertThat(sets().held().epoch()).isEqualTo(EPOCH);
            }
        }
        assertThat(atRestart).hasSize(4);
    }

    @Test
    void constant_changes_postpone_neither_a_session_nor_an_exchange() {
        startAsAnn();
        update(members("a"));
        List<String> seen = new ArrayList<>();
        sets().whenApplied(failure -> seen.add(shown()));
        database().setLogin(truncated("ann"), () -> seen.add(shown()), failure -> seen.add(failure.toString()));
        for (int i = 0; i < 300; i++) {
            update(members("a", "other" + i));
            lab.time.runUntil(lab.time.nowUs() + 50);
        }
        assertThat(seen).containsExactly("a", "a");
    }

    @Test
    void lost_rows_void_only_the_epoch() {
        startAsAnn();
        String namespace = "set values 0";
        LocalState.Update damage = new LocalState.Update();
        database().localState().list(namespace).keySet().stream()
                .filter(name -> !name.equals("digest"))
                .forEach(name -> damage.remove(namespace, name));
        database().localState().update(damage, failure -> assertThat(failure).isNull());
        settle();
        restart();
        logIn(truncated("ann", "a"));
        assertThat(sets().held().epoch()).isEqualTo(HeldSets.NO_EPOCH);
        assertThat(shown()).isEqualTo("abc");
        assertThat(wasEverWritable("b")).isTrue();

        apply("a", "b");
        assertThat(shown()).isEqualTo("ab");
        restart();
        logIn(truncated("ann", "a"));
        assertThat(sets().held()).isEqualTo(new HeldSets(members("a", "b"), members(), EPOCH, serverMs));
    }

    @Test
    void a_write_after_a_logout_is_the_next_user_s_while_a_loss_is_still_being_swept() {
        startAsAnn();
        update(members("a"));
        database().setLogin(Login.NONE);
        write("d");
        logIn(complete("bob", "d"));
        assertThat(shown()).isEqualTo("d");
    }

    @Test
    void a_logout_lasts_until_the_next_login_has_taken_effect() {
        logIn(Login.NONE);
        assertThat(database().isLoggedOut()).isFalse();
        startAsAnn();
        database().setLogin(Login.NONE);
        restart(); // before the store has recorded the logout
        database().setLogin(complete("bob"));
        assertThat(database().isLoggedOut()).isTrue();
        settle();
        assertThat(database().isLoggedOut()).isFalse();
    }

    @Test
    @Tag("long")
    void a_hundred_thousand_values_and_a_huge_one_outlast_a_restart() {
        rule = BY_SCAN;
        String[] ids = IntStream.range(0, 100_000).mapToObj(i -> "job" + i).toArray(String[]::new);
        SetMembers all = members(ids).plus(members("x".repeat(64 << 10)));
        logIn(truncated("ann"));
        update(all);
        settle();
        write(Arrays.copyOf(ids, 35_000));
        SetMembers rest = all.minus(members("job0"));
        update(rest);
        settle();
        restart();
        logIn(truncated("ann"));
        assertThat(sets().held().members()).isEqualTo(rest);
        assertThat(Lab.knows(device, JOBS, "job0")).isFalse();
        assertThat(wasEverWritable("other")).isFalse();
    }
}
