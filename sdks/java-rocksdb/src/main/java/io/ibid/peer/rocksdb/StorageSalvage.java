package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.storage.journal.Journal;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.core.store.check.Rebuild;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Copies the readable data of a damaged {@link RocksStorage} into another storage. It changes the damaged files only to
 * correct them. Used once.
 *
 * <p>Each SST file is read by itself, so that a damaged one hides nothing in the others. For each key found there,
 * RocksDB, opened read-only, returns the current value or reports that the key was removed. Where it cannot, because
 * the manifest or a newer block is damaged, the newest readable version is used. Then the intact entries of the journal
 * are replayed.
 */
final class StorageSalvage {
    private final Path directory;
    private final Storage target;
    private final DamageReport report;
    private final FileLengths lengths;

    /** The journal position up to which the SST files hold the entries. */
    private long position;

    /** @param target an empty storage */
    StorageSalvage(Path directory, Storage target, DamageReport report) {
        this.directory = directory;
        this.target = target;
        this.report = report;
        this.lengths = new FileLengths(directory);
    }

    /** @param trials a free name for a temporary file */
    void run(Path trials) throws IOException {
        NativeLibrary.load();
        reportDamage(lengths::load);
        repairPointerToManifest();
        try (Settings settings = new Settings(Profile.SMALL)) {
            // A mapped file that is too short would end the process.
            Options options = settings.options.setAllowMmapReads(false).setParanoidChecks(false);
            for (Path file : tableFiles(null)) {
                long corrected = TableCorrection.correct(file, trials, options);
                if (corrected >= 0) {
                    report.note(
                            "the file " + file.getFileName() + " is damaged at byte " + corrected + Damage.CORRECTED);
                }
            }
            try (RocksDB database = openReadOnly(options)) {
                for (Path file : tableFiles(database)) {
                    copy(file, options, database);
                }
            }
        }
        boolean areTablesWhole = !report.hasLosses();
        Journal.Replay replay = (entry, end) -> replay(BatchForm.read(entry), areTablesWhole);
        Journal.salvage(
                new DiskFolder(directory), lengths.recorded(), false, lengths.syncedEnd(), position, replay, report);
        if (Eraser.isPendingIn(directory)) {
            report.keepNoFiles();
        }
    }

    /**
     * Replays a journal entry. If the newest position is lost with its block, the replay starts too early, and must not
     * overwrite newer values from the tables.
     */
    private void replay(Batch batch, boolean areTablesWhole) {
        Batch newer = new Batch();
        try (Snapshot copied = target.snapshot()) {
            for (Batch.Operation operation : batch.operations()) {
                if (areTablesWhole
                        || !(operation instanceof Batch.Put put)
                        || !isOutdated(put.key(), put.value(), copied.get(put.key()))) {
                    newer.add(operation);
                }
            }
        }
        target.write(newer);
    }

    private static boolean isOutdated(byte[] key, byte[] value, byte @Nullable [] other) {
        return other != null && Rebuild.version(key, other) > Rebuild.version(key, value);
    }

    /**
     * Repairs the file CURRENT. RocksDB deletes a manifest once CURRENT names the next, so if there is only one
     * manifest, it is the right one.
     */
    private void repairPointerToManifest() throws IOException {
        List<String> manifests = new DiskFolder(directory)
                .names().stream()
                        .filter(name -> name.matches("MANIFEST-[0-9]+"))
                        .toList();
        if (manifests.size() != 1) {
            return;
        }
        Path current = directory.resolve("CURRENT");
        byte[] pointer = (manifests.getFirst() + "\n").getBytes(StandardCharsets.ISO_8859_1);
        if (!Files.exists(current)
                || Files.size(current) != pointer.length
                || !Arrays.equals(Files.readAllBytes(current), pointer)) {
            report.note("the file CURRENT is damaged or missing, and was written again");
            DurableFile.write(current, pointer, false);
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    /** Returns whether the step met no damage. */
    private boolean reportDamage(Step step) throws IOException {
        try {
            step.run();
            return true;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            report.note(Damage.withoutRemedy(e));
            return false;
        }
    }

    /** Opens RocksDB for reading; returns null if the manifest cannot be trusted. */
    private @Nullable RocksDB openReadOnly(Options options) throws IOException {
        if (reportDamage(lengths::checkManifest) && reportDamage(() -> LogCheck.check(directory))) {
            try {
                return RocksDB.openReadOnly(options, directory.toString());
            } catch (RocksDBException e) {
                requireDamage(e);
                report.note("RocksDB cannot open the store: " + e.getMessage());
            }
        }
        report.lose("read the SST files without their manifest: documents that were evicted long ago may be back");
        return null;
    }

    /** Returns the SST files in the order in which they were written. */
    private List<Path> tableFiles(@Nullable RocksDB database) throws IOException {
        try (Stream<Path> files = database == null
                ? Files.list(directory)
                        .filter(file -> file.getFileName().toString().matches("[0-9]{1,18}\\.sst"))
                : database.getLiveFilesMetaData().stream()
                        .map(file -> directory.resolve(file.fileName().replace("/", "")))) {
            return files.sorted(Comparator.comparingLong(StorageSalvage::number))
                    .toList();
        }
    }

    private static long number(Path file) {
        return Long.parseLong(file.getFileName().toString().replace(".sst", ""));
    }

    private void copy(Path file, Options options, @Nullable RocksDB database) {
        String name = file.getFileName().toString();
        BatchedWrites writes = new BatchedWrites(target);
        try (Snapshot copied = target.snapshot()) {
            TableSalvage.read(
                    file,
                    options,
                    (key, value) -> {
                        if (Reserved.holds(key)) {
                            position = Math.max(position, ByteBuffer.wrap(value).getLong());
                            return;
                        }
                        byte[] other = copied.get(key);
                        byte[] current = currentValue(key, value, database, other);
                        if (current != null && !Arrays.equals(current, other)) {
                            writes.batch().put(key, current);
                        }
                    },
                    (after, before) -> {
                        report.blame(name);
                        report.lose("dropped damaged blocks of the file " + name, after, before);
                    });
        } catch (RocksDBException e) {
            if (Files.exists(file)) {
                requireDamage(e);
            }
            report.blame(name);
            report.lose("dropped the file " + name + ", which cannot be read: " + e.getMessage());
        }
        writes.flush();
    }

    /**
     * Throws if the failure may be transient, such as an I/O error. A file that the manifest names and the directory
     * lacks is damage.
     */
    private void requireDamage(RocksDBException failure) {
        IbidException explained = Failures.of(directory, "salvage", failure);
        if (explained.code() != ErrorCode.STORE_CORRUPT && !Failures.isMissingFile(failure)) {
            throw explained;
        }
    }

    /**
     * Returns the key's current value, or null if the key was removed.
     *
     * @param other the key's value in an earlier file
     */
    private byte @Nullable [] currentValue(
            byte[] key, byte[] found, @Nullable RocksDB database, byte @Nullable [] other) {
        if (database != null) {
            try {
                return database.get(key);
            } catch (RocksDBException damaged) {
                requireDamage(damaged);
                report.addLostFirstBytes(new byte[] {key[0]}); // the damaged file is named when it is copied
            }
        }
        return isOutdated(key, found, other) ? other : found;
    }
}
