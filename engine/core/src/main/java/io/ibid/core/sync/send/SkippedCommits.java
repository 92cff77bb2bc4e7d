package io.ibid.core.sync.send;

import java.util.Map;
import java.util.TreeMap;

/**
 * The commits since the last CUT that did not concern a session while it had work in flight. Its live lane need not scan
 * them. Loop only.
 */
final class SkippedCommits {

    /** The lane scans the commits of further ranges. */
    private static final int RANGES_MAX = 64;

    /** The last commit of each range, by its first. The ranges are disjoint, and not adjacent. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    /** Adds a range that follows all others. Returns false if there are too many. */
    boolean tryAdd(long first, long last) {
        Map.Entry<Long, Long> newest = ranges.lastEntry();
        if (first > last || (newest != null && first <= newest.getValue())) {
            throw new AssertionError("the commits " + first + " to " + last + " do not follow " + ranges);
        }
        boolean isAdjacent = newest != null && newest.getValue() + 1 == first;
        if (!isAdjacent && ranges.size() == RANGES_MAX) {
            return false;
        }
        ranges.put(isAdjacent ? ranges.lastKey() : Long.valueOf(first), last);
        return true;
    }

    boolean contains(long commit) {
        return lastOfRange(commit) >= commit;
    }

    /** Returns the end of the last range that begins with this commit or earlier; 0 for none. */
    long lastOfRange(long commit) {
        Map.Entry<Long, Long> range = ranges.floorEntry(commit);
        return range == null ? 0 : range.getValue();
    }
}
