package io.ibid.core.store.read;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the records that sync has examined since the database was opened, whether or not they were sent. A record
 * counts once for each scan or lookup that passes it, even if only its entry in an index is read. Thread-safe.
 */
public final class SyncReads {

    private final AtomicLong records = new AtomicLong();

    public void count() {
        records.incrementAndGet();
    }

    public long total() {
        return records.get();
    }
}
