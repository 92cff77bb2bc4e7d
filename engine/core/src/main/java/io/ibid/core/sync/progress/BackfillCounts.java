package io.ibid.core.sync.progress;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.subscription.QueryKey;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the documents of unfinished backfills, for an application's progress bar. A count outlives its session, and is
 * saved with a large backfill, so neither a broken link nor a restart resets the bar. Loop only.
 */
public final class BackfillCounts {

    /** The documents of one backfill, which all its queries share. */
    public static final class DocumentCount {
        /** The commit is still to come when all documents have arrived. */
        private static final double FRACTION_MAX = 0.99;

        private final long expected;
        private long received;

        /** @param expected the sender's estimate, which includes the documents that a condition rejects */
        public DocumentCount(long expected) {
            this.expected = expected;
        }

        public void add(long documents) {
            received += documents;
        }

        public long expected() {
            return expected;
        }

        public long received() {
            return received;
        }

        /** Returns the share that has arrived, in whole percent and below 1. */
        public double fraction() {
            return Math.min(FRACTION_MAX, Math.floor(100.0 * received / Math.max(1, expected)) / 100);
        }
    }

    /** A {@link DocumentCount} at one moment. */
    public record ArrivedShare(long documents, double fraction) {
        public static final ArrivedShare NOTHING = new ArrivedShare(0, 0);
    }

    private final SortedMap<QueryKey, SortedMap<PeerKey, DocumentCount>> byQuery = new TreeMap<>();

    /** Makes the count that of the sender's backfill of these queries. */
    public void put(PeerKey sender, Collection<QueryKey> queries, DocumentCount count) {
        queries.forEach(query ->
                byQuery.computeIfAbsent(query, first -> new TreeMap<>()).put(sender, count));
    }

    /** Returns the count of the sender's unfinished backfill of the query, if there is one. */
    public @Nullable DocumentCount of(PeerKey sender, QueryKey query) {
        SortedMap<PeerKey, DocumentCount> bySender = byQuery.get(query);
        return bySender == null ? null : bySender.get(sender);
    }

    /** Returns, for each query with an unfinished backfill, the one that has brought the most documents. */
    public SortedMap<QueryKey, ArrivedShare> furthest() {
        SortedMap<QueryKey, ArrivedShare> furthest = new TreeMap<>();
        byQuery.forEach((query, bySender) -> {
            DocumentCount count = Collections.max(bySender.values(), Comparator.comparingLong(DocumentCount::received));
            furthest.put(query, new ArrivedShare(count.received(), count.fraction()));
        });
        return furthest;
    }

    /** Drops the counts of the queries that are complete or cancelled. */
    public void removeIf(Predicate<QueryKey> hasEnded) {
        byQuery.keySet().removeIf(hasEnded);
    }
}
