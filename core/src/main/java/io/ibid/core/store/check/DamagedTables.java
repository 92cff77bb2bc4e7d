package io.ibid.core.store.check;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Scans the tables of a damaged store, and reports the entries that cannot be read instead of stopping at them. */
record DamagedTables(Snapshot snapshot, SalvageReport report) {

    void forEach(byte[] prefix, BiConsumer<byte[], byte[]> entry) {
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                String problem = problemOf(() -> entry.accept(key, value));
                if (problem != null) {
                    dropped(key, problem);
                }
            }
        }
    }

    void dropped(byte[] key, String problem) {
        report.loss("dropped the entry " + Corruption.name(key) + ": " + problem);
    }

    /** Why stored bytes cannot be read; null when they can. A failure of the storage itself is thrown. */
    static @Nullable String problemOf(Runnable reading) {
        try {
            reading.run();
            return null;
        } catch (IbidException | IllegalArgumentException e) {
            if (e instanceof IbidException failure && failure.code() == ErrorCode.STORE_BACKEND) {
                throw failure;
            }
            return String.valueOf(e.getMessage());
        }
    }
}
