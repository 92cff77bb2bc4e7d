package io.ibid.cluster.objects;

import io.ibid.cluster.replica.ConfirmedSnapshot;
import io.ibid.cluster.replica.Replica;
import io.ibid.cluster.replica.ReplicaStatus;
import io.ibid.core.env.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Deletes unused attachments from the object store while this server leads: each blob as soon as its row is gone, and
 * by a search what earlier terms have left. A deposed leader may finish an upload late, so a term repeats that search
 * at growing intervals. This is safe even if the server was deposed meanwhile. One run at a time.
 */
final class ObjectCollector implements Runnable {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_SEARCH_INTERVAL = Duration.ofDays(1);

    private final Replica replica;
    private final SharedAttachments attachments;
    private final Backoff searchIntervals;
    private long searchedTerm = ConfirmedSnapshot.NOT_LEADING;
    private long nextSearchNanos = System.nanoTime();

    ObjectCollector(Replica replica, SharedAttachments attachments, Duration firstSearchInterval) {
        this.replica = replica;
        this.attachments = attachments;
        this.searchIntervals = new Backoff(firstSearchInterval.toMillis(), MAX_SEARCH_INTERVAL.toMillis());
    }

    @Override
    public void run() {
        ReplicaStatus status = replica.status();
        if (status.state() != ReplicaStatus.State.LEADING) {
            return;
        }
        SharedAttachments.Releases releases = attachments.releases();
        if (!isSearchDue(status.term()) && releases.lastUploads().isEmpty()) {
            return;
        }
        try (ConfirmedSnapshot state = replica.confirmedSnapshot(SNAPSHOT_TIMEOUT)) {
            if (state.term() == ConfirmedSnapshot.NOT_LEADING) {
                return;
            }
            if (isSearchDue(state.term())) {
                search(state, releases);
            } else {
                attachments.collectReleased(state.snapshot(), state.term(), releases);
            }
        }
    }

    private boolean isSearchDue(long term) {
        return term != searchedTerm || System.nanoTime() - nextSearchNanos >= 0;
    }

    private void search(ConfirmedSnapshot state, SharedAttachments.Releases releases) {
        attachments.collectGarbage(state.snapshot(), state.term(), releases);
        if (state.term() != searchedTerm) {
            searchedTerm = state.term();
            searchIntervals.reset();
        }
        nextSearchNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(searchIntervals.nextDelayMs());
    }
}
