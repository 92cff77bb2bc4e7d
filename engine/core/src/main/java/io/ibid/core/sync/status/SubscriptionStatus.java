package io.ibid.core.sync.status;

import io.ibid.core.env.PeerKey;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import java.util.List;

/**
 * One row of {@code system:sync_subscriptions} at one moment. Immutable.
 *
 * @param isPartial whether a progressive initial sync of the query is still running
 * @param awaitsDial whether a configured address is pending, since an empty neighbour may well connect before the server
 * @param receivedDocuments of the unfinished backfill
 * @param fraction the estimated share of that backfill that has arrived
 */
record SubscriptionStatus(
        SubscriptionQuery query,
        Priority priority,
        List<Source> sources,
        boolean isPartial,
        boolean awaitsDial,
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
        return new SubscriptionStatus(query, priority, List.of(), false, false, 0, 0);
    }

    boolean isComplete() {
        return !sources.isEmpty()
                && !isPartial
                && !awaitsDial
                && sources.stream().allMatch(Source::isComplete);
    }

    Value.Struct row(boolean wasComplete) {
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
                .put("was_complete", Value.of(wasComplete))
                .put("progress", Value.of(isComplete() ? 1.0 : fraction))
                .put("received_documents", Value.of(receivedDocuments))
                .put("links", links.build())
                .build();
    }
}
