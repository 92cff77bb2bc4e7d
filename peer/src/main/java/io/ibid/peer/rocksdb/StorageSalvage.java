package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.journal.Journal;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.engine.Profile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Copies what can be read of a damaged {@link RocksStorage} into another storage, and leaves its files as they are. One use.
 *
 * <p>Each SST file is read by itself, so that a damaged one hides nothing of the others. RocksDB, opened read-only, says for each key found
 * there what its current value is, or that it was removed. Where it cannot, because the manifest or a newer block is damaged, the newest
 * readable version is taken. The journal follows, up to its first damaged block.
 */
public final class StorageSalvage {
    private final Path directory;
    private final Storage target;
    private final ToLongBiFunction<byte[], byte[]> version;
    private final Consumer<String> report;
    private final FileLengths lengths;

    /** Up to where the SST files hold the journal's entries. */
    private long position;

    private boolean areTablesWhole = true;

    /**
     * @param target empty
     * @param version of a key and its value, a number that is greater for newer values; of equal ones that of the later file wins
     * @param report takes a sentence for each loss
     */
    public StorageSalvage(
            Path directory, Storage target, ToLongBiFunction<byte[], byte[]> version, Consumer<String> report) {
        this.directory = directory;
        this.target = target;
        this.version = version;
        this.report = report;
        this.lengths = new FileLengths(directory);
    }

    /** Returns whether the target holds a state that the storage once had. If not, entries may be missing or outdated anywhere. */
    public boolean run() throws IOException {
        NativeLibrary.load();
        reportDamage(lengths::load);
        try (Settings settings = new Settings(Profile.SMALL)) {
            // A mapped file that is too short would end the process.
            Options options = settings.options.setAllowMmapReads(false).setParanoidChecks(false);
            try (RocksDB database = openReadOnly(options)) {
                for (Path file : tableFiles(database)) {
                    copy(file, options, database);
                }
            }
        }
        Journal.salvage(
                        new DiskFolder(directory),
                        lengths.noted(),
                        position,
                        (entry, behind) -> target.write(BatchForm.read(entry)))
                .forEach(report);
        return areTablesWhole;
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
            report.accept(Damage.withoutRemedy(e));
            return false;
        }
    }

    /** Null when the manifest cannot be trusted. */
    private @Nullable RocksDB openReadOnly(Options options) throws IOException {
        if (reportDamage(lengths::checkManifest) && reportDamage(() -> LogCheck.check(directory))) {
            try {
                return RocksDB.openReadOnly(options, directory.toString());
            } catch (RocksDBException e) {
                report.accept("RocksDB cannot open the store: " + e.getMessage());
            }
        }
        tablesDamaged("read the SST files without their manifest: documents that were evicted long ago may be back");
        return null;
    }

    /** In the order in which they were written. */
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
        BatchedWrites writes = new BatchedWrites(target);
        try (Snapshot copied = target.snapshot()) {
            int damagedBlocks = TableSalvage.read(file, options, (key, value) -> {
                if (Reserved.holds(key)) {
                    position = Math.max(position, ByteBuffer.wrap(value).getLong());
                    return;
                }
                byte[] current = currentValue(key, value, database, copied);
                if (current != null) {
                    writes.batch().put(key, current);
                }
            });
            if (damagedBlocks > 0) {
                tablesDamaged("dropped " + damagedBlocks + " damaged blocks of the file " + file.getFileName());
            }
        } catch (RocksDBException e) {
            tablesDamaged("dropped the file " + file.getFileName() + ", which cannot be read: " + e.getMessage());
        }
        writes.flush();
    }

    /** Null when the key was removed. */
    private byte @Nullable [] currentValue(byte[] key, byte[] found, @Nullable RocksDB database, Snapshot copied) {
        if (database != null) {
            try {
                return database.get(key);
            } catch (RocksDBException damaged) { // reported when that file is copied
                areTablesWhole = false;
            }
        }
        byte[] other = copied.get(key);
        return other != null && version.applyAsLong(key, other) > version.applyAsLong(key, found) ? other : found;
    }

    private void tablesDamaged(String loss) {
        areTablesWhole = false;
        report.accept(loss);
    }
}
