package io.ibid.core.sync.send;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Commits whose documents must be looked at before and after, to find those that left a query of the partner and those that entered one. Only
 * where a query has a condition: what all versions of a document match cannot leave. A few documents at a time, so that a large
 * commit does not hold the loop. Loop only.
 */
final class Backlog {
    private final SendLanes lanes;
    private final boolean ignoresDepartures;
    private final Queue<Pending> commits = new ArrayDeque<>(1);

    private record Pending(Published before, Published after, Iterator<Touch> touched) {
        void close() {
            before.close();
            after.close();
        }
    }

    Backlog(SendLanes lanes, boolean ignoresDepartures) {
        this.lanes = lanes;
        this.ignoresDepartures = ignoresDepartures;
    }

    void add(Commit commit) {
        if (commit.collections().stream().anyMatch(this::isLookedAt)) {
            commits.add(new Pending(
                    commit.before().acquire(),
                    commit.after().acquire(),
                    commit.touched().iterator()));
        }
    }

    private boolean isLookedAt(String collection) {
        return lanes.all().stream().anyMatch(lane -> isLookedAt(lane, collection));
    }

    private static boolean isLookedAt(SendLane lane, String collection) {
        return lane.interest().concerns(collection) && !lane.interest().takesAll(collection);
    }

    boolean isEmpty() {
        return commits.isEmpty();
    }

    /** Whether commits come faster than they are looked at, and have for long. */
    boolean isOverrun() {
        return SyncThreshold.BACKLOG_COMMITS.isExceededBy(commits.size());
    }

    /** Looks at some documents. */
    void look() {
        Pending pending = commits.peek();
        for (int i = 0; pending != null && !SyncThreshold.BACKLOG_STEP_DOCUMENTS.isReachedBy(i); i++) {
            if (pending.touched().hasNext()) {
                look(pending, pending.touched().next());
            } else {
                pending.close();
                commits.remove();
                pending = commits.peek();
            }
        }
    }

    private void look(Pending pending, Touch touch) {
        DocumentKey key = touch.key();
        if (touch.evicted() || !isLookedAt(key.collection())) {
            return;
        }
        Record old = pending.before().record(key);
        Record now = pending.after().record(key);
        for (SendLane lane : lanes.all()) {
            if (isLookedAt(lane, key.collection())) {
                look(lane, key, old, now);
            }
        }
    }

    private void look(SendLane lane, DocumentKey key, @Nullable Record old, @Nullable Record now) {
        boolean was = lane.interest().selects(key.collection(), old);
        boolean is = lane.interest().selects(key.collection(), now);
        if (was && !is && !ignoresDepartures) {
            lane.cursor().owed(key);
        } else if (is && !was) {
            lane.cursor().arrived(key);
        }
    }

    void close() {
        commits.forEach(Pending::close);
        commits.clear();
    }
}
