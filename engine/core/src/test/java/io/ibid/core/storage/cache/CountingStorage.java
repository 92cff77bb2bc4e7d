package io.ibid.core.storage.cache;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Counts lookups and scans. */
final class CountingStorage extends SnapshotWrappingStorage {
    private final AtomicInteger reads;

    CountingStorage(AtomicInteger reads) {
        this.reads = reads;
    }

    @Override
    byte @Nullable [] get(Snapshot snapshot, byte[] key) {
        reads.incrementAndGet();
        return super.get(snapshot, key);
    }

    @Override
    Cursor scan(Snapshot snapshot, byte[] from, byte @Nullable [] to, boolean reverse) {
        reads.incrementAndGet();
        return super.scan(snapshot, from, to, reverse);
    }
}
