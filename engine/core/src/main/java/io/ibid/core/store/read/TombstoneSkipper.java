package io.ibid.core.store.read;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.read.TombstoneRuns.Gap;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moves one scan's cursor past the known {@link TombstoneRuns}, and remembers the runs that the scan finds or extends.
 * The scan reports every record on which its cursor stops. Confined to one thread.
 */
final class TombstoneSkipper {
    private final Published snapshot;
    private final String collection;
    private final Cursor cursor;
    private final boolean reverse;
    private final TombstoneRunCache cache;
    private final List<Gap> found = new ArrayList<>();
    private long foundBytes;

    /** Of an earlier state until the scan needs them, so that a scan which they cannot help reads no changes. */
    private TombstoneRuns runs;

    /** The first tombstone since the last document; null if there is none. */
    private byte @Nullable [] first;

    /** The key up to which only tombstones follow {@link #first}. */
    private byte[] reached = new byte[0];

    /** How many tombstones the scan has read since the last document. */
    private long read;

    /** The last known run that the scan has skipped since then. */
    private @Nullable Gap skipped;

    TombstoneSkipper(Published snapshot, String collection, Cursor cursor, boolean reverse) {
        this.snapshot = snapshot;
        this.collection = collection;
        this.cursor = cursor;
        this.reverse = reverse;
        this.cache = snapshot.tombstoneRuns();
        this.runs = cache.known(snapshot, collection);
    }

    void onTombstone() {
        byte[] key = cursor.key();
        Gap gap = runs.after(key, reverse);
        if (gap != null && advanceRuns()) {
            gap = runs.after(key, reverse);
        }
        if (first == null) {
            first = key;
        }
        read++;
        reached = key;
        if (gap != null) {
            skipped = gap;
            reached = reverse ? gap.low() : gap.high();
            cursor.seek(reached);
        }
    }

    void onDocument() {
        if (first != null) {
            endRun(first, cursor.key());
        }
    }

    void onEnd() {
        if (first != null) {
            endRun(first, reached);
        }
    }

    /** Shares what the scan has found. Reads nothing, so it may follow a failure. */
    void share() {
        if (!found.isEmpty()) {
            runs = cache.keep(collection, runs, runs.with(found));
            found.clear();
            foundBytes = 0;
        }
    }

    private void endRun(byte[] start, byte[] end) {
        byte[] low = reverse ? end : start;
        byte[] high = reverse ? start : end;
        boolean isNew = skipped == null
                ? QueryThreshold.TOMBSTONE_RUN_RECORDS.isReachedBy(read) && !Arrays.equals(low, high)
                : Arrays.compareUnsigned(low, skipped.low()) < 0 || Arrays.compareUnsigned(skipped.high(), high) < 0;
        long tombstones = read;
        first = null;
        skipped = null;
        read = 0;
        if (isNew) {
            add(new Gap(low, high, tombstones));
        }
    }

    private void add(Gap gap) {
        advanceRuns();
        found.add(gap);
        foundBytes += gap.bytes();
        if (QueryThreshold.TOMBSTONE_RUNS.isReachedBy(found.size()) || foundBytes > cache.collectionBytesMax()) {
            share();
        }
    }

    /** Brings the runs up to the scan's state. Returns false if they were of that state already. */
    private boolean advanceRuns() {
        boolean isBehind = runs.position().commit() != snapshot.commitId();
        if (isBehind) {
            runs = cache.current(snapshot, collection);
        }
        return isBehind;
    }
}
