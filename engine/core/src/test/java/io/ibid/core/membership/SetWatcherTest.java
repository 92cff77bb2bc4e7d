package io.ibid.core.membership;

import static io.ibid.core.membership.WatchedStore.template;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.WatchedStore.Watching;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
            store.share("v7", List.of(Value.of(1), Value.NULL));
            store.share("offline", List.of(Value.of(1)));
            assertThat(users).allMatch(user -> user.watch.seenCommit() == store.watcher.head());
            store.share(
                    "offline",
                    IntStream.range(0, 3_000).<Value>mapToObj(Value::of).toList());
            store.execute("DELETE FROM members WHERE who = 'v7'");
            store.settle();

            assertThat(store.watcher.evaluations() - before).isOne();
            assertThat(users).filteredOn(user -> user.hasChanged).containsExactly(users.get(7));
        }
    }

    @Test
    void a_watch_advances_although_every_commit_affects_it() {
        try (WatchedStore store = new WatchedStore()) {
            store.share("v0", List.of(Value.of(1)));
            Watching user = store.new Watching(login(0));
            for (int i = 0; i < 50; i++) {
                store.execute("UPDATE members SET n = n + 1 WHERE true");
                store.runTasks(1);
            }
            assertThat(user.watch.seenCommit()).isBetween(store.watcher.head() - 3, store.watcher.head() - 1);
        }
    }

    @Test
    void a_watch_has_seen_only_commits_at_which_a_new_evaluation_agrees() {
        for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 60 : 3); seed++) {
            try (Tuning.Scope scope =
                            Tuning.tiny(seed).with(SyncThreshold.SET_VALUES, 2).install();
                    WatchedStore store = new WatchedStore()) {
                compareWithNewEvaluations(store, new Random(seed));
            }
        }
    }

    private static void compareWithNewEvaluations(WatchedStore store, Random random) {
        Map<Long, List<Permissions>> byCommit = new TreeMap<>();
        Watching[] users = new Watching[3];
        Arrays.setAll(users, user -> store.new Watching(login(user)));
        Membership unwatched = login(0);
        for (int step = 0; step < 100; step++) {
            changeAtRandom(store, random);
            List<Permissions> expected = IntStream.range(0, users.length)
                    .mapToObj(user -> store.sets(login(user)).permissions())
                    .toList();
            byCommit.put(store.watcher.head(), expected);
            boolean settles = random.nextInt(5) == 0;
            store.runTasks(settles ? 10_000 : random.nextInt(4));
            if (settles) {
                assertThat(store.sets(unwatched).permissions()).isEqualTo(expected.getFirst());
            }
            for (int user = 0; user < users.length; user++) {
                SetWatch watch = users[user].watch;
                if (watch.seenCommit() >= 0) {
                    assertThat(watch.permissions())
                            .isEqualTo(Objects.requireNonNull(byCommit.get(watch.seenCommit()))
                                    .get(user));
                }
                if (users[user].hasChanged) {
                    users[user] = store.new Watching(watch.membership());
                } else if (settles) {
                    assertThat(watch.seenCommit()).isEqualTo(store.watcher.head());
                }
            }
        }
    }

    private static void changeAtRandom(WatchedStore store, Random random) {
        String collection = random.nextInt(4) == 0 ? "staff" : "members";
        String some = " WHERE _id % " + (2 + random.nextInt(10)) + " = " + random.nextInt(4);
        switch (random.nextInt(12)) {
            case 0 -> store.execute("DELETE FROM " + collection + some);
            case 1 -> store.execute("EVICT FROM " + collection + some);
            case 2 -> store.execute("UPDATE members SET ended = 1" + some);
            case 3 -> store.execute("UPDATE members UNSET ended" + some);
            case 4 -> store.execute("UPDATE members SET n = " + random.nextInt(3) + some);
            case 5 -> store.purge();
            default ->
                store.execute(
                        "INSERT INTO %s DOCUMENTS ({'_id': %d, 'who': 'v%d', 'job': 'v%d'}) ON ID CONFLICT DO UPDATE"
                                .formatted(collection, random.nextInt(24), random.nextInt(4), random.nextInt(6)));
        }
    }
}
