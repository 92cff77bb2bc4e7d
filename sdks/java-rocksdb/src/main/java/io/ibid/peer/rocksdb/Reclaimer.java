package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.disk.FreeSpace;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Threads;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * Reclaims the space of removed and overwritten data sooner than RocksDB, which flushes and compacts only when further
 * writes require it.
 *
 * <p>A write sets a timer. When it runs out and the store is not busy, a background thread drops a large journal and
 * compacts the spans that {@link DeadData} finds. A store that is not written has no timer and no thread. Thread-safe.
 */
final class Reclaimer implements AutoCloseable {
    private static final Logger LOG = Logs.of(Reclaimer.class);

    /** The value that RocksDB reports as the oldest snapshot when none is open. */
    private static final long NO_SNAPSHOT = 0;

    private final Path directory;
    private final RocksDB database;
    private final long tableFileBytes;
    private final LongSupplier journalBytes;
    private final BooleanSupplier isInPlace;
    private final Runnable checkpoint;
    private final Runnable afterDelay;
    private final ThreadPool thread = ThreadPool.urgent(Threads.daemons("ibid-reclaim"), 1, 60_000);
    private final FlushOptions inBackground =
            new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);
    private final CompactRangeOptions compaction = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
    private final AtomicBoolean isTimerSet = new AtomicBoolean();
    private final AtomicLong writtenBytes = new AtomicLong();

    /** The value of {@link #writtenBytes} when the removals in the memtable were counted last. */
    private volatile long countedAt;

    /**
     * The oldest snapshot during the last compaction. The values that it sees were kept, so another compaction is
     * futile until it is closed.
     */
    private volatile long pinningSnapshot = NO_SNAPSHOT;

    /** Whether a read still held replaced files at the last visit. Its snapshot may be younger than their compaction. */
    private volatile boolean awaitsReaders;

    /**
     * @param isInPlace tells whether the directory is still the one that was opened
     * @param checkpoint flushes the memtable and deletes the journal
     * @param afterDelay runs whenever the timer has expired, also while the store is busy
     */
    Reclaimer(
            Path directory,
            RocksDB database,
            Settings settings,
            LongSupplier journalBytes,
            BooleanSupplier isInPlace,
            Runnable checkpoint,
            Runnable afterDelay) {
        this.directory = directory;
        this.database = database;
        this.tableFileBytes = settings.tableFileBytes;
        this.journalBytes = journalBytes;
        this.isInPlace = isInPlace;
        this.checkpoint = checkpoint;
        this.afterDelay = afterDelay;
    }

    /** Sets the timer at opening, because an earlier process may have ended before it reclaimed its dead data. */
    void opened() {
        if (isWorthReclaiming(storeBytes())) {
            setTimer();
        }
    }

    /** Called before each write, which fails if this throws. */
    void beforeWrite(long bytes) {
        long total = writtenBytes.addAndGet(bytes);
        if (DiskThreshold.MEMTABLE_REMOVAL_CHECK_BYTES.isReachedBy(total - countedAt)) {
            countedAt = total;
            if (DiskThreshold.MEMTABLE_REMOVALS.isReachedBy(property("rocksdb.num-deletes-active-mem-table"))
                    && Flushes.haveSpace(directory, database)) {
                flushInBackground();
            }
        }
    }

    /**
     * Sets the timer after a write. A timer from before the write could expire while the write is stalled, and miss its
     * removals.
     */
    void afterWrite() {
        setTimer();
    }

    /** The journal's length and end count only once they are fsynced, which may be after the write's timer. */
    void afterSync() {
        setTimer();
    }

    /** Runs a task on the reclaimer's thread, which ends before RocksDB is closed. A later task is dropped. */
    void execute(Runnable task) {
        thread.tryExecute(task);
    }

    void snapshotClosed() {
        if (pinningSnapshot != NO_SNAPSHOT || awaitsReaders) {
            setTimer();
        }
    }

    private void flushInBackground() {
        try {
            database.flush(inBackground);
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "flush", cause);
        }
    }

    private void setTimer() {
        if (!isTimerSet.get() && isTimerSet.compareAndSet(false, true)) {
            schedule(writtenBytes.get());
        }
    }

    @RetriedOnFullHeap
    private void schedule(long writtenBefore) {
        thread.schedule(DiskThreshold.RECLAIM_DELAY_MS.startTimer(), () -> timerExpired(writtenBefore));
    }

    private void timerExpired(long writtenBefore) {
        DiskThreshold.RECLAIM_DELAY_MS.expired();
        isTimerSet.set(false);
        if (DiskThreshold.RECLAIM_BUSY_BYTES.isExceededBy(writtenBytes.get() - writtenBefore)) {
            setTimer();
        } else {
            reclaim();
        }
        afterDelay.run();
    }

    private void reclaim() {
        try {
            // A compaction of RocksDB's own may leave obsolete files when it ends, so the store needs another visit.
            if (property("rocksdb.num-running-compactions") > 0) {
                setTimer();
            }
            deleteObsoleteFiles();
            if (!Flushes.haveSpace(directory, database)) {
                LOG.debug("The disk is too full to reclaim space in the store {}", directory);
                return;
            }
            if (isWorthReclaiming(journalBytes.getAsLong())) {
                checkpoint.run();
            }
            long oldest = oldestSnapshot();
            if (oldest == NO_SNAPSHOT || oldest != pinningSnapshot) {
                pinningSnapshot = compactDeadData() ? oldest : NO_SNAPSHOT;
                if (oldestSnapshot() != oldest) {
                    snapshotClosed();
                }
                deleteObsoleteFiles();
            }
        } catch (RocksDBException | RuntimeException cause) {
            if (!compaction.canceled()) {
                LOG.warn("Cannot reclaim disk space in the store {}: {}", directory, cause.getMessage());
            }
        }
    }

    /**
     * If a read spans the end of a compaction, RocksDB keeps the compaction's input files until its next flush. Enabling
     * deletions makes it look for them at once. That scans the directory, which must not be another store's by now.
     */
    private void deleteObsoleteFiles() throws RocksDBException {
        awaitsReaders = true; // first, since the reader may end during the next line
        awaitsReaders = property("rocksdb.num-live-versions") > 1;
        if (property("rocksdb.obsolete-sst-files-size") > 0 && isInPlace.getAsBoolean()) {
            database.disableFileDeletions();
            database.enableFileDeletions();
        }
    }

    /** Returns whether there was enough dead data to compact. */
    private boolean compactDeadData() throws RocksDBException {
        long storeBytes = storeBytes();
        if (!isWorthReclaiming(storeBytes)) {
            return false;
        }
        List<DeadData.Span> spans = DeadData.find(database, storeBytes);
        long deadBytes = spans.stream().mapToLong(DeadData.Span::deadBytes).sum();
        // A flushed file spans all tables, so its compaction rewrites the whole next level. That is not worthwhile for
        // few dead bytes.
        if (!isWorthReclaiming(deadBytes) || deadBytes < Math.min(storeBytes / 4, 4 * tableFileBytes)) {
            return false;
        }
        checkpoint.run();
        for (DeadData.Span span : spans) {
            // A compaction that fills the disk would make RocksDB reject all writes.
            long liveBytes = span.bytes() - span.deadBytes();
            long neededBytes = liveBytes + Math.min(2 * tableFileBytes, span.bytes() / 8);
            if (directory.toFile().getUsableSpace() < neededBytes) {
                LOG.warn(
                        "Cannot reclaim disk space in the store {}: compaction needs {} free bytes",
                        directory,
                        neededBytes);
            } else {
                database.compactRange(database.getDefaultColumnFamily(), span.fromKey(), span.toKey(), compaction);
            }
        }
        return true;
    }

    /** Returns whether so many bytes are worth reclaiming. On a nearly full disk, even a few are. */
    private boolean isWorthReclaiming(long bytes) {
        return DiskThreshold.RECLAIM_MIN_BYTES.isReachedBy(bytes) || bytes > FreeSpace.of(directory) / 2;
    }

    private long storeBytes() {
        return property("rocksdb.live-sst-files-size");
    }

    private long oldestSnapshot() {
        return property("rocksdb.oldest-snapshot-sequence");
    }

    /** @throws IbidException when RocksDB does not know the property */
    private long property(String name) {
        try {
            return database.getLongProperty(name);
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "read", cause);
        }
    }

    /**
     * Reclaims for a bounded time before a store that was written is closed: a command or a short-lived app ends before
     * the timer expires.
     */
    void finish() {
        if (writtenBytes.get() > 0 && isWorthReclaiming(storeBytes())) {
            boolean isDone = CompletableFuture.runAsync(this::reclaim, thread::tryExecute)
                    .thenApply(done -> true)
                    .completeOnTimeout(false, DiskThreshold.RECLAIM_AT_CLOSE_MS.value(), TimeUnit.MILLISECONDS)
                    .join();
            DiskThreshold.RECLAIM_AT_CLOSE_MS.observe(!isDone);
        }
    }

    /** Cancels a running compaction, and returns once the thread has left RocksDB. */
    @Override
    public void close() {
        try (inBackground;
                compaction) {
            compaction.setCanceled(true);
            thread.shutdownAndWait();
        }
    }
}
