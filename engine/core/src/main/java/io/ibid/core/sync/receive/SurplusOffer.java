package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.ChangeLister;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues repairs for documents that only we have and that the remote peer may have deleted and purged, so that a peer
 * that still knows the deletion responds with it. There can be any number of them: each page is read off the loop, and
 * is in the store before the next one is read. Loop only.
 */
final class SurplusOffer {
    /** The remote peer's RESUME is usually on its way, and the session ends if it takes too long. */
    private static final long RESUME_POLL_MS = 50;

    private final ReceiveContext context;
    private final Selection selection;
    private final Predicate<Record> isSurplus;
    private final Runnable done;

    /** If set, only the documents that one of these queries selects are offered. */
    private final @Nullable List<SubscriptionQuery> subscribed;

    /** Documents that change after this commit are not stale. */
    private final long lastCommit;

    /** @param last the entry of the change index behind which the next page starts; null if this is the last page */
    private record Page(
            List<DocumentKey> documents, @Nullable ChangeEntry last) {}

    private SurplusOffer(
            ReceiveContext context,
            Selection selection,
            @Nullable List<SubscriptionQuery> subscribed,
            Predicate<Record> isSurplus,
            Runnable done) {
        this.context = context;
        this.selection = selection;
        this.isSurplus = isSurplus;
        this.done = done;
        this.subscribed = subscribed;
        this.lastCommit = context.head();
    }

    /**
     * @param isSurplus called off the loop for each readable document of the selection's collections
     * @param done called when all repairs are enqueued, unless the session ends first
     */
    static void start(
            ReceiveContext context,
            Selection selection,
            QueryReconciliation.Purpose purpose,
            Predicate<Record> isSurplus,
            Runnable done) {
        boolean needsQueries = purpose == QueryReconciliation.Purpose.RESYNC_SUBSCRIBED;
        List<SubscriptionQuery> subscribed = needsQueries ? context.session().remoteQueries() : null;
        if (needsQueries && subscribed == null) {
            context.env()
                    .timers()
                    .after(
                            RESUME_POLL_MS,
                            () -> context.session()
                                    .whenRightsAreCurrent(() -> start(context, selection, purpose, isSurplus, done)));
        } else {
            new SurplusOffer(context, selection, subscribed, isSurplus, done).offerPageAfter(null);
        }
    }

    private void offerPageAfter(@Nullable ChangeEntry position) {
        Published snapshot = context.published();
        context.scan(snapshot, () -> readPage(snapshot, position), page -> {
            context.session().enqueueSurplus(page.documents);
            if (page.last == null) {
                done.run();
            } else {
                context.afterPendingWrites(() -> offerPageAfter(page.last));
            }
        });
    }

    private Page readPage(Published snapshot, @Nullable ChangeEntry after) {
        ChangeLister lister = new ChangeLister(
                snapshot,
                context.access().readable(context.remote()),
                new ChangeLister.ListingBounds(
                        SyncThreshold.OFFERED_PAGE_DOCUMENTS.value(), Long.MAX_VALUE, Long.MAX_VALUE));
        for (String collection : selection.collections()) {
            List<SubscriptionQuery> queries = queriesOn(collection);
            if (subscribed == null || !queries.isEmpty()) {
                lister.add(collection, queries, after == null ? 0 : after.commit(), after == null ? null : after.key());
            }
        }
        List<ChangeEntry> entries = lister.shortlist().entries().stream()
                .filter(entry -> entry.commit() <= lastCommit)
                .toList();
        return new Page(
                entries.stream()
                        .map(ChangeEntry::key)
                        .filter(key -> isOffered(snapshot.record(key)))
                        .toList(),
                SyncThreshold.OFFERED_PAGE_DOCUMENTS.isReachedBy(entries.size()) ? entries.getLast() : null);
    }

    private boolean isOffered(@Nullable Record record) {
        return record != null
                && isSurplus.test(record)
                && (subscribed == null
                        || queriesOn(record.key().collection()).stream()
                                .anyMatch(query -> Selection.selects(query, record)));
    }

    private List<SubscriptionQuery> queriesOn(String collection) {
        return subscribed == null
                ? List.of()
                : subscribed.stream()
                        .filter(query -> query.collection().equals(collection))
                        .toList();
    }
}
