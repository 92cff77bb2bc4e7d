package io.ibid.peer.rocksdb;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/** A snapshot of the RocksDB store. Closing it also closes the cursors that were left open. Thread-safe. */
final class RocksSnapshot implements Snapshot {

    private final RocksStorage storage;
    private final RocksDB database;
    private final org.rocksdb.Snapshot snapshot;
    private final ReadOptions pointReads;
    private final Gate gate = new Gate("the snapshot");
    private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();

    RocksSnapshot(RocksStorage storage, RocksDB database) {
        this.storage = storage;
        this.database = database;
        snapshot = database.getSnapshot();
        pointReads = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        gate.enter();
        try {
            return Reserved.holds(key) ? null : database.get(pointReads, key);
        } catch (RocksDBException cause) {
            throw storage.failure("read", cause);
        } finally {
            gate.leave();
        }
    }

    /**
     * Reads the keys one by one, because RocksDB's {@code multiGetAsList} returns null for a key in a damaged block.
     * Most of these keys are absent, which the Bloom filters detect faster than a lookup.
     */
    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
        gate.enter();
        try {
            List<byte @Nullable []> values = new ArrayList<>(keys.size());
            for (byte[] key : keys) {
                values.add(database.keyMayExist(pointReads, key, null) ? database.get(pointReads, key) : null);
            }
            return values;
        } catch (RocksDBException cause) {
            throw storage.failure("read", cause);
        } finally {
            gate.leave();
        }
    }

    @Override
    public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        gate.enter();
        try {
            RocksCursor cursor = new RocksCursor(this, from, to, reverse);
            cursors.add(cursor);
            return cursor;
        } finally {
            gate.leave();
        }
    }

    /**
     * Returns the approximate bytes in SST files and memtables. The figure is for the newest state, because RocksDB has
     * none for a snapshot.
     */
    @Override
    public long weight(byte[] from, byte[] to) {
        gate.enter();
        try (Slice first = new Slice(from);
                Slice after = new Slice(to)) {
            return database.getApproximateSizes(
                            List.of(new Range(first, after)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        } finally {
            gate.leave();
        }
    }

    @Override
    public void close() {
        if (!gate.close()) {
            return;
        }
        List<RocksCursor> unclosed = new ArrayList<>(cursors);
        unclosed.forEach(RocksCursor::close);
        pointReads.close();
        database.releaseSnapshot(snapshot);
        snapshot.close();
        storage.closed(this);
    }

    RocksDB database() {
        return database;
    }

    org.rocksdb.Snapshot nativeSnapshot() {
        return snapshot;
    }

    RocksStorage storage() {
        return storage;
    }

    void closed(RocksCursor cursor) {
        cursors.remove(cursor);
    }
}
