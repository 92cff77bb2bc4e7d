package io.ibid.core.storage.sorted;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.Memtable;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage of immutable sorted files behind a journal. The caller creates the folder and keeps other processes out of
 * it. Thread-safe.
 *
 * <p>After an I/O error or a full heap, reads continue and each write tries again. After an unexpected failure
 * the storage rejects writes until it is reopened. Damage that a merge meets ends all background work, and writes
 * continue until the memtable is full.
 */
public final class SortedStorage implements Storage {
    interface Work {
        void run() throws IOException;
    }

    private final Folder folder;
    private final StoreOptions options;
    private final TableFiles tables;
    private final Head head;
    private final Catalog catalog;
    private final OldSnapshots oldSnapshots;
    private final Flusher flusher;
    private final Merges merges;
    private final Maintenance maintenance;
    private final Queue<SortedBulkWrite> bulkWrites = new ConcurrentLinkedQueue<>();

    /** Guards the log and the active memtable. */
    private final Object writer = new Object();

    /** Null in a scratch storage. Set while opening. */
    private @Nullable WriteAheadLog log;

    /** Where the active memtable's batches begin in the journal. */
    private long memtableOffset;

    private final AtomicLong syncsWithoutJournal = new AtomicLong();

    /** Whether a write or an fsync has failed since the last successful write. */
    private volatile boolean hasFailed;

    private volatile @Nullable Throwable defect;

    /** The version at the last warning. Retries that fail without any progress are not reported again. */
    private volatile @Nullable Version warnedAt;

    private SortedStorage(Folder folder, StoreOptions options, boolean isDurable) {
        this.folder = folder;
        this.options = options;
        tables = new TableFiles(folder, options, isDurable);
        head = new Head(folder, options.memory());
        catalog = new Catalog(tables, head, options.cipher());
        oldSnapshots = new OldSnapshots(tables, head, options);
        flusher = new Flusher(tables, head, catalog, oldSnapshots);
        merges = new Merges(tables, head, catalog, oldSnapshots, options);
        maintenance = new Maintenance(this, head, catalog, flusher, merges, options);
    }

    /**
     * Opens the storage in the folder, or creates one. Unrelated files are left alone.
     *
     * @throws IbidException {@code store/corrupt} if a file is damaged or missing, {@code store/backend} if the folder
     *     cannot be used
     */
    public static SortedStorage open(Folder folder, StoreOptions options) {
        return new SortedStorage(folder, options, true).start();
    }

    /**
     * Creates a storage without journal, manifest or fsync, for data that no later process reads. The caller deletes
     * the folder.
     */
    public static SortedStorage scratch(Folder folder, StoreOptions options) {
        return new SortedStorage(folder, options, false).start();
    }

    /** Whether the folder has files of such a storage, intact or not. */
    public static boolean exists(Folder folder) {
        try {
            return !Collections.disjoint(folder.names(), ManifestFiles.NAMES)
                    || !TableName.in(folder).isEmpty();
        } catch (IOException cause) {
            throw Failures.of(folder, "open", cause);
        }
    }

    private SortedStorage start() {
        try {
            try {
                recover();
            } catch (IOException | RuntimeException | Error failure) {
                release();
                throw failure;
            }
        } catch (IOException cause) {
            throw Failures.of(folder, "open", cause);
        }
        maintenance.start(tables.cache);
        return this;
    }

    private void recover() throws IOException {
        catalog.recover(options.warnings());
        if (tables.isDurable) {
            log = new WriteAheadLog(folder, options, catalog);
            log.recover(this::replay);
            log.doubts().forEach(doubt -> options.warnings().accept("In the store " + folder + ", " + doubt));
            flusher.onRecovered(log.recoveredFiles());
            tryInBackground(this::checkpoint); // on a full disk the storage still opens for reading
        }
    }

    private void replay(Batch batch) {
        head.write(head.view().active().with(batch));
        flusher.onReplayed(batch, position());
        // The journal holds two memtables, unless a process with more memory wrote it.
        if (head.view().active().weight() > 2 * options.memtableLimit() && flusher.isIdle()) {
            tryInBackground(this::flushAll);
        }
    }

    @Override
    public Snapshot snapshot() {
        return head.snapshot();
    }

    @Override
    public void write(Batch batch) {
        synchronized (writer) {
            try {
                change(() -> {
                    prepareWrite();
                    Memtable next = head.view().active().with(batch);
                    if (log == null) {
                        head.write(next);
                    } else {
                        log.append(batch, () -> head.write(next));
                    }
                });
            } catch (OutOfMemoryError full) {
                throw HeapFullException.of(full);
            }
            if (options.isOversized(head.view().active())) {
                tryFlushOversized();
            }
        }
        maintenance.onWritten(batch.bytes());
    }

    @RetriedOnFullHeap
    private void tryFlushOversized() {
        tryInBackground(this::flushOversized);
    }

    /** Does all the work that can fail before the batch has any effect. */
    private void prepareWrite() throws IOException {
        folder.verifyBeforeWrite();
        if (hasFailed) {
            catalog.resolveDoubt();
        }
        if (log != null && !log.isWritable()) {
            merges.catchUp();
            restartLog(log);
        }
        freezeIfFull();
        if (hasFailed && log != null) {
            log.probe();
        }
        hasFailed = false;
    }

    private void freezeIfFull() throws IOException {
        long limit = options.memtableLimit();
        if (head.view().active().weight() >= limit || position().offset() - memtableOffset >= limit) {
            requireNoDamage();
            merges.catchUp();
            freeze();
            maintenance.scheduleFlush();
            if (log != null) {
                log.syncIfOversized();
            }
        }
    }

    /** Back-pressure: a memtable that one large value has stretched is flushed before its writer makes another. */
    private void flushOversized() throws IOException {
        freezeIfFull();
        flusher.flush();
    }

    private LogPosition position() {
        return log == null ? LogPosition.START : log.position();
    }

    private void freeze() throws IOException {
        flusher.freeze(position());
        memtableOffset = position().offset();
    }

    private void flushAll() throws IOException {
        if (head.view().active().weight() > 0) {
            freeze();
        }
        flusher.flush();
    }

    private void restartLog(WriteAheadLog restarted) throws IOException {
        flushAll();
        if (!restarted.isEmpty()) {
            countSync();
        }
        restarted.restart();
        memtableOffset = position().offset();
    }

    /** Moves all writes to tables, and deletes the journal's files. */
    void checkpoint() throws IOException {
        synchronized (writer) {
            if (log == null || log.isEmpty()) {
                flushAll();
            } else {
                restartLog(log);
            }
        }
    }

    void recordSyncedEnd() throws IOException {
        if (log != null) {
            log.recordSyncedEnd();
        }
    }

    /** Releases the memory that the budget no longer allows. */
    void shrink() throws IOException {
        tables.cache.trim();
        synchronized (writer) {
            freezeIfFull();
        }
    }

    /**
     * A bulk write adds runs. That pays if it would fill a memtable anyway, if there is little to merge with, or if
     * merges wait.
     */
    @Override
    public @Nullable BulkWrite startBulkWrite(long bytes) {
        boolean pays = DiskThreshold.BULK_WRITE_BYTES.isReachedBy(bytes)
                && (bytes >= options.memtableLimit() || merges.isDeferred() || bytes >= sizeBytes());
        if (!pays) {
            return null;
        }
        SortedBulkWrite bulk = new SortedBulkWrite(this, tables, catalog, maintenance, options);
        bulkWrites.add(bulk);
        return bulk;
    }

    void onClosed(SortedBulkWrite bulk) {
        bulkWrites.remove(bulk);
    }

    /** Runs a part of a bulk write that only creates tables, while other writes continue. */
    void writeTables(Work work) {
        change(() -> {
            requireNoDamage();
            work.run();
        });
    }

    /** Flushes a memtable that exceeds this size, while other writes continue. */
    void flushMemtable(long bytesMax) {
        writeTables(() -> {
            merges.catchUp();
            flusher.flush();
            synchronized (writer) {
                if (head.view().active().weight() > bytesMax) {
                    freeze();
                }
            }
            flusher.flush();
        });
    }

    /**
     * Runs the commit of a bulk write, once all earlier writes are in older tables. The journal is emptied first, because a
     * salvage without a manifest would replay it over the new tables.
     */
    void bypassMemtable(Work work) {
        synchronized (writer) {
            long sequence = head.view().sequence();
            try {
                change(() -> {
                    requireNoDamage();
                    catalog.resolveDoubt();
                    merges.catchUp();
                    checkpoint();
                    work.run();
                });
            } catch (HeapFullException full) {
                // A commit that readers see is durable too, and has only failed to delete old files.
                if (head.view().sequence() == sequence) {
                    throw full;
                }
            }
        }
    }

    @Override
    public void deferMerges(boolean isDeferred) {
        maintenance.deferMerges(isDeferred);
    }

    @Override
    public void sync() {
        change(() -> {
            if (hasFailed) {
                catalog.resolveDoubt();
            }
            if (log != null && !log.sync()) {
                synchronized (writer) {
                    head.checkOpen();
                    checkpoint();
                }
            }
            maintenance.onSynced();
            folder.verify();
        });
    }

    @Override
    public void verifyFiles() {
        try {
            folder.verify();
        } catch (IOException cause) {
            throw Failures.of(folder, "read", cause);
        }
    }

    private void change(Work work) {
        head.checkOpen();
        Throwable earlier = defect;
        if (earlier != null && !(earlier instanceof IbidException)) {
            throw new PermanentStorageException(
                    "the store " + folder + " rejects writes until it is reopened, because an earlier write failed: "
                            + earlier,
                    earlier);
        }
        try {
            work.run();
        } catch (OutOfMemoryError failure) {
            hasFailed = true;
            throw HeapFullException.of(failure);
        } catch (IOException cause) {
            hasFailed = true;
            IbidException failure = Failures.ofWrite(folder, cause);
            oldSnapshots.onWriteFailed();
            throw failure;
        } catch (RuntimeException | Error failure) {
            hasFailed = true;
            recordIfDefect(failure);
            throw failure;
        }
    }

    /** Throws once damage has stopped the merges, because further tables would pile up. */
    private void requireNoDamage() {
        if (defect instanceof IbidException damage) {
            throw tables.alarm.pass(new IbidException(damage.code(), String.valueOf(damage.getMessage()), damage));
        }
    }

    @Override
    public void verifyBlocks() {
        head.checkOpen();
        Version version = head.retain().version();
        try {
            version.runs.forEach(run -> run.tables.forEach(Table::verify));
        } finally {
            version.release();
        }
    }

    @Override
    public void watchDamage(Consumer<IbidException> listener) {
        tables.alarm.listen(listener);
    }

    @Override
    public List<String> doubts() {
        return log == null ? List.of() : log.doubts();
    }

    /** Runs work whose failure no caller sees, and returns whether it succeeded. */
    boolean tryInBackground(Work work) {
        try {
            work.run();
            return true;
        } catch (IOException | RuntimeException | Error failure) {
            recordIfDefect(failure);
            if (!hasDefect() && head.view().version().equals(warnedAt)) {
                return false;
            }
            warnedAt = head.view().version();
            options.warnings()
                    .accept("A flush or merge of the store " + folder + " failed, and "
                            + (hasDefect() ? "the store will reject writes: " : "will be retried: ") + failure);
            return false;
        }
    }

    private void recordIfDefect(Throwable failure) {
        boolean mayPass = failure instanceof IOException
                || failure instanceof OutOfMemoryError
                || (failure instanceof IbidException known && known.code() != ErrorCode.STORE_CORRUPT);
        if (!mayPass && (defect == null || defect instanceof IbidException)) {
            defect = failure;
        }
    }

    boolean hasDefect() {
        return defect != null;
    }

    /** Erases the dead values of all keys. The merge rewrites only the tables into whose range a newer key falls. */
    @Override
    public void erase(List<byte[]> keyPrefixes) {
        maintenance.erase();
    }

    /**
     * For a full disk: frees the journal, and dead data even if there is little. The caller performs the first steps of
     * the merge, and the background the others. A failure is reported as a warning.
     */
    public void reclaimSpace() {
        maintenance.reclaimNow();
    }

    /**
     * Moves a longer journal to tables, so that an opening after a kill has little to replay. A failure is reported as
     * a warning.
     */
    public void trimJournal(long bytesMax) {
        maintenance.trimJournal(bytesMax);
    }

    void deleteDiscarded() {
        tables.deleteDiscarded();
    }

    @Override
    public long sizeBytes() {
        head.checkOpen();
        View view = head.view();
        return view.version().bytes + view.active().bytes() + view.frozen().bytes();
    }

    void countSync() {
        syncsWithoutJournal.incrementAndGet();
    }

    @Override
    public long syncs() {
        return log == null ? 0 : log.syncs() + syncsWithoutJournal.get();
    }

    public boolean hasSnapshots() {
        return head.hasSnapshots();
    }

    @Override
    public void closeSnapshots() {
        head.closeSnapshots();
    }

    /**
     * Moves all writes to tables, so that the next opening replays nothing. If that fails, they stay in the journal.
     *
     * @throws IllegalStateException while snapshots are open; the storage then stays open
     * @throws IbidException {@code store/backend} if the last writes could not be made durable; the storage is closed
     *     all the same
     */
    @Override
    public void close() {
        if (!head.close()) {
            return;
        }
        for (SortedBulkWrite bulk = bulkWrites.poll(); bulk != null; bulk = bulkWrites.poll()) {
            bulk.close();
        }
        maintenance.stop();
        try {
            try {
                finish();
            } finally {
                release();
            }
        } catch (IOException cause) {
            throw Failures.of(folder, "flush", cause);
        }
    }

    private void finish() throws IOException {
        if (log == null || hasDefect()) {
            return;
        }
        if (tryInBackground(this::checkpoint)) {
            tryInBackground(catalog::resolveDoubt);
            tryInBackground(maintenance::finish);
        } else if (!hasFailed && !log.sync()) {
            throw new IOException("an earlier fsync failed");
        } else {
            tryInBackground(this::recordSyncedEnd);
        }
    }

    private void release() throws IOException {
        synchronized (writer) {
            try (tables;
                    merges;
                    WriteAheadLog closed = log) {
                flusher.close();
            }
        }
    }
}
