package io.ibid.core.membership;

import static io.ibid.core.membership.WatchedStore.template;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.membership.WatchedStore.Watching;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class SetWatcherTest {
    private static final PermissionsTemplate TEAMS = template(
            "_id IN {{b}}",
            "SELECT job FROM staff WHERE who = :user",
            "SELECT job FROM members WHERE (who = :user OR who IN :a) AND ended IS MISSING ORDER BY n DESC");

    private static Membership login(int user) {
        return new Membership(TEAMS, "v" + user, 0);
    }

    @Test
    void a_commit_wakes_only_the_users_whose_sets_it_changes() {
        try (WatchedStore store = new WatchedStore()) {
            store.share("v7", List.of(Value.of(1)));
            List<Watching> users = IntStream.range(0, 200)
                    .mapToObj(user -> store.new Watching(login(user)))
                    .toList();
            store.settle();
            long before = store.watcher.evaluations();

            store.execute("UPDATE members SET note = 'no set reads this' WHERE true");
            store.share("offline", List.of(Value.of(1)));
            assertThat(users).allMatch(user -> user.watch.current() != null);
            store.share(
                    "offline",
                    IntStream.range(0, 3_000).<Value>mapToObj(Value::of).toList());
            store.execute("DELETE FROM members WHERE who = 'v7'");
            store.settle();

            assertThat(store.watcher.evaluations() - before).isOne();
            assertThat(users).allMatch(user -> user.sets().full().members().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UPDATE members SET n = n + 1 WHERE true", "UPDATE staff SET job = job + 1 WHERE true"})
    void a_watch_advances_although_every_commit_affects_it(String change) {
        try (Tuning.Scope scope = Tuning.production()
                        .with(SyncThreshold.SET_LOOP_STEPS, 1)
                        .with(SyncThreshold.SET_TURN_TESTS, 4)
                        .install();
                WatchedStore store = new WatchedStore()) {
            store.share("v0", IntStream.range(0, 10).<Value>mapToObj(Value::of).toList());
            store.execute("INSERT INTO staff DOCUMENTS ({'who': 'v0', 'job': 1})");
            Watching user = store.new Watching(login(0));
            for (int i = 0; i < 100; i++) {
                store.execute(change);
                store.runTasks(1);
            }
            assertThat(user.advances).isGreaterThan(3);
        }
    }

    @Test
    void a_small_change_of_a_large_set_needs_no_worker() {
        try (WatchedStore store = new WatchedStore()) {
            store.share(
                    "ann", IntStream.range(0, 2_000).<Value>mapToObj(Value::of).toList());
            store.share("red", List.of(Value.of(-1)));
            String join = "INSERT INTO staff DOCUMENTS ({'who': 'ann', 'job': 'red'})";
            store.execute(join);
            Watching ann = store.new Watching(store.login(
                    template(
                            "_id IN {{b}}",
                            "SELECT job FROM staff WHERE who = :user",
                            "SELECT job FROM members WHERE (who = :user OR who IN :a) AND 1000000 + 60000 * (n + 1) > clock()"),
                    "ann"));
            Consumer<Integer> expectSize = size -> {
                store.settle();
                assertThat(ann.sets().full().members().of("b").size()).isEqualTo(size);
                assertThat(store.offloads).isOne();
            };
            expectSize.accept(2_001);
            store.execute("DELETE FROM members WHERE job = 7");
            expectSize.accept(2_000);
            store.execute("DELETE FROM staff WHERE true");
            expectSize.accept(1_999);
            store.passTime(120_000);
            expectSize.accept(1_997);
            store.passTime(-120_000);
            expectSize.accept(1_999);
            store.index("members", Path.of("who"));
            store.execute(join);
            expectSize.accept(2_000);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(who = :user OR who IN :a) AND ended IS MISSING ORDER BY n DESC",
                "NOT (who NOT IN :a OR until <= clock())",
                "(ANY t IN :a SATISFIES t = who END) AND clock() BETWEEN until - 120000 AND until",
                "(ANY t IN [who, job] SATISFIES t IN :a END) AND coalesce(ended, clock()) > clock() - 1",
                "who IN :a AND job IN :a OR date_format(until, '') > clock('') ORDER BY abs(until - clock())"
            })
    void updated_sets_equal_the_results_of_their_statements(String condition) {
        for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 20 : 2); seed++) {
            Tuning tuning = Tuning.tiny(seed)
                    .with(SyncThreshold.SET_CREDENTIAL_VALUES, 2)
                    .with(SyncThreshold.SET_REFERENCE_BYTES, seed % 2 == 0 ? 1 << 20 : 1_000);
            try (Tuning.Scope scope = tuning.install();
                    WatchedStore store = new WatchedStore()) {
                compareWithStatements(store, "SELECT job FROM members WHERE " + condition, new Random(seed));
            }
        }
    }

    /** The clock begins at 00:16:40 UTC. Each share ends a minute later, and the first has ended already. */
    @ParameterizedTest
    @ValueSource(strings = {"ends > clock()", "ends > clock('')", "NOT clock('', '+09:00') >= ends"})
    void a_share_ends_at_its_time_in_any_offset(String condition) {
        try (WatchedStore store = new WatchedStore()) {
            store.execute("""
                    INSERT INTO members DOCUMENTS
                      ({'job': 1, 'ends': '1970-01-01T02:16:00+02:00'}), ({'job': 2, 'ends': '1969-12-31T19:17:00-05:00'}),
                      ({'job': 3, 'ends': '1970-01-01T00:18:00.000Z'}), ({'job': 4, 'ends': 1140000})""");
            store.index("members", Path.of("ends"));
            Watching ann = store
            .new Watching(store.login(template("_id IN {{a}}", "SELECT job FROM members WHERE " + condition), "ann"));
            for (int running = 3; running >= 0; running--) {
                store.settle();
                assertThat(ann.sets().full().members().of("a").size()).isEqualTo(running);
                store.passTime(60_000);
            }
        }
    }

    @Test
    void the_time_of_the_login_compares_by_time() {
        try (WatchedStore store = new WatchedStore()) {
            store.execute("""
                    INSERT INTO members DOCUMENTS
                      ({'job': 1, 'ends': '1970-01-01T01:00:00+02:00'}), ({'job': 2, 'ends': '1969-12-31T20:00:00-05:00'})""");
            store.index("members", Path.of("ends"));
            Membership ann = store.login(template("_id IN {{a}}", "SELECT job FROM members WHERE ends > :now"), "ann");
            assertThat(store.sets(ann).full().members().of("a").values()).containsExactly(Value.of(2));
        }
    }

    @Test
    void a_set_reports_an_end_without_a_zone() {
        try (WatchedStore store = new WatchedStore()) {
            store.execute("INSERT INTO members DOCUMENTS ({'job': 1, 'ends': '2028-04-12'})");
            Membership ann =
                    store.login(template("_id IN {{a}}", "SELECT job FROM members WHERE ends > clock()"), "ann");
            assertThat(store.sets(ann).full().members().of("a").size()).isZero();
            assertThat(store.sets(ann).sets().toString()).contains("has no time zone");
        }
    }

    private static void compareWithStatements(WatchedStore store, String query, Random random) {
        PermissionsTemplate template =
                template("_id IN {{b}}", "FLAT SELECT [job] FROM staff WHERE who = :user", query);
        Watching watching = store.new Watching(store.login(template, "v0"));
        Membership unwatched = store.login(template, "v0");
        for (int step = 0; step < 100; step++) {
            try (Published older = store.store.published()) {
                changeAtRandom(store, random);
                boolean settles = random.nextInt(5) == 0;
                store.runTasks(settles ? 10_000 : random.nextInt(4));
                MerkleSet expected = resultOf(query, store.store.written(), store.wallMs);
                if (settles || watching.watch.current() != null) {
                    assertHolds(watching.sets(), expected);
                }
                if (settles) {
                    assertHolds(store.sets(unwatched), expected);
                    assertHolds(store.sets(store.login(template, "v0")), expected);
                    assertHolds(watching.watch.membership().at(older), resultOf(query, older, store.wallMs));
                }
            }
        }
    }

    private static void assertHolds(FilledSets sets, MerkleSet expected) {
        assertThat(sets.full().members().of("b")).isEqualTo(expected);
        assertThat(sets.credentialMembers().of("b"))
                .isEqualTo(MerkleSet.of(
                        sets.sets().getLast().values().stream().limit(2).toList()));
    }

    private static MerkleSet resultOf(String query, Published state, long nowMs) {
        Value.Struct arguments = SetDefinition.arguments("v0", 0);
        List<Value> jobs = new ArrayList<>();
        for (String text : List.of("SELECT job FROM staff WHERE who = :user", query)) {
            jobs.clear();
            try (var rows = Statement.prepare(text, StatementOptions.FLEXIBLE)
                    .execute(state.source(FilledSets.WITHOUT_HUSKS), arguments, Limits.of(nowMs, 1 << 24))) {
                for (ResultRow row = rows.next(); row != null; row = rows.next()) {
                    jobs.add(row.value().get("job"));
                }
            }
            arguments = arguments.with("a", new Value.Array(jobs));
        }
        return MerkleSet.of(jobs);
    }

    private static void changeAtRandom(WatchedStore store, Random random) {
        String collection = random.nextInt(3) == 0 ? "staff" : "members";
        String some = " WHERE _id % " + (2 + random.nextInt(10)) + " = " + random.nextInt(4);
        switch (random.nextInt(18)) {
            case 0 -> store.execute("DELETE FROM " + collection + some);
            case 1 -> store.execute("EVICT FROM " + collection + some);
            case 2 -> store.execute("UPDATE members SET ended = until" + some);
            case 3 -> store.execute("UPDATE members UNSET ended" + some);
            case 4 -> store.execute("UPDATE members SET n = " + random.nextInt(3) + some);
            case 5 -> store.purge();
            case 6 -> store.leaveHusks(some);
            case 7, 8 -> store.passTime(60_000L * (random.nextInt(5) - 2));
            default ->
                store.execute(
                        "INSERT INTO %s DOCUMENTS ({'_id': %d, 'who': 'v%d', 'job': 'v%d', 'until': %d}) ON ID CONFLICT DO UPDATE"
                                .formatted(
                                        collection,
                                        random.nextInt(24),
                                        random.nextInt(3),
                                        random.nextInt(6),
                                        store.wallMs + 60_000L * random.nextInt(3)));
        }
    }
}
