package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamageAlarm;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FilesLostException;
import io.ibid.peer.disk.FreeSpace;
import io.ibid.peer.engine.Profile;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * A durable storage: one RocksDB with one column family in a directory of its own, and a journal beside it.
 *
 * <p>{@link #write} does not wait for the disk, and {@link #sync} waits for all earlier writes, so that one fsync can
 * cover many batches. After a failure, each write first checks whether the cause is gone; reads continue. RocksDB
 * itself recovers from a flush or compaction that found the disk full, but from no other error. Thread-safe.
 */
public final class RocksStorage implements Storage {

    private static final Logger LOG = Logs.of(RocksStorage.class);

    private enum Lifetime {
        DURABLE,
        SCRATCH
    }

    private final Path directory;
    private final Set<RocksBulkWrite> bulkWrites = ConcurrentHashMap.newKeySet();
    private final DiskFolder folder;
    private final PinnedDirectory pinned;
    private final Lifetime lifetime;
    private final Settings settings;
    private final RocksDB database;
    private final Writes writes;
    private final Reclaimer reclaimer;
    private final Eraser eraser;
    private final MergeDeferral merges;
    private final StoreSize size;
    private final Gate gate;
    private final DamageAlarm alarm = new DamageAlarm();
    private final Set<RocksSnapshot> snapshots = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isHalted = new AtomicBoolean();

    /** Whether something has failed since the last successful write. */
    private volatile boolean hasFailed;

    /**
     * Damage that a writer has met, or an unexpected error, after which the journal and RocksDB may disagree. Never
     * reset.
     */
    private volatile @Nullable Throwable defect;

    /**
     * Opens the storage in {@code directory}, creating both if needed. Entries that a crash left in the journal are
     * replayed.
     *
     * @throws IbidException {@code store/corrupt} when a file is damaged, {@code store/persistence-directory-locked}
     *     when it is open elsewhere, {@code store/backend} when the directory cannot be used
     */
    public RocksStorage(Path directory, Profile profile) {
        this(directory, profile, Lifetime.DURABLE);
    }

    /** Creates a storage without a journal, for data that no later process reads. The caller deletes the directory. */
    public static RocksStorage scratch(Path directory) {
        return new RocksStorage(directory, Profile.SMALL, Lifetime.SCRATCH);
    }

    private RocksStorage(Path directory, Profile profile, Lifetime lifetime) {
        this.lifetime = lifetime;
        this.directory = directory.toAbsolutePath().normalize();
        gate = new Gate("the store " + this.directory);
        prepareDirectory();
        folder = lifetime == Lifetime.DURABLE ? new DiskFolder(this.directory) : DiskFolder.scratch(this.directory);
        FileLengths lengths = new FileLengths(this.directory);
        try {
            lengths.load();
            lengths.checkManifest();
        } catch (IOException cause) {
            throw Failures.of(this.directory, "read", cause);
        }
        LogCheck.check(this.directory);
        NativeLibrary.load();
        try {
            pinned = PinnedDirectory.open(this.directory);
        } catch (IOException cause) {
            throw Failures.of(this.directory, "open", cause);
        }
        settings = new Settings(profile);
        freeSpaceToOpen();
        try {
            database = FileOperations.retryWhileHeld(this.directory, this::openRocksDb);
        } catch (IOException | RuntimeException cause) {
            settings.close();
            pinned.close();
            throw cause instanceof IOException e ? Failures.of(this.directory, "open", e) : (RuntimeException) cause;
        }
        size = new StoreSize(database, settings);
        try {
            RocksBulkWrite.deleteFiles(this.directory);
            LiveFiles liveFiles = new LiveFiles(this.directory, database);
            liveFiles.verify();
            folder.requireInPlace();
            folder.alsoVerify(liveFiles::verify);
            writes = switch (lifetime) {
                case DURABLE -> new JournalledWrites(folder, database, settings, lengths, size);
                case SCRATCH -> new ScratchWrites(this.directory, database, settings);
            };
        } catch (IOException | RuntimeException cause) {
            database.close();
            settings.close();
            pinned.close();
            throw cause instanceof IOException e ? Failures.of(this.directory, "open", e) : (RuntimeException) cause;
        }
        reclaimer = new Reclaimer(
                this.directory,
                database,
                settings,
                writes::journalBytes,
                this::isInPlace,
                this::checkpoint,
                this::recordSyncedEnd);
        reclaimer.opened();
        merges = new MergeDeferral(
                this.directory,
                database,
                reclaimer::execute,
                this::checkpoint,
                settings.options.disableAutoCompactions());

        eraser = new Eraser(this.directory, database, this::checkpoint);
        eraser.opened();
    }

    /** RocksDB renames and deletes files as it opens, and does not wait for a virus scanner that holds one. */
    private RocksDB openRocksDb() throws FileSystemException {
        try {
            return RocksDB.open(settings.options, pinned.path().toString());
        } catch (RocksDBException cause) {
            if (Failures.mayBeHeldFile(cause)) {
                FileSystemException held = new FileSystemException(directory.toString());
                held.initCause(cause);
                throw held;
            }
            throw Failures.of(directory, "open", cause);
        }
    }

    /**
     * Frees disk space for the opening, at which RocksDB writes a manifest, its options and its log. It never reads the
     * old options and logs.
     */
    private void freeSpaceToOpen() {
        if (FreeSpace.of(directory) < settings.memtableBytes) {
            settings.options.setAllowFAllocate(false); // the manifest would take megabytes ahead
            settings.options.setDisableAutoCompactions(true);
        }
        if (!DiskThreshold.DISK_FULL_BYTES.isReachedBy(FreeSpace.of(directory))) {
            settings.dropInfoLog();
            File[] files = directory.toFile().listFiles((parent, name) -> name.matches("OPTIONS-.*|LOG(\\.old.*)?"));
            for (File file : files == null ? new File[0] : files) {
                FileOperations.tryDelete(file.toPath()); // if space is still short, the opening says so
            }
        }
    }

    private void prepareDirectory() {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot open the store " + directory + ": it is not a directory");
        }
        try {
            DurableDirectory.create(directory); // RocksDB fsyncs this directory, but not its parents
        } catch (IOException cause) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "cannot create the directory of the store " + directory + ": " + cause,
                    cause);
        }
        if (!Files.isWritable(directory)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot open the store " + directory + ": no permission to write there");
        }
    }

    @Override
    public Snapshot snapshot() {
        gate.enter();
        try {
            RocksSnapshot snapshot = new RocksSnapshot(this, database);
            snapshots.add(snapshot);
            return snapshot;
        } finally {
            gate.leave();
        }
    }

    @Override
    public void write(Batch batch) {
        try {
            byte[] form = BatchForm.of(batch);
            change(() -> {
                beforeWrite(form.length);
                writes.write(form);
                reclaimer.afterWrite();
            });
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
    }

    private void beforeWrite(long bytes) throws IOException {
        if (hasFailed) {
            writes.resume();
            hasFailed = false;
        }
        reclaimer.beforeWrite(bytes);
        merges.beforeWrite();
    }

    /**
     * Starts a bulk write if it is worthwhile. Each one adds a file that must be merged with the rest, which pays off
     * for a change that would fill a memtable anyway, and for a smaller one if there is little to merge with, or if the
     * merge is deferred.
     */
    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        boolean pays = lifetime == Lifetime.DURABLE
                && DiskThreshold.BULK_WRITE_BYTES.isReachedBy(bytes)
                && (bytes >= settings.memtableBytes || merges.isDeferred() || bytes >= sizeBytes());
        if (!pays) {
            return null;
        }
        RocksBulkWrite bulk = new RocksBulkWrite(this, directory, settings.options);
        bulkWrites.add(bulk);
        return bulk;
    }

    void ingest(List<String> files, long bytes) {
        try {
            change(() -> {
                beforeWrite(bytes);
                writes.ingest(files);
                reclaimer.afterWrite();
            });
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
    }

    @Override
    public void deferMerges(boolean isDeferred) {
        if (!isHalted.get()) {
            merges.setDeferred(isDeferred);
        }
    }

    @Override
    public void sync() {
        change(() -> {
            writes.sync();
            reclaimer.afterSync();
            folder.verify();
        });
    }

    @Override
    public void verifyFiles() {
        gate.enter();
        try {
            run(folder::verify);
        } finally {
            gate.leave();
        }
    }

    @Override
    public void erase(List<byte[]> keyPrefixes) {
        if (isInPlace()) {
            eraser.erase(keyPrefixes);
        }
    }

    @Override
    public void verifyBlocks() {
        gate.enter();
        try {
            database.verifyChecksum();
        } catch (RocksDBException cause) {
            throw failure("read", cause);
        } finally {
            gate.leave();
        }
    }

    @Override
    public void watchDamage(Consumer<IbidException> listener) {
        alarm.listen(listener);
    }

    @Override
    public List<String> doubts() {
        return writes.doubts();
    }

    /**
     * Leaves one version of each key. A salvage has put and removed keys in a way after which {@link Batch.RemoveOnce}
     * is not safe.
     */
    void compactAll() {
        checkpoint();
        try (CompactRangeOptions options = new CompactRangeOptions()
                .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)) {
            database.compactRange(database.getDefaultColumnFamily(), null, null, options);
        } catch (RocksDBException cause) {
            throw failure("compact", cause);
        }
    }

    /**
     * Makes a checkpoint for the reclaimer and the eraser. They do not enter the gate, because closing stops them
     * separately.
     */
    private void checkpoint() {
        checkWritable();
        run(() -> {
            folder.requireInPlace();
            writes.checkpoint();
        });
    }

    /** Runs outside the gate too. A failure only leaves an older record, so it is logged and stops no writer. */
    private void recordSyncedEnd() {
        try {
            folder.requireInPlace();
            writes.recordSyncedEnd();
        } catch (IOException | IbidException cause) {
            LOG.warn("Recording the end of the journal of the store {} failed: {}", directory, cause.getMessage());
        }
    }

    interface Work {
        void run() throws IOException;
    }

    void change(Work work) {
        gate.enter();
        try {
            checkWritable();
            run(() -> {
                folder.verifyBeforeWrite();
                work.run();
            });
        } catch (IbidException cause) {
            if (cause.code() == ErrorCode.STORE_CORRUPT) {
                defect = cause;
            }
            throw alarm.pass(cause);
        } finally {
            gate.leave();
        }
    }

    private void run(Work work) {
        try {
            work.run();
        } catch (IOException cause) {
            hasFailed = true;
            haltIfDisplaced();
            throw Failures.of(directory, "write to", cause);
        } catch (IbidException cause) {
            // After the loss of a file, the checkpoint at closing still saves the memtable's content.
            hasFailed |= !(cause.getCause() instanceof FilesLostException);
            haltIfDisplaced();
            throw cause;
        } catch (OutOfMemoryError full) { // no step throws this once RocksDB has a batch
            hasFailed = true;
            throw HeapFullException.of(full);
        } catch (RuntimeException | Error cause) {
            hasFailed = true;
            defect = cause;
            throw cause;
        }
    }

    boolean isInPlace() {
        try {
            folder.requireInPlace();
            return true;
        } catch (IOException e) {
            return !(e instanceof FilesLostException);
        }
    }

    /**
     * Ends the flushes, compactions and deletions of RocksDB, and returns true, once the directory is not in its place.
     * Reads continue.
     */
    private boolean haltIfDisplaced() {
        if (isInPlace()) {
            return false;
        }
        if (isHalted.compareAndSet(false, true)) {
            try {
                database.disableFileDeletions();
            } catch (RocksDBException cause) {
                throw Failures.of(directory, "stop", cause);
            } finally {
                database.cancelAllBackgroundWork(false);
            }
        }
        return true;
    }

    @Override
    public long sizeBytes() {
        gate.enter();
        try {
            return size.measure();
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "read", cause);
        } finally {
            gate.leave();
        }
    }

    @Override
    public long syncs() {
        return writes.syncs();
    }

    /**
     * Writes everything to SST files, so that the next open has nothing to replay, and releases the directory.
     *
     * @throws IllegalStateException while snapshots are open; the storage then stays open
     * @throws IbidException {@code store/backend} when the last flush failed; the storage is closed all the same, and
     *     all fsynced writes are in the journal
     */
    @Override
    public void close() {
        if (!gate.close()) {
            return;
        }
        if (!snapshots.isEmpty()) {
            gate.reopen();
            throw new IllegalStateException(
                    "the store " + directory + " cannot close: " + snapshots.size() + " of its snapshots are open");
        }
        bulkWrites.forEach(RocksBulkWrite::close);
        boolean isDisplaced = haltIfDisplaced();
        // Closing RocksDB would write a manifest into the directory that has taken the name, so it is left open until
        // the process ends.
        boolean isAbandoned = isDisplaced && !pinned.followsRenames() && Files.exists(directory);
        try (pinned;
                Settings closedSettings = isAbandoned ? null : settings;
                RocksDB closedDatabase = isAbandoned ? null : database;
                writes;
                reclaimer;
                eraser) {
            if (!isDisplaced && !hasFailed && lifetime == Lifetime.DURABLE) {
                finish();
            }
        } catch (NoSuchFileException lost) {
            LOG.warn("The store {} keeps its journal, because the file {} is missing", directory, lost.getFile());
        } catch (IOException cause) {
            throw Failures.of(directory, "flush", cause);
        }
    }

    /**
     * Flushes the memtable before closing. The estimate of a flush's size is generous, so the flush is tried even if it
     * may not fit. If it fails, the journal stays.
     */
    private void finish() throws IOException {
        boolean hasSpace = Flushes.haveSpace(directory, database);
        if (!hasSpace) {
            writes.sync();
        }
        try {
            writes.checkpoint();
        } catch (IbidException cause) {
            if (hasSpace) {
                throw cause;
            }
            LOG.warn("The store {} keeps its journal: {}", directory, cause.getMessage());
            recordSyncedEnd();
            return;
        }
        eraser.finish();
        reclaimer.finish();
    }

    @Override
    public void closeSnapshots() {
        while (!snapshots.isEmpty()) { // one that its holder is closing leaves a moment later
            snapshots.forEach(RocksSnapshot::close);
        }
    }

    void closed(RocksBulkWrite bulk) {
        bulkWrites.remove(bulk);
    }

    void closed(RocksSnapshot snapshot) {
        reclaimer.snapshotClosed();
        eraser.snapshotClosed();
        snapshots.remove(snapshot);
    }

    IbidException failure(String action, RocksDBException cause) {
        return alarm.pass(Failures.of(directory, action, cause));
    }

    private void checkWritable() {
        Throwable earlier = defect;
        if (earlier != null) {
            throw new PermanentStorageException(
                    "the store " + directory + " rejects writes until it is reopened, because an earlier write failed: "
                            + earlier,
                    earlier);
        }
    }
}
