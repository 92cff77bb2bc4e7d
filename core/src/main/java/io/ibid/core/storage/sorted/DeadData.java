package io.ibid.core.storage.sorted;

import io.ibid.core.storage.Memtable;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.TableThreshold;
import java.util.List;

/**
 * Decides whether a full merge pays. A few small tombstones can hide most of a store's bytes, so this samples entries at even distances in
 * the files, and looks whether a newer layer hides them.
 */
final class DeadData {
    private static final int SAMPLES = 128;

    private DeadData() {}

    static boolean isWorthReclaiming(View view) {
        long bytes = view.version().bytes;
        if (!DiskThreshold.RECLAIM_MIN_BYTES.isReachedBy(bytes)) {
            return false;
        }
        long deadBytes = estimateBytes(view);
        return TableThreshold.MERGE_DEAD_PERCENT.isReachedBy(100 * deadBytes / bytes)
                && DiskThreshold.RECLAIM_MIN_BYTES.isReachedBy(deadBytes);
    }

    static long estimateBytes(View view) {
        List<Run> runs = view.version().runs;
        long stride = view.version().bytes / SAMPLES + 1;
        long offset = stride / 2;
        long deadBytes = 0;
        for (int i = 0; i < runs.size(); i++) {
            for (Table table : runs.get(i).tables) {
                for (; offset < table.bytes(); offset += stride) {
                    byte[] key = table.keyAt(offset);
                    boolean isDead = runs.get(i).hides(key)
                            || view.find(key, i + 1) != null
                            || view.find(key, i) == Memtable.TOMBSTONE;
                    deadBytes += isDead ? stride : 0;
                }
                offset -= table.bytes();
            }
        }
        return deadBytes;
    }

    /** Whether tombstones are so many that scans spend much of their time on them. */
    static boolean slowsScans(Version version) {
        long entries = 0;
        long tombstones = 0;
        for (Run run : version.runs) {
            for (Table table : run.tables) {
                entries += table.entries;
                tombstones += table.tombstones;
            }
        }
        return DiskThreshold.MEMTABLE_REMOVALS.isReachedBy(tombstones) && 4 * tombstones >= entries;
    }
}
