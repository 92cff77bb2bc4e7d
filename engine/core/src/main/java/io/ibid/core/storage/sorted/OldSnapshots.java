package io.ibid.core.storage.sorted;

import io.ibid.core.storage.EntrySource;
import io.ibid.core.storage.Memtable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Bounds the memtables and files that only old snapshots keep. A snapshot first <i>spills</i>: its memtables move to a
 * table of its own. Where that is too costly, the oldest snapshots expire. One that does not
 * {@linkplain SortedSnapshot#allowExpiry allow} that only spills. Thread-safe.
 */
final class OldSnapshots {
    /**
     * Each snapshot spills a copy of its memtables. If more than this many keep the same memtable, the oldest expire
     * instead.
     */
    private static final int SPILLS_PER_MEMTABLE = 8;

    /**
     * With less free space than this, old files stay until a write fails: short reads should survive on a nearly full
     * disk.
     */
    private static final long LOW_DISK_BYTES = 64 << 20;

    private static final String MEMORY = "memory";
    private static final String DISK = "disk space";

    private final TableFiles tables;
    private final Head head;
    private final StoreOptions options;

    OldSnapshots(TableFiles tables, Head head, StoreOptions options) {
        this.tables = tables;
        this.head = head;
        this.options = options;
    }

    /** Called after each flush, by one thread at a time. */
    void limitMemory() {
        if (head.retainedBytes() <= options.retainedLimit()) {
            return;
        }
        for (List<SortedSnapshot> holders : head.snapshotsByOldestMemtable()) {
            if (head.countRetained() > options.retainedLimit()) {
                release(holders);
            }
        }
        head.countRetained();
    }

    private void release(List<SortedSnapshot> holders) {
        long pinned = holders.stream().filter(holder -> !holder.mayExpire()).count();
        if (pinned > SPILLS_PER_MEMTABLE) {
            return; // the database's own commits, which it is about to release
        }
        int surplus = holders.size() - SPILLS_PER_MEMTABLE;
        for (SortedSnapshot holder : holders) {
            if (surplus > 0 && holder.expire(MEMORY)) {
                surplus--;
            } else {
                spill(holder);
            }
        }
    }

    private void spill(SortedSnapshot snapshot) {
        View view = snapshot.retainIfOpen();
        if (view == null) {
            return;
        }
        try {
            snapshot.relocate(view, head.retainsMemtable(view) ? spilled(view) : null);
        } catch (IOException cause) {
            if (!snapshot.expire(MEMORY)) {
                options.warnings()
                        .accept("Moving an old snapshot of the store " + tables.folder
                                + " to the disk failed, and will be retried: " + cause);
            }
        } finally {
            view.version().release();
        }
    }

    /** Returns a view of the same data without memtables. The caller must release its version. */
    private View spilled(View view) throws IOException {
        MergedSources<EntrySource> entries = new MergedSources<>(
                List.of(view.frozen().entries(false), view.active().entries(false)), false);
        List<Run> runs = new ArrayList<>(view.version().runs);
        byte[] key = entries.seek(Run.LEAST_KEY);
        if (key != null) {
            try (TableWriter writer = tables.create(TableName.SPILLED)) {
                for (; key != null; key = entries.next()) {
                    writer.add(key, entries.source());
                }
                runs.add(new Run(List.of(writer.finish())));
            }
        }
        return new View(view.sequence(), view.generation(), Memtable.EMPTY, Memtable.EMPTY, new Version(runs));
    }

    /**
     * Bounds the files that only old snapshots keep. Called after flushes and merges. A lone snapshot keeps its files
     * unless they take more than is free, so a backup survives any merge.
     */
    void limitFiles() {
        List<SortedSnapshot> snapshots = head.snapshots();
        long keptBytes = keptFileBytes(snapshots);
        if (keptBytes == 0) {
            return;
        }
        long largest = snapshots.stream()
                .flatMap(snapshot -> snapshot.views().stream())
                .mapToLong(view -> view.version().bytes)
                .reduce(head.view().version().bytes, Math::max);
        long allowed = largest + largest / 4 + options.memory().shareBytes();
        expireDownTo(Math.min(allowed, Math.max(LOW_DISK_BYTES, tables.folder.freeBytes())), snapshots, keptBytes);
    }

    /** Frees the files of old snapshots for the next attempt, if a write may have failed for lack of space. */
    void onWriteFailed() {
        List<SortedSnapshot> snapshots = head.snapshots();
        long keptBytes = keptFileBytes(snapshots);
        if (keptBytes > 0 && tables.folder.freeBytes() < LOW_DISK_BYTES) {
            expireDownTo(0, snapshots, keptBytes);
        }
    }

    private void expireDownTo(long limitBytes, List<SortedSnapshot> oldestFirst, long keptBytes) {
        if (keptBytes <= limitBytes) {
            return;
        }
        long left = keptBytes;
        for (SortedSnapshot snapshot : oldestFirst) {
            if (left > limitBytes && keptFileBytes(List.of(snapshot)) > 0 && snapshot.expire(DISK)) {
                left = keptFileBytes(oldestFirst);
            }
        }
        head.countRetained();
        tables.deleteDiscarded();
    }

    /** Returns the size of the tables that these snapshots have and the store does not. */
    private long keptFileBytes(List<SortedSnapshot> snapshots) {
        Set<Version> versions = new LinkedHashSet<>();
        snapshots.forEach(snapshot -> snapshot.views().forEach(view -> versions.add(view.version())));
        Version newest = head.view().version();
        versions.remove(newest);
        if (versions.isEmpty()) {
            return 0;
        }
        Set<Table> kept = new LinkedHashSet<>();
        versions.forEach(version -> version.runs.forEach(run -> kept.addAll(run.tables)));
        newest.runs.forEach(run -> run.tables.forEach(kept::remove));
        return kept.stream().mapToLong(Table::bytes).sum();
    }
}
