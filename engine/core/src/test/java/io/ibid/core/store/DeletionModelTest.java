package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scans that skip runs of tombstones find what lookups by id find, however documents appear and leave. */
public class DeletionModelTest {
    private static final int IDS = 40;

    @Test
    @Tag("slow")
    void scans_agree_with_lookups() {
        for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 300 : 10); seed++) {
            try (Tuning.Scope scope = Tuning.tiny(seed)
                    .with(QueryThreshold.TOMBSTONE_RUN_RECORDS, 2)
                    .install()) {
                run(seed);
            }
        }
    }

    public static void run(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        try (TestStore store = new TestStore(1);
                TestStore remote = new TestStore(2)) {
            if (random.nextBoolean()) {
                store.retainEvictedChanges();
            }
            store.transact(tx -> IntStream.range(0, IDS).forEach(n -> insert(tx, n)));
            store.transact(tx -> IntStream.range(0, IDS).filter(n -> n % 4 != 0).forEach(n -> tx.delete(CARS, id(n))));
            List<Published> states = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                change(store, remote, random);
                states.add(store.store.written().acquire());
                for (Published state : List.of(states.getLast(), states.get(random.nextInt(states.size())))) {
                    for (int scans = random.nextInt(3); scans > 0; scans--) {
                        compare(state.source(ReadSettings.SHOWN), random, random.nextBoolean());
                    }
                }
            }
            states.forEach(Published::close);
        }
    }

    private static void change(TestStore store, TestStore remote, SplittableRandom random) {
        switch (random.nextInt(16)) {
            case 0 -> TestUnit.pull(remote, store);
            case 1, 2 -> {
                remote.transact(tx -> writeAndScan(tx, random));
                TestUnit.pull(store, remote);
            }
            case 3 -> {
                store.advanceClock(3_600_000);
                remote.advanceClock(3_600_000);
                Reaper reaper = new Reaper(new Reaper.Rule(0, 100, 65_536), token -> Long.MAX_VALUE);
                while (!reaper.isDone()) {
                    store.write(reaper.step(store.store.head(), (key, commit) -> random.nextInt(4) == 0));
                }
            }
            case 4 -> store.store.reload();
            default -> store.transact(tx -> writeAndScan(tx, random));
        }
    }

    private static void writeAndScan(Transaction tx, SplittableRandom random) {
        boolean reverse = random.nextBoolean();
        for (int left = random.nextInt(12); left > 0; left--) {
            tx.savepoint();
            int n = random.nextInt(IDS);
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> insert(tx, n);
                case 3 -> tx.evict(CARS, id(n));
                case 4 -> tx.update(CARS, id(n), List.of(TestStore.set("n", "" + left)), Typing.FLEXIBLE);
                case 5 -> tx.delete(CARS, id(n));
                default -> scan(tx.source(), Span.ALL, reverse, 1).forEach(first -> tx.delete(CARS, id(first)));
            }
            if (random.nextBoolean()) {
                compare(tx.source(), random, reverse);
            }
            if (random.nextInt(6) == 0) {
                tx.rollbackToSavepoint();
            }
        }
    }

    private static void compare(Source source, SplittableRandom random, boolean reverse) {
        boolean isWhole = random.nextInt(3) > 0;
        int from = isWhole ? 0 : random.nextInt(IDS);
        int to = isWhole ? IDS : random.nextInt(from, IDS + 1);
        int limit = 1 + random.nextInt(random.nextBoolean() ? 2 : IDS);
        List<Integer> visible = IntStream.range(from, to)
                .filter(n -> source.find(CARS, id(n), Typing.FLEXIBLE) != null)
                .boxed()
                .toList();
        assertThat(scan(source, isWhole ? Span.ALL : between(from, to), reverse, limit))
                .isEqualTo((reverse ? visible.reversed() : visible)
                        .stream().limit(limit).toList());
    }

    static Span between(int from, int to) {
        return new Span(List.of(), new Span.Bound(Value.of(from), true), new Span.Bound(Value.of(to), false));
    }

    /** Alternates between the two ways of reading a row. */
    static List<Integer> scan(Source source, Span ids, boolean reverse, int limit) {
        List<Integer> found = new ArrayList<>();
        try (Rows rows = source.scan(CARS, ids, reverse, Typing.FLEXIBLE)) {
            for (int left = limit; left > 0; left--) {
                Row row = left % 2 == 0 ? rows.next() : rows.next(any -> true);
                if (row == null) {
                    break;
                }
                found.add((int) ((Value.Int) row.document().get("_id")).value());
            }
        }
        return found;
    }

    static void insert(Transaction tx, int n) {
        tx.insert(
                CARS, TestStore.struct("{\"_id\":" + n + ",\"n\":0}"), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
    }

    static DocumentId id(int n) {
        return DocumentId.of(Value.of(n));
    }
}
