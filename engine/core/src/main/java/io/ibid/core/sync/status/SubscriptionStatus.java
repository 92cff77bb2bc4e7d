package io.ibid.core.sync.status;

import io.ibid.core.env.PeerKey;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;

/**
 * One row of {@code system:sync_subscriptions} at one moment. Immutable.
 *
 * @param isPartial whether a progressive initial sync of the query is still running
 * @param receivedDocuments of the unfinished backfill
 * @param fraction the estimated share of that backfill that has arrived
 */
record SubscriptionStatus(
        SubscriptionQuery query,
        Priority priority,
        List<Source> sources,
        boolean isPartial,
        long receivedDocuments,
        double fraction) {

    /**
     * A connected remote peer that gets the subscription.
     *
     * @param commit its commit up to which the query is complete; negative during the backfill
     */
    record Source(PeerKey key, long commit) {
        boolean isComplete() {
            return commit >= 0;
        }
    }

    /** Returns the status of a subscription that the loop has yet to add. */
    static SubscriptionStatus waiting(SubscriptionQuery query, Priority priority) {
        return new SubscriptionStatus(query, priority, List.of(), false, 0, 0);
    }

    boolean isComplete() {
        return !sources.isEmpty() && !isPartial && sources.stream().allMatch(Source::isComplete);
    }

    /** @param completed the queries that an earlier session has completed */
    Value.Struct row(Set<QueryKey> completed) {
        Value.Struct.Builder links = Value.Struct.builder();
        for (Source source : sources) {
            links.put(
                    source.key.toString(),
                    Value.Struct.builder()
                            .put("state", Value.of(source.isComplete() ? "complete" : "syncing"))
                            .put("commit", Value.of(Math.max(source.commit, 0)))
                            .build());
        }
        return Value.Struct.builder()
                .put("_id", Value.of(query.name()))
                .put("query", Value.of(query.canonicalText()))
                .put("args", query.arguments())
                .put("priority", Value.of(priority.text()))
                .put("state", Value.of(sources.isEmpty() ? "waiting" : isComplete() ? "complete" : "syncing"))
                .put("was_complete", Value.of(isComplete() || completed.contains(QueryKey.of(query))))
                .put("progress", Value.of(isComplete() ? 1.0 : fraction))
                .put("received_documents", Value.of(receivedDocuments))
                .put("links", links.build())
                .build();
    }
}
