package io.ibid.core.storage.cache;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import org.jspecify.annotations.Nullable;

/** A storage that wraps the snapshots of another one. */
abstract class SnapshotWrappingStorage implements Storage {
    private final MemoryStorage storage = new MemoryStorage();

    byte @Nullable [] get(Snapshot snapshot, byte[] key) {
        return snapshot.get(key);
    }

    Cursor scan(Snapshot snapshot, byte[] from, byte @Nullable [] to, boolean reverse) {
        return snapshot.scan(from, to, reverse);
    }

    @Override
    public Snapshot snapshot() {
        Snapshot snapshot = storage.snapshot();
        return new Snapshot() {
            @Override
            public byte @Nullable [] get(byte[] key) {
                return SnapshotWrappingStorage.this.get(snapshot, key);
            }

            @Override
            public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
                return SnapshotWrappingStorage.this.scan(snapshot, from, to, reverse);
            }

            @Override
            public long weight(byte[] from, byte[] to) {
                return snapshot.weight(from, to);
            }

            @Override
            public void close() {
                snapshot.close();
            }
        };
    }

    @Override
    public void write(Batch batch) {
        storage.write(batch);
    }

    @Override
    public void sync() {
        storage.sync();
    }

    @Override
    public long syncs() {
        return storage.syncs();
    }

    @Override
    public void close() {
        storage.close();
    }
}
