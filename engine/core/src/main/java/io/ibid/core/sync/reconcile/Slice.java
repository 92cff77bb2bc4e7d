package io.ibid.core.sync.reconcile;

/**
 * The part of a reconciliation that one session handles: the first differences from a position on. A slice starts
 * without an end, and ends where a message would exceed its size. One thread at a time.
 */
public final class Slice {
    /** Splitting a larger range down to one difference costs about as many bytes as listing so many documents. */
    private static final int RANGE_WEIGHT_MAX = 32;

    private final SortKey start;
    private final int documents;
    private boolean countsSurplus;
    private SortKey end = SortKey.END;
    private long messageWeight;
    private long surplus;

    /** @param countsSurplus whether the receiver will also name the documents that only it has */
    public Slice(SortKey start, int documents, boolean countsSurplus) {
        this.start = start;
        this.documents = documents;
        this.countsSurplus = countsSurplus;
    }

    /** Returns where the next slice starts; {@link SortKey#END} if this is the last. */
    public SortKey end() {
        return end;
    }

    public int documents() {
        return documents;
    }

    /** Notes, before the first ranges, that the receiver will name the documents that only it has after all. */
    public void countSurplus() {
        countsSurplus = true;
    }

    void startMessage() {
        messageWeight = 0;
    }

    boolean overlaps(SortKey from, SortKey to) {
        return from.compareTo(end) < 0 && to.compareTo(start) > 0;
    }

    /** Adds a differing range with so many documents of the sender, or ends the slice before it. */
    boolean tryAddRange(SortKey from, long count) {
        if (messageWeight >= documents) {
            end = from;
            return false;
        }
        messageWeight += Math.min(count, RANGE_WEIGHT_MAX);
        return true;
    }

    /** Adds a document that the sender lacks, if it lies in the slice, or ends the slice before it. */
    boolean tryAddSurplus(SortKey key) {
        if (key.compareTo(start) < 0 || key.compareTo(end) >= 0) {
            return false;
        }
        if (countsSurplus && ++surplus > documents && key.compareTo(start) > 0) {
            end = key;
            return false;
        }
        return true;
    }
}
