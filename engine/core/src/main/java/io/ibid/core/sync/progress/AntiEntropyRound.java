package io.ibid.core.sync.progress;

import io.ibid.core.env.Randomness;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.reconcile.Slice;
import io.ibid.core.sync.reconcile.SortKey;
import io.ibid.core.sync.subscription.QueryKey;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an anti-entropy round with one sender, over any number of sessions. A round first tries to compare
 * each query as a whole. After an interruption it continues in {@link Slice}s, whose size adapts to the length of the
 * sessions. Not stored. Loop only.
 */
public final class AntiEntropyRound {
    private static final int WHOLE = Integer.MAX_VALUE;
    private static final int FIRST_SLICE_DOCUMENTS = 1_024;
    private static final int SLICE_DOCUMENTS_MIN = 16;
    private static final int SLICE_DOCUMENTS_MAX = 16_384;

    /**
     * One pass over a query: the key at which it continues, the differences that it has found, and the differences that
     * the previous pass found.
     */
    private record Pass(SortKey next, long found, long foundBefore) {
        static final Pass FIRST = new Pass(SortKey.START, 0, Long.MAX_VALUE);
    }

    private final Map<QueryKey, Pass> passes = new TreeMap<>();
    private final Map<String, Long> copiesLeft = new TreeMap<>();
    private final byte[] copyOrder = new byte[16];
    private int sliceDocuments = WHOLE;

    /** Whether a comparison has started and not finished. */
    private boolean isComparing;

    public AntiEntropyRound(Randomness randomness) {
        randomness.fill(copyOrder);
    }

    /**
     * Returns, by collection, the hash from which the copies that no query selects are still to be named. The caller
     * may change the map.
     */
    public Map<String, Long> copiesLeft() {
        return copiesLeft;
    }

    /** Returns the hash function of {@link #copiesLeft}, which is the same in every session. */
    public ItemHash copyOrder() {
        return new ItemHash(copyOrder, copyOrder);
    }

    public boolean hasStarted(QueryKey query) {
        return passes.containsKey(query);
    }

    public boolean hasFinished(QueryKey query) {
        return passes.getOrDefault(query, Pass.FIRST).next.equals(SortKey.END);
    }

    /** Returns to comparing whole queries, because a session has lasted from one slice to the next. */
    public void stopSlicing() {
        sliceDocuments = WHOLE;
        isComparing = false;
    }

    /** Starts a comparison. Returns its slice, or null for the whole query. */
    public @Nullable Slice start(QueryKey query, boolean isFiltered) {
        if (isComparing) {
            sliceDocuments =
                    sliceDocuments == WHOLE ? FIRST_SLICE_DOCUMENTS : Math.max(SLICE_DOCUMENTS_MIN, sliceDocuments / 2);
        }
        isComparing = true;
        return sliceDocuments == WHOLE
                ? null
                : new Slice(passes.getOrDefault(query, Pass.FIRST).next, sliceDocuments, isFiltered);
    }

    /**
     * Ends a comparison whose request has reached the sender. Each session orders the documents of one transaction
     * differently, so a pass in several slices may miss some. Passes repeat while they find ever fewer differences.
     */
    public void finish(QueryKey query, @Nullable Slice slice, long differences) {
        isComparing = false;
        Pass before = passes.getOrDefault(query, Pass.FIRST);
        SortKey next = slice == null ? SortKey.END : slice.end();
        long found = before.found + differences;
        boolean endsSlicedPass =
                slice != null && next.equals(SortKey.END) && !before.next.equals(SortKey.START) && !hasFinished(query);
        passes.put(
                query,
                endsSlicedPass && found > 0 && found < before.foundBefore
                        ? new Pass(SortKey.START, 0, found)
                        : new Pass(next, found, before.foundBefore));
        if (!next.equals(SortKey.END)) {
            sliceDocuments = Math.min(SLICE_DOCUMENTS_MAX, sliceDocuments + sliceDocuments / 8);
        }
    }
}
