package io.ibid.core.sync.progress;

import io.ibid.core.env.PeerKey;
import io.ibid.core.sync.subscription.QueryKey;
import java.util.Collection;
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

    /** Returns the count of the query's backfill that has brought the most documents. */
    public DocumentCount furthest(QueryKey query) {
        SortedMap<PeerKey, DocumentCount> bySender = byQuery.get(query);
        return bySender == null
                ? new DocumentCount(0)
                : bySender.values().stream()
                        .max(Comparator.comparingLong(DocumentCount::received))
                        .orElseThrow();
    }

    /** Drops the counts of the queries that are complete or cancelled. */
    public void removeIf(Predicate<QueryKey> hasEnded) {
        byQuery.keySet().removeIf(hasEnded);
    }
}
