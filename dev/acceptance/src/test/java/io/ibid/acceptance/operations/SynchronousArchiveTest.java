package io.ibid.acceptance.operations;

import static io.ibid.acceptance.operations.RunningServer.KEY;
import static io.ibid.core.threshold.SyncThreshold.STORAGE_BACKOFF_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ContinuousArchive;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code serve --archive-sync} while its archive is gone. */
@Tag("slow")
class SynchronousArchiveTest {
    private static final String CAUSE = "--archive-sync";

    @TempDir
    private Path folder;

    @Test
    void nothing_is_acknowledged_while_the_archive_is_unreachable() throws Exception {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        Path mount = Files.createSymbolicLink(folder.resolve("mount"), disk);
        ArchiveSettings settings = new ArchiveSettings(
                        () -> new FolderStore(mount.resolve("archive")), ArchiveSettings.STANDARD_RETENTION)
                .synchronous(Duration.ofSeconds(5));
        DatabaseOptions main = DatabaseOptions.server(folder.resolve("data/demo"), "demo");
        try (Tuning.Scope scope =
                        Tuning.production().with(STORAGE_BACKOFF_MS, 2_000).install();
                ContinuousArchive archive = ContinuousArchive.open(settings, main);
                RunningServer server =
                        new RunningServer(main.recordedBy(archive), options -> options.archive(archive));
                OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            server.database.sync().start(List.of("127.0.0.1:0"), List.of());
            till.sync().expectRemotePeer(true);
            till.sync().start(List.of(), server.database.sync().listening());
            long before = sellAndEvict(till, "before");
            Wait.until(() -> till.sync().hasArrived(before, null));

            remount(mount, Files.createFile(folder.resolve("no-folder")));
            long during = sellAndEvict(till, "during");
            Wait.until(server.database::isReadOnly);
            HttpResponse<String> rejected = server.execute(KEY, "INSERT INTO orders DOCUMENTS ({'_id': 'rejected'})");
            assertThat(rejected.statusCode()).isGreaterThanOrEqualTo(500);
            assertThat(rejected.body()).contains(CAUSE);
            assertThat(orders(server)).contains("before").doesNotContain("during");
            Wait.until(() -> till.sync().remotePeers().toString(), peers -> peers.contains(CAUSE));
            assertThat(till.sync().hasArrived(during, null)).isFalse();

            remount(mount, disk);
            Wait.until(() -> till.sync().hasArrived(during, null));
            assertThat(orders(server)).contains("before", "during").doesNotContain("rejected");
        }
    }

    @Test
    @Tag("long")
    void a_server_confirms_nothing_until_its_missing_archive_returns() throws Exception {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        Path mount = Files.createSymbolicLink(folder.resolve("mount"), disk);
        ArchiveSettings settings = new ArchiveSettings(
                () -> new FolderStore(mount.resolve("archive")), ArchiveSettings.STANDARD_RETENTION);
        DatabaseOptions main = DatabaseOptions.server(folder.resolve("data/demo"), "demo");
        String repeatable = "INSERT INTO orders DOCUMENTS ({'_id': 'waiting'}) ON ID CONFLICT DO NOTHING";
        Path beneath = Files.createDirectory(folder.resolve("beneath"));
        try (ContinuousArchive archive = ContinuousArchive.open(settings, main);
                RunningServer server =
                        new RunningServer(main.recordedBy(archive), options -> options.archive(archive))) {
            Wait.until(() -> Files.exists(folder.resolve("data/demo/ibid_archive")));
            remount(mount, beneath);
            assertThat(server.execute(KEY, repeatable).statusCode()).isEqualTo(200);
        }
        try (ContinuousArchive archive = ContinuousArchive.open(settings.synchronous(Duration.ofSeconds(1)), main);
                RunningServer server =
                        new RunningServer(main.recordedBy(archive), options -> options.archive(archive));
                OpenDatabase till = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            assertThat(orders(server)).contains("waiting");
            assertThat(server.execute(KEY, repeatable).body()).contains(CAUSE);
            server.database.sync().start(List.of("127.0.0.1:0"), List.of());
            till.sync().expectRemotePeer(true);
            till.sync().start(List.of(), server.database.sync().listening());
            long during = sellAndEvict(till, "during");
            Wait.until(() -> till.sync().remotePeers().toString(), peers -> peers.contains("during the handshake"));
            assertThat(till.sync().hasArrived(during, null)).isFalse();

            remount(mount, disk);
            Wait.until(() -> till.sync().hasArrived(during, null));
            assertThat(orders(server)).contains("waiting", "during");
        }
    }

    private static void remount(Path mount, Path target) throws Exception {
        Path next = Files.createSymbolicLink(mount.resolveSibling("next"), target);
        Files.move(next, mount, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String orders(RunningServer server) throws Exception {
        return server.execute(KEY, "SELECT _id FROM orders").body();
    }

    private static long sellAndEvict(OpenDatabase till, String id) {
        long commit = write(till, "INSERT INTO orders DOCUMENTS ({'_id': '" + id + "'})");
        write(till, "EVICT FROM orders WHERE _id = '" + id + "'");
        return commit;
    }

    private static long write(OpenDatabase till, String statement) {
        try (Execution execution = till.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return execution.commitId();
        }
    }
}
