package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.control.ControlRecord;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.cluster.replica.MemoryLog;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.RestorePoint;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Databases with different leaders in one archive. {@link ArchiveModelTest} covers the failovers. */
@Tag("slow")
final class ClusterArchiveTest {
    private static final String NORTH = "north";

    @TempDir
    private Path root;

    private final ControlState founded = ControlState.EMPTY.with(ArchivedReplica.creation(MAIN));
    private final ControlState withNorth = founded.with(ArchivedReplica.creation(NORTH));
    private volatile ControlState catalog = withNorth;
    private int folders;

    private ObjectStore archive() {
        return new FolderStore(root.resolve("archive"));
    }

    private ArchiveSettings settings() {
        return new ArchiveSettings(this::archive, ArchiveSettings.STANDARD_RETENTION);
    }

    private Path newFolder() {
        return root.resolve("data" + ++folders);
    }

    private ArchivedReplica lead(String id, MemoryLog log, Supplier<ControlState> known, ArchiveSettings settings) {
        ArchivedReplica server =
                new ArchivedReplica(ArchivedReplica.first(newFolder(), null), id, log, known, settings);
        server.lead();
        server.flush();
        return server;
    }

    private Path restore(RestorePoint point, @Nullable String database, @Nullable String branch) throws IOException {
        Path folder = newFolder();
        ArchiveRestore.run(
                archive(),
                folder,
                new ArchiveRestore.Request(
                        point, database, branch, null, Restore.OnDamage.REFUSE, Restore.Amendment.NONE, false));
        return folder;
    }

    private static String orders(Path folder) {
        try (ArchivedServer server = new ArchivedServer(folder, null, null)) {
            assertThat(server.server.databases().unavailable()).isEmpty();
            return server.server.databases().all().stream()
                    .map(database -> database.id() + server.orders(database.id()))
                    .collect(Collectors.joining(" "));
        }
    }

    private ArchiveCheck.Report check() throws IOException {
        return ArchiveCheck.run(archive(), Files.createDirectories(newFolder()), null, RestoreListener.NONE);
    }

    @Test
    void a_restore_has_the_databases_of_its_time_even_if_the_first_one_does_not_list_them_yet() throws IOException {
        try (ArchivedReplica main = lead(MAIN, new MemoryLog(), () -> founded, settings())) {
            long early = main.order(1);
            try (ArchivedReplica north = lead(NORTH, new MemoryLog(), () -> withNorth, settings())) {
                north.order(2);
                main.order(3);
                Instant time = Instant.now();
                north.order(4);
                north.flush();
                main.flush();
                assertThat(orders(restore(new RestorePoint.Commit(early), null, null)))
                        .isEqualTo("shop[1]");
                Path restored = restore(new RestorePoint.Time(time), null, null);
                assertThatThrownBy(() -> new ArchivedServer(restored, settings(), null))
                        .hasMessageContaining("belongs to a cluster");
                assertThat(orders(restored)).isEqualTo("north[2] shop[1, 3]");
            }
        }
    }

    @Test
    @Tag("long")
    void a_dropped_database_is_restorable_until_the_leader_of_the_first_one_expires_it() throws IOException {
        MemoryLog log = new MemoryLog();
        try (ArchivedReplica main = lead(MAIN, log, () -> catalog, settings());
                ArchivedReplica north = lead(NORTH, new MemoryLog(), () -> catalog, settings())) {
            north.order(1);
        }
        Instant before = Instant.now();
        catalog = catalog.with(new ControlRecord.Drop("north-topic"));
        lead(MAIN, log, () -> catalog, settings()).close();
        assertThat(orders(restore(RestorePoint.NEWEST, null, null))).isEqualTo("shop[]");
        assertThat(orders(restore(new RestorePoint.Time(before), null, null))).isEqualTo("north[1] shop[]");
        assertThat(restore(RestorePoint.NEWEST, NORTH, null).toFile().list()).containsExactly(NORTH);
        assertThatThrownBy(() -> restore(RestorePoint.NEWEST, "south", null)).hasMessageContaining("no database south");
        assertThat(check().coverage())
                .allMatch(ArchiveCheck.Coverage::isNewestRestorable)
                .map(ArchiveCheck.Coverage::isDropped)
                .containsExactly(false, true);
        try (ArchivedReplica main =
                lead(MAIN, log, () -> catalog, new ArchiveSettings(this::archive, Duration.ofSeconds(2)))) {
            Wait.until(() -> Stream.of("generations", "bases", "segments", "writers")
                    .noneMatch(kind -> Files.exists(root.resolve("archive/" + kind + "/north.0"))));
        }
        assertThat(check().damages()).isEmpty();
    }

    @Test
    @Tag("long")
    void writes_that_the_log_has_lost_stay_as_a_branch_until_the_operator_abandons_it() throws IOException {
        MemoryLog log = new MemoryLog();
        lead(MAIN, new MemoryLog(), () -> catalog, settings()).close();
        long kept;
        String lost;
        try (ArchivedReplica north = lead(NORTH, log, () -> catalog, settings())) {
            north.order(1);
            kept = log.end();
            north.order(2);
            lost = north.archive().status().branch();
        }
        log.truncate(kept);
        try (ArchivedReplica north = lead(NORTH, log, () -> catalog, settings())) {
            north.order(3);
            north.flush();
            DatabaseArchive.Status status = north.archive().status();
            assertThat(status.otherBranches()).singleElement().asString().contains(lost);
            assertThatThrownBy(() -> restore(RestorePoint.NEWEST, null, null))
                    .hasMessageContainingAll("north needs a --branch", lost);
            assertThat(orders(restore(RestorePoint.NEWEST, null, lost))).isEqualTo("north[1, 2] shop[]");
            assertThat(orders(restore(RestorePoint.NEWEST, null, status.branch())))
                    .isEqualTo("north[1, 3] shop[]");
        }
        try (ArchivedReplica north = lead(NORTH, log, () -> catalog, settings().abandoning(Set.of(lost)))) {
            assertThat(north.archive().status().otherBranches()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void a_synchronous_leader_acknowledges_only_what_is_archived() throws IOException {
        MemoryLog log = new MemoryLog();
        FaultyStore store = new FaultyStore(archive());
        ArchiveSettings synchronous = new ArchiveSettings(() -> store, ArchiveSettings.STANDARD_RETENTION)
                .synchronous(Duration.ofMillis(200));
        try (ArchivedReplica main = lead(MAIN, log, () -> founded, synchronous)) {
            main.order(1);
            store.disconnectAfter(0);
            assertThat(orders(restore(RestorePoint.NEWEST, null, null))).isEqualTo("shop[1]");
            assertThatThrownBy(() -> main.order(2)).hasMessageContaining("--archive-sync");
        }
        try (ArchivedReplica next =
                new ArchivedReplica(ArchivedReplica.first(newFolder(), null), MAIN, log, () -> founded, synchronous)) {
            next.lead();
            String repeatable = "INSERT INTO orders DOCUMENTS ({'_id': 3}) ON ID CONFLICT DO NOTHING";
            assertThatThrownBy(() -> next.execute(repeatable)).hasMessageContaining("--archive-sync");
            store.reconnect();
            Wait.untilAsserted(
                    () -> assertThatCode(() -> next.execute(repeatable)).doesNotThrowAnyException());
            assertThat(orders(restore(RestorePoint.NEWEST, null, null))).isEqualTo("shop[1, 2, 3]");
        }
    }
}
