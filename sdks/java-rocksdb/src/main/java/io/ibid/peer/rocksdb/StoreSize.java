package io.ibid.peer.rocksdb;

import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Measures the table files of a store, and the writes that are not flushed yet. RocksDB reports the size of memtables
 * in blocks of up to 1 MiB, which is too coarse for a small quota. So the size is capped by what was written since the
 * last measurement before a flush. Thread-safe.
 */
final class StoreSize {
    private final RocksDB database;
    private final long memtableFilterBytes;
    private final AtomicLong writtenBytes = new AtomicLong();

    // Guarded by this.
    private Sample flushed = new Sample(0, 0);
    private Sample previous = flushed;

    private record Sample(long sequence, long writtenBytes) {}

    StoreSize(RocksDB database, Settings settings) {
        this.database = database;
        this.memtableFilterBytes = settings.memtableFilterBytes;
    }

    void onWritten(int bytes) {
        writtenBytes.addAndGet(bytes);
    }

    synchronized long measure() throws RocksDBException {
        long written = writtenBytes.get();
        Sample now = new Sample(database.getLatestSequenceNumber(), written);
        long entries = property("num-entries-active-mem-table") + property("num-entries-imm-mem-tables");
        if (entries == 0) {
            flushed = now;
        } else if (previous.sequence() <= now.sequence() - entries) {
            flushed = previous;
        }
        previous = now;
        long memtableBytes =
                property("cur-size-all-mem-tables") - (1 + property("num-immutable-mem-table")) * memtableFilterBytes;
        return property("live-sst-files-size") + Math.clamp(memtableBytes, 0, written - flushed.writtenBytes());
    }

    private long property(String name) throws RocksDBException {
        return database.getLongProperty("rocksdb." + name);
    }
}
