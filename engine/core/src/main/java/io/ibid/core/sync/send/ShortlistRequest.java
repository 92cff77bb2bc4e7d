package io.ibid.core.sync.send;

import io.ibid.core.env.Logs;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.ListingQueue;
import io.ibid.core.sync.subscription.ChangeLister;
import io.ibid.core.sync.subscription.Shortlist;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One run of a {@link ChangeLister} off the loop, and its list for as long as the sender keeps that. Loop only. */
final class ShortlistRequest implements ListingQueue.QueuedListing {

    private static final Logger log = Logs.of(ShortlistRequest.class);

    /** The changes of one collection after a position. */
    record ListedRange(
            String collection,
            List<SubscriptionQuery> queries,
            long commit,
            @Nullable DocumentKey document) {}

    private final SendContext context;
    private final Supplier<Published> snapshots;
    private final List<ListedRange> ranges;
    private final Consumer<SkippedDocuments> onSkipped;
    private boolean isWaiting = true;

    /** Counts toward the quota while it is set. */
    private @Nullable Shortlist shortlist;

    /** @param snapshots opens the snapshot, which happens only when the listing starts */
    ShortlistRequest(
            SendContext context,
            Supplier<Published> snapshots,
            List<ListedRange> ranges,
            Consumer<SkippedDocuments> onSkipped) {
        this.context = context;
        this.snapshots = snapshots;
        this.ranges = ranges;
        this.onSkipped = onSkipped;
    }

    @Override
    public void start(Runnable done) {
        ChangeLister.ListingBounds bounds = new ChangeLister.ListingBounds(
                context.host().shortlists().pageLength(), SyncThreshold.SHORTLIST_DOCUMENTS.value(), Long.MAX_VALUE);
        Published snapshot = snapshots.get();
        ChangeLister lister = new ChangeLister(snapshot, context.readable(), bounds);
        Runnable listing = () ->
                ranges.forEach(range -> lister.add(range.collection, range.queries, range.commit, range.document));
        context.env().offload().run(listing, failure -> {
            done.run();
            snapshot.close();
            if (failure instanceof AssertionError violation) {
                throw violation;
            }
            if (isWaiting) {
                context.session().event(() -> onListed(lister, failure));
            }
        });
    }

    private void onListed(ChangeLister lister, @Nullable Throwable failure) {
        isWaiting = false;
        if (failure == null) {
            Shortlist listed = lister.shortlist();
            context.host().shortlists().reserve(listed.entries().size());
            shortlist = listed;
            for (ListedRange range : ranges) {
                boolean selectsAll = range.queries.stream().anyMatch(SubscriptionQuery::isUnfiltered);
                onSkipped.accept(new SkippedDocuments(range.collection, lister.withheld(range.collection), selectsAll));
            }
        } else {
            log.warn(
                    "Cannot list the changes for {}, so its session scans them: {}",
                    context.remote().peerKey(),
                    failure.toString());
        }
        context.wake().run();
    }

    /** The end of the wait wakes the pump. */
    boolean isWaiting() {
        return isWaiting;
    }

    /** Returns null while it {@link #isWaiting}, and if the listing has failed. */
    @Nullable
    Shortlist shortlist() {
        return shortlist;
    }

    /** Cancels the listing, or returns the list's memory to the quota. Idempotent. */
    void close() {
        isWaiting = false;
        context.host().listings().remove(this);
        if (shortlist != null) {
            context.host().shortlists().release(shortlist.entries().size());
            shortlist = null;
        }
    }
}
