package io.ibid.peer.rocksdb;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes to RocksDB without its log. When writes must stop for a flush or a compaction, the wait happens here: RocksDB
 * would keep the writer waiting after that work has failed on a full disk. Thread-safe.
 */
final class MemtableWrites implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** If no flush or compaction has run for this long, none has the space to start. */
    private static final long IDLE_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final WriteOptions atOnce = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
    private final WriteOptions throttled = new WriteOptions().setDisableWAL(true);

    /** Writes the batch. Has no effect if it throws. */
    void write(RocksDB database, WriteBatch batch) throws RocksDBException {
        if (tryAtOnce(database, batch)) {
            return;
        }
        long workedAtNs = System.nanoTime();
        long failuresBefore = backgroundFailures(database);
        while (database.getLongProperty("rocksdb.is-write-stopped") != 0) {
            if (isWorking(database)) {
                workedAtNs = System.nanoTime();
            }
            boolean isStuck =
                    backgroundFailures(database) > failuresBefore || System.nanoTime() - workedAtNs > IDLE_NS_MAX;
            LockSupport.parkNanos(POLL_NS);
            if (tryAtOnce(database, batch)) { // throws once the background work has failed
                return;
            }
            if (isStuck) {
                throw new RocksDBException("the disk is full: writes wait for a compaction, which needs more space");
            }
        }
        database.write(throttled, batch);
    }

    private boolean tryAtOnce(RocksDB database, WriteBatch batch) throws RocksDBException {
        try {
            database.write(atOnce, batch);
            return true;
        } catch (RocksDBException e) {
            if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Returns the number of failed flushes and compactions. A compaction without space fails once a second, and counts
     * as running during its backoff.
     */
    private static long backgroundFailures(RocksDB database) throws RocksDBException {
        return database.getLongProperty("rocksdb.background-errors");
    }

    private static boolean isWorking(RocksDB database) throws RocksDBException {
        return database.getLongProperty("rocksdb.num-running-flushes") > 0
                || database.getLongProperty("rocksdb.num-running-compactions") > 0;
    }

    @Override
    public void close() {
        atOnce.close();
        throttled.close();
    }
}
