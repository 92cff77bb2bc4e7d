package io.ibid.core.sync.reconcile;

import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One peer's side of a reconciliation. The peers respond to each other's ranges until all are settled. The receiver
 * then knows which of the sender's documents it lacks or has in another version. Used once, by one thread at a time.
 */
public final class Reconciliation {
    /** The number of ranges in the first message. */
    private static final int FIRST_RANGES = 32;
    /** The number of parts that a range is split into. */
    private static final int BRANCHES = 8;
    /** A side that has fewer documents than this in a range lists them. */
    private static final int LEAF = 8;

    private final ItemSet own;
    private final boolean isReceiver;
    private final @Nullable Slice slice;
    private final SortedSet<Long> wanted = new TreeSet<>();
    private final SortedSet<Long> surplus = new TreeSet<>();

    /** @param isReceiver whether this is the side that collects the differences */
    public Reconciliation(ItemSet own, boolean isReceiver) {
        this(own, isReceiver, null);
    }

    /** @param slice null to find all differences; otherwise the receiver reports the ranges outside it as settled */
    public Reconciliation(ItemSet own, boolean isReceiver, @Nullable Slice slice) {
        this.slice = slice;
        this.own = own;
        this.isReceiver = isReceiver;
    }

    /**
     * Returns, at the receiver, the key hashes of the sender's documents that are missing here or have another version.
     */
    public SortedSet<Long> wanted() {
        return Collections.unmodifiableSortedSet(wanted);
    }

    /** Returns, at the receiver, the key hashes of the documents that the sender lacks or has in another version. */
    public SortedSet<Long> surplus() {
        return Collections.unmodifiableSortedSet(surplus);
    }

    /** Returns the first message, once it is known that the whole sets differ. */
    public List<Range> open() {
        Response response = new Response();
        split(response, 0, own.size(), SortKey.END, FIRST_RANGES);
        return response.ranges;
    }

    /**
     * Returns the response to a message; empty if all ranges are settled.
     *
     * @throws IllegalArgumentException if the ranges break the protocol
     */
    public List<Range> respondTo(List<Range> ranges) {
        Response response = new Response();
        if (slice != null) {
            slice.startMessage();
        }
        SortKey start = SortKey.START;
        int from = 0;
        for (Range range : ranges) {
            if (range.end().compareTo(start) < 0) {
                throw new IllegalArgumentException("ranges that are not in order");
            }
            int to = own.indexOf(range.end());
            if (SyncThreshold.RECONCILIATION_MESSAGE_ITEMS.isExceededBy(response.size)
                    && !(range.summary() instanceof Range.Settled)) {
                response.add(SortKey.END, new Range.Sum(own.fingerprint(from, own.size())));
                break;
            }
            respondTo(response, range, start, from, to);
            start = range.end();
            from = to;
        }
        return response.isSettled() ? List.of() : response.ranges;
    }

    private void respondTo(Response response, Range range, SortKey start, int from, int to) {
        SortKey end = range.end();
        switch (slice == null || slice.overlaps(start, end) ? range.summary() : Range.SETTLED) {
            case Range.Settled settled -> response.add(end, Range.SETTLED);
            case Range.Sum(Fingerprint theirs) -> {
                if (theirs.equals(own.fingerprint(from, to))) {
                    response.add(end, Range.SETTLED);
                } else if (theirs.count() == 0) {
                    respondToListing(response, List.of(), start, end, from, to);
                } else if (slice != null) {
                    // A sum makes the sender split the range. To a list it would respond with up to a thousand items.
                    response.add(
                            end,
                            slice.tryAddRange(start, theirs.count())
                                    ? new Range.Sum(own.fingerprint(from, to).mismatching())
                                    : Range.SETTLED);
                } else if (to - from < LEAF) {
                    response.add(end, new Range.Listing(own.items(from, to)));
                } else {
                    split(response, from, to, end, BRANCHES);
                }
            }
            case Range.Listing(List<Item> theirs) -> respondToListing(response, theirs, start, end, from, to);
        }
    }

    /**
     * Handles a range whose items at the remote peer are known. The receiver records the differences, and the sender
     * lists its own items.
     */
    private void respondToListing(Response response, List<Item> theirs, SortKey start, SortKey end, int from, int to) {
        if (isReceiver) {
            compare(theirs, start, end, from, to);
            response.add(end, Range.SETTLED);
        } else if (SyncThreshold.RECONCILIATION_LISTED_ITEMS.isExceededBy(to - from)) {
            split(response, from, to, end, BRANCHES);
        } else {
            List<Item> mine = own.items(from, to);
            response.add(end, mine.equals(theirs) ? Range.SETTLED : new Range.Listing(mine));
        }
    }

    private void compare(List<Item> theirs, SortKey start, SortKey end, int from, int to) {
        Set<Item> mine = new LinkedHashSet<>(own.items(from, to));
        for (Item item : theirs) {
            if (item.key().compareTo(start) < 0 || item.key().compareTo(end) >= 0) {
                throw new IllegalArgumentException("an item outside its range");
            }
            if (!mine.remove(item)) {
                wanted.add(item.key().hash());
            }
        }
        for (Item item : mine) {
            if (slice == null || slice.tryAddSurplus(item.key())) {
                surplus.add(item.key().hash());
            }
        }
    }

    /** Adds the fingerprints of about equal parts. A part that is small or cannot be split is listed instead. */
    private void split(Response response, int from, int to, SortKey end, int parts) {
        if (boundary(from + Math.max(1, (to - from) / parts), to) >= to) {
            response.add(end, new Range.Listing(own.items(from, to)));
            return;
        }
        int begin = from;
        for (int part = 1; part <= parts && begin < to; part++) {
            int next = part == parts
                    ? to
                    : Math.max(boundary(from + (int) ((long) (to - from) * part / parts), to), begin);
            if (next > begin) {
                SortKey partEnd = next == to ? end : SortKey.between(own.key(next - 1), own.key(next));
                response.add(
                        partEnd,
                        next - begin < LEAF / 2
                                ? new Range.Listing(own.items(begin, next))
                                : new Range.Sum(own.fingerprint(begin, next)));
                begin = next;
            }
        }
    }

    /** Returns the next index at which the key changes, or the end, because a range cannot separate equal keys. */
    private int boundary(int index, int to) {
        int at = index;
        while (at > 0 && at < to && own.key(at - 1).equals(own.key(at))) {
            at++;
        }
        return at;
    }

    /** The message under construction. */
    private static final class Response {
        final List<Range> ranges = new ArrayList<>();
        int size;

        void add(SortKey end, Range.Summary summary) {
            if (summary instanceof Range.Settled
                    && !ranges.isEmpty()
                    && ranges.getLast().summary() instanceof Range.Settled) {
                ranges.removeLast();
            }
            ranges.add(new Range(end, summary));
            size += summary instanceof Range.Listing(List<Item> items) ? items.size() + 1 : 1;
        }

        boolean isSettled() {
            return ranges.stream().allMatch(range -> range.summary() instanceof Range.Settled);
        }
    }
}
