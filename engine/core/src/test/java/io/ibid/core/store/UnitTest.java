package io.ibid.core.store;

import static io.ibid.core.store.TestStore.CARS;
import static io.ibid.core.store.TestStore.key;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.struct;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Target.Conflict;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.Retention;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Units from other stores are decided and applied atomically. */
class UnitTest {

    private final TestStore sender = new TestStore(1);
    private final TestStore store = new TestStore(2);

    @AfterEach
    void close() {
        sender.close();
        store.close();
    }

    private Delta delta(TestStore from, String id, Known known) {
        return from.record(id).document().extract(known);
    }

    private TestUnit unit() {
        return new TestUnit(sender.store.storeId());
    }

    @Test
    void a_unit_is_one_commit_whatever_it_holds() {
        sender.upsert("{\"_id\":\"a\",\"v\":1}");
        sender.upsert("{\"_id\":\"b\",\"v\":2}");
        sender.transact(tx -> tx.insert("dogs", struct("{\"_id\":\"rex\"}"), Typing.FLEXIBLE, Conflict.FAIL, false));
        assertThat(TestUnit.pull(store, sender)).isEqualTo(1);
        assertThat(store.scan(CARS)).containsExactly("{\"_id\":\"a\",\"v\":1}", "{\"_id\":\"b\",\"v\":2}");
        assertThat(store.scan("dogs")).containsExactly("{\"_id\":\"rex\"}");
        assertThat(store.changes(0)).extracting(ChangeEntry::commit).containsOnly(1L);
        assertThat(store.changes(0)).extracting(ChangeEntry::origin).containsOnly(sender.store.storeId());
    }

    @Test
    @Tag("slow")
    void what_a_unit_touched_is_read_back_from_the_change_index() {
        for (int i = 0; i < 700; i++) {
            sender.upsert("{\"_id\":" + i + "}");
        }
        sender.transact(tx -> tx.insert("dogs", struct("{\"_id\":\"rex\"}"), Typing.FLEXIBLE, Conflict.FAIL, false));
        store.upsert("{\"_id\":\"own\"}");
        Proposal proposal = store.store.head().unit(TestUnit.since(sender, 0));
        try (Commit commit = store.store.write((Change) proposal)) {
            List<DocumentKey> touched = new ArrayList<>();
            commit.touched().forEach(touch -> touched.add(touch.key()));
            assertThat(touched).hasSize(701).doesNotHaveDuplicates().isSorted();
            assertThat(commit.collections()).containsExactly(CARS, "dogs");
            assertThat(commit.origin()).isEqualTo(sender.store.storeId());
            assertThat(commit.before().record(touched.get(0))).isNull();
            assertThat(commit.after().record(touched.get(0))).isNotNull();
            store.store.publish(commit);
        }
    }

    @Test
    void a_small_unit_lists_the_same_documents_as_the_change_index() {
        sender.upsert("{\"_id\":\"a\",\"v\":1}");
        sender.upsert("{\"_id\":\"known\"}");
        TestUnit.pull(store, TestUnit.since(sender, 0));
        TestUnit unit = TestUnit.since(sender, 0); // all of it is known
        long before = sender.store.head().commitId();
        sender.upsert("{\"_id\":\"a\",\"v\":2}");
        unit.add(key("a"), delta(sender, "a", new Known.ByCommit(before)));
        sender.upsert("{\"_id\":\"b\"}");
        unit.add(key("b"), delta(sender, "b", Known.NOTHING));
        try (Commit commit = store.store.write((Change) store.store.head().unit(unit))) {
            List<DocumentKey> touched = new ArrayList<>();
            commit.touched().forEach(touch -> touched.add(touch.key()));
            assertThat(touched).containsExactlyInAnyOrder(key("a"), key("b"));
            store.store.publish(commit);
            assertThat(store.changes(commit.id() - 1))
                    .extracting(ChangeEntry::key)
                    .containsExactlyInAnyOrderElementsOf(touched);
        }
    }

    @Test
    void a_unit_without_news_writes_nothing() {
        sender.upsert("{\"_id\":\"a\",\"v\":1}");
        TestUnit.pull(store, TestUnit.since(sender, 0).token("one"));
        assertThat(store.store.head().unit(TestUnit.since(sender, 0).token("two")))
                .isEqualTo(Change.NOTHING);
        assertThat(store.store.head().token(sender.store.storeId()).bytes())
                .isEqualTo("one".getBytes(StandardCharsets.UTF_8));
        assertThat(store.store.head().token(sender.store.storeId()).ownCommit()).isEqualTo(1);
    }

    @Test
    void a_delta_with_a_missing_base_is_requested_whole() {
        sender.upsert("{\"_id\":\"a\",\"v\":1,\"w\":1}");
        sender.upsert("{\"_id\":\"b\",\"v\":1}");
        sender.update("a", set("v", "2"));
        TestUnit late = TestUnit.since(sender, 2).add(key("b"), delta(sender, "b", Known.NOTHING));
        assertThat(store.store.head().unit(late)).isInstanceOfSatisfying(Need.class, need -> {
            assertThat(need.documents()).hasSize(1);
            assertThat(need.documents().get(0).key()).isEqualTo(key("a"));
            assertThat(need.documents().get(0).vector().isEmpty()).isTrue();
        });
        assertThat(store.scan(CARS)).isEmpty();
        TestUnit whole = unit().add(key("a"), delta(sender, "a", Known.NOTHING));
        TestUnit.pull(store, whole);
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"v\":2,\"w\":1}");
    }

    @Test
    void without_floors_a_partial_document_would_be_taken() {
        try (Tuning.Scope broken = Ablation.SKIP_FLOOR_CHECK.install();
                TestStore careless = new TestStore(3)) {
            sender.upsert("{\"_id\":\"a\",\"v\":1,\"w\":1}");
            sender.update("a", set("v", "2"));
            TestUnit.pull(careless, TestUnit.since(sender, 1));
            assertThat(careless.read("a")).isEqualTo("{\"_id\":\"a\",\"v\":2}");
        }
    }

    @Test
    void later_deltas_of_a_document_may_build_on_earlier_ones_of_the_unit() {
        TestUnit unit = unit();
        for (int i = 0; i < 4; i++) {
            long before = sender.store.head().commitId();
            sender.upsert("{\"_id\":\"a\",\"f" + i + "\":" + i + "}");
            unit.add(key("a"), delta(sender, "a", i == 0 ? Known.NOTHING : new Known.ByCommit(before)));
            sender.upsert("{\"_id\":\"b" + i + "\"}");
            unit.add(key("b" + i), delta(sender, "b" + i, Known.NOTHING));
        }
        assertThat(TestUnit.pull(store, unit)).isEqualTo(1);
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"f0\":0,\"f1\":1,\"f2\":2,\"f3\":3}");
        assertThat(store.changes(0)).hasSize(5);
    }

    @Test
    void a_gap_between_two_deltas_of_a_document_is_noticed() {
        sender.upsert("{\"_id\":\"a\",\"x\":1}");
        TestUnit unit = unit().add(key("a"), delta(sender, "a", Known.NOTHING));
        sender.update("a", set("y", "1"));
        sender.update("a", set("z", "1"));
        unit.add(key("a"), delta(sender, "a", new Known.ByCommit(2)));
        assertThat(store.store.head().unit(unit)).isInstanceOf(Need.class);
    }

    /** Deltas that arrived before a document was requested again build on state that this store lacked. */
    @Test
    void a_gap_that_a_later_delta_fills_is_none() {
        sender.upsert("{\"_id\":\"a\",\"x\":1}");
        sender.update("a", set("y", "1"));
        TestUnit unit = unit().add(key("a"), delta(sender, "a", new Known.ByCommit(1)));
        unit.add(key("a"), delta(sender, "a", Known.NOTHING));
        sender.update("a", set("z", "1"));
        unit.add(key("a"), delta(sender, "a", new Known.ByCommit(2)));
        TestUnit.pull(store, unit);
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"x\":1,\"y\":1,\"z\":1}");
    }

    @Test
    void a_sender_that_is_behind_on_one_document_and_ahead_on_another_is_noticed() {
        sender.upsert("{\"_id\":\"a\",\"x\":1}");
        TestUnit.pull(store, sender);
        store.update("a", set("y", "1"));
        sender.upsert("{\"_id\":\"b\"}");
        try (Commit commit = store.store.write((Change) store.store.head().unit(TestUnit.since(sender, 0)))) {
            assertThat(commit.repairs()).containsExactly(key("a"));
            store.store.publish(commit);
            assertThat(commit.after().repairs(sender.store.storeId(), 10)).containsExactly(key("a"));
        }
    }

    @Test
    void a_document_evicted_meanwhile_must_build_on_what_is_really_here() {
        sender.upsert("{\"_id\":\"a\",\"x\":1}");
        TestUnit unit = unit().add(key("a"), delta(sender, "a", Known.NOTHING));
        sender.update("a", set("y", "1"));
        unit.add(key("a"), delta(sender, "a", new Known.ByCommit(1)));
        unit.forgotten = key("a");
        assertThat(store.store.head().unit(unit)).isInstanceOf(Need.class);
        unit.forgotten = null;
        assertThat(store.store.head().unit(unit)).isInstanceOf(Change.Unit.class);
    }

    @Test
    void the_token_is_written_in_the_batch_of_the_data() {
        sender.upsert("{\"_id\":\"a\"}");
        TestUnit unit = TestUnit.since(sender, 0).token("t");
        int before = store.storage.size();
        try (Commit commit = store.store.write((Change) store.store.head().unit(unit))) {
            assertThat(store.storage.size()).isGreaterThan(before);
            assertThat(commit.after().token(sender.store.storeId()).ownCommit()).isEqualTo(1);
            assertThat(commit.before().token(sender.store.storeId())).isNull();
            assertThat(commit.after().record(key("a"))).isNotNull();
            store.store.publish(commit);
        }
    }

    @Test
    void only_a_sender_who_had_everything_is_the_origin() {
        sender.upsert("{\"_id\":\"a\",\"x\":1}");
        TestUnit.pull(store, sender);
        store.update("a", set("y", "1"));
        sender.update("a", set("z", "1"));
        Proposal proposal = store.store.head().unit(TestUnit.since(sender, 0));
        try (Commit commit = store.store.write((Change) proposal)) {
            assertThat(commit.repairs()).containsExactly(key("a"));
            store.store.publish(commit);
        }
        assertThat(store.changes(0)).extracting(ChangeEntry::origin).containsOnlyNulls();
    }

    // ---- accepted documents

    private Reception reception(Reception.Interest interest) {
        return new Reception() {
            @Override
            public Interest interest(String collection) {
                return interest;
            }

            @Override
            public boolean selects(String collection, Row row) {
                return row.field(Path.of("tenant")).equals(Value.of("mine"));
            }

            @Override
            public boolean selectsDeleted(DocumentKey key, Value.Struct last) {
                return last.get("tenant").equals(Value.of("mine"));
            }
        };
    }

    @Test
    void an_unrequested_document_is_taken_only_if_held() {
        sender.upsert("{\"_id\":\"a\",\"tenant\":\"mine\"}");
        sender.upsert("{\"_id\":\"b\",\"tenant\":\"other\"}");
        sender.settings = new WriteSettings(
                ReadSettings.SHOWN,
                1 << 20,
                1 << 20,
                collection -> new java.util.TreeSet<>(List.of("tenant")),
                Retention.NONE);
        sender.upsert("{\"_id\":\"c\",\"tenant\":\"mine\"}");
        sender.upsert("{\"_id\":\"d\",\"tenant\":\"other\"}");
        sender.delete("c");
        sender.delete("d");
        TestUnit unit = TestUnit.since(sender, 0);
        unit.reception = reception(Reception.Interest.SOME);
        Refusals refusals = new Refusals();
        Change change = (Change) store.store.head().unit(unit, refusals);
        assertThat(refusals.count(Refusals.Reason.SUBSCRIPTION)).isEqualTo(2);
        store.write(change);
        assertThat(store.scan(CARS)).containsExactly("{\"_id\":\"a\",\"tenant\":\"mine\"}");
        assertThat(store.record("c").isTombstone()).isTrue();
        assertThat(store.record("d")).isNull();

        sender.update("a", set("tenant", "\"other\""));
        TestUnit departure = TestUnit.since(sender, 0);
        departure.reception = reception(Reception.Interest.NONE);
        TestUnit.pull(store, departure);
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"tenant\":\"other\"}");
        assertThat(store.record("b")).isNull();
    }

    @Test
    void a_repeated_document_is_judged_by_what_it_becomes() {
        sender.upsert("{\"_id\":\"a\",\"tenant\":\"other\"}");
        TestUnit unit = unit().add(key("a"), delta(sender, "a", Known.NOTHING));
        sender.update("a", set("tenant", "\"mine\""));
        unit.add(key("a"), delta(sender, "a", new Known.ByCommit(1)));
        unit.reception = reception(Reception.Interest.SOME);
        Refusals refusals = new Refusals();
        Change change = (Change) store.store.head().unit(unit, refusals);
        assertThat(refusals.count(Refusals.Reason.SUBSCRIPTION)).isZero();
        store.write(change);
        assertThat(store.read("a")).isEqualTo("{\"_id\":\"a\",\"tenant\":\"mine\"}");
    }

    /** The sender treats an acknowledged digest as proof of delivery, and releases its evicted copy. */
    @Test
    void a_digest_of_a_dropped_document_is_not_acknowledged_although_the_unit_carries_the_document() {
        sender.upsert("{\"_id\":\"a\",\"tenant\":\"other\"}");
        TestUnit unit = unit().add(key("a"), delta(sender, "a", Known.NOTHING))
                .add(key("a"), Delta.digest(sender.record("a").vv()));
        unit.reception = reception(Reception.Interest.SOME);
        assertThat(store.store.head().unit(unit))
                .isEqualTo(new Need(List.of(new Need.Document(key("a"), VersionVector.EMPTY)), 1));
    }

    // ---- time

    @Test
    void only_times_of_the_near_future_are_adopted() {
        sender.clock.nowMs += 60_000;
        sender.upsert("{\"_id\":\"near\"}");
        TestUnit.pull(store, sender);
        store.upsert("{\"_id\":\"mine\"}");
        assertThat(store.record("mine").vv().maxHlc())
                .isGreaterThan(sender.record("near").vv().maxHlc());

        sender.clock.nowMs += 24 * 3_600_000L;
        sender.upsert("{\"_id\":\"far\"}");
        TestUnit.pull(store, sender);
        store.upsert("{\"_id\":\"mine\"}");
        assertThat(HybridClock.milliseconds(store.record("mine").vv().maxHlc()))
                .isLessThan(sender.clock.nowMs - 60_000);
        store.update("far", set("x", "1"));
        assertThat(store.record("far").vv().maxHlc())
                .isGreaterThan(sender.record("far").vv().maxHlc());
        assertThat(store.read("far")).isEqualTo("{\"_id\":\"far\",\"x\":1}");
    }

    @Test
    void a_time_beyond_all_bounds_is_refused_with_its_document_only() {
        sender.upsert("{\"_id\":\"good\"}");
        sender.clock.nowMs += 400 * 24 * 3_600_000L;
        sender.upsert("{\"_id\":\"frozen\"}");
        Refusals refusals = new Refusals();
        Change change = (Change) store.store.head().unit(TestUnit.since(sender, 0), refusals);
        assertThat(refusals.count(Refusals.Reason.CLOCK)).isEqualTo(1);
        assertThat(refusals.examples()).containsEntry(Refusals.Reason.CLOCK, key("frozen"));
        store.write(change);
        assertThat(store.scan(CARS)).containsExactly("{\"_id\":\"good\"}");
    }
}
