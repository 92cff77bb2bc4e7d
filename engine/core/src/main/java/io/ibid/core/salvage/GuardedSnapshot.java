package io.ibid.core.salvage;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that a salvage may close under its reader.
 *
 * @param explain replaces the error of a closed snapshot with one that gives the reason
 */
record GuardedSnapshot(Snapshot snapshot, UnaryOperator<IbidException> explain) implements Snapshot {

    @Override
    public byte @Nullable [] get(byte[] key) {
        try {
            return snapshot.get(key);
        } catch (IbidException failure) {
            throw explain.apply(failure);
        }
    }

    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
        try {
            return snapshot.getAll(keys);
        } catch (IbidException failure) {
            throw explain.apply(failure);
        }
    }

    @Override
    public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        try {
            return new GuardedCursor(snapshot.scan(from, to, reverse), explain);
        } catch (IbidException failure) {
            throw explain.apply(failure);
        }
    }

    @Override
    public Cursor scanOnce(byte[] from, byte[] to) {
        try {
            return new GuardedCursor(snapshot.scanOnce(from, to), explain);
        } catch (IbidException failure) {
            throw explain.apply(failure);
        }
    }

    @Override
    public long weight(byte[] from, byte[] to) {
        try {
            return snapshot.weight(from, to);
        } catch (IbidException failure) {
            throw explain.apply(failure);
        }
    }

    @Override
    public void allowExpiry() {
        snapshot.allowExpiry();
    }

    @Override
    public void close() {
        snapshot.close();
    }

    private record GuardedCursor(Cursor cursor, UnaryOperator<IbidException> explain) implements Cursor {
        @Override
        public boolean next() {
            try {
                return cursor.next();
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public byte @Nullable [] nextKey() {
            try {
                return cursor.nextKey();
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public byte[] key() {
            try {
                return cursor.key();
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public byte[] value() {
            try {
                return cursor.value();
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public int value(byte[] target) {
            try {
                return cursor.value(target);
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public int nextValue(byte[] target) {
            try {
                return cursor.nextValue(target);
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public void seek(byte[] key) {
            try {
                cursor.seek(key);
            } catch (IbidException failure) {
                throw explain.apply(failure);
            }
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
