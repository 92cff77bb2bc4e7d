package io.ibid.core.sync.send;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;

/**
 * Finds the documents that leave or enter a subscription with a condition, by comparing each document before and after
 * a commit. A document that leaves is sent once more, or the remote peer would keep the version that matched. Commits
 * are checked a few documents at a time, so that a large one does not block the loop. Loop only.
 */
final class DepartureTracker {
    /** A commit, with its documents that are not checked yet. Holds both snapshots open. */
    private record Unchecked(Published before, Published after, Iterator<Touch> documents) {
        void close() {
            before.close();
            after.close();
        }
    }

    private final SendLanes lanes;
    private final Queue<Unchecked> commits = new ArrayDeque<>(1);

    DepartureTracker(SendLanes lanes) {
        this.lanes = lanes;
    }

    void add(Commit commit) {
        if (commit.collections().stream().anyMatch(this::isTracked)) {
            commits.add(new Unchecked(
                    commit.before().acquire(),
                    commit.after().acquire(),
                    commit.touched().iterator()));
        }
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

    void checkSome() {
        for (int i = 0; hasUnchecked() && !SyncThreshold.BACKLOG_STEP_DOCUMENTS.isReachedBy(i); i++) {
            Unchecked commit = commits.element();
            if (commit.documents().hasNext()) {
                check(commit, commit.documents().next());
            } else {
                commits.remove().close();
            }
        }
    }

    private void check(Unchecked commit, Touch touch) {
        DocumentKey key = touch.key();
        String collection = key.collection();
        if (touch.evicted() || !isTracked(collection)) {
            return;
        }
        commit.after().syncReads().count();
        Record before = commit.before().record(key);
        Record after = commit.after().record(key);
        boolean isBack = before == null && commit.before().wasEvicted(key);
        for (SendLane lane : lanes.all()) {
            LaneSubscriptions subscriptions = lane.subscriptions();
            if (subscriptions.isDeparture(collection, before, after, isBack) && !Ablation.NODEPART.isOn()) {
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
        commits.forEach(Unchecked::close);
        commits.clear();
    }
}
