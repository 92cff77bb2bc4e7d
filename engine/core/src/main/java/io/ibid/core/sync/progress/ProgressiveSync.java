package io.ibid.core.sync.progress;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Timers;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collection;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The progressive initial sync of a database: the one backfill whose documents are visible before its CUT. Until that
 * CUT the database may show changes without those that they depend on. So it withholds its units from remote peers that
 * subscribe to the same collections, except from the backfill's sender. They stop waiting if that sender stays away.
 * Loop only.
 */
public final class ProgressiveSync {

    private sealed interface Phase extends CheckedPhase<Phase> {
        record Inactive() implements Phase {}

        /** A part of the backfill is visible, and its sender is connected. */
        record Receiving(StoreId sender) implements Phase {}

        /** The sender has disconnected, perhaps for good. */
        record AwaitingSender(StoreId sender, Timers.Timer timeout) implements Phase {}

        default @Nullable StoreId sender() {
            return null;
        }

        @Override
        default boolean canBecome(Phase next) {
            return !(this instanceof Inactive) || next instanceof Receiving;
        }
    }

    private final Timers timers;
    private final MergeDeferrals merges;
    private final Runnable onStart;
    private final Runnable onEnd;
    private final SortedSet<QueryKey> queries = new TreeSet<>();

    private Phase phase = new Phase.Inactive();

    /**
     * @param merges are deferred during a progressive sync, or they would rewrite the earlier batches again and again
     * @param onStart called before the first batch of a query becomes visible
     * @param onEnd called when units need not be withheld any longer
     */
    public ProgressiveSync(Timers timers, MergeDeferrals merges, Runnable onStart, Runnable onEnd) {
        this.merges = merges;
        this.timers = timers;
        this.onStart = onStart;
        this.onEnd = onEnd;
    }

    /** At startup: continues the progressive sync of these queries, which the store records. */
    public void restore(StoreId from, Collection<QueryKey> partlyVisible) {
        queries.addAll(partlyVisible);
        receiveFrom(from);
        onDisconnected(from);
    }

    /** Returns whether no other sender's backfill is progressive. */
    public boolean isAvailableTo(StoreId from) {
        return phase instanceof Phase.Inactive || from.equals(phase.sender());
    }

    /** Called before each batch of these queries becomes visible. */
    public void start(StoreId from, Collection<QueryKey> backfilled) {
        receiveFrom(from);
        if (queries.addAll(backfilled)) {
            onStart.run();
        }
    }

    private void receiveFrom(StoreId from) {
        if (!phase.equals(new Phase.Receiving(from))) {
            transitionTo(new Phase.Receiving(from));
        }
    }

    public void onConnected(StoreId from) {
        if (from.equals(phase.sender()) && phase instanceof Phase.AwaitingSender) {
            transitionTo(new Phase.Receiving(from));
        }
    }

    public void onDisconnected(StoreId from) {
        if (from.equals(phase.sender()) && phase instanceof Phase.Receiving) {
            Timers.Timer timeout = timers.after(SyncThreshold.PROGRESSIVE_SYNC_WAIT_MS.startTimer(), () -> {
                SyncThreshold.PROGRESSIVE_SYNC_WAIT_MS.expired();
                end(Objects.requireNonNull(phase.sender())); // a restored store may have replaced the sender
            });
            transitionTo(new Phase.AwaitingSender(from, timeout));
        }
    }

    /**
     * Called when the sender was restored. Its new store will send the queries again, so the wait continues for the new
     * store.
     */
    public void onReplaced(StoreId former, StoreId successor) {
        onDisconnected(former);
        if (phase instanceof Phase.AwaitingSender(StoreId sender, Timers.Timer timeout) && sender.equals(former)) {
            phase = phase.transitionTo(new Phase.AwaitingSender(successor, timeout), this);
        }
    }

    /** Ends the progressive sync, because the backfill is complete or cancelled, or its sender has stayed away. */
    public void end(StoreId from) {
        if (from.equals(phase.sender())) {
            transitionTo(new Phase.Inactive());
            queries.clear();
            onEnd.run();
        }
    }

    private void transitionTo(Phase next) {
        if (phase instanceof Phase.AwaitingSender awaiting) {
            awaiting.timeout().cancel();
        }
        phase = phase.transitionTo(next, this);
        merges.set(this, !(phase instanceof Phase.Inactive));
    }

    /** Returns a copy of the queries that are partly visible. */
    public SortedSet<QueryKey> queries() {
        return new TreeSet<>(queries);
    }

    /** Returns a copy of the queries that are partly visible through this sender's backfill. */
    public SortedSet<QueryKey> queriesFrom(StoreId from) {
        return from.equals(phase.sender()) ? new TreeSet<>(queries) : new TreeSet<>();
    }

    /**
     * Returns whether the query's documents may be out of causal order, even if another sender has completed the query.
     */
    public boolean includes(QueryKey query) {
        return queries.contains(query);
    }

    /** Returns whether a remote peer that subscribes to these collections has to wait for the end. */
    public boolean withholdsFrom(StoreId remote, Predicate<String> subscribesTo) {
        return !isAvailableTo(remote)
                && queries.stream().map(QueryKey::collection).anyMatch(subscribesTo);
    }

    @Override
    public String toString() {
        return "progressive sync " + phase.name() + " sender=" + phase.sender() + " queries=" + queries.size();
    }
}
