package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.ConnectionChooser;
import io.ibid.core.redelivery.Trimming;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.hidden.KeepingPolicy;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full heap strikes once, at a chosen step. */
@Tag("slow")
class FullHeapRecoveryTest {
    private final Set<String> armed = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @ValueSource(strings = {"snapshot", "sync", "listener", "task", "observer"})
    void a_write_is_observed_despite_a_full_heap(String step, @TempDir Path folder) {
        AtomicInteger observed = new AtomicInteger(-1);
        AtomicInteger commits = new AtomicInteger();
        DatabaseOptions options = DatabaseOptions.server(folder, "t");
        try (OpenDatabase database =
                OpenDatabase.open(options.recordedBy((store, path, spool, cipher) -> failing(store)))) {
            database.loop()
                    .execute(() -> database.engine().database().listen(commit -> {
                        reach("listener");
                        commits.addAndGet(commit.collections().contains("c") ? 1 : 0);
                        database.loop().execute(() -> reach("task"));
                    }));
            database.observe("SELECT * FROM c", Value.Struct.EMPTY, ExecuteOptions.STANDARD, result -> {
                reach("observer");
                observed.set(result.rest().size());
            });
            Wait.until(() -> observed.get() == 0);

            armed.add(step);
            run(database, "INSERT INTO c DOCUMENTS ({'_id': 1})");
            Wait.until(() -> armed.isEmpty() && observed.get() == 1);
            run(database, "INSERT INTO c DOCUMENTS ({'_id': 2})");
            Wait.until(() -> observed.get() == 2);
            assertThat(commits).hasValue(2);
        }
        try (OpenDatabase reopened = OpenDatabase.open(options)) {
            assertThat(run(reopened, "SELECT * FROM c")).isEqualTo(2);
        }
    }

    @Test
    void sync_resumes_after_a_task_of_either_peer_was_aborted() {
        try (OpenDatabase listening = OpenDatabase.open(DatabaseOptions.peer(null, "t"));
                OpenDatabase dialling = OpenDatabase.open(DatabaseOptions.peer(null, "t"))) {
            listening.sync().start(List.of("127.0.0.1:0"), List.of());
            dialling.sync().start(List.of(), listening.sync().listening());
            dialling.subscribe("SELECT * FROM c", Value.Struct.EMPTY);
            run(listening, "INSERT INTO c DOCUMENTS ({'n': 1})");
            Wait.until(() -> run(dialling, "SELECT * FROM c") == 1);

            for (OpenDatabase aborted : List.of(listening, dialling)) {
                armed.add("task");
                aborted.loop().execute(() -> reach("task"));
                run(listening, "INSERT INTO c DOCUMENTS ({'n': 1})");
                Wait.until(
                        () -> armed.isEmpty() && run(dialling, "SELECT * FROM c") == run(listening, "SELECT * FROM c"));
            }
        }
    }

    @Test
    void an_aborted_run_of_periodic_work_is_repeated() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "t"))) {
            AtomicInteger runs = new AtomicInteger();
            CoalescingTimer timer = new CoalescingTimer(database.engine().env().timers(), () -> {
                runs.incrementAndGet();
                reach("timer");
            });
            armed.add("timer");
            database.loop().execute(() -> timer.schedule(1));
            Wait.until(() -> runs.get() == 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"read in updateAdmission", "read in switchUser"})
    void a_login_takes_effect_although_one_of_its_steps_was_aborted(String step, @TempDir Path folder) {
        DatabaseOptions options = DatabaseOptions.server(folder, "t");
        // The failure of switchUser is reported to the loop, where the heap is full again before the retry is set.
        try (LogLines log = new LogLines("io.ibid.core.database.LoginChanges").withFullHeapAt("will be retried");
                OpenDatabase database =
                        OpenDatabase.open(options.recordedBy((store, path, spool, cipher) -> failing(store)))) {
            Grant grant = new Grant("ann", Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER);
            CompletableFuture<Void> applied = new CompletableFuture<>();
            armed.add(step);
            database.loop()
                    .execute(() -> database.engine()
                            .database()
                            .setLogin(
                                    new Login(grant, List.of()),
                                    () -> applied.complete(null),
                                    applied::completeExceptionally));
            assertThat(applied).succeedsWithin(Wait.LIMIT);
            assertThat(armed).isEmpty();
        }
    }

    @Test
    void a_discovered_peer_is_dialed_again_after_the_end_of_a_dial_was_lost() throws Exception {
        List<String> address = List.of("127.0.0.1:" + FreePort.choose());
        try (LogLines log = new LogLines(ConnectionChooser.class.getName()).withFullHeapAt("Cannot connect");
                OpenDatabase listening = OpenDatabase.open(DatabaseOptions.peer(null, "t"));
                OpenDatabase dialling = OpenDatabase.open(DatabaseOptions.peer(null, "t"))) {
            dialling.sync().start(List.of(), List.of());
            dialling.subscribe("SELECT * FROM c", Value.Struct.EMPTY);
            ConnectionChooser chooser = dialling.engine().database().chooser();
            dialling.loop()
                    .execute(() -> chooser.setCandidates(
                            "test", List.of(Candidate.onLan(address, "").forced())));
            log.await("Cannot connect", 1);

            listening.sync().start(address, List.of());
            run(listening, "INSERT INTO c DOCUMENTS ({'n': 1})");
            Wait.until(() -> run(dialling, "SELECT * FROM c") == 1);
        }
    }

    @Test
    void blobs_expire_after_an_aborted_pass(@TempDir Path folder) {
        DatabaseOptions options = DatabaseOptions.server(folder, "t");
        try (OpenDatabase database =
                OpenDatabase.open(options.recordedBy((store, path, spool, cipher) -> failing(store)))) {
            database.attachments().add(new ByteArrayInputStream(new byte[10])).close();
            armed.add("read in erase");
            run(database, "ALTER SYSTEM SET attachment_grace_seconds = 1");
            Wait.until(() -> armed.isEmpty() && database.attachments().totals().count() == 0);
        }
    }

    @Test
    void a_pass_of_trimming_ends_although_its_start_was_aborted() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(null, "t"))) {
            Env env = database.engine().env();
            Offload failing = (work, done) -> {
                reach("offload");
                env.offload().run(work, done);
            };
            // Unreadable totals count as some copies, so that a pass is needed.
            Supplier<Published> published = () -> {
                reach("totals");
                if (!armed.isEmpty()) {
                    throw new IbidException(ErrorCode.STORE_BACKEND, "planted");
                }
                return database.published();
            };
            Trimming trimming = new Trimming(
                    new Env(
                            env.clock(),
                            env.randomness(),
                            env.timers(),
                            failing,
                            env.transfers(),
                            env.syncs(),
                            env.links(),
                            env.signatures(),
                            env.blobs(),
                            env.durable(),
                            env.scratch(),
                            env.memory()),
                    published,
                    database.engine().database().writer(),
                    () -> KeepingPolicy.NONE,
                    id -> {},
                    () -> {});
            CompletableFuture<Boolean> hasSucceeded = new CompletableFuture<>();
            armed.addAll(List.of("totals", "offload"));
            database.loop().execute(() -> trimming.dropForbidden(failure -> hasSucceeded.complete(failure == null)));
            assertThat(hasSucceeded).succeedsWithin(Wait.LIMIT).isEqualTo(true);
            assertThat(armed).isEmpty();
        }
    }

    private void reach(String step) {
        if (armed.remove(step)) {
            throw new OutOfMemoryError("planted");
        }
    }

    private Storage failing(Storage store) {
        return (Storage) Proxy.newProxyInstance(
                Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, method, arguments) -> {
                    reach(method.getName());
                    Object result = method.invoke(store, arguments);
                    return result instanceof Snapshot snapshot ? failing(snapshot) : result;
                });
    }

    private Snapshot failing(Snapshot snapshot) {
        return (Snapshot) Proxy.newProxyInstance(
                Snapshot.class.getClassLoader(), new Class<?>[] {Snapshot.class}, (proxy, method, arguments) -> {
                    StackWalker.getInstance().forEach(frame -> reach("read in " + frame.getMethodName()));
                    return method.invoke(snapshot, arguments);
                });
    }

    private static int run(OpenDatabase database, String statement) {
        return database.execute(
                statement,
                Value.Struct.EMPTY,
                ExecuteOptions.STANDARD,
                result -> result.rest().size());
    }
}
