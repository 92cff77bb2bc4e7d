package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.core.attachment.store.Erasure;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.CopyHold;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Value;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Salvage;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.threshold.SdkThreshold;
import io.ibid.server.backup.BackupFile;
import io.ibid.server.backup.BackupWriter;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.RestorePoint;
import io.ibid.testkit.Wait;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@ExtendWith(WindowsRules.class)
final class ArchiveTest {
    private static final EncryptionKey KEY = new EncryptionKey(JcaProvider.INSTANCE, new byte[32]);

    @TempDir
    private Path root;

    private volatile boolean isGone;
    private volatile CountDownLatch hang = new CountDownLatch(0);
    private Duration retention = Duration.ofDays(7);
    private long spoolBytes = 1 << 30;
    private @Nullable EncryptionKey key;
    private int restores;
    private boolean acceptsPartial;
    private Set<String> abandoned = Set.of();

    /** While this is not null, the uploads of the objects whose names begin with it hang. */
    private volatile @Nullable String slowUploads;

    /** This object is deleted just before the server next reads it, so that no rewrite undoes the loss. */
    private volatile @Nullable Path doomed;

    /** A folder that can fail and hang. */
    private final class Unreliable implements ObjectStore {
        private final FolderStore folder = new FolderStore(root.resolve("archive"));

        private FolderStore reach() {
            try {
                hang.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            if (isGone) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "the mount is gone");
            }
            return folder;
        }

        @Override
        public void put(String name, byte[] content) {
            try {
                for (String slow = slowUploads; slow != null && name.startsWith(slow); slow = slowUploads) {
                    Thread.sleep(20);
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            reach().put(name, content);
        }

        @Override
        public byte @Nullable [] get(String name) {
            Path lost = doomed;
            if (lost != null && lost.endsWith(name)) {
                doomed = null;
                folder.delete(name);
            }
            return reach().get(name);
        }

        @Override
        public Page list(String prefix, String after, String position) {
            return reach().list(prefix, after, position);
        }

        @Override
        public void delete(String name) {
            reach().delete(name);
        }

        @Override
        public String location() {
            return folder.location();
        }
    }

    private ArchivedServer serve(String data) {
        return new ArchivedServer(
                root.resolve(data),
                new ArchiveSettings(Unreliable::new, retention, spoolBytes).abandoning(abandoned),
                key);
    }

    @Test
    void a_full_heap_in_the_spool_fails_only_one_write() throws Exception {
        AtomicBoolean isFull = new AtomicBoolean();
        InstantSource clock = () -> {
            boolean isSpooling = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().equals(Spool.class.getName())));
            if (isSpooling && isFull.get()) {
                throw new OutOfMemoryError("planted");
            }
            return Instant.now();
        };
        ArchiveSettings settings = new ArchiveSettings(Unreliable::new, retention).withClock(clock);
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), settings, null)) {
            server.flush();
            server.order(MAIN, 1);
            isFull.set(true);
            assertThatThrownBy(() -> server.order(MAIN, 2)).hasMessageContaining("the heap is full");
            isFull.set(false);
            Wait.until(() -> !server.database(MAIN).isReadOnly());
            server.order(MAIN, 3);
            server.flush();
        }
        restore("restored", null, null);
        try (ArchivedServer restored = new ArchivedServer(root.resolve("restored"), null, null)) {
            assertThat(restored.orders(MAIN)).containsExactly(1, 3);
        }
    }

    private ArchiveRestore.Result restore(String data, @Nullable Instant until, @Nullable String branch)
            throws IOException {
        return ArchiveRestore.run(
                new FolderStore(root.resolve("archive")),
                root.resolve(data),
                new ArchiveRestore.Request(
                        until == null ? RestorePoint.NEWEST : new RestorePoint.Time(until),
                        null,
                        branch,
                        key,
                        Restore.OnDamage.REFUSE,
                        Restore.Amendment.NONE,
                        acceptsPartial));
    }

    private ArchivedServer restored(@Nullable Instant until) throws IOException {
        String data = "restored-" + ++restores;
        restore(data, until, null);
        return new ArchivedServer(root.resolve(data), null, key);
    }

    private List<Integer> restoredOrders(@Nullable Instant until) throws IOException {
        try (ArchivedServer server = restored(until)) {
            return server.orders(MAIN);
        }
    }

    /** Returns the last parts of the archive's files of one kind, oldest first. */
    private List<Path> files(String kind) {
        List<Path> found = new ArrayList<>();
        new FolderStore(root.resolve("archive"))
                .list(kind + "/", name -> found.add(root.resolve("archive").resolve(name)));
        return found.stream().filter(file -> file.endsWith("end")).sorted().toList();
    }

    private static byte[] photo(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    private static Instant advisedTime(Throwable failure) {
        return Instant.parse(String.valueOf(failure.getMessage()).replaceFirst(".*--until (\\S+) .*", "$1"));
    }

    @Test
    void a_restore_has_the_databases_attachments_and_keys_of_its_time() throws Exception {
        key = KEY;
        Instant before;
        AttachmentId large;
        AttachmentId small;
        AttachmentId erased;
        String peerKey;
        try (ArchivedServer server = serve("data")) {
            peerKey = server.database(MAIN).peerKey();
            server.server.databases().create("north");
            server.order("north", 1);
            server.order(MAIN, 1);
            large = server.upload(photo(400_000));
            small = server.upload(photo(1_000));
            erased = server.upload(photo(300_000));
            server.flush();
            server.order(MAIN, 2);
            before = Instant.now();
            server.order(MAIN, 3);
            server.database(MAIN).localState().put("test", "setting", Value.TRUE);
            Wait.until(() -> server.database(MAIN).attachments().erase(erased) instanceof Erasure.Done);
            server.server.databases().drop("north");
            server.server.databases().create("north");
            server.order("north", 7);
            server.flush();
            assertThat(server.archive(MAIN).archivedCommit())
                    .isEqualTo(server.database(MAIN).publishedCommit());

            try (ArchivedServer newest = restored(null)) {
                assertThat(newest.orders(MAIN)).containsExactly(1, 2, 3);
                assertThat(newest.orders("north")).containsExactly(7);
                assertThat(newest.download(large)).contains(photo(400_000));
                assertThat(newest.download(small)).contains(photo(1_000));
                assertThat(newest.download(erased)).isEmpty();
                assertThat(root.resolve("restored-1/shop/ditto_attachments")
                                .toFile()
                                .list())
                        .hasSize(1);
                assertThat(newest.database(MAIN).localState().get("test", "setting"))
                        .isEqualTo(Value.TRUE);
                assertThat(newest.database(MAIN).peerKey()).isEqualTo(peerKey);
            }
        }
        try (ArchivedServer earlier = restored(before)) {
            assertThat(earlier.orders(MAIN)).containsExactly(1, 2);
            assertThat(earlier.orders("north")).containsExactly(1);
            assertThat(earlier.download(erased)).contains(photo(300_000));
            assertThat(earlier.server.generatedApiKey())
                    .as("the operator key is the old one")
                    .isNull();
        }
        assertThatThrownBy(() -> restore("early", Instant.EPOCH, null))
                .hasMessageContainingAll("lacks that state", "the earliest time");
        key = null;
        assertThatThrownBy(() -> restore("keyless", null, null)).hasMessageContaining("--encryption-key");
        assertThat(root.resolve("early")).doesNotExist();
    }

    @Test
    void archiving_resumes_after_an_outage_without_a_new_base() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            hang = new CountDownLatch(1);
            server.order(MAIN, 1);
            CompletableFuture<Void> archived = server.archive(MAIN).flush();
            server.order(MAIN, 2);
            assertThat(archived).isNotDone();
            isGone = true;
            hang.countDown();
            DatabaseArchive.Status status = Wait.until(server.archive(MAIN)::status, now -> now.error() != null);
            assertThat(status.error()).contains("the mount is gone");
            assertThat(status.lag()).isPositive();
            assertThat(status.pendingBytes()).isPositive();
        }
        try (Stream<Path> spool = Files.list(root.resolve("data/shop/ditto_replication/archive"))) {
            for (Path file : spool.filter(path -> !path.endsWith("shipped")).toList()) {
                Files.write(file, new byte[] {0, 0, 1}, StandardOpenOption.APPEND); // as a kill tears a write
            }
        }
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 3);
            isGone = false;
            server.flush();
            Wait.until(server.archive(MAIN)::status, status -> status.error() == null && status.pendingBytes() == 0);
        }
        assertThat(files("bases")).hasSize(1);
        assertThat(restoredOrders(null)).containsExactly(1, 2, 3);
    }

    @Test
    void every_kind_of_gap_gets_a_new_base() throws Exception {
        spoolBytes = 50_000;
        Instant inGap;
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 1);
            server.flush();
            isGone = true;
            server.upload(photo(60_000));
            server.order(MAIN, 2);
            inGap = Instant.now();
            assertThat(server.archive(MAIN).status().pendingBytes()).isLessThanOrEqualTo(spoolBytes);
            isGone = false;
            server.flush();
        }
        assertThat(files("bases")).hasSize(2);
        assertThatThrownBy(() -> restore("gap", inGap, null)).hasMessageContaining("has a gap after");

        try (ArchivedServer unarchived = new ArchivedServer(root.resolve("data"), null, null)) {
            unarchived.database(MAIN).localState().put("test", "setting", Value.TRUE);
        }
        try (ArchivedServer server = serve("data")) {
            server.flush();
            assertThat(files("bases")).hasSize(3);
            Files.move(root.resolve("archive"), root.resolve("emptied"));
            Files.delete(root.resolve("data/shop/ibid_archive"));
            server.order(MAIN, 3);
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1, 2, 3);
    }

    @Test
    @Tag("long")
    void a_spool_that_a_power_cut_has_shortened_gets_a_new_base() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            isGone = true;
            server.order(MAIN, 1);
        }
        try (Stream<Path> spool = Files.list(root.resolve("data/shop/ditto_replication/archive"))) {
            for (Path file : spool.filter(path -> !path.endsWith("shipped")).toList()) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }
        isGone = false;
        try (ArchivedServer server = serve("data")) {
            server.flush();
        }
        assertThat(files("bases")).hasSize(2);
        assertThat(restoredOrders(null)).containsExactly(1);
    }

    /** Its records have valid checksums, so only their positions show the damage. */
    @Test
    void a_spool_file_with_other_writes_than_its_name_says_gets_a_new_base() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            isGone = true;
            server.order(MAIN, 1);
        }
        isGone = false;
        Path folder = root.resolve("data/shop/ditto_replication/archive");
        ByteArrayOutputStream earlier = new ByteArrayOutputStream();
        for (Path file : spoolFiles(folder)) {
            Files.copy(file, earlier);
        }
        try (ArchivedServer server = serve("data")) {
            server.flush();
            isGone = true;
            server.order(MAIN, 2);
        }
        isGone = false;
        for (Path file : spoolFiles(folder)) {
            try (OutputStream out = Files.newOutputStream(file)) {
                for (int copy = 0; copy < 20; copy++) { // so that the file is not too short
                    earlier.writeTo(out);
                }
            }
        }
        try (ArchivedServer server = serve("data")) {
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1, 2);
        assertThat(files("bases")).hasSize(2);
    }

    private static List<Path> spoolFiles(Path folder) throws IOException {
        try (Stream<Path> spool = Files.list(folder)) {
            return spool.filter(path -> !path.endsWith("shipped")).toList();
        }
    }

    @Test
    void a_damaged_or_missing_object_is_named() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            for (int number = 1; number <= 3; number++) {
                server.order(MAIN, number);
                server.flush();
            }
        }
        Path last = files("segments").getLast();
        String name = last.getParent().getFileName().toString();
        byte[] intact = Files.readAllBytes(last);
        Files.write(last, Arrays.copyOf(intact, intact.length - 1));
        assertThatThrownBy(() -> restore("failed", null, null))
                .hasMessageContaining(name)
                .hasMessageContaining("damaged");
        Files.delete(last);
        assertThatThrownBy(() -> restore("failed", null, null))
                .hasMessageContaining(name.substring(0, 13) + "* is missing")
                .satisfies(failure ->
                        assertThat(restoredOrders(advisedTime(failure))).startsWith(1, 2));
        Files.delete(files("generations").getLast());
        assertThatThrownBy(() -> restore("failed", null, null)).hasMessageContaining("generations/shop.0/");
        assertThat(root.resolve("failed")).doesNotExist();
    }

    @Test
    void other_servers_leave_the_archive_whole() throws Exception {
        String real;
        try (ArchivedServer server = serve("data")) {
            real = server.archive(MAIN).status().branch();
            server.order(MAIN, 1);
            server.flush();
            assertThatThrownBy(() -> serve("empty")).hasMessageContaining("restore --archive");
            assertThat(root.resolve("empty")).doesNotExist();
            new ArchivedServer(root.resolve("stranger"), null, null).close();
            assertThatThrownBy(() -> serve("stranger")).hasMessageContaining("belongs to another server");

            restore("drill", null, null);
            try (ArchivedServer drill = serve("drill")) {
                drill.order(MAIN, 9);
                drill.flush();
            }
            server.order(MAIN, 2);
            server.flush();
        }
        assertThatThrownBy(() -> restore("first", null, null))
                .hasMessageContainingAll("2 branches", "--branch " + real);
        restore("first", null, real);
        try (ArchivedServer first = new ArchivedServer(root.resolve("first"), null, null)) {
            assertThat(first.orders(MAIN)).containsExactly(1, 2);
        }
    }

    @Test
    void a_server_whose_main_database_is_idle_is_not_hidden_by_a_drill() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.server.databases().create("north");
            server.flush();
        }
        try (ArchivedServer server = serve("data")) {
            server.flush();
            restore("drill", null, null);
            try (ArchivedServer drill = serve("drill")) {
                drill.order(MAIN, 9);
                drill.flush();
            }
            server.order("north", 1);
            Wait.until(() -> String.valueOf(catchThrowable(() -> restore("restored-" + ++restores, null, null)))
                    .contains("2 branches"));
        }
    }

    @Test
    void an_archive_that_lacks_the_last_segment_at_a_restart_gets_a_new_base() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 1);
            server.flush();
            server.order(MAIN, 2);
            server.flush();
        }
        Files.delete(files("segments").getLast());
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 3);
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1, 2, 3);
    }

    @Test
    void a_base_that_a_kill_has_interrupted_is_begun_again_without_a_finding() throws Exception {
        slowUploads = "bases/";
        try (ArchivedServer server = serve("data")) {
            try {
                server.order(MAIN, 1);
                Wait.until(() -> !files("segments").isEmpty());
                DataFolders.copy(root.resolve("data"), root.resolve("killed"), DataFolders.Copy.VOLUME);
                DataFolders.copy(root.resolve("archive"), root.resolve("at-the-kill"), DataFolders.Copy.FILES);
            } finally {
                slowUploads = null;
            }
        }
        DataFolders.copy(root.resolve("at-the-kill"), root.resolve("archive"), DataFolders.Copy.FILES);
        try (ArchivedServer server = serve("killed")) {
            server.flush();
            assertThat(server.archive(MAIN).status().verification().damage()).isEmpty();
        }
        assertThat(restoredOrders(null)).containsExactly(1);
    }

    /** Archives three orders in a segment each, and returns the segment of the second. */
    private Path archiveThreeOrders(ArchivedServer server) throws Exception {
        server.order(MAIN, 1);
        server.flush();
        server.order(MAIN, 2);
        server.flush();
        Path middle = files("segments").getLast();
        server.order(MAIN, 3);
        server.flush();
        return middle;
    }

    /** Expects a lag while the bases hang, and a whole restore afterwards. */
    private void assertReportedAndHealed(ArchivedServer server, Instant beforeLoss) throws Exception {
        DatabaseArchive archive = server.archive(MAIN);
        Wait.until(
                archive::status,
                status -> status.lastBase() == null && status.lag().isPositive());
        Duration exposed = Duration.between(beforeLoss, Instant.now());
        assertThat(archive.status().lag()).isGreaterThanOrEqualTo(exposed);
        assertThat(archive.flush()).isNotDone();
        slowUploads = null;
        server.flush();
        assertThat(archive.status().error()).isNull();
        assertThat(restoredOrders(null)).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "base"})
    @Tag("long")
    void a_running_server_heals_the_loss_of_an_object(String kind) throws Exception {
        retention = Duration.ofSeconds(4);
        try (ArchivedServer server = serve("data")) {
            server.flush();
            slowUploads = "bases/";
            Instant beforeOrders = Instant.now();
            Path segment = archiveThreeOrders(server);
            for (Path lost : kind.equals("segment") ? List.of(segment) : files("bases")) {
                Files.delete(lost);
            }
            assertReportedAndHealed(server, beforeOrders);
        }
    }

    @Test
    @Tag("long")
    void a_restart_finds_a_missing_segment_of_an_earlier_generation() throws Exception {
        Instant beforeOrders;
        Path segment;
        try (ArchivedServer server = serve("data")) {
            server.flush();
            beforeOrders = Instant.now();
            segment = archiveThreeOrders(server);
        }
        try (ArchivedServer server = serve("data")) {
            server.flush();
        }
        Files.delete(segment);
        slowUploads = "bases/";
        try (ArchivedServer server = serve("data")) {
            Wait.until(() -> files("generations").size() == 4);
            assertReportedAndHealed(server, beforeOrders);
        }
    }

    @Test
    @Tag("long")
    void an_archive_that_returns_from_an_outage_without_a_segment_gets_a_new_base() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            Instant beforeOrders = Instant.now();
            Path segment = archiveThreeOrders(server);
            isGone = true;
            Wait.until(server.archive(MAIN)::status, status -> status.error() != null);
            Files.delete(segment);
            slowUploads = "bases/";
            isGone = false;
            assertReportedAndHealed(server, beforeOrders);
        }
    }

    @Test
    void a_damaged_attachment_does_not_prevent_a_base() throws Exception {
        AttachmentId damaged;
        AttachmentId intact;
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), null, null)) {
            server.order(MAIN, 1);
            damaged = server.upload(photo(300_000));
            intact = server.upload(photo(400_000));
        }
        Files.write(root.resolve("data/shop/ditto_attachments").resolve(damaged.toString()), new byte[300_000]);
        try (ArchivedServer server = serve("data")) {
            server.flush();
        }
        assertThat(restore("second", null, null).notes()).anyMatch(note -> note.contains(damaged.toString()));
        try (ArchivedServer server = new ArchivedServer(root.resolve("second"), null, null)) {
            assertThat(server.orders(MAIN)).containsExactly(1);
            assertThat(server.download(intact)).contains(photo(400_000));
            assertThat(server.download(damaged)).isEmpty();
        }
    }

    @Test
    void a_damaged_audit_line_does_not_prevent_a_base() throws Exception {
        key = KEY;
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), null, key)) {
            server.order(MAIN, 1);
        }
        Path logs = Files.createDirectories(root.resolve("data/shop/ditto_logs"));
        Files.writeString(logs.resolve("audit-restored.jsonl"), "not a sealed line.\n");
        try (ArchivedServer server = serve("data")) {
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1);
        assertThat(root.resolve("restored-1/shop/ditto_logs/audit-restored.jsonl"))
                .isEmptyFile();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void an_attachment_that_cannot_be_read_does_not_hold_up_the_segments() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            isGone = true;
            Path file = root.resolve("data/shop/ditto_attachments/" + server.upload(photo(300_000)));
            Files.delete(file);
            Files.createDirectory(file); // which opens, but fails every read
            server.order(MAIN, 1);
            isGone = false;
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1);
    }

    @Test
    void damage_in_a_further_database_costs_only_that_one() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.server.databases().create("north");
            server.server.databases().create("south");
            server.order("north", 1);
            server.flush();
            server.order("north", 2);
            server.flush();
            server.order(MAIN, 3);
            server.flush();
        }
        Files.delete(files("segments/north.0").getLast());
        Files.write(files("bases/south.0").getLast(), new byte[100]);
        assertThatThrownBy(() -> restore("failed", null, null))
                .hasMessageContainingAll("north: the writes after", "is missing", "south: part 0 of", "--partial");

        acceptsPartial = true;
        assertThat(restore("second", null, null).ids()).containsExactlyInAnyOrder(MAIN, "north");
        try (ArchivedServer server = new ArchivedServer(root.resolve("second"), null, null)) {
            assertThat(server.orders(MAIN)).containsExactly(3);
            assertThat(server.orders("north")).containsExactly(1);
        }
    }

    @Test
    void many_segments_bring_the_next_base_forward() throws Exception {
        int segmentsPerBase = 6;
        ArchiveSettings settings =
                new ArchiveSettings(Unreliable::new, retention, spoolBytes).withSegmentsPerBase(segmentsPerBase);
        int orders = 0;
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), settings, null)) {
            server.flush();
            while (files("segments").size() < segmentsPerBase) {
                assertThat(files("bases")).hasSize(1);
                server.order(MAIN, ++orders);
                server.flush();
            }
            Wait.until(() -> files("bases").size() == 2);
        }
        assertThat(restoredOrders(null)).hasSize(orders);
    }

    @Test
    void a_folder_that_its_archive_has_refused_is_held_as_a_copy() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 1);
            server.flush();
        }
        copyDataFolder();
        try (ArchivedServer other = serve("copy")) {
            other.order(MAIN, 2);
            other.flush();
        }
        // This folder has kept its location marker, as the clone of a whole disk does.
        assertThat(catchThrowable(() -> serve("data"))).hasMessageContaining("has gone on without");
        try (ArchivedServer trial = new ArchivedServer(root.resolve("data"), null, key)) {
            assertThat(trial.database(MAIN).localState().get(CopyHold.NAMESPACE, CopyHold.UPSTREAM_SINCE_MS))
                    .isNotNull();
        }
    }

    private void copyDataFolder() throws IOException {
        try (Stream<Path> paths = Files.walk(root.resolve("data"))) {
            for (Path path : paths.toList()) {
                Files.copy(
                        path, root.resolve("copy").resolve(root.resolve("data").relativize(path)));
            }
        }
    }

    @Test
    void an_old_copy_of_the_folder_does_not_hide_the_time_before_its_start() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 1);
            server.flush();
        }
        copyDataFolder();
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 2);
            server.flush();
        }
        Instant beforeCopy = Instant.now();
        String refusal = catchThrowable(() -> serve("copy")).getMessage();
        abandoned = Set.of(refusal.replaceFirst(".*--archive-abandon ", ""));
        String rolledBack;
        try (ArchivedServer copy = serve("copy")) {
            rolledBack = copy.archive(MAIN).status().branch();
            copy.order(MAIN, 3);
            copy.flush();
            Wait.until(() -> copy.archive(MAIN).status().lastBase().isAfter(beforeCopy));
        }
        assertThat(restoredOrders(beforeCopy)).containsExactly(1, 2);

        Files.write(files("bases").getLast(), new byte[100]);
        assertThat(restore("newest", null, rolledBack).notes()).anyMatch(note -> note.contains("used an older base"));
        try (ArchivedServer newest = new ArchivedServer(root.resolve("newest"), null, null)) {
            assertThat(newest.orders(MAIN)).containsExactly(1, 3);
        }
    }

    @Test
    void the_writes_of_a_restored_server_are_restorable_before_its_first_base() throws Exception {
        key = KEY;
        Instant withinSegment;
        try (ArchivedServer server = serve("data")) {
            server.flush();
            hang = new CountDownLatch(1);
            server.order(MAIN, 1);
            withinSegment = Instant.now();
            server.order(MAIN, 2);
            hang.countDown();
            server.flush();
        }
        restore("second", withinSegment, null);
        slowUploads = "bases/";
        try (ArchivedServer server = serve("second")) {
            server.order(MAIN, 3);
            server.flush();
            assertThat(files("bases")).hasSize(1);
            restore("third", null, server.archive(MAIN).status().branch());
            try (ArchivedServer third = new ArchivedServer(root.resolve("third"), null, key)) {
                assertThat(third.orders(MAIN)).containsExactly(1, 3);
            }
            slowUploads = null;
        }
    }

    @Test
    @Tag("long")
    void a_new_database_does_not_wait_for_the_bases_of_others() throws Exception {
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), null, null)) {
            server.server.databases().create("south");
            server.server.databases().create("southwest");
        }
        slowUploads = "bases/s";
        try (ArchivedServer server = serve("data")) {
            Wait.until(() -> files("generations").size() == 3);
            server.server.databases().create("north");
            server.order("north", 1);
            Wait.until(
                    server.archive("north")::status, status -> status.lastBase() != null && status.pendingBytes() == 0);
            assertThat(files("bases")).hasSize(1);
            slowUploads = null;
        }
    }

    /** The ways in which a data folder comes to need new bases. */
    enum Origin {
        FIRST_ARCHIVE,
        OPENED_WITHOUT_ARCHIVE,
        RESTORED_FROM_FILE,
        SALVAGED
    }

    /** Returns a folder whose databases, the main one and {@code north}, have the order 1. */
    private Path folderFrom(Origin origin) throws Exception {
        Path data = root.resolve("data");
        try (ArchivedServer server =
                origin == Origin.FIRST_ARCHIVE ? new ArchivedServer(data, null, null) : serve("data")) {
            server.server.databases().create("north");
            server.order(MAIN, 1);
            server.order("north", 1);
        }
        List<DatabaseOptions> databases = Stream.of(MAIN, "north")
                .map(id -> DatabaseOptions.server(data.resolve(id), id))
                .toList();
        switch (origin) {
            case FIRST_ARCHIVE -> {}
            case OPENED_WITHOUT_ARCHIVE -> new ArchivedServer(data, null, null).close();
            case SALVAGED -> databases.forEach(Salvage::run);
            case RESTORED_FROM_FILE -> {
                try (BackupSource main = BackupSource.ofFolder(databases.getFirst());
                        BackupSource north = BackupSource.ofFolder(databases.getLast());
                        OutputStream out = Files.newOutputStream(root.resolve("backup"))) {
                    BackupWriter.write(List.of(main, north), out);
                }
                try (BackupFile backup = BackupFile.open(root.resolve("backup"), null)) {
                    Restore.run(backup, root.resolve("second"), Restore.OnDamage.REFUSE);
                }
                return root.resolve("second");
            }
        }
        return data;
    }

    private ArchivedServer serveSynchronously(Path data, Duration timeout) {
        return new ArchivedServer(data, new ArchiveSettings(Unreliable::new, retention).synchronous(timeout), null);
    }

    @ParameterizedTest
    @EnumSource(Origin.class)
    @Tag("long")
    void with_archive_sync_no_database_acknowledges_a_write_before_the_main_one_has_a_base(Origin origin)
            throws Exception {
        Path data = folderFrom(origin);
        slowUploads = "bases/" + MAIN;
        try (ArchivedServer server = serveSynchronously(data, Wait.LIMIT);
                ExecutorService writers = Executors.newCachedThreadPool()) {
            List<Future<?>> orders = List.of(
                    writers.submit(() -> server.order(MAIN, 2)), writers.submit(() -> server.order("north", 2)));
            try {
                DatabaseArchive north = server.archive("north");
                Duration lagAtBase = Wait.until(north::status, status -> status.lastBase() != null)
                        .lag();
                Wait.until(() -> orders.getLast().isDone()
                        || north.status().lag().minus(lagAtBase).toSeconds() >= 1);
                assertThat(orders.getFirst()).as("the main database's order").isNotDone();
                assertThat(orders.getLast()).as("the further database's order").isNotDone();
            } finally {
                slowUploads = null;
            }
            for (Future<?> order : orders) {
                order.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            }
            try (ArchivedServer restored = restored(null)) {
                assertThat(restored.orders(MAIN)).containsExactly(1, 2);
                assertThat(restored.orders("north")).containsExactly(1, 2);
            }
        }
    }

    @Test
    @Tag("long")
    void with_archive_sync_a_further_database_reports_why_the_main_one_has_no_base() throws Exception {
        Path data = folderFrom(Origin.FIRST_ARCHIVE);
        Path obstacle = Files.createFile(
                Files.createDirectories(root.resolve("archive/bases")).resolve("shop.0"));
        try (ArchivedServer server = serveSynchronously(data, Duration.ofMillis(100))) {
            assertThatThrownBy(() -> server.order("north", 2))
                    .hasMessageContainingAll("--archive-sync", "cannot write a base", "bases/shop.0");
            Files.delete(obstacle);
            server.flush();
            Wait.until(() -> !server.database("north").isReadOnly());
            server.order("north", 3);
            try (ArchivedServer restored = restored(null)) {
                assertThat(restored.orders("north")).contains(1, 3);
            }
        }
    }

    @Test
    @Tag("long")
    void a_salvaged_database_does_not_continue_a_base_without_segments() throws Exception {
        Path data = folderFrom(Origin.FIRST_ARCHIVE);
        try (ArchivedServer server = serve("data")) {
            server.flush();
        }
        Salvage.run(DatabaseOptions.server(data.resolve("north"), "north"));
        try (ArchivedServer server = serve("data")) {
            server.order("north", 2);
            server.flush();
        }
        assertThat(files("bases/north.0")).hasSize(2);
        try (ArchivedServer restored = restored(null)) {
            assertThat(restored.orders("north")).containsExactly(1, 2);
        }
    }

    @Test
    @Tag("long")
    void an_idle_further_database_lags_while_the_main_one_is_lost() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.server.databases().create("north");
            server.order("north", 1);
            server.flush();
            DatabaseArchive north = server.archive("north");
            slowUploads = "bases/" + MAIN;
            try {
                loseMainDescriptor(server);
                Duration lagOfMain = server.archive(MAIN).status().lag();
                assertThat(north.status().lag()).isGreaterThanOrEqualTo(lagOfMain);
                assertThat(north.flush()).isNotDone();
                assertThat(north.archivedCommit()).isZero();
            } finally {
                slowUploads = null;
            }
            server.flush();
            assertThat(north.archivedCommit()).isPositive();
        }
    }

    /** Deletes the main database's descriptor, and waits until the server has begun the next generation. */
    private void loseMainDescriptor(ArchivedServer server) throws Exception {
        Path descriptor = files("generations/shop.0").getLast();
        doomed = descriptor;
        server.order(MAIN, 1);
        Wait.until(() -> !files("generations/shop.0").stream().allMatch(descriptor::equals));
    }

    @Test
    @Tag("long")
    void further_databases_do_not_wait_for_the_upload_of_the_main_base() throws Exception {
        Path data = root.resolve("data");
        List<String> ids =
                Stream.of(1, 2, 3, 4, 5, 6, 7, 8).map(n -> "north" + n).toList();
        try (ArchivedServer server = new ArchivedServer(data, null, null)) {
            for (String id : ids) {
                server.server.databases().create(id);
            }
        }
        slowUploads = "bases/" + MAIN;
        Instant starting = Instant.now();
        try (ArchivedServer server = serveSynchronously(data, Wait.LIMIT)) {
            try {
                assertThat(Duration.between(starting, Instant.now())).isLessThan(Duration.ofSeconds(ids.size()));
                Instant stopping = Instant.now();
                server.server.close();
                assertThat(Duration.between(stopping, Instant.now()).toMillis())
                        .isLessThan(SdkThreshold.CLOSE_DRAIN_MS.value());
            } finally {
                slowUploads = null;
            }
        }
        try (ArchivedServer server = serveSynchronously(data, Wait.LIMIT)) {
            server.order(ids.getLast(), 1);
            server.flush();
            try (ArchivedServer restored = restored(null)) {
                assertThat(restored.orders(ids.getLast())).containsExactly(1);
            }
        }
    }

    @Test
    @Tag("long")
    void the_main_database_does_not_wait_for_the_bases_of_others() throws Exception {
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), null, null)) {
            server.server.databases().create("south");
            server.server.databases().create("southwest");
        }
        slowUploads = "bases/south";
        try (ArchivedServer server = serve("data")) {
            try {
                server.archive(MAIN).flush().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
                Wait.until(() -> files("generations").size() == 3);
                loseMainDescriptor(server);
                server.archive(MAIN).flush().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
                assertThat(files("bases")).hasSize(2).isEqualTo(files("bases/shop.0"));
            } finally {
                slowUploads = null;
            }
        }
    }

    @Test
    @Tag("long")
    void a_segment_that_is_lost_during_the_upload_of_its_base_brings_another_base() throws Exception {
        slowUploads = "bases/";
        try (ArchivedServer server = serve("data")) {
            try {
                server.order(MAIN, 1);
                Wait.until(() -> !files("segments").isEmpty());
                Files.delete(files("segments").getFirst());
            } finally {
                slowUploads = null;
            }
            Wait.until(() -> files("bases").size() == 2);
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1);
    }

    @Test
    @Tag("long")
    void the_retention_deletes_a_generation_whose_descriptor_was_lost_while_it_was_written() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            loseMainDescriptor(server);
            server.flush();
        }
        List<Path> bases = files("bases");
        assertThat(bases).hasSize(2);

        retention = Duration.ofSeconds(1);
        try (ArchivedServer server = serve("data")) {
            Wait.until(() -> !Files.exists(bases.getFirst()));
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1);
    }

    @Test
    void a_restore_that_is_not_whole_must_be_accepted() throws Exception {
        try (ArchivedServer server = serve("data")) {
            slowUploads = "bases/north";
            server.server.databases().create("north");
            server.archive(MAIN).flush().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThatThrownBy(() -> restore("second", null, null))
                    .hasMessageContainingAll("not be whole", "north: the archive has no complete base", "--partial");
            assertThat(root.resolve("second")).doesNotExist();
            acceptsPartial = true;
            assertThat(restore("second", null, null).notes()).anyMatch(note -> note.startsWith("not whole: north"));
            slowUploads = null;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {MAIN, "north"})
    @Tag("long")
    void a_database_from_an_older_timeline_must_be_accepted(String id) throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.server.databases().create("north");
            server.flush();
        }
        restore("second", null, null);
        new ArchivedServer(root.resolve("second"), null, null).close(); // so that it needs new bases
        slowUploads = "bases/" + id;
        try (ArchivedServer server = serve("second")) {
            Wait.until(server.archive(id.equals(MAIN) ? "north" : MAIN)::status, status -> status.lastBase() != null);
            Wait.until(() -> files("generations").size() == 4);
            assertThatThrownBy(() -> restore("third", null, null))
                    .hasMessageContainingAll(id + ": the writes after", "did not complete the base", "--partial");
            slowUploads = null;
        }
    }

    @Test
    @Tag("long")
    void a_database_that_a_restored_server_has_not_begun_to_archive_must_be_accepted() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.server.databases().create("north");
            server.flush();
        }
        restore("second", null, null);
        slowUploads = "generations/north";
        try (ArchivedServer server = serve("second")) {
            server.order("north", 1);
            server.order(MAIN, 2);
            server.archive(MAIN).flush().get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThatThrownBy(() -> restore("third", null, null))
                    .hasMessageContainingAll("north: the branch", "has archived nothing of it", "--partial");
            slowUploads = null;
        }
    }

    @Test
    @Tag("long")
    void an_expiry_that_an_outage_has_made_fail_runs_again_when_the_outage_ends() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.flush();
            isGone = true;
            Wait.until(server.archive(MAIN)::status, status -> status.expiryError() != null);
            isGone = false;
            Wait.until(server.archive(MAIN)::status, status -> status.expiryError() == null);
        }
    }

    @Test
    void archiving_pauses_while_its_folder_is_unmounted() throws Exception {
        Path archive = root.resolve("archive");
        Path disk = root.resolve("disk");
        ArchiveSettings settings = new ArchiveSettings(() -> new FolderStore(archive), retention);
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), settings, null)) {
            server.flush();
            Wait.until(() -> server.archive(MAIN).status().pendingBytes() == 0);
        }
        Files.move(archive, disk);
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), settings, null)) {
            orderWithoutMarker(server, 1);
            Files.move(disk, archive);
            server.flush();
            assertThat(files("bases")).hasSize(1);
            assertThat(restoredOrders(null)).containsExactly(1);

            Files.move(archive, disk);
            orderWithoutMarker(server, 2);
            Files.delete(root.resolve("data/shop/ibid_archive"));
            server.flush();
        }
        assertThat(restoredOrders(null)).containsExactly(1, 2);
    }

    private void orderWithoutMarker(ArchivedServer server, int number) throws InterruptedException {
        server.order(MAIN, number);
        DatabaseArchive.Status status = Wait.until(server.archive(MAIN)::status, now -> now.error() != null);
        assertThat(status.error()).contains("not mounted", "ibid_archive");
        assertThat(status.pendingBytes()).isPositive();
        assertThat(files("segments")).isEmpty();
        assertThat(root.resolve("archive/ibid-archive")).doesNotExist();
    }

    @Test
    @Tag("long")
    void a_restored_server_continues_the_archive_with_a_large_commit() throws Exception {
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 0);
            server.flush();
        }
        restore("second", null, null);
        Instant restoredAt = Instant.now();
        try (ArchivedServer server = serve("second")) {
            server.flush();
            Wait.until(() -> server.archive(MAIN).status().lastBase().isAfter(restoredAt));
            Value text = Value.of("x".repeat(50_000));
            server.database(MAIN).transaction(scope -> {
                for (int number = 1; number <= 400; number++) {
                    Value order = Value.Struct.builder()
                            .put("_id", Value.of(number))
                            .put("text", text)
                            .build();
                    scope.execute(
                                    "INSERT INTO orders DOCUMENTS (:order)",
                                    Value.Struct.builder().put("order", order).build(),
                                    ExecuteOptions.STANDARD)
                            .close();
                }
                return true;
            });
            server.order(MAIN, 401);
            server.flush();
        }
        assertThat(files("bases")).hasSize(2);
        assertThat(restoredOrders(null)).hasSize(402);
    }

    @Test
    void the_retention_deletes_old_bases() throws Exception {
        retention = Duration.ofSeconds(2);
        int orders = 0;
        try (ArchivedServer server = serve("data")) {
            server.flush();
            Path first = files("bases").getFirst();
            while (Files.exists(first)) {
                Instant base = server.archive(MAIN).status().lastBase();
                server.order(MAIN, ++orders);
                Wait.until(() ->
                        !Objects.equals(base, server.archive(MAIN).status().lastBase()));
            }
        }
        assertThat(restoredOrders(null)).hasSize(orders);
    }

    @Test
    void an_interrupted_deletion_counts_as_expiry_rather_than_damage() throws Exception {
        retention = Duration.ofSeconds(2);
        Instant time;
        try (ArchivedServer server = serve("data")) {
            server.flush();
            time = Instant.now();
            server.order(MAIN, 1);
        }
        Map<Path, byte[]> deletedAfterTheBase = new HashMap<>();
        for (String kind : List.of("segments", "generations")) {
            for (Path file : files(kind)) {
                deletedAfterTheBase.put(file, Files.readAllBytes(file));
            }
        }
        try (ArchivedServer server = serve("data")) {
            server.order(MAIN, 2);
            Wait.until(() -> deletedAfterTheBase.keySet().stream().noneMatch(Files::exists));
        }
        for (var file : deletedAfterTheBase.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.write(file.getKey(), file.getValue());
        }
        assertThatThrownBy(() -> restoredOrders(time))
                .hasMessageContainingAll("older than the retention", "is missing")
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.IO_NOT_FOUND));
        assertThat(restoredOrders(null)).containsExactly(1, 2);

        for (Path base : files("bases")) {
            Files.delete(base);
        }
        assertThatThrownBy(() -> restoredOrders(null))
                .hasMessageNotContaining("retention")
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT));
    }
}
