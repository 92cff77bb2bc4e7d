package io.ibid.peer.rocksdb;

import java.nio.file.Path;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Writes to a store that is never opened again, so that there is no journal and nothing to fsync. */
record ScratchWrites(Path directory, RocksDB database, Settings settings) implements Writes {

    @Override
    public void write(byte[] batch) {
        try (WriteBatch writes = new WriteBatch(batch)) {
            settings.unlogged.write(database, writes);
        } catch (RocksDBException cause) {
            throw Failures.of(directory, "write to", cause);
        }
    }

    @Override
    public void ingest(List<String> files) {
        throw new AssertionError("a scratch storage has no bulk writes");
    }

    /** Does nothing, because RocksDB itself rejects writes while the cause lasts. */
    @Override
    public void resume() {}

    @Override
    public void sync() {}

    @Override
    public long syncs() {
        return 0;
    }

    @Override
    public long journalBytes() {
        return 0;
    }

    @Override
    public void checkpoint() {}

    @Override
    public void close() {}
}
