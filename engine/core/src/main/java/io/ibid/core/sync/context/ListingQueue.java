package io.ibid.core.sync.context;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Timers;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Runs the listings of all sessions off the loop, a few at a time. So a crowd that returns together leaves workers to
 * statements and units, and holds few snapshots. Loop only.
 */
public final class ListingQueue {

    /** A listing that waits for its turn. */
    public interface QueuedListing {
        /** Starts the work, and runs {@code done} in a later task of the loop. */
        void start(Runnable done);
    }

    /** Whose listing it is. */
    public enum Requester {
        /** The live changes of a session that has been up to date wait for it, so it goes first. */
        CONNECTED,
        RETURNING
    }

    private final Set<QueuedListing> connected = new LinkedHashSet<>();
    private final Set<QueuedListing> returning = new LinkedHashSet<>();
    private final CoalescingTimer starter;
    private int running;

    /** While both kinds wait, they alternate, so that neither starves. */
    private boolean wasConnectedLast;

    public ListingQueue(Timers timers) {
        this.starter = new CoalescingTimer(timers, this::startNext);
    }

    public void add(QueuedListing listing, Requester requester) {
        (requester == Requester.CONNECTED ? connected : returning).add(listing);
        starter.schedule(0);
    }

    /** Has no effect on a listing that has started. */
    public void remove(QueuedListing listing) {
        connected.remove(listing);
        returning.remove(listing);
    }

    private void startNext() {
        while (!(connected.isEmpty() && returning.isEmpty())
                && !SyncThreshold.CONCURRENT_LISTINGS.isReachedBy(running)) {
            wasConnectedLast = returning.isEmpty() || (!connected.isEmpty() && !wasConnectedLast);
            QueuedListing next =
                    (wasConnectedLast ? connected : returning).iterator().next();
            remove(next);
            next.start(() -> {
                running--;
                starter.schedule(0);
            });
            running++; // only now, since a full heap may prevent the start
        }
    }
}
