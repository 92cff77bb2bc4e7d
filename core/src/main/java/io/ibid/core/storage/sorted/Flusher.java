package io.ibid.core.storage.sorted;

import io.ibid.core.storage.EntrySource;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes frozen memtables to tables, one at a time. Thread-safe. */
final class Flusher {
    private final TableFiles tables;
    private final Head head;
    private final Catalog catalog;
    private final OldSnapshots oldSnapshots;

    /** Where the frozen memtable's batches end in the journal; null if none is frozen. */
    private volatile @Nullable LogPosition frozenAt;

    Flusher(TableFiles tables, Head head, Catalog catalog, OldSnapshots oldSnapshots) {
        this.tables = tables;
        this.head = head;
        this.catalog = catalog;
        this.oldSnapshots = oldSnapshots;
    }

    boolean isIdle() {
        return frozenAt == null;
    }

    /** Freezes the active memtable, after flushing the one before it if the background has not. For the writer. */
    synchronized void freeze(LogPosition position) throws IOException {
        flush();
        head.freeze();
        frozenAt = position;
    }

    /** Flushes the frozen memtable, if there is one. After a failure it stays frozen. */
    synchronized void flush() throws IOException {
        LogPosition position = frozenAt;
        if (position != null) {
            catalog.resolveDoubt();
            List<Run> flushed = write(head.view().frozen().entries(false));
            catalog.commit(Head.Cause.FLUSH, runs -> runs.addAll(flushed), manifest -> manifest.withFlushed(position));
            frozenAt = null;
            oldSnapshots.limitMemory();
            oldSnapshots.limitFiles();
        }
    }

    private List<Run> write(EntrySource entries) throws IOException {
        byte[] key = entries.seek(Run.LEAST_KEY);
        if (key == null) {
            return List.of();
        }
        try (TableWriter writer = tables.create()) {
            for (; key != null; key = entries.next()) {
                writer.add(key, entries);
            }
            return List.of(new Run(List.of(writer.finish())));
        }
    }

    /** Waits for a flush in progress, and drops the memtables. */
    synchronized void close() {
        frozenAt = null;
        head.dropMemtables();
    }
}
