package io.ibid.core.sync.send;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.ListingQueue;
import io.ibid.core.sync.subscription.Shortlist;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes a lane past the changes of other tenants. Once its scan has passed a few changes that it does not send, a
 * {@link ChangeLister} lists the rest, for all collections in which the remote peer is restricted by id. It is valid until
 * the lane gets further subscriptions or rights. Loop only.
 */
final class NarrowedCatchUp {

    private static final int DOUBLINGS_MAX = 7;

    private final SendContext context;
    private final LaneSubscriptions subscriptions;
    private final SortedMap<String, List<SubscriptionQuery>> narrowed;

    /** The changes that the scan has passed without sending them, since the last list. */
    private long unsent;

    /**
     * Each list doubles the changes that the scan passes before it asks for another. Otherwise the commits that arrive
     * during each listing could keep the lane from ever reaching the head.
     */
    private int doublings;

    /** A request that has failed stays, so that the lane scans. */
    private @Nullable ShortlistRequest request;

    NarrowedCatchUp(SendContext context, LaneSubscriptions subscriptions) {
        this.context = context;
        this.subscriptions = subscriptions;
        this.narrowed = subscriptions.narrowedQueries(context.readable());
    }

    /** Notes a change that the scan has passed without sending it. Returns whether a list is due. */
    boolean onUnsent(ChangeEntry change) {
        return shortlistAt(change.commit(), change.key()) == null
                && request == null
                && narrowed.containsKey(change.key().collection())
                && SyncThreshold.FOREIGN_CHANGES.isReachedBy(++unsent >> doublings);
    }

    /** Requests a list of the changes after the position, except in the collections that have another list. */
    void request(long commit, DocumentKey document, Predicate<String> isListed, ListingQueue.Requester requester) {
        if (request != null) {
            throw new AssertionError("a lane requests a second list: " + context.session());
        }
        List<ShortlistRequest.ListedRange> ranges = new ArrayList<>();
        narrowed.forEach((collection, queries) -> {
            long since = subscriptions.since(collection);
            if (subscriptions.covers(collection) && !isListed.test(collection)) {
                ranges.add(new ShortlistRequest.ListedRange(
                        collection, queries, Math.max(since, commit), since < commit ? document : null));
            }
        });
        unsent = 0;
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        request = new ShortlistRequest(context, context::published, ranges, context.statistics()::countSkipped);
        context.host().listings().add(request, requester);
    }

    boolean isWaiting() {
        return request != null && request.isWaiting();
    }

    /** Returns the list for a scan at this position, if any. Drops a list that the scan has passed. */
    @Nullable
    Shortlist shortlistAt(long commit, @Nullable DocumentKey document) {
        Shortlist shortlist = request == null ? null : request.shortlist();
        if (shortlist != null && shortlist.endsBefore(commit, document)) {
            close();
            return null;
        }
        return shortlist;
    }

    void close() {
        if (request != null) {
            request.close();
            request = null;
        }
    }
}
