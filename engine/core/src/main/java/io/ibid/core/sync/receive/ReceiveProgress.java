package io.ibid.core.sync.receive;

import io.ibid.core.sync.progress.BackfillCounts;
import io.ibid.core.sync.progress.BackfillCounts.DocumentCount;
import io.ibid.core.sync.progress.CompletedPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How far one session has come with our queries, as {@code system:sync_subscriptions} shows it. Loop only. */
final class ReceiveProgress {
    private final ReceiveContext context;
    private final LocalSubscriptions queries;
    private final ResumeTokenTracker tokens;
    private final EvictionReporter evictions;
    private final BackfillCounts counts;

    /** The sender's newest commit at connection. */
    private final long helloHead;

    /** The count of the latest backfill on each lane. */
    private final Map<Integer, DocumentCount> byLane = new TreeMap<>();

    ReceiveProgress(
            ReceiveContext context,
            LocalSubscriptions queries,
            ResumeTokenTracker tokens,
            EvictionReporter evictions,
            long helloHead) {
        this.context = context;
        this.queries = queries;
        this.tokens = tokens;
        this.evictions = evictions;
        this.counts = context.host().backfillCounts();
        this.helloHead = helloHead;
    }

    /**
     * Starts or continues the count of the backfill that this message has opened.
     *
     * @param resumed the lane of an earlier session that the backfill continues; null if it starts from the beginning
     */
    void onBackfillOpened(Message.ResumeOk ok, ReceiveLane lane, @Nullable InterruptedLane resumed) {
        SortedSet<QueryKey> keys = queries.keysOf(lane.queries());
        keys.removeIf(key -> !context.host().subscriptions().contains(key));
        if (keys.isEmpty()) {
            byLane.remove(ok.lane());
            return;
        }
        DocumentCount earlier =
                resumed == null ? null : counts.of(context.remote().peerKey(), keys.first());
        DocumentCount count = earlier == null ? new DocumentCount(ok.documents()) : earlier;
        counts.put(context.remote().peerKey(), keys, count);
        byLane.put(ok.lane(), count);
    }

    void onStaged(int lane, int documents) {
        DocumentCount count = byLane.get(lane);
        if (count != null) {
            count.add(documents);
            context.refreshStatus();
        }
    }

    void onUnitApplied() {
        counts.removeIf(query ->
                tokens.isComplete(query) || !context.host().subscriptions().contains(query));
    }

    /**
     * Returns the complete queries. A query is complete once we have all that it selects of the sender's state at
     * connection, which includes the documents that we had evicted. The sender must have accepted the resume token.
     */
    CompletedPosition completed() {
        ResumeToken token = tokens.current();
        return token != null && token.commit() >= helloHead && evictions.isBacklogConfirmed()
                ? new CompletedPosition(token.commit(), evictions.withoutAwaited(token.complete()))
                : CompletedPosition.NONE;
    }
}
