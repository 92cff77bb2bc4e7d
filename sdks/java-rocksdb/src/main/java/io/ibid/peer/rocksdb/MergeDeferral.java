package io.ibid.peer.rocksdb;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.disk.FreeSpace;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * Pauses RocksDB's compactions during a series of bulk writes, as long as the unmerged files are few enough for
 * readers, and the disk has space to merge them later. Thread-safe.
 */
final class MergeDeferral {

    private static final Logger log = Logs.of(MergeDeferral.class);

    private final Path directory;
    private final RocksDB database;
    private final Executor thread;
    private final Runnable checkpoint;

    private volatile boolean isDeferred;

    /** Whether RocksDB's compactions are off. Only the thread changes it. */
    private volatile boolean isPaused;

    /**
     * Whether the store was opened on a full disk, which has not recovered. After one compaction has failed for lack of
     * space, RocksDB would reject even the writes that free space.
     */
    private volatile boolean lacksSpace;

    /**
     * @param thread runs one task at a time; changing an option waits for the disk
     * @param checkpoint flushes the memtable
     * @param isPaused whether RocksDB was opened without compactions, for lack of space
     */
    MergeDeferral(Path directory, RocksDB database, Executor thread, Runnable checkpoint, boolean isPaused) {
        this.checkpoint = checkpoint;
        this.isPaused = isPaused;
        this.lacksSpace = isPaused;
        this.directory = directory;
        this.database = database;
        this.thread = thread;
    }

    boolean isDeferred() {
        return isDeferred;
    }

    void setDeferred(boolean isDeferred) {
        this.isDeferred = isDeferred;
        thread.execute(this::update);
    }

    void beforeWrite() {
        if (shouldPause() != isPaused) {
            thread.execute(this::update);
        }
    }

    private boolean shouldPause() {
        try {
            if (lacksSpace) {
                lacksSpace = FreeSpace.of(directory) < database.getLongProperty("rocksdb.live-sst-files-size");
            }
            return lacksSpace
                    || (isDeferred
                            && FreeSpace.of(directory) / 2 > database.getLongProperty("rocksdb.live-sst-files-size")
                            && !DiskThreshold.DEFERRED_MERGE_FILES.isReachedBy(
                                    Long.parseLong(database.getProperty("rocksdb.num-files-at-level0"))));
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "read", cause);
        }
    }

    private void update() {
        try {
            boolean pauses = shouldPause();
            if (pauses != isPaused) {
                if (isPaused && Flushes.haveSpace(directory, database)) {
                    checkpoint.run(); // a compaction drops only the values whose removals are in files
                }
                database.setOptions(MutableColumnFamilyOptions.builder()
                        .setDisableAutoCompactions(pauses)
                        .build());
                isPaused = pauses;
            }
        } catch (RocksDBException | IbidException cause) {
            log.warn(
                    "Switching the compactions of the store {} failed, and will be retried: {}",
                    directory,
                    cause.getMessage());
        }
    }
}
