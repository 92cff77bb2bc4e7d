package io.ibid.simulation.years;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import org.jspecify.annotations.Nullable;

/** Counts the records that are read from a storage in memory. A read that finds nothing counts too. */
record TalliedStorage(Storage storage, KeyTally reads) implements Storage {
    @Override
    public Snapshot snapshot() {
        return new TalliedSnapshot(storage.snapshot(), reads);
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

    private record TalliedSnapshot(Snapshot snapshot, KeyTally reads) implements Snapshot {
        @Override
        public byte @Nullable [] get(byte[] key) {
            reads.add(key, 1);
            return snapshot.get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
            return new TalliedCursor(snapshot.scan(from, to, reverse), () -> reads.add(from, 1));
        }

        @Override
        public long weight(byte[] from, byte[] to) {
            return snapshot.weight(from, to);
        }

        @Override
        public void close() {
            snapshot.close();
        }
    }

    private record TalliedCursor(Cursor cursor, Runnable onRead) implements Cursor {
        @Override
        public boolean next() {
            onRead.run();
            return cursor.next();
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public byte[] value() {
            return cursor.value();
        }

        @Override
        public int value(byte[] target) {
            return cursor.value(target);
        }

        @Override
        public void seek(byte[] key) {
            cursor.seek(key);
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
