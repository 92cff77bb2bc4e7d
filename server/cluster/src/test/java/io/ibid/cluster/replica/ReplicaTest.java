package io.ibid.cluster.replica;

import static io.ibid.cluster.replica.ReplicaStatus.State.CLAIMING;
import static io.ibid.cluster.replica.ReplicaStatus.State.DIVERGED;
import static io.ibid.cluster.replica.ReplicaStatus.State.FAILED;
import static io.ibid.cluster.replica.ReplicaStatus.State.FOLLOWING;
import static io.ibid.cluster.replica.ReplicaStatus.State.LEADING;
import static io.ibid.cluster.replica.TestReplica.count;
import static io.ibid.cluster.replica.TestReplica.insert;
import static io.ibid.cluster.replica.TestReplica.run;
import static io.ibid.core.error.ErrorCode.CLUSTER_OUTCOME_UNKNOWN;
import static io.ibid.core.error.ErrorCode.CLUSTER_UNAVAILABLE;
import static io.ibid.core.threshold.StoreThreshold.LOG_BATCH_BYTES;
import static io.ibid.core.threshold.StoreThreshold.LOG_FRAGMENT_BYTES;
import static io.ibid.core.threshold.StoreThreshold.LOG_IDLE_MS;
import static io.ibid.core.threshold.StoreThreshold.LOG_RESEND_MS;
import static io.ibid.core.threshold.StoreThreshold.LOG_STALL_MS;
import static io.ibid.core.threshold.StoreThreshold.LOG_TIMEOUT_MS;
import static io.ibid.core.threshold.StoreThreshold.LOG_UNCONFIRMED_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Blobs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.testkit.Wait;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas with their threads and folders, on a log in memory. */
@Tag("slow")
@ExtendWith(WindowsRules.class)
class ReplicaTest {
    private final MemoryLog log = new MemoryLog();

    private final Tuning patient =
            Tuning.production().with(LOG_TIMEOUT_MS, Wait.LIMIT_MS).with(LOG_STALL_MS, Wait.LIMIT_MS);

    @TempDir
    private Path data;

    private TestReplica open(String name) {
        return new TestReplica(data, name, log.client());
    }

    @Test
    void a_hand_over_leaves_both_replicas_intact() {
        try (TestReplica a = open("a");
                TestReplica b = open("b")) {
            OpenDatabase first = a.lead();
            run(first, "CREATE INDEX by_n ON things (n)");
            IntStream.range(0, 100).parallel().forEach(i -> insert(first, i));
            run(first, "UPDATE things SET n = 2");
            b.await(() -> "a".equals(b.replica.status().leader()));

            a.replica.resign().join();
            assertThat(first.isClosed()).isTrue();
            b.await(() -> b.replica.status().leader() == null);
            OpenDatabase second = b.lead();
            assertThat(run(second, "SELECT _id FROM things WHERE n = 2")).hasSize(100);
            run(second, "DELETE FROM things WHERE _id = '7'");
            assertThat(count(a.lead())).isEqualTo(99);
            a.await(() -> a.hash().equals(b.hash()));
        }
        assertThat(Inspection.run(TestReplica.options(data.resolve("a")))).isEmpty();
        assertThat(Inspection.run(TestReplica.options(data.resolve("b")))).isEmpty();
    }

    @Test
    void writers_that_race_with_takeovers_learn_the_truth_or_that_it_is_unknown() {
        Map<String, String> outcomes = new ConcurrentHashMap<>();
        try (TestReplica a = open("a");
                TestReplica b = open("b")) {
            OpenDatabase database = a.lead();
            for (int round = 0; round < 10; round++) {
                OpenDatabase leading = database;
                int before = outcomes.size();
                List<Thread> writers = Stream.of("p", "q", "r", "s")
                        .map(name -> name + before)
                        .map(prefix -> Thread.ofPlatform().start(() -> insertUntilFailure(leading, prefix, outcomes)))
                        .toList();
                TestReplica deposed = round % 2 == 0 ? a : b;
                TestReplica next = round % 2 == 0 ? b : a;
                next.await(() -> outcomes.size() > before + 20);
                database = next.lead();
                writers.forEach(writer -> Uninterruptibly.await(writer::join));
                deposed.await(FOLLOWING);
            }
            for (Map.Entry<String, String> write : outcomes.entrySet()) {
                int stored = run(database, "SELECT _id FROM things WHERE _id = '" + write.getKey() + "'")
                        .size();
                switch (write.getValue()) {
                    case "acknowledged" ->
                        assertThat(stored).as(write.toString()).isOne();
                    case "cluster/unavailable" ->
                        assertThat(stored).as(write.toString()).isZero();
                    default -> assertThat(write.getValue()).isIn("cluster/outcome-unknown", "store/closed");
                }
            }
            a.await(() -> a.hash().equals(b.hash()));
        }
        assertThat(Inspection.run(TestReplica.options(data.resolve("a")))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "knownEnd"})
    void a_leader_whose_heap_was_full_leads_again_in_a_new_term(String call) {
        MemoryLog.Client client = log.client();
        try (TestReplica a = new TestReplica(data, "a", client);
                TestReplica b = open("b")) {
            OpenDatabase first = a.lead();
            insert(first, "before");
            client.fullHeapAt.add(call);
            assertThatThrownBy(() -> insert(first, "unknown"))
                    .isInstanceOf(IbidException.class)
                    .hasMessageContaining("heap");
            a.await(() -> first.isClosed() && a.replica.status().state() == ReplicaStatus.State.LEADING);

            OpenDatabase second = a.lead();
            insert(second, "after");
            assertThat(run(second, "SELECT _id FROM things WHERE _id != 'unknown'"))
                    .hasSize(2);
            a.await(() -> a.hash().equals(b.hash()));
        }
        assertThat(Inspection.run(TestReplica.options(data.resolve("a")))).isEmpty();
    }

    private static void insertUntilFailure(OpenDatabase database, String prefix, Map<String, String> outcomes) {
        for (int i = 0; ; i++) {
            try {
                insert(database, prefix + "-" + i);
                outcomes.put(prefix + "-" + i, "acknowledged");
            } catch (RuntimeException e) {
                outcomes.put(
                        prefix + "-" + i,
                        e instanceof IbidException known ? known.code().text() : e.toString());
                return;
            }
        }
    }

    @Test
    void an_attachment_that_a_deposed_leader_has_sent_fails_like_any_other_write() {
        MemoryLog.Client paused = log.client();
        try (Tuning.Scope scope = patient.install();
                TestReplica a = new TestReplica(data, "a", paused);
                TestReplica b = open("b")) {
            OpenDatabase stale = a.lead();
            insert(stale, "kept");
            paused.reads = false;
            b.lead();

            InputStream content = new ByteArrayInputStream("refused".getBytes(StandardCharsets.US_ASCII));
            CompletableFuture<Void> upload = CompletableFuture.runAsync(
                    () -> stale.attachments().add(content).close(), Thread.ofPlatform()::start);
            a.await(() -> paused.sent.stream().anyMatch(record -> record.contains("refused")));
            paused.reads = true;
            assertThatThrownBy(upload::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            IbidException.class,
                            failure ->
                                    assertThat(failure.code().text()).isIn("cluster/outcome-unknown", "store/closed"));
        }
    }

    @Test
    void a_paused_leader_follows_again_without_acknowledging_a_write() {
        MemoryLog.Client paused = log.client();
        try (Tuning.Scope scope = patient.install();
                TestReplica a = new TestReplica(data, "a", paused);
                TestReplica b = open("b")) {
            OpenDatabase stale = a.lead();
            insert(stale, "kept");
            paused.reads = false;
            insert(b.lead(), "new");

            CompletableFuture<Void> write =
                    CompletableFuture.runAsync(() -> insert(stale, "refused"), Thread.ofPlatform()::start);
            a.await(() -> paused.sent.stream().anyMatch(record -> record.contains("refused")));
            paused.reads = true;
            assertCode(stale.cluster()::barrier, CLUSTER_UNAVAILABLE);
            assertCode(() -> join(write), CLUSTER_OUTCOME_UNKNOWN);

            assertThat(a.await(FOLLOWING).leader()).isEqualTo("b");
            assertThat(a.replica.isCandidate()).isFalse();
            a.await(() -> a.hash().equals(b.hash()));
            assertThat(count(a.lead())).isEqualTo(2);
        }
    }

    @Test
    void a_stalled_leader_completes_its_write_when_the_log_returns() {
        MemoryLog.Client client = log.client();
        try (Tuning.Scope scope = patient.with(LOG_RESEND_MS, 50).install();
                TestReplica a = new TestReplica(data, "a", client)) {
            OpenDatabase database = a.lead();
            insert(database, "first");
            client.appends = false;
            CompletableFuture<Void> write =
                    CompletableFuture.runAsync(() -> insert(database, "late"), Thread.ofPlatform()::start);
            try (Tuning.Scope impatient =
                    Tuning.inForce().with(LOG_STALL_MS, 50).install()) {
                a.await(() -> String.valueOf(a.replica.status().problem()).contains("cut off"));
                assertCode(database.cluster()::checkAvailable, CLUSTER_UNAVAILABLE);
                assertThat(a.replica.status().problem()).isEqualTo("cannot append to the log memory: cut off");
            }

            client.appends = true;
            write.join();
            assertThat(count(database)).isEqualTo(2);
        }
    }

    @Test
    void an_idle_leader_steps_down_while_it_is_cut_off() {
        MemoryLog.Client client = log.client();
        try (TestReplica a = new TestReplica(data, "a", client)) {
            OpenDatabase first = a.lead();
            insert(first, "kept");
            client.reads = false;
            client.appends = false;
            try (Tuning.Scope scope = Tuning.production()
                    .with(LOG_IDLE_MS, 10)
                    .with(LOG_TIMEOUT_MS, 10)
                    .install()) {
                a.await(first::isClosed);
            }
            assertCode(first.cluster()::checkAvailable, CLUSTER_UNAVAILABLE);
            assertThat(a.await(CLAIMING).leader()).isNull();
            assertThatThrownBy(() -> a.replica.confirmedSnapshot(Duration.ofMillis(1)))
                    .hasMessageContaining("cut off");

            client.reads = true;
            client.appends = true;
            a.await(LEADING);
            assertThat(count(a.lead())).isOne();
        }
    }

    @Test
    void a_commit_in_parts_passes_a_small_window_in_fragments() {
        Tuning tiny = Tuning.production()
                .with(LOG_BATCH_BYTES, 4_000)
                .with(LOG_FRAGMENT_BYTES, 1_000)
                .with(LOG_UNCONFIRMED_BYTES, 2_000);
        try (Tuning.Scope scope = tiny.install();
                TestReplica a = open("a");
                TestReplica b = open("b")) {
            OpenDatabase database = a.lead();
            IntStream.range(0, 200).forEach(i -> insert(database, i));
            run(database, "UPDATE things SET n = 2");
            assertThat(run(b.lead(), "SELECT _id FROM things WHERE n = 2")).hasSize(200);
        }
        assertThat(tiny.coverage().wasCrossed(LOG_BATCH_BYTES)).isTrue();
        assertThat(Inspection.run(TestReplica.options(data.resolve("b")))).isEmpty();
    }

    @Test
    void a_replica_behind_a_trimmed_log_skips_a_damaged_checkpoint() {
        try (TestReplica a = open("a")) {
            OpenDatabase database = a.lead();
            insert(database, "old");
            try (TestReplica b = open("b")) {
                b.await(FOLLOWING);
            }
            insert(database, "trimmed");
            insert(database, "checkpointed");
            try (ConfirmedSnapshot confirmed = a.replica.confirmedSnapshot(Wait.LIMIT)) {
                assertThat(confirmed.term()).isEqualTo(a.replica.status().term());
                log.trimBefore(confirmed.offset());
                insert(database, "tail");
                try (TestReplica b = open("b")) {
                    b.await(() -> String.valueOf(b.replica.status().problem()).contains("no checkpoint"));
                }
                try (TestReplica b = new TestReplica(data, "b", log.client(), damagedThenIntact(confirmed))) {
                    assertThat(count(b.lead())).isEqualTo(4);
                    a.await(() -> a.hash().equals(b.hash()));
                }
            }
        }
    }

    private static ReplicaObjects damagedThenIntact(ConfirmedSnapshot confirmed) {
        record Copy(long offset, Snapshot source, boolean isDamaged) implements ReplicaObjects.StoredCheckpoint {
            @Override
            public void readInto(Storage empty) {
                empty.write(everything(source));
                if (isDamaged) {
                    throw new IbidException(ErrorCode.STORE_CORRUPT, "wrong checksum");
                }
            }
        }
        return new ReplicaObjects() {
            @Override
            public Blobs blobs(long term, Blobs local) {
                return local;
            }

            @Override
            public List<StoredCheckpoint> checkpoints() {
                return List.of(
                        new Copy(confirmed.offset(), confirmed.snapshot(), true),
                        new Copy(confirmed.offset(), confirmed.snapshot(), false));
            }
        };
    }

    private static Batch everything(Snapshot snapshot) {
        Batch batch = new Batch();
        try (Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                batch.put(cursor.key(), cursor.value());
            }
        }
        return batch;
    }

    @Test
    void a_replica_ahead_of_its_log_stops_with_its_store_intact() {
        StoreHash before;
        try (TestReplica a = open("a")) {
            insert(a.lead(), "only here");
            a.replica.resign().join();
            before = a.hash();
        }
        long end = log.end();
        log.truncate(1);
        try (TestReplica a = open("a")) {
            assertThat(a.await(DIVERGED).problem()).contains("the log ends at offset 1");
        }
        while (log.end() <= end) {
            log.add(null);
        }
        log.trimBefore(log.end());
        try (TestReplica a = open("a")) {
            assertThat(a.await(DIVERGED).problem())
                    .as("from the note in its folder")
                    .contains("the log ends at offset 1");
            assertThat(a.replica.status().offset()).isGreaterThan(1);
            assertThat(localHash(a)).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_replica_keeps_its_store_when_the_log_has_grown_past_it_with_another_history(boolean isTrimmed) {
        long kept;
        StoreHash before;
        try (TestReplica a = open("a")) {
            OpenDatabase database = a.lead();
            insert(database, "shared");
            kept = log.end();
            insert(database, "only here");
            a.replica.resign().join();
            before = a.hash();
        }
        long end = log.end();
        log.truncate(kept);
        try (TestReplica b = open("b")) {
            OpenDatabase database = b.lead();
            while (log.end() <= end + 1) {
                insert(database, log.end());
            }
            try (ConfirmedSnapshot checkpoint = b.replica.confirmedSnapshot(Wait.LIMIT)) {
                log.trimBefore(isTrimmed ? checkpoint.offset() - 1 : 0);
                try (TestReplica a = new TestReplica(data, "a", log.client(), damagedThenIntact(checkpoint))) {
                    assertThat(a.await(DIVERGED).problem())
                            .contains(
                                    isTrimmed ? "has writes that the checkpoint" : "is not the one that this replica");
                    assertThat(localHash(a)).isEqualTo(before);
                }
            }
        }
    }

    @Test
    void an_old_end_from_a_deposed_broker_is_no_loss() {
        try (TestReplica a = open("a")) {
            insert(a.lead(), "kept");
        }
        MemoryLog.Client misled = log.client();
        misled.staleEnd = 1;
        try (TestReplica a = new TestReplica(data, "a", misled)) {
            assertThat(count(a.lead())).isOne();
        }
    }

    @Test
    void a_replay_of_the_log_skips_the_checkpoints_of_a_lost_history() {
        try (TestReplica a = open("a")) {
            OpenDatabase database = a.lead();
            insert(database, "shared");
            StoreHash shared = a.hash();
            insert(database, "lost");
            try (ConfirmedSnapshot stale = a.replica.confirmedSnapshot(Wait.LIMIT)) {
                a.replica.resign().join();
                log.truncate(shared.version() + 1);
                while (log.end() <= stale.offset()) {
                    log.add(null);
                }
                List<StoreHash> replayed = new ArrayList<>();
                Runnable replay = () -> LogReplay.run(
                        TestReplica.options(data.resolve("a")),
                        log.client(),
                        damagedThenIntact(stale),
                        state -> replayed.add(StoreHash.of(state)));
                replay.run();
                assertThat(replayed).containsExactly(shared);

                log.trimBefore(1);
                assertThatThrownBy(replay::run).hasMessageContaining("no checkpoint belongs to its history");
            }
        }
    }

    private static StoreHash localHash(TestReplica replica) {
        try (ConfirmedSnapshot kept = replica.replica.localSnapshot()) {
            return StoreHash.of(kept.snapshot());
        }
    }

    @Test
    void a_record_of_a_newer_version_stops_the_replica() {
        log.add(new byte[] {77});
        try (TestReplica a = open("a")) {
            assertThat(a.await(FAILED).problem()).contains("offset 0").endsWith("upgrade this server");
        }
    }

    @Test
    void a_snapshot_that_is_still_held_does_not_keep_the_replica_from_closing() {
        ConfirmedSnapshot held;
        try (TestReplica a = open("a")) {
            held = a.replica.confirmedSnapshot(Wait.LIMIT);
        }
        assertCode(() -> held.snapshot().get(new byte[] {1}), ErrorCode.STORE_CLOSED);
        held.close();
    }

    @Test
    void a_single_servers_store_is_refused_until_it_has_been_imported() {
        Path folder = data.resolve("a");
        try (OpenDatabase single = OpenDatabase.open(TestReplica.options(folder))) {
            insert(single, "mine");
        }
        assertThatThrownBy(
                        () -> Replica.open(TestReplica.options(folder), "a", log.client(), ReplicaObjects.NONE, null))
                .hasMessageContaining("was written outside the cluster");

        try (DatabaseDirectory directory = new DatabaseDirectory(TestReplica.options(folder));
                Snapshot source = directory.durable().snapshot();
                LogImport shipping = new LogImport(log.client())) {
            shipping.write(everything(source));
            directory.durable().write(shipping.finish());
        }
        ReplicaFolder.mark(folder, new ReplicaFolder.Marker("test", "memory"));
        try (TestReplica a = open("a");
                TestReplica b = open("b")) {
            assertThat(a.hash()).isEqualTo(b.hash());
            assertThat(count(b.lead())).isOne();
        }
    }

    private static void join(CompletableFuture<Void> write) throws Throwable {
        Throwable failure = write.handle((done, thrown) -> thrown).join();
        if (failure != null) {
            throw failure.getCause();
        }
    }

    private static void assertCode(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
