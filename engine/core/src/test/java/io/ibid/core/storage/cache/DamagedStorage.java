package io.ibid.core.storage.cache;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A storage in which every scan fails when it reaches a certain key. */
final class DamagedStorage extends SnapshotWrappingStorage {
    private final byte[] damaged;

    DamagedStorage(byte[] damaged) {
        this.damaged = damaged;
    }

    @Override
    Cursor scan(Snapshot snapshot, byte[] from, byte @Nullable [] to, boolean reverse) {
        return new DamagedCursor(super.scan(snapshot, from, to, reverse), damaged);
    }

    private record DamagedCursor(Cursor cursor, byte[] damaged) implements Cursor {
        @Override
        public boolean next() {
            boolean isOnEntry = cursor.next();
            if (isOnEntry && Arrays.equals(cursor.key(), damaged)) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "damaged");
            }
            return isOnEntry;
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
