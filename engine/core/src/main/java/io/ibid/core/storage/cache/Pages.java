package io.ibid.core.storage.cache;

import io.ibid.core.storage.Batch;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cached pages of one state of the storage, sorted and disjoint. Immutable.
 *
 * <p>They are kept in one flat array. A cache has a few thousand pages, and copying that many references is faster than
 * the read that adds a page.
 */
final class Pages {
    private static final Page[] NONE = {};

    private final Page[] pages;
    private final long bytes;

    private Pages(Page[] pages, long bytes) {
        this.pages = pages;
        this.bytes = bytes;
    }

    static Pages none() {
        return new Pages(NONE, 0);
    }

    int size() {
        return pages.length;
    }

    /** Returns the approximate heap size of all pages. */
    long bytes() {
        return bytes;
    }

    /** Returns the page whose range has the key, or null. */
    @Nullable
    Page covering(byte[] key) {
        int at = floor(key);
        return at >= 0 && Arrays.compareUnsigned(key, pages[at].to()) < 0 ? pages[at] : null;
    }

    /** Returns the start of the next page above the key, or null if there is none. */
    byte @Nullable [] startAbove(byte[] key) {
        int next = floor(key) + 1;
        return next < pages.length ? pages[next].from() : null;
    }

    /** Returns the index of the last page that begins at or below the key, or -1. */
    private int floor(byte[] key) {
        int low = 0;
        int high = pages.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(pages[middle].from(), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /**
     * Returns these pages with another one, which is joined with small neighbours. Returns them unchanged if it
     * overlaps one of them.
     */
    Pages with(Page page) {
        int before = floor(page.from());
        int after = before + 1;
        boolean overlaps = (before >= 0 && Arrays.compareUnsigned(page.from(), pages[before].to()) < 0)
                || (after < pages.length && Arrays.compareUnsigned(pages[after].from(), page.to()) < 0);
        if (overlaps) {
            return this;
        }
        Page merged = page;
        int first = after;
        int rest = after;
        if (before >= 0 && isOneStretch(pages[before], merged)) {
            merged = pages[before].and(merged);
            first = before;
        }
        if (after < pages.length && isOneStretch(merged, pages[after])) {
            merged = merged.and(pages[after]);
            rest = after + 1;
        }
        Page[] next = new Page[first + 1 + pages.length - rest];
        System.arraycopy(pages, 0, next, 0, first);
        next[first] = merged;
        System.arraycopy(pages, rest, next, first + 1, pages.length - rest);
        return new Pages(next, bytes + page.bytes());
    }

    private static boolean isOneStretch(Page first, Page second) {
        return !QueryThreshold.PAGE_ENTRIES.isExceededBy(first.size() + second.size())
                && !QueryThreshold.PAGE_BYTES.isExceededBy(first.bytes() + second.bytes())
                && Arrays.equals(first.to(), second.from());
    }

    /**
     * Returns these pages without one victim: the first page from this index on that was not used since the last round,
     * or the last one examined if the search finds none soon.
     */
    Pages without(int place, int probes) {
        int victim = Math.floorMod(place, pages.length);
        for (int i = 0; i < probes && pages[victim].takeUse(); i++) {
            victim = (victim + 1) % pages.length;
        }
        Page[] rest = new Page[pages.length - 1];
        System.arraycopy(pages, 0, rest, 0, victim);
        System.arraycopy(pages, victim + 1, rest, victim, rest.length - victim);
        return new Pages(rest, bytes - pages[victim].bytes());
    }

    /**
     * Returns the pages after the batch. Each page that the batch touches either takes all of its writes or is dropped.
     */
    Pages after(Batch batch) {
        if (pages.length == 0) {
            return this;
        }
        Page[] next = null;
        long nextBytes = bytes;
        boolean dropped = false;
        byte[] end = pages[pages.length - 1].to(); // index entries often lie beyond all pages
        for (Batch.Operation operation : batch.operations()) {
            int at = Arrays.compareUnsigned(operation.key(), end) >= 0 ? -1 : floor(operation.key());
            if (at < 0 || Arrays.compareUnsigned(operation.key(), pages[at].to()) >= 0) {
                continue;
            }
            if (next == null) {
                next = pages.clone();
            }
            Page before = next[at];
            if (before == null) {
                continue;
            }
            Page after = before.after(operation);
            if (after.isOvergrown()) { // copying it for each of a million inserts would take quadratic time
                next[at] = null;
                nextBytes -= before.bytes();
                dropped = true;
            } else {
                next[at] = after;
                nextBytes += after.bytes() - before.bytes();
            }
        }
        if (next == null) {
            return this;
        }
        return new Pages(dropped ? Arrays.stream(next).filter(Objects::nonNull).toArray(Page[]::new) : next, nextBytes);
    }
}
