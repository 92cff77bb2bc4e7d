package io.ibid.core.store.read;

import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of one collection's keys that are known to hold nothing but tombstones at one commit. Only a write can make
 * such a range wrong, and the change index lists every stored document under its last write. So evictions and purges
 * need no attention. Immutable.
 */
final class TombstoneRuns {
    private static final int RUN_OVERHEAD_BYTES = 80;

    /** Following one change costs about as much as scanning so many tombstones. */
    private static final int TOMBSTONES_PER_CHANGE = 4;

    /** So few changes are always followed, however short the runs are. */
    private static final int CHEAP_CHANGES = 64;

    private static final Comparator<Gap> ASCENDING = (a, b) -> Arrays.compareUnsigned(a.low, b.low);

    /**
     * One run: every record strictly between the two stored keys is a tombstone.
     *
     * @param tombstones an estimate, which only decides what is worth keeping
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Gap(byte[] low, byte[] high, long tombstones) {
        Gap {
            if (!isBefore(low, high)) {
                throw new AssertionError("a run of tombstones does not end after its start");
            }
        }

        long bytes() {
            return (long) RUN_OVERHEAD_BYTES + low.length + high.length;
        }
    }

    private final Published.Position position;

    /** Ascending and disjoint. Two runs may share a bound, which belongs to neither. */
    private final List<Gap> gaps;

    private final long tombstones;
    private final long bytes;

    private TombstoneRuns(Published.Position position, List<Gap> gaps, long tombstones, long bytes) {
        this.position = position;
        this.gaps = gaps;
        this.tombstones = tombstones;
        this.bytes = bytes;
    }

    static TombstoneRuns none(Published.Position position) {
        return new TombstoneRuns(position, List.of(), 0, 0);
    }

    Published.Position position() {
        return position;
    }

    long tombstones() {
        return tombstones;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the run that a scan is in just after this key, or null. */
    @Nullable
    Gap after(byte[] key, boolean reverse) {
        int at = firstEndingAfter(key);
        if (reverse && at > 0 && Arrays.equals(gaps.get(at - 1).high, key)) {
            return gaps.get(at - 1);
        }
        if (at == gaps.size()) {
            return null;
        }
        Gap gap = gaps.get(at);
        return (reverse ? isBefore(gap.low, key) : !isBefore(key, gap.low)) ? gap : null;
    }

    /** Returns the runs of a later state; none if scanning the tombstones again is cheaper than reading the changes. */
    TombstoneRuns advancedTo(Published snapshot, String collection, long bytesMax) {
        if (!snapshot.position().isAfter(position)) {
            throw new AssertionError(
                    "the runs of commit " + position.commit() + " cannot advance to " + snapshot.commitId());
        }
        int number = snapshot.image().collection(collection);
        long worthwhile = CHEAP_CHANGES + tombstones / TOMBSTONES_PER_CHANGE;
        List<byte[]> appeared = new ArrayList<>();
        long followed = 0;
        long bytesLeft = bytesMax;
        try (ChangeScan changes = snapshot.changes(new TreeSet<>(List.of(collection)), position.commit(), null)) {
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                if (QueryThreshold.TOMBSTONE_RUN_CHANGES.isExceededBy(++followed)
                        || followed > worthwhile
                        || bytesLeft < 0) {
                    return none(snapshot.position());
                }
                byte[] key = Keys.document(number, change.key().id());
                Record record = contains(key) ? snapshot.record(change.key()) : null;
                if (record != null && !record.isTombstone()) {
                    appeared.add(key);
                    bytesLeft -= RUN_OVERHEAD_BYTES + key.length;
                }
            }
        }
        return appeared.isEmpty()
                ? new TombstoneRuns(snapshot.position(), gaps, tombstones, bytes)
                : splitAt(appeared, snapshot.position());
    }

    private boolean contains(byte[] key) {
        int at = firstEndingAfter(key);
        return at < gaps.size() && isBefore(gaps.get(at).low, key);
    }

    /** @param keys distinct, and each inside a run */
    private TombstoneRuns splitAt(List<byte[]> keys, Published.Position later) {
        keys.sort((a, b) -> Arrays.compareUnsigned(a, b));
        Rewrite rewrite = new Rewrite();
        for (byte[] key : keys) {
            rewrite.copyUpTo(firstEndingAfter(key) + 1);
            Gap whole = rewrite.removeLast();
            long half = whole.tombstones / 2;
            rewrite.add(new Gap(whole.low, key, whole.tombstones - half));
            rewrite.add(new Gap(key, whole.high, half));
        }
        return rewrite.finish(later);
    }

    /**
     * Adds the runs that a scan of this commit has found, and joins those that overlap.
     *
     * @param found disjoint; each counts only the tombstones that the scan has read. This method sorts the list
     */
    TombstoneRuns with(List<Gap> found) {
        found.sort(ASCENDING);
        Rewrite rewrite = new Rewrite();
        for (Gap gap : found) {
            rewrite.copyUpTo(firstEndingAfter(gap.high) + (contains(gap.high) ? 1 : 0));
            Gap joined = gap;
            while (rewrite.endsAfter(joined.low)) {
                Gap other = rewrite.removeLast();
                joined = new Gap(
                        isBefore(other.low, joined.low) ? other.low : joined.low,
                        isBefore(other.high, joined.high) ? joined.high : other.high,
                        other.tombstones + joined.tombstones);
            }
            rewrite.add(joined);
        }
        return rewrite.finish(position);
    }

    /** Returns these runs if they fit, and otherwise the longest ones, with room for as many more. */
    TombstoneRuns within(long bytesMax) {
        if (!QueryThreshold.TOMBSTONE_RUNS.isExceededBy(gaps.size()) && bytes <= bytesMax) {
            return this;
        }
        List<Gap> longestFirst = new ArrayList<>(gaps);
        longestFirst.sort((a, b) -> Long.compare(b.tombstones, a.tombstones));
        List<Gap> kept = new ArrayList<>();
        long bytesLeft = bytesMax / 2;
        for (Gap gap : longestFirst) {
            bytesLeft -= gap.bytes();
            if (bytesLeft < 0 || kept.size() >= QueryThreshold.TOMBSTONE_RUNS.value() / 2) {
                break;
            }
            kept.add(gap);
        }
        return none(position).with(kept);
    }

    private int firstEndingAfter(byte[] key) {
        int low = 0;
        int high = gaps.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore(key, gaps.get(middle).high)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private static boolean isBefore(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    /** A copy of the runs that is made from left to right, and changed at its end. */
    private final class Rewrite {
        private final List<Gap> copy = new ArrayList<>(gaps.size() + 1);
        private int copied;
        private long newTombstones = tombstones;
        private long newBytes = bytes;

        void copyUpTo(int end) {
            copy.addAll(gaps.subList(copied, end));
            copied = end;
        }

        boolean endsAfter(byte[] key) {
            return !copy.isEmpty() && isBefore(key, copy.getLast().high);
        }

        Gap removeLast() {
            Gap last = copy.removeLast();
            newTombstones -= last.tombstones;
            newBytes -= last.bytes();
            return last;
        }

        void add(Gap gap) {
            if (endsAfter(gap.low)) {
                throw new AssertionError("two runs of tombstones overlap at commit " + position.commit());
            }
            copy.add(gap);
            newTombstones += gap.tombstones;
            newBytes += gap.bytes();
        }

        TombstoneRuns finish(Published.Position at) {
            copyUpTo(gaps.size());
            return new TombstoneRuns(at, copy, newTombstones, newBytes);
        }
    }
}
