package io.ibid.core.storage.sorted;

import io.ibid.core.storage.EntrySource;
import io.ibid.core.storage.Memtable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All data of a store, in layers from the newest to the oldest.
 *
 * @param sequence counts writes: views with the same sequence have the same data, however it is laid out
 * @param generation counts freezes, and so names the active memtable. The frozen one has the number before it
 * @param frozen the memtable that is being flushed, or an empty one
 */
record View(long sequence, long generation, Memtable active, Memtable frozen, Version version) {

    byte @Nullable [] get(byte[] key) {
        byte[] value = find(key, 0, true);
        return value == Memtable.TOMBSTONE ? null : value;
    }

    /** As {@link Table#get}, in the memtables and in the runs from {@code oldestRun} on. */
    byte @Nullable [] find(byte[] key, int oldestRun, boolean needsValue) {
        byte[] value = active.get(key);
        if (value == null) {
            value = frozen.get(key);
        }
        long hash = value == null ? BloomFilter.hash(key) : 0;
        for (int i = version.runs.size() - 1; value == null && i >= oldestRun; i--) {
            value = version.runs.get(i).get(key, hash, needsValue);
        }
        return value;
    }

    /** Returns the layers that may have keys in this range. */
    MergedSources<EntrySource> sources(byte[] from, byte @Nullable [] to, boolean reverse, boolean fillsCache) {
        List<EntrySource> sources = new ArrayList<>();
        for (Run run : version.runs) {
            if (run.overlaps(from, to)) {
                sources.add(new RunSource(run, reverse, version.runs.size(), fillsCache));
            }
        }
        sources.add(frozen.entries(reverse));
        sources.add(active.entries(reverse));
        return new MergedSources<>(sources, reverse);
    }

    /** Returns the number of entries that all layers have in this range. */
    long weight(byte[] from, byte[] to) {
        long entries = (long) active.rank(to) - active.rank(from) + frozen.rank(to) - frozen.rank(from);
        for (Run run : version.runs) {
            entries += run.overlaps(from, to) ? run.rank(to) - run.rank(from) : 0;
        }
        return Math.max(0, entries);
    }

    long memtableWeight() {
        return active.weight() + frozen.weight();
    }
}
