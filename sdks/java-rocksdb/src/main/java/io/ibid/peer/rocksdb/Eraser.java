package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FreeSpace;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.peer.platform.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;

/**
 * Erases removed values from the files, however few they are: it deletes the journal, and compacts the ranges of their
 * keys.
 *
 * <p>A compaction keeps the values that an open snapshot sees, so it is repeated when such a snapshot closes. A marker
 * file makes the next process finish the work. Thread-safe; the work runs on a thread of its own.
 */
final class Eraser implements AutoCloseable {
    private static final Logger log = Logs.of(Eraser.class);
    private static final String MARKER = "erasure-pending";
    private static final long DELAY_MS = 1_000;
    private static final long RETRY_MS = 60_000;

    /** Erasing takes at most a tenth of one thread's time, however often it is requested. */
    private static final int REST_PER_WORK = 9;

    /** The value that RocksDB reports as the oldest snapshot when none is open. */
    private static final long NO_SNAPSHOT = 0;

    private final Path directory;
    private final RocksDB database;
    private final Runnable checkpoint;
    private final ThreadPool thread = ThreadPool.urgent(Threads.daemons("ibid-erase"), 1, 60_000);
    private final CompactRangeOptions compaction = new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForce);

    /** The oldest snapshot during the last compaction, if it may have kept removed values. */
    private volatile long pinningSnapshot = NO_SNAPSHOT;

    private volatile boolean isPending;

    /** Guarded by {@code this}. */
    private long requests;

    // Confined to the thread.
    private final SortedSet<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);
    private long lastRequest;
    private long removedUpToSequence;
    private long delayMs = DELAY_MS;
    private boolean isScheduled;

    /** @param checkpoint flushes the memtable and deletes the journal */
    Eraser(Path directory, RocksDB database, Runnable checkpoint) {
        this.directory = directory;
        this.database = database;
        this.checkpoint = checkpoint;
    }

    /** Resumes the erasure of an earlier process. The marker does not record the keys, so all tables are compacted. */
    void opened() {
        if (isPendingIn(directory)) {
            erase(Keys.TABLES.stream().map(table -> new byte[] {table}).toList());
        }
    }

    static boolean isPendingIn(Path directory) {
        return Files.exists(directory.resolve(MARKER));
    }

    synchronized void erase(List<byte[]> keyPrefixes) {
        long request = record();
        thread.tryExecute(() -> {
            lastRequest = request;
            prefixes.addAll(keyPrefixes);
            removedUpToSequence = database.getLatestSequenceNumber();
            pinningSnapshot = NO_SNAPSHOT;
            schedule();
        });
    }

    /** Makes a request durable, and returns its number. */
    private synchronized long record() {
        isPending = true;
        Path marker = directory.resolve(MARKER);
        try {
            if (!thread.isShutdown() && !Files.exists(marker)) {
                Files.createFile(marker);
                DurableDirectory.sync(directory);
            }
        } catch (IOException cause) {
            log.warn("Recording a pending erasure in the store {} failed: {}", directory, cause.getMessage());
        }
        return ++requests;
    }

    /** Deletes the marker, unless a request has come in during the compaction. */
    private synchronized void recordCompletion() throws IOException {
        if (lastRequest == requests) {
            FileOperations.delete(directory.resolve(MARKER));
            isPending = false;
        }
    }

    void snapshotClosed() {
        if (pinningSnapshot != NO_SNAPSHOT) {
            thread.tryExecute(this::schedule);
        }
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            thread.schedule(delayMs, this::run);
        }
    }

    private void run() {
        isScheduled = false;
        try {
            long oldest = oldestSnapshot();
            if (prefixes.isEmpty() || (oldest != NO_SNAPSHOT && oldest == pinningSnapshot)) {
                return;
            }
            long startNanos = System.nanoTime();
            compact();
            delayMs = Math.max(DELAY_MS, REST_PER_WORK * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
            pinningSnapshot = oldest < removedUpToSequence ? oldest : NO_SNAPSHOT;
            if (pinningSnapshot == NO_SNAPSHOT) {
                recordCompletion();
                prefixes.clear();
            } else if (oldestSnapshot() != oldest) {
                schedule();
            }
        } catch (IOException | RocksDBException | RuntimeException cause) {
            if (!compaction.canceled()) {
                log.warn(
                        "Erasing removed data from the store {} failed and will be retried: {}",
                        directory,
                        cause.getMessage());
                delayMs = RETRY_MS;
                schedule();
            }
        }
    }

    private void compact() throws IOException, RocksDBException {
        if (!Flushes.haveSpace(directory, database)) {
            throw new IOException("the disk is too full for a flush");
        }
        checkpoint.run();
        for (byte[] from : prefixes) {
            byte[] to = Keys.after(from);
            // A compaction that fills the disk would make RocksDB reject writes.
            long neededBytes = 2 * bytesBetween(from, to);
            if (FreeSpace.of(directory) < neededBytes) {
                throw new IOException("the compaction needs " + neededBytes + " free bytes");
            }
            database.compactRange(database.getDefaultColumnFamily(), from, to, compaction);
        }
    }

    private long bytesBetween(byte[] from, byte[] to) {
        try (Slice start = new Slice(from);
                Slice limit = new Slice(to)) {
            return database.getApproximateSizes(List.of(new Range(start, limit)), SizeApproximationFlag.INCLUDE_FILES)[
                    0];
        }
    }

    private long oldestSnapshot() throws RocksDBException {
        return database.getLongProperty("rocksdb.oldest-snapshot-sequence");
    }

    /** Continues a pending erasure for a bounded time before the store is closed. */
    void finish() {
        if (isPending) {
            CompletableFuture.runAsync(this::run, thread::tryExecute)
                    .thenApply(done -> true)
                    .completeOnTimeout(false, DiskThreshold.RECLAIM_AT_CLOSE_MS.value(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Cancels a running compaction, and returns once the thread has left RocksDB. */
    @Override
    public void close() {
        try (compaction) {
            compaction.setCanceled(true);
            thread.shutdownAndWait();
        }
    }
}
