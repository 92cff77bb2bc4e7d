package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.KeptFiles;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.rocksdb.RocksStorage;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the real storage with a map, under tiny thresholds, and reaches both sides of each {@link DiskThreshold}.
 */
@Tag("slow")
class DiskThresholdTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 100 : 6;

    private final ThresholdCoverage coverage = new ThresholdCoverage();

    @TempDir
    private Path temporary;

    @Test
    void no_disk_threshold_changes_a_result() throws Exception {
        aSlowReclaimerDelaysNeitherWritesNorTheClose();
        for (int seed = 0; seed < SEEDS; seed++) {
            Tuning tuning = seed == 0 ? smallest() : Tuning.tiny(seed);
            try (Tuning.Scope scope = tuning.recordingTo(coverage).install()) {
                liveThrough(temporary.resolve("seed-" + seed), new Random(seed));
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " with " + tuning, e);
            }
        }
        deadDataIsReclaimedByTheTimerOnceWritesPause();
        deadDataIsReclaimedAtClose();
        findingsAndLossesAreBounded();
        aDeviceVerifiesASmallStoreAndKeepsItsDamagedFilesForAWhile();
        theLocalStateIsBounded();
        aBackupContinuesWithNewCursors();
        aFailedWriteIsBlamedOnTheDiskOnlyWhenItIsFull();
        assertThat(coverage.gaps(ThresholdGroup.DISK.members())).isEmpty();
    }

    private Tuning smallest() {
        Tuning tuning = Tuning.production().recordingTo(coverage);
        for (Threshold threshold : ThresholdGroup.DISK.members()) {
            tuning = tuning.with(threshold, threshold.range().tinyMin());
        }
        return tuning;
    }

    /** Runs three openings, each of which ends in a clean close or in a crash. */
    private static void liveThrough(Path root, Random random) throws Exception {
        SortedMap<Integer, byte[]> model = new TreeMap<>();
        Path directory = root.resolve("first");
        for (int life = 0; life < 3; life++) {
            Storage storage = new RocksStorage(directory, Profile.SMALL);
            assertHolds(storage, model);
            work(storage, model, random);
            assertHolds(storage, model);
            storage.sync();
            Path crashed = root.resolve("crash-" + life);
            boolean crashes = random.nextBoolean();
            if (crashes) {
                copyAtRest(directory, crashed);
            }
            storage.close();
            directory = crashes ? crashed : directory;
        }
        try (Storage storage = new RocksStorage(directory, Profile.SMALL)) {
            assertHolds(storage, model);
        }
    }

    private static void work(Storage storage, SortedMap<Integer, byte[]> model, Random random) {
        SortedMap<Integer, byte[]> earlier = new TreeMap<>(model);
        try (Snapshot held = storage.snapshot()) {
            for (int step = 0; step < 80; step++) {
                storage.deferMerges(step / 20 % 2 == 1);
                write(storage, nextBatch(model, random));
                if (random.nextInt(3) == 0) {
                    storage.sync();
                }
            }
            assertHolds(held, earlier);
        }
    }

    /** Writes the batch, as a bulk write if the storage offers one. */
    private static void write(Storage storage, Batch batch) {
        Batch rest = new Batch();
        try (BulkWrite bulk = storage.startBulkWrite(batch.bytes())) {
            Batch direct = new Batch();
            for (Batch.Operation operation : batch.operations()) {
                (bulk != null && rest.isEmpty() && bulk.accepts(operation) ? direct : rest).add(operation);
            }
            if (bulk != null) {
                bulk.add(direct);
                bulk.commit();
            }
        }
        storage.write(rest);
    }

    /** Odd keys are put once and removed once; even keys are overwritten. */
    private static Batch nextBatch(SortedMap<Integer, byte[]> model, Random random) {
        Batch batch = new Batch();
        for (int operations = 1 + random.nextInt(12); operations > 0; operations--) {
            int key = random.nextInt(200);
            if (key % 2 == 1 && model.remove(key) != null) {
                batch.removeOnce(key(key));
            } else if (key % 2 == 0 && random.nextInt(3) == 0) {
                model.remove(key);
                batch.remove(key(key));
            } else {
                byte[] value = new byte[random.nextInt(random.nextInt(60) == 0 ? 150_000 : 2_000)];
                random.nextBytes(value);
                model.put(key, value);
                batch.put(key(key), value);
            }
        }
        return batch;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }

    private static void assertHolds(Storage storage, SortedMap<Integer, byte[]> model) {
        try (Snapshot snapshot = storage.snapshot()) {
            assertHolds(snapshot, model);
        }
    }

    private static void assertHolds(Snapshot snapshot, SortedMap<Integer, byte[]> model) {
        try (Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            for (Map.Entry<Integer, byte[]> entry : model.entrySet()) {
                assertThat(cursor.nextKey()).isEqualTo(key(entry.getKey()));
                assertThat(Arrays.equals(cursor.value(), entry.getValue()))
                        .as("value of %d", entry.getKey())
                        .isTrue();
            }
            assertThat(cursor.next()).isFalse();
        }
    }

    /**
     * Copies the directory until no background work has changed it meanwhile. The copy then equals the state after a
     * kill.
     */
    private static void copyAtRest(Path directory, Path to) throws IOException {
        while (!tryCopy(directory, to)) {
            FileTree.delete(to);
        }
    }

    private static boolean tryCopy(Path directory, Path to) throws IOException {
        try {
            List<String> before = listing(directory);
            Folders.copy(directory, to);
            return listing(directory).equals(before);
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }

    private static List<String> listing(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<String> lines = new ArrayList<>();
            for (Path file : files.sorted().toList()) {
                lines.add(file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
            return lines;
        }
    }

    private static void put(Storage storage, int from, int to, int valueBytes) {
        Batch batch = new Batch();
        for (int key = from; key < to; key++) {
            batch.put(key(key), new byte[valueBytes]);
        }
        storage.write(batch);
        storage.sync();
    }

    /** The data is dead while a snapshot still sees it; no write follows the snapshot's end. */
    private void deadDataIsReclaimedByTheTimerOnceWritesPause() {
        Path directory = temporary.resolve("timer");
        try (Tuning.Scope scope = smallest().install();
                Storage storage = new RocksStorage(directory, Profile.SMALL)) {
            awaitReclaimAfter(() -> put(storage, 0, 400, 5_000));
            try (Snapshot held = storage.snapshot()) {
                awaitReclaimAfter(() -> put(storage, 40, 400, 1));
                assertThat(held.get(key(399))).hasSize(5_000);
            }
            Folders.awaitAtMost(directory, 500_000);
        }
    }

    /** Returns when the timer that the write sets has run out, and its thread is idle again. */
    private void awaitReclaimAfter(Runnable write) {
        ThresholdCoverage since = new ThresholdCoverage();
        try (Tuning.Scope scope = smallest().recordingTo(since).install()) {
            write.run();
            Wait.until(() -> since.wasCrossed(DiskThreshold.RECLAIM_DELAY_MS));
        }
        Wait.until(() -> Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .noneMatch(frame -> frame.getClassName().endsWith(".Reclaimer")));
    }

    /** Holds the reclaimer's thread at its first threshold, until the close has given up on it. */
    private void aSlowReclaimerDelaysNeitherWritesNorTheClose() {
        Path directory = temporary.resolve("slow");
        Tuning tuning = smallest();
        AtomicBoolean isHeld = new AtomicBoolean();
        Supplier<Tuning> holding = () -> {
            if (Thread.currentThread().getName().startsWith("ibid-reclaim")) {
                isHeld.set(true);
                Wait.until(() -> coverage.wasCrossed(DiskThreshold.RECLAIM_AT_CLOSE_MS));
            }
            return tuning;
        };
        try (Tuning.Scope scope = Tuning.install(holding);
                Storage storage = new RocksStorage(directory, Profile.SMALL)) {
            put(storage, 0, 1, 1);
            Wait.until(isHeld::get);
            put(storage, 0, 400, 5_000);
        }
        assertThat(coverage.wasCrossed(DiskThreshold.RECLAIM_BUSY_BYTES)).isTrue();
        try (Storage storage = new RocksStorage(directory, Profile.SMALL);
                Snapshot snapshot = storage.snapshot()) {
            assertThat(snapshot.get(key(399))).hasSize(5_000);
        }
    }

    private void deadDataIsReclaimedAtClose() {
        Path directory = temporary.resolve("close");
        Tuning patient = smallest()
                .with(DiskThreshold.JOURNAL_PREALLOCATION_BYTES, 1 << 20)
                .with(DiskThreshold.RECLAIM_DELAY_MS, Long.MAX_VALUE)
                .with(DiskThreshold.RECLAIM_AT_CLOSE_MS, 60_000);
        try (Tuning.Scope scope = patient.install();
                Storage storage = new RocksStorage(directory, Profile.SMALL)) {
            put(storage, 0, 400, 5_000);
            put(storage, 40, 400, 1);
        }
        assertThat(Folders.bytes(directory)).isLessThan(500_000);
    }

    private void findingsAndLossesAreBounded() throws IOException {
        DatabaseOptions options = StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(temporary.resolve("findings"), "t"));
        try (OpenDatabase database = OpenDatabase.open(options)) {
            Folders.fill(database, "c", 20, 10);
        }
        try (Storage storage = new RocksStorage(options.directory().resolve("ditto_store"), Profile.SMALL)) {
            Batch batch = new Batch();
            for (long id = 0; id < 5; id++) {
                batch.put(Keys.document(1, DocumentId.of(Value.of(id))), new byte[1]);
            }
            storage.write(batch);
        }
        try (Tuning.Scope scope =
                smallest().with(DiskThreshold.CHECK_FINDINGS, 3).install()) {
            assertThat(Inspection.run(options)).hasSize(3);
            Salvage.Outcome outcome = Salvage.run(DatabaseOptions.peer(options.directory(), "t"));
            assertThat(outcome.documents()).isEqualTo(15);
            assertThat(outcome.losses()).hasSize(4).last().asString().startsWith("7 more losses");
            assertThat(Files.readAllLines(outcome.kept().resolve("report.txt"))).hasSize(10);
            assertThat(Inspection.run(options)).isEmpty();
        }
    }

    private void aDeviceVerifiesASmallStoreAndKeepsItsDamagedFilesForAWhile() throws IOException {
        try (Till till = new Till(FolderKind.SORTED_FILES, temporary.resolve("till"))) {
            till.open();
            Folders.fill(till.device, "c", 50, 1_000);
            till.device.close();
            Till.flip(till.tables().getFirst(), 10_000, 1);
            Tuning recording = Tuning.production().recordingTo(coverage);
            for (int verifiedBytes : new int[] {20_000, 100_000}) {
                try (Tuning.Scope scope = recording
                        .with(DiskThreshold.VERIFIED_STORE_BYTES, verifiedBytes)
                        .install()) {
                    till.reopen();
                }
                assertThat(till.files(".bak")).hasSize(verifiedBytes / 100_000);
            }
            try (Tuning.Scope scope =
                    recording.with(DiskThreshold.KEPT_DAMAGE_BYTES, 60_000).install()) {
                till.device.close();
                DiskFolder folder = new DiskFolder(till.store());
                KeptFiles.keep(folder, "manifest-a", folder);
                Files.write(till.store().resolve("large"), new byte[10_000]);
                KeptFiles.keep(folder, "large", folder);
                assertThat(till.files(".bak")).hasSize(2);
                long expiryMs = KeptFiles.expire(folder, 1_000);
                assertThat(KeptFiles.expire(folder, expiryMs - 1)).isEqualTo(expiryMs);
                assertThat(till.files(".bak")).hasSize(2);
                assertThat(KeptFiles.expire(folder, expiryMs)).isEqualTo(Long.MAX_VALUE);
                assertThat(folder.names()).noneMatch(KeptFiles::isKept);
            }
        }
    }

    private void theLocalStateIsBounded() {
        DatabaseOptions options = StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(temporary.resolve("local"), "t"));
        Value value = Value.of("x".repeat(600));
        try (Tuning.Scope scope =
                smallest().with(DiskThreshold.LOCAL_STATE_BYTES, 1_000).install()) {
            try (OpenDatabase database = OpenDatabase.open(options)) {
                database.localState().put("keys", "a", value);
                database.localState().put("keys", "a", value);
            }
            try (OpenDatabase database = OpenDatabase.open(options)) {
                assertThatThrownBy(() -> database.localState().put("keys", "b", value))
                        .hasMessageContaining("1000 bytes");
                database.localState().remove("keys", "a");
                database.localState().put("keys", "b", value);
                assertThat(database.localState().list("keys")).containsOnlyKeys("b");
            }
        }
    }

    private void aBackupContinuesWithNewCursors() {
        try (OpenDatabase database =
                OpenDatabase.open(StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(temporary.resolve("backup"), "t")))) {
            Folders.fill(database, "c", 20, 10);
            try (BackupSource source = database.backupSource()) {
                List<String> atOnce = entriesOf(source);
                try (Tuning.Scope scope =
                        smallest().with(DiskThreshold.BACKUP_SCAN_BYTES, 100).install()) {
                    assertThat(entriesOf(source)).hasSizeGreaterThan(20).isEqualTo(atOnce);
                }
            }
        }
    }

    private static List<String> entriesOf(BackupSource source) {
        List<String> entries = new ArrayList<>();
        source.checkpoint().forEachEntry((key, value) -> entries.add(Arrays.toString(key) + Arrays.toString(value)));
        return entries;
    }

    private void aFailedWriteIsBlamedOnTheDiskOnlyWhenItIsFull() throws IOException {
        for (long fullBelow : new long[] {0, Long.MAX_VALUE}) {
            Path directory = temporary.resolve("full-" + fullBelow);
            Tuning tuning = Tuning.production().with(DiskThreshold.DISK_FULL_BYTES, fullBelow);
            try (Tuning.Scope scope = tuning.recordingTo(coverage).install();
                    Storage storage = new RocksStorage(directory, Profile.SMALL)) {
                Files.createDirectory(directory.resolve("journal-1.wal")); // in the way of the file
                assertThatThrownBy(() -> put(storage, 0, 1, 1))
                        .satisfies(e -> assertThat(e.getMessage().contains("the disk is full"))
                                .isEqualTo(fullBelow > 0));
            }
        }
    }
}
