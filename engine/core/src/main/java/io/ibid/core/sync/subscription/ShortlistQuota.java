package io.ibid.core.sync.subscription;

import io.ibid.core.threshold.SyncThreshold;

/**
 * Bounds the documents that all backfills of a database have found by indexes and keep in memory. A backfill keeps its
 * list for as long as its link needs, and thousands of new devices may backfill at once. Loop only.
 */
public final class ShortlistQuota {
    /** This many lists of the greatest length fit into the quota. */
    private static final int FULL_LISTS = 8;

    private static final int SHORT_LISTS_PER_FULL = 128;

    private long documents;

    /** Returns false and reserves nothing if the documents do not fit. */
    public boolean tryReserve(int count) {
        boolean fits = documents + count <= FULL_LISTS * SyncThreshold.SHORTLIST_DOCUMENTS.value();
        if (fits) {
            documents += count;
        }
        return fits;
    }

    /** Returns the length of a list that may end early. While the quota is used up, each lane still gets a short one. */
    public long pageLength() {
        long full = SyncThreshold.SHORTLIST_DOCUMENTS.value();
        return Math.clamp(FULL_LISTS * full - documents, Math.max(1, full / SHORT_LISTS_PER_FULL), full);
    }

    /** Reserves a list of at most {@link #pageLength}. */
    public void reserve(int count) {
        documents += count;
    }

    public void release(int count) {
        if (count > documents) {
            throw new AssertionError("a shortlist of " + count + " documents was released twice");
        }
        documents -= count;
    }
}
