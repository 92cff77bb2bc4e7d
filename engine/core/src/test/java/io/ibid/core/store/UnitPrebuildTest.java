package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.decision.UnitPrebuild;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the commit of prebuilt tables, byte for byte, with the commit of the same unit without them. */
class UnitPrebuildTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 2_000 : 40;
    private static final int DOCUMENTS = 40;
    private static final int COMMITS_AHEAD = 20;

    private final Tuning.Scope scope =
            Tuning.production().with(SyncThreshold.PREBUILD_STEP_BYTES, 1_500).install();

    @AfterEach
    void close() {
        scope.close();
    }

    /** @param removesPlainly true as in sorted files, and false as in RocksDB */
    private record MemoryBulk(MemoryStorage storage, Batch added, boolean removesPlainly) implements BulkWrite {
        @Override
        public boolean accepts(Batch.Operation operation) {
            return removesPlainly || !(operation instanceof Batch.RemoveOnce);
        }

        @Override
        public void add(Batch batch) {
            batch.operations()
                    .forEach(operation ->
                            added.add(operation instanceof Batch.Put ? operation : new Batch.Remove(operation.key())));
        }

        @Override
        public void commit() {
            storage.write(added);
        }

        @Override
        public void close() {}
    }

    @Test
    @Tag("slow")
    void any_writes_between_the_steps_give_the_same_store() {
        long withTables = IntStream.range(0, SEEDS)
                .filter(UnitPrebuildTest::receiveRandomly)
                .count();

        assertThat(withTables).isGreaterThan(SEEDS / 2);
    }

    private static boolean receiveRandomly(int seed) {
        Workload workload = new Workload(seed);
        workload.values = new ArrayList<>(workload.values);
        workload.values.add(ReferencesTest.token(AttachmentId.ofContent(new byte[32], 1)));
        Consumer<TestStore> edit = store -> store.transact(tx -> {
            String id = "d" + workload.random.nextInt(DOCUMENTS);
            IntStream.range(0, 4).forEach(i -> workload.statement(tx, id));
        });
        try (TestStore sender = new TestStore(1);
                TestStore receiver = new TestStore(2)) {
            workload.evicts = false;
            IntStream.range(0, 2 * DOCUMENTS).forEach(i -> edit.accept(sender));
            if (seed % 5 < 2) {
                TestUnit.pull(receiver, sender); // as if from another sender
                IntStream.range(0, DOCUMENTS / 2).forEach(i -> edit.accept(sender));
            }
            TestUnit unit = TestUnit.since(sender, 0).token("backfill");
            long scanned = sender.store.head().commitId();
            IntStream.range(0, 4).forEach(i -> edit.accept(sender));
            try (IncomingUnit.Deltas later = TestUnit.since(sender, scanned).open()) {
                for (IncomingUnit.Staged staged = later.next(); staged != null; staged = later.next()) {
                    unit.add(staged.key(), staged.delta());
                }
            }
            workload.evicts = true;
            receiver.clock.nowMs += seed % 5;
            receiver.createIndex("by_f0", seed % 4 < 2, "f0");
            receiver.work(5, 100);
            IntStream.range(0, seed % 3 * 3).forEach(i -> edit.accept(receiver));
            return receive(receiver, unit, seed % 2 == 0, edit, store -> {});
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed, e);
        }
    }

    @Test
    void a_local_write_of_a_built_document_is_merged() {
        assertThat(usesTablesAfter(store -> store.upsert("{\"_id\":\"d1\",\"mine\":1}")))
                .isTrue();
    }

    @Test
    void a_scan_finds_a_built_document_in_what_was_a_run_of_tombstones() {
        try (TestStore sender = new TestStore(1);
                TestStore receiver = new TestStore(2)) {
            for (int i = 10; i < 50; i++) {
                receiver.upsert("{\"_id\":\"d" + i + "\"}");
                receiver.delete("d" + i);
            }
            sender.upsert("{\"_id\":\"d30a\"}");
            Consumer<TestStore> scan =
                    store -> assertThat(store.scan(TestStore.CARS)).isEmpty();

            assertThat(receive(receiver, TestUnit.since(sender, 0), false, scan, scan))
                    .isTrue();

            assertThat(receiver.scan(TestStore.CARS)).contains("{\"_id\":\"d30a\"}");
        }
    }

    @Test
    void a_new_index_makes_the_tables_stale() {
        assertThat(usesTablesAfter(store -> {
                    store.createIndex("by_n", true, "n");
                    store.work(5, 100);
                }))
                .isFalse();
    }

    @Test
    void a_commit_that_takes_their_number_makes_the_tables_stale() {
        assertThat(usesTablesAfter(store -> commitUpTo(store, COMMITS_AHEAD))).isFalse();
    }

    @Test
    void a_change_that_is_purged_from_the_change_index_makes_the_tables_stale() {
        assertThat(usesTablesAfter(store -> {
                    store.upsert("{\"_id\":\"d1\"}");
                    store.delete("d1");
                    store.clock.nowMs += 2 * 3_600_000;
                    Reaper reaper = new Reaper(new Reaper.Rule(0, 100, Long.MAX_VALUE), token -> 0);
                    store.write(reaper.step(store.store.head(), ReaperTest.ALL));
                    assertThat(reaper.reaped()).isOne();
                }))
                .isFalse();
    }

    @Test
    void the_commit_reads_only_those_redundant_deltas_whose_documents_have_changed_since() {
        try (TestStore sender = new TestStore(1);
                TestStore receiver = new TestStore(2)) {
            IntStream.range(0, 10).forEach(i -> sender.upsert("{\"_id\":\"d" + i + "\",\"n\":1}"));
            TestUnit.pull(receiver, sender);
            TestUnit unit = TestUnit.since(sender, 0);
            Head head = receiver.store.head();
            BulkWrite bulk = new MemoryBulk(receiver.storage, new Batch(), true);
            UnitPrebuild prebuild =
                    new UnitPrebuild(head, unit.sender(), unit.reception, unit.open(), bulk, COMMITS_AHEAD);
            prebuild.step(head, unit.reception, receiver.clock);
            receiver.evict("d3");
            receiver.delete("d7");

            Change.Unit change = (Change.Unit) prebuild.decide(head, unit, new Refusals());

            assertThat(change.accepted().stream()).containsExactly(0);
            assertThat(change.behind().stream()).containsExactly(1);
        }
    }

    @Test
    void a_commit_that_would_omit_unread_deltas_names_their_position() {
        try (TestStore sender = new TestStore(1);
                TestStore receiver = new TestStore(2)) {
            sender.upsert("{\"_id\":\"d\"}");
            TestUnit unit = TestUnit.since(sender, 0);
            Head head = receiver.store.head();
            BulkWrite bulk = new MemoryBulk(receiver.storage, new Batch(), true);
            UnitPrebuild prebuild =
                    new UnitPrebuild(head, unit.sender(), unit.reception, unit.open(), bulk, COMMITS_AHEAD);

            assertThatThrownBy(() -> prebuild.decide(head, unit, new Refusals()))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("from position 0");
        }
    }

    private static boolean usesTablesAfter(Consumer<TestStore> beforeCommit) {
        try (TestStore sender = new TestStore(1);
                TestStore receiver = new TestStore(2)) {
            IntStream.range(0, 10).forEach(i -> sender.upsert("{\"_id\":\"d" + i + "\",\"n\":1}"));
            return receive(receiver, TestUnit.since(sender, 0), false, store -> {}, beforeCommit);
        }
    }

    /** Returns whether the commit has used the tables. */
    private static boolean receive(
            TestStore receiver,
            TestUnit unit,
            boolean removesPlainly,
            Consumer<TestStore> afterStep,
            Consumer<TestStore> beforeCommit) {
        Head head = receiver.store.head();
        long reserved = head.commitId() + COMMITS_AHEAD;
        BulkWrite bulk = new MemoryBulk(receiver.storage, new Batch(), removesPlainly);
        UnitPrebuild prebuild = new UnitPrebuild(head, unit.sender(), unit.reception, unit.open(), bulk, COMMITS_AHEAD);
        UnitPrebuild.Step step;
        do {
            step = prebuild.step(head, unit.reception, receiver.clock);
            receiver.write(Change.NOTHING);
            bulk.add(step == null ? new Batch() : step.entries());
            afterStep.accept(receiver);
        } while (step != null && !step.isCaughtUp());
        beforeCommit.accept(receiver);
        commitUpTo(receiver, reserved - 1); // so that both commits get the same number

        try (TestStore twin = new TestStore(2, receiver.storage.fork())) {
            TestUnit.pull(twin, unit);
            Change.Unit change = (Change.Unit) prebuild.decide(head, unit, new Refusals());
            receiver.write(change);

            assertThat(entries(receiver)).isEqualTo(entries(twin));
            return change.unit().prebuilt() != null;
        }
    }

    private static void commitUpTo(TestStore store, long commit) {
        while (store.store.head().commitId() < commit) {
            store.upsert("{\"_id\":\"other\",\"n\":1}");
        }
    }

    /** Omits the entries that depend on the time of the commit or on the opening. */
    private static Map<String, String> entries(TestStore store) {
        Map<String, String> entries = new TreeMap<>();
        try (Snapshot snapshot = store.storage.snapshot();
                Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                if (key[0] != Keys.CHAIN && !(key[0] == Keys.META && (key[1] == Keys.HEAD || key[1] == Keys.LEASE))) {
                    entries.put(Corruption.name(key), HexFormat.of().formatHex(cursor.value()));
                }
            }
        }
        return entries;
    }
}
