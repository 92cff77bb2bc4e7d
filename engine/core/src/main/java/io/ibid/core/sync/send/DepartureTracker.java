package io.ibid.core.sync.send;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.ChangeLister;
import io.ibid.core.sync.subscription.Shortlist;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the documents that leave or enter a subscription with a condition, by comparing each document before and after
 * a commit. A document that leaves is sent once more, or the remote peer would keep the version that matched. Commits
 * are checked a few documents at a time, so that a large one does not block the loop. A {@link ChangeLister}
 * first removes the documents of other tenants from it. Loop only.
 */
final class DepartureTracker {
    /** A commit, with its documents that are not checked yet. Holds both snapshots open. */
    private static final class Unchecked {
        private final Commit commit;
        private final Published before;
        private final Published after;
        private Iterator<Touch> documents;

        /** Whether {@link #documents} is only a page, which another listing must continue. */
        private boolean hasUnlisted;

        /** The end of that page; null before the first. */
        private @Nullable DocumentKey listedUpTo;

        Unchecked(Commit commit, boolean isListed) {
            this.commit = commit;
            this.before = commit.before().acquire();
            this.after = commit.after().acquire();
            this.documents = (isListed ? List.<Touch>of() : commit.touched()).iterator();
            this.hasUnlisted = isListed;
        }

        void close() {
            before.close();
            after.close();
        }
    }

    private final SendContext context;
    private final SendLanes lanes;
    private final Queue<Unchecked> commits = new ArrayDeque<>(1);

    /** The listing of the first commit's next page. */
    private @Nullable ShortlistRequest request;

    DepartureTracker(SendContext context, SendLanes lanes) {
        this.context = context;
        this.lanes = lanes;
    }

    void add(Commit commit) {
        if (commit.collections().stream().anyMatch(this::isTracked)) {
            commits.add(new Unchecked(commit, isWorthListing(commit)));
        }
    }

    /** Returns whether the commit takes several steps, and may consist mostly of other tenants' documents. */
    private boolean isWorthListing(Commit commit) {
        return SyncThreshold.BACKLOG_STEP_DOCUMENTS.isExceededBy(commit.touchedUpTo(Integer.MAX_VALUE))
                && !context.remote().storeId().equals(commit.origin())
                && trackedRanges(commit, null).stream()
                        .anyMatch(
                                range -> ChangeLister.narrows(context.readable(), range.collection(), range.queries()));
    }

    private List<ShortlistRequest.ListedRange> trackedRanges(Commit commit, @Nullable DocumentKey after) {
        return commit.collections().stream()
                .filter(this::isTracked)
                .map(name -> new ShortlistRequest.ListedRange(
                        name, queriesOn(name), after == null ? commit.id() - 1 : commit.id(), after))
                .toList();
    }

    private List<SubscriptionQuery> queriesOn(String collection) {
        return lanes.all().stream()
                .flatMap(lane -> lane.subscriptions().queriesOn(collection).stream())
                .toList();
    }

    private boolean isTracked(String collection) {
        for (SendLane lane : lanes.all()) {
            if (lane.subscriptions().hasConditionOn(collection)) {
                return true;
            }
        }
        return false;
    }

    boolean hasUnchecked() {
        return !commits.isEmpty();
    }

    /** Returns whether too many commits are waiting, because they arrive faster than they are checked. */
    boolean isOverrun() {
        return SyncThreshold.BACKLOG_COMMITS.isExceededBy(commits.size());
    }

    /** Returns whether a listing is in flight. Its end wakes the pump. */
    boolean isWaiting() {
        return request != null && request.isWaiting();
    }

    void checkSome() {
        for (int i = 0; hasUnchecked() && !isWaiting() && !SyncThreshold.BACKLOG_STEP_DOCUMENTS.isReachedBy(i); i++) {
            Unchecked first = commits.element();
            if (request != null) {
                takePage(first, request.shortlist());
            } else if (first.documents.hasNext()) {
                check(first, first.documents.next());
            } else if (first.hasUnlisted) {
                // The lanes count the withheld documents.
                request = new ShortlistRequest(
                        context, first.after::acquire, trackedRanges(first.commit, first.listedUpTo), withheld -> {});
                context.host().listings().add(request, lanes.live().requester());
            } else {
                commits.remove().close();
            }
        }
    }

    /** @param page null if the listing has failed, so that all documents are checked */
    private void takePage(Unchecked first, @Nullable Shortlist page) {
        Iterable<Touch> documents = page == null
                ? first.commit.touched()
                : page.entries().stream()
                        .map(entry -> new Touch(entry.key(), entry.evicted()))
                        .toList();
        first.documents = documents.iterator();
        first.listedUpTo = page == null ? null : page.document();
        first.hasUnlisted = first.listedUpTo != null;
        closeRequest();
    }

    private void closeRequest() {
        if (request != null) {
            request.close();
            request = null;
        }
    }

    private void check(Unchecked commit, Touch touch) {
        DocumentKey key = touch.key();
        String collection = key.collection();
        if (touch.evicted() || !isTracked(collection) || !context.mayRead(key)) {
            return;
        }
        commit.after.syncReads().count();
        Record before = commit.before.record(key);
        Record after = commit.after.record(key);
        boolean isBack = before == null && commit.before.wasEvicted(key);
        for (SendLane lane : lanes.all()) {
            LaneSubscriptions subscriptions = lane.subscriptions();
            if (subscriptions.isDeparture(key, before, after, isBack) && !Ablation.SKIP_DEPARTURES.isOn()) {
                lane.enqueueRepair(key);
                // A progressive backfill is applied first, and ignores the departure of a document that it lacks. A
                // repair on the live lane may then bring that document, so the departure goes there too.
                lanes.live().enqueueRepair(key);
            } else if (subscriptions.selects(collection, after)
                    && !subscriptions.selects(collection, before)
                    && subscriptions.hasConditionOn(collection)) {
                lane.noteArrival(key);
            }
        }
    }

    void close() {
        closeRequest();
        commits.forEach(Unchecked::close);
        commits.clear();
    }
}
