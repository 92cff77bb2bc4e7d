package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check of a whole archive, and a running server's verification of its own. */
@Tag("slow")
final class ArchiveVerificationTest {
    @TempDir
    private Path root;

    private Duration retention = Duration.ofDays(7);

    private FolderStore archive() {
        return new FolderStore(root.resolve("archive"));
    }

    private ArchivedServer serve() {
        return new ArchivedServer(root.resolve("data"), new ArchiveSettings(this::archive, retention), null);
    }

    private ArchiveCheck.Report check() throws IOException {
        Path scratch = Files.createDirectories(root.resolve("scratch"));
        ArchiveCheck.Report report = ArchiveCheck.run(archive(), scratch, null, RestoreListener.NONE);
        assertThat(scratch).isEmptyDirectory();
        return report;
    }

    private List<Path> objects(String prefix) {
        List<Path> found = new ArrayList<>();
        archive().list(prefix, name -> found.add(root.resolve("archive").resolve(name)));
        return found.stream().sorted().toList();
    }

    /** Archives three orders in a segment each, and returns the segment of the second. */
    private Path archiveThreeOrders() throws Exception {
        try (ArchivedServer server = serve()) {
            server.flush();
            server.order(MAIN, 1);
            server.flush();
            server.order(MAIN, 2);
            server.flush();
            Path second = objects("segments/").getLast();
            server.order(MAIN, 3);
            server.flush();
            return second;
        }
    }

    private static void flipByte(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static List<String> damage(ArchivedServer server) {
        return server.archive(MAIN).status().verification().damage();
    }

    @Test
    void a_flipped_byte_is_reported_until_the_object_is_put_back() throws Exception {
        Path segment = archiveThreeOrders();
        String name = segment.getParent().getFileName().toString();
        flipByte(segment);
        try (ArchivedServer server = serve()) {
            Wait.until(() -> objects("bases/").size() == 2);
            server.flush();
            assertThat(damage(server)).singleElement().asString().contains(name);
        }

        ArchiveCheck.Report report = check();
        ArchiveCheck.Coverage coverage = report.coverage().getFirst();
        assertThat(coverage.isNewestRestorable()).isTrue();
        assertThat(coverage.spans()).hasSize(2);
        ArchiveCheck.Span before = coverage.spans().getFirst();
        assertThat(coverage.spans().getLast().fromCommit()).isEqualTo(before.toCommit() + 2);
        assertThat(report.damages()).singleElement().satisfies(damage -> {
            assertThat(damage.problem()).contains(name);
            assertThat(damage.cost()).contains("no state after " + before.to(), "and before");
        });

        try (ArchivedServer server = serve()) {
            DatabaseArchive archive = server.archive(MAIN);
            Wait.until(archive::status, status -> status.verification().time() != null);
            assertThat(damage(server)).hasSize(1);
        }
        flipByte(segment);
        try (ArchivedServer server = serve()) {
            Wait.until(() -> damage(server).isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"emptied segment", "flipped base"})
    @Tag("long")
    void healed_damage_is_reported_until_it_expires(String kind) throws Exception {
        Path segment = archiveThreeOrders();
        Path damaged = kind.contains("base") ? objects("bases/").getFirst() : segment;
        if (kind.contains("base")) {
            flipByte(damaged);
        } else {
            Files.write(damaged, new byte[0]);
        }
        try (ArchivedServer server = serve()) {
            Wait.until(() -> objects("bases/").size() == 2);
            server.flush();
            assertThat(damage(server)).hasSize(1);
        }
        retention = Duration.ofSeconds(2);
        try (ArchivedServer server = serve()) {
            Wait.until(() -> damage(server).isEmpty());
            assertThat(damaged).doesNotExist();
        }
        assertThat(check().damages()).isEmpty();
    }

    @Test
    @Tag("long")
    void a_new_location_is_no_damage() throws Exception {
        archiveThreeOrders();
        try (ArchivedServer server = new ArchivedServer(
                root.resolve("data"),
                new ArchiveSettings(() -> new FolderStore(root.resolve("other")), retention),
                null)) {
            server.flush();
            assertThat(damage(server)).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void the_check_detects_any_damaged_or_lost_object() throws Exception {
        try (ArchivedServer server = serve()) {
            server.server.databases().create("north");
            server.flush();
            server.order("north", 1);
            server.flush();
        }
        try (ArchivedServer server = serve()) {
            server.order(MAIN, 1);
            server.flush();
        }
        assertThat(check().damages()).isEmpty();

        for (String prefix : List.of("bases/north.0/", "segments/", "generations/shop.0/")) {
            for (Path object : objects(prefix)) {
                String generation =
                        root.resolve("archive").relativize(object).getName(2).toString();
                flipByte(object);
                assertThat(check().damages())
                        .as("flipped " + object)
                        .anyMatch(damage -> damage.problem().contains(generation));
                flipByte(object);
                Files.move(object, root.resolve("lost"));
                assertThat(check().damages())
                        .as("lost " + object)
                        .anyMatch(damage -> damage.problem().contains(generation));
                Files.move(root.resolve("lost"), object);
            }
        }
        List.of("bases", "segments", "generations")
                .forEach(kind -> FileTree.delete(root.resolve("archive/" + kind + "/north.0")));
        assertThat(check().damages()).extracting(ArchiveCheck.Damage::database).containsExactly("north");
    }

    @Test
    @Tag("long")
    void uploads_and_the_retention_are_no_damage() throws Exception {
        retention = Duration.ofSeconds(2);
        try (ArchivedServer server = serve()) {
            server.flush();
            Path firstBase = objects("bases/").getFirst();
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
                for (int order = 0; order < 400 || Files.exists(firstBase); order++) {
                    server.order(MAIN, order);
                    server.archive(MAIN).flush().join();
                }
            });
            do {
                assertThat(check().damages()).isEmpty();
            } while (!writer.isDone());
            writer.join();
            assertThat(damage(server)).isEmpty();
        }
    }

    @Test
    void an_archive_of_format_1_is_checked() throws Exception {
        try (ZipInputStream zip = new ZipInputStream(ArchiveTest.class.getResourceAsStream("format-1-plain.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                archive().put(entry.getName(), zip.readAllBytes());
            }
        }
        ArchiveCheck.Report report = check();

        assertThat(report.damages()).isEmpty();
        assertThat(report.coverage())
                .extracting(ArchiveCheck.Coverage::database)
                .containsExactly(MAIN, "north");
        assertThat(report.coverage())
                .allMatch(database ->
                        database.isNewestRestorable() && database.spans().size() == 1);
    }

    @Test
    void large_bases_and_many_databases_are_read_sparingly() {
        long large = ChainVerifier.LARGE_BASE_BYTES + 1;
        long weekUs = ChainVerifier.LARGE_BASE_INTERVAL_US;
        assertThat(ChainVerifier.isBaseDue(large - 1, 0)).isTrue();
        assertThat(ChainVerifier.isBaseDue(large, weekUs - 1)).isFalse();
        assertThat(ChainVerifier.isBaseDue(large, weekUs)).isTrue();

        long dayMs = Duration.ofDays(1).toMillis();
        assertThat(VerificationSchedule.pauseMs(5, VerificationSchedule.UNPACED_DATABASES, dayMs))
                .isZero();
        assertThat(VerificationSchedule.pauseMs(5, VerificationSchedule.UNPACED_DATABASES + 1, dayMs))
                .isEqualTo(150_000);
        assertThat(VerificationSchedule.pauseMs(100_000, 100, dayMs)).isEqualTo(dayMs / 100);
    }
}
