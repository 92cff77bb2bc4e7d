package io.ibid.peer.rocksdb;

import io.ibid.peer.disk.FreeSpace;
import java.nio.file.Path;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Decides whether the disk has space for a flush. When a flush fails on a full disk, RocksDB rejects writes until a
 * whole memtable would fit, however little it has to flush.
 */
final class Flushes {
    private Flushes() {}

    static boolean haveSpace(Path directory, RocksDB database) {
        try {
            return FreeSpace.of(directory) >= database.getLongProperty("rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "read", cause);
        }
    }
}
