package io.ibid.core.store;

import static io.ibid.core.store.TestStore.increment;
import static io.ibid.core.store.TestStore.path;
import static io.ibid.core.store.TestStore.set;
import static io.ibid.core.store.TestStore.unset;
import static io.ibid.core.store.decision.UndoDecision.Outcome.ALREADY_UNDONE;
import static io.ibid.core.store.decision.UndoDecision.Outcome.DELETED;
import static io.ibid.core.store.decision.UndoDecision.Outcome.EVICTED;
import static io.ibid.core.store.decision.UndoDecision.Outcome.OVERWRITTEN;
import static io.ibid.core.store.decision.UndoDecision.Outcome.RESTORED;
import static io.ibid.core.store.decision.UndoDecision.Outcome.REVERTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.decision.Reaper;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.undo.SpanCommit;
import io.ibid.core.store.undo.SpanScan;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of an undo that {@link UndoModelTest} does not compare with a history without the mistake. */
class UndoTest {
    private static final String ORIGINAL = "{\"_id\":\"x\",\"name\":\"tea\",\"price\":3,\"stock\":100}";

    private final UndoneStore hub = new UndoneStore();
    private final TestStore server = hub.server;
    private final TestStore till = new TestStore(2);

    @BeforeEach
    void insert() {
        server.upsert("{\"_id\":\"x\",\"name\":\"tea\",\"price\":3}");
        server.update("x", restart(100));
        connect();
    }

    @AfterEach
    void close() {
        server.close();
        till.close();
    }

    private static Modification restart(long value) {
        return new Modification.Restart(path("stock"), value);
    }

    /** Runs a write a second after the one before, and returns its commit. */
    private long later(LongSupplier write) {
        server.clock.nowMs += 1_000;
        till.clock.nowMs = server.clock.nowMs;
        return write.getAsLong();
    }

    private long connect() {
        long commit = hub.receive(TestUnit.since(till, 0));
        TestUnit.pull(till, server);
        return commit;
    }

    private void assertEverywhere(String json) {
        connect();
        assertThat(server.read("x")).isEqualTo(json);
        assertThat(till.read("x")).isEqualTo(json);
    }

    private void purgeTombstones() {
        server.clock.nowMs += 10 * 3_600_000;
        Reaper reaper = new Reaper(new Reaper.Rule(3_600_000, 100, 65_536), token -> 0);
        while (!reaper.isDone()) {
            server.write(reaper.step(server.store.head(), (collection, commit) -> true));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_devices_deletion_counts_before_and_after_the_undo(boolean arrivesFirst) {
        long mistake = later(() -> server.delete("x"));
        later(() -> till.delete("x"));
        if (arrivesFirst) {
            connect();
        }
        assertThat(hub.undo(mistake, mistake)).containsExactly(arrivesFirst ? DELETED : RESTORED);
        assertEverywhere(null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_devices_deletion_leaves_no_husk_of_a_mistaken_update(boolean arrivesFirst) {
        long mistake = later(() -> server.update("x", set("price", "0")));
        later(() -> till.delete("x"));
        if (arrivesFirst) {
            connect();
        }
        hub.undo(mistake, mistake);
        assertEverywhere(null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_devices_restart_counts_although_a_mistaken_one_is_later(boolean arrivesFirst) {
        later(() -> till.update("x", restart(40)));
        long mistake = later(() -> server.update("x", restart(0)));
        if (arrivesFirst) {
            connect();
        }
        hub.undo(mistake, mistake);
        assertEverywhere(ORIGINAL.replace("100", "40"));
    }

    @Test
    void increments_before_and_after_seeing_a_mistaken_restart_count() {
        later(() -> till.update("x", increment("stock", -7)));
        long mistake = later(() -> server.update("x", restart(0)));
        connect();
        later(() -> till.update("x", increment("stock", -2)));
        connect();
        later(() -> till.update("x", increment("stock", -1)));
        hub.undo(mistake, mistake);
        assertEverywhere(ORIGINAL.replace("100", "90"));
    }

    @Test
    void increments_after_seeing_a_mistaken_unset_add_to_the_restored_share() {
        later(() -> till.update("x", increment("stock", -7)));
        connect();
        long mistake = later(() -> server.update("x", unset("stock")));
        connect();
        later(() -> till.update("x", increment("stock", -2)));
        connect();
        later(() -> till.update("x", increment("stock", -1)));
        hub.undo(mistake, mistake);
        assertEverywhere(ORIGINAL.replace("100", "90"));
    }

    @Test
    void an_undo_by_origin_spares_the_commits_of_others() {
        later(() -> till.update("x", set("price", "0"), increment("stock", 1_000)));
        long first = connect();
        long last = later(() -> server.update("x", set("name", "\"chai\"")));
        String origin = SpanScan.originOf(till.store.storeId());
        later(() -> till.update("x", increment("stock", -1)));

        assertThat(hub.undo(first, last, origin::equals)).containsExactly(REVERTED);
        assertThat(hub.commits)
                .extracting(SpanCommit::origin, SpanCommit::updated)
                .containsExactly(tuple(origin, 1L), tuple(SpanCommit.SERVER, 1L));
        assertEverywhere("{\"_id\":\"x\",\"name\":\"chai\",\"price\":3,\"stock\":99}");
    }

    @Test
    void a_commit_that_merges_with_local_changes_has_the_origin_of_its_sender() {
        later(() -> till.update("x", set("price", "4")));
        later(() -> server.delete("x"));
        long merge = connect();
        hub.undo(merge, merge, origin -> false);
        assertThat(hub.commits).extracting(SpanCommit::origin).containsExactly(SpanScan.originOf(till.store.storeId()));
    }

    @Test
    void a_repeated_undo_leaves_later_edits_and_removals_alone() {
        long first = later(() -> server.update("x", increment("stock", 1_000)));
        long last = later(() -> server.delete("x"));
        assertThat(hub.undo(first, last)).containsExactly(RESTORED);
        later(() -> server.update("x", unset("name"), set("price", "9"), increment("stock", -1)));
        assertThat(hub.undo(first, last)).containsExactly(ALREADY_UNDONE);
        assertThat(hub.undo(first, first)).containsExactly(ALREADY_UNDONE);
        assertEverywhere("{\"_id\":\"x\",\"price\":9,\"stock\":99}");

        later(() -> server.delete("x"));
        assertThat(hub.undo(first, last)).containsExactly(ALREADY_UNDONE);
        assertEverywhere(null);
    }

    @Test
    void a_wider_span_takes_back_only_what_the_first_undo_has_left() {
        long first = later(() -> server.update("x", set("price", "0"), increment("stock", 1_000)));
        long second = later(() -> server.delete("x"));
        hub.undo(second, second);
        assertEverywhere("{\"_id\":\"x\",\"name\":\"tea\",\"price\":0,\"stock\":1100}");
        assertThat(hub.undo(first, server.store.head().commitId())).containsExactly(REVERTED);
        assertEverywhere(ORIGINAL);
    }

    @Test
    void a_document_can_be_restored_repeatedly() {
        later(() -> till.update("x", increment("stock", -3)));
        connect();
        later(() -> till.update("x", increment("stock", -7)));
        for (int i = 0; i < 2; i++) {
            long mistake = later(() -> server.delete("x"));
            assertThat(hub.undo(mistake, mistake)).containsExactly(RESTORED);
        }
        assertEverywhere(ORIGINAL.replace("100", "90"));
    }

    @ParameterizedTest
    @CsvSource({"delete, true, 100", "delete, false, 100", "unset, true, 100", "unset, false, 100", "delete, true, 0"})
    void a_device_that_has_seen_only_a_mistake_in_another_field_counts_once(
            String removal, boolean isUndoneApart, long start) {
        if (start == 0) {
            later(() -> till.update("x", unset("stock")));
        }
        later(() -> till.update("x", increment("stock", -3)));
        connect();
        long first = later(() -> server.update("x", set("price", "0")));
        connect();
        if (isUndoneApart) {
            hub.undo(first, first);
        }
        long second = later(() -> removal.equals("delete") ? server.delete("x") : server.update("x", unset("stock")));
        hub.undo(isUndoneApart ? second : first, second);

        later(() -> till.update("x", increment("stock", -7)));

        assertEverywhere(ORIGINAL.replace("100", String.valueOf(start - 10)));
    }

    @Test
    void increments_before_each_of_several_undone_deletions_count() {
        for (int amount : new int[] {-1, -2, -4}) {
            later(() -> till.update("x", increment("stock", amount)));
            connect();
            long mistake = later(() -> server.delete("x"));
            hub.undo(mistake, mistake);
            if (amount == -2) {
                later(() -> till.update("x", increment("stock", -8)));
            }
            connect();
        }

        assertEverywhere(ORIGINAL.replace("100", "85"));
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void a_share_that_began_after_one_undo_adds_to_what_the_next_restores(boolean arrivesFirst, boolean receivesFirst) {
        later(() -> till.update("x", increment("stock", -3)));
        connect();
        long first = later(() -> server.delete("x"));
        hub.undo(first, first);
        connect();
        later(() -> till.update("x", increment("stock", -7)));
        long second = later(() -> server.delete("x"));

        if (!arrivesFirst) {
            hub.undo(second, second);
        }
        if (receivesFirst) {
            TestUnit unit = TestUnit.since(server, 0);
            unit.reception = UndoneStore.settling(Reception.Settlement.OWN_EDITS);
            TestUnit.pull(till, unit);
        }
        connect();
        hub.undo(second, second);

        assertEverywhere(ORIGINAL.replace("100", "90"));
    }

    @Test
    void a_restored_server_sees_that_a_share_has_begun_again_after_an_undo() {
        later(() -> till.update("x", increment("stock", -3)));
        connect();
        Document backup = server.record("x").document().copy();
        later(() -> till.update("x", increment("stock", -1)));
        connect();
        long pushedHlc = server.record("x").vv().maxHlc();
        long mistake = later(() -> server.delete("x"));
        hub.undo(mistake, mistake);
        connect();

        later(() -> till.update("x", increment("stock", -7)));

        assertThat(FieldWrite.between(backup, till.record("x").document()))
                .filteredOn(write -> !UndoActors.contains(write.dot().actor()))
                .extracting(FieldWrite::share)
                .extracting(
                        FieldWrite.CounterShare::knownHlc,
                        FieldWrite.CounterShare::before,
                        FieldWrite.CounterShare::after)
                .containsExactly(tuple(pushedHlc, 0L, -7L));
    }

    @Test
    void a_correction_by_hand_stays() {
        long mistake = later(() -> server.update("x", set("price", "0"), increment("stock", 1_000)));
        later(() -> server.update("x", set("price", "4"), restart(95)));
        assertThat(hub.undo(mistake, mistake)).containsExactly(OVERWRITTEN);
        assertEverywhere("{\"_id\":\"x\",\"name\":\"tea\",\"price\":4,\"stock\":95}");
    }

    @Test
    void a_document_that_was_inserted_again_gets_only_the_fields_that_it_lacks() {
        long mistake = later(() -> server.delete("x"));
        later(() -> server.upsert("{\"_id\":\"x\",\"price\":4}"));
        assertThat(hub.undo(mistake, mistake)).containsExactly(REVERTED);
        assertEverywhere(ORIGINAL.replace(":3", ":4"));
    }

    @Test
    void an_undo_leaves_a_reinserted_document_alone() {
        long mistake = later(() -> server.update("x", unset("name"), set("price", "0")));
        later(() -> server.delete("x"));
        later(() -> server.upsert("{\"_id\":\"x\",\"size\":1}"));
        assertThat(hub.undo(mistake, mistake)).containsExactly(DELETED);
        assertEverywhere("{\"_id\":\"x\",\"size\":1}");
    }

    @Test
    void an_insertion_stays_unless_it_follows_a_mistaken_deletion() {
        long first = later(() -> server.upsert("{\"_id\":\"y\",\"a\":1}"));
        later(() -> server.upsert("{\"_id\":\"z\",\"a\":1}"));
        later(() -> server.delete("z"));
        later(() -> server.delete("x"));
        long last = later(() -> server.upsert("{\"_id\":\"x\",\"price\":0,\"wrong\":true}"));
        assertThat(hub.undo(first, last)).containsExactly(REVERTED, RESTORED);
        assertThat(server.scan(TestStore.CARS))
                .containsExactly(ORIGINAL, "{\"_id\":\"y\",\"a\":1}", "{\"_id\":\"z\",\"a\":1}");
    }

    @Test
    void an_evicted_document_stays_away() {
        long first = later(() -> server.update("x", set("price", "0")));
        long last = later(() -> server.evict("x"));
        assertThat(hub.undo(first, last)).containsExactly(EVICTED);
        assertThat(hub.commits).extracting(SpanCommit::evicted).containsExactly(0L, 1L);
        assertThat(server.record("x")).isNull();
    }

    @Test
    void a_deletion_can_be_undone_after_its_tombstone_is_purged() {
        long mistake = later(() -> server.delete("x"));
        purgeTombstones();
        assertThat(server.record("x")).isNull();
        later(() -> till.update("x", increment("stock", -7)));
        assertThat(hub.undo(mistake, mistake)).containsExactly(RESTORED);
        assertEverywhere(ORIGINAL.replace("100", "93"));
    }

    @Test
    void a_large_map_and_an_object_in_a_register_come_back_with_their_types() {
        String fields =
                IntStream.range(10, 30).mapToObj(i -> "\"f" + i + "\":1").collect(Collectors.joining(","));
        server.upsert("{\"_id\":\"x\",\"map\":{" + fields + ",\"empty\":{}}}");
        server.transact(
                tx -> tx.update(TestStore.CARS, TestStore.id("x"), List.of(set("whole", "{\"a\":1}")), Typing.STRICT));
        String flexible = server.read("x");
        String strict = server.read("x", Typing.STRICT);
        long mistake = later(() -> server.update("x", unset("map"), set("whole", "{\"b\":2}")));
        assertThat(hub.undo(mistake, mistake)).containsExactly(REVERTED);
        assertEverywhere(flexible);
        assertThat(server.read("x", Typing.STRICT)).isEqualTo(strict);
    }

    @Test
    void the_documents_of_one_statement_share_the_actors_of_its_undo() {
        server.transact(tx -> IntStream.range(0, 50)
                .forEach(i -> tx.insert(
                        TestStore.CARS,
                        TestStore.struct("{\"_id\":\"d" + i + "\",\"a\":1}"),
                        Typing.FLEXIBLE,
                        Target.Conflict.FAIL,
                        false)));
        long mistake = later(() -> server.transact(tx ->
                IntStream.range(0, 50).forEach(i -> tx.delete(TestStore.CARS, TestStore.id("d" + i)))));
        assertThat(hub.undo(mistake, mistake)).hasSize(50).containsOnly(RESTORED);
        assertThat(server.store.head().commitId()).as("several batches").isGreaterThan(mistake + 1);
        assertThat(server.record("d49").vv()).isEqualTo(server.record("d0").vv());
    }
}
