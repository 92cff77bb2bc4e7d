package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.progress.AntiEntropyRound;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Reconciles all complete queries with the sender once a day. Equal sets cost twenty bytes a query. So no difference
 * lasts longer than a day, whether it came from a bug, a damaged disk, or a change that passed a relay that did not
 * subscribe to it. Loop only.
 */
final class AntiEntropy {
    /** The jitter is this fraction of the interval, so that peers that started together do not reconcile together. */
    private static final int INTERVAL_PER_JITTER = 24;

    /**
     * An overdue round waits this long, so that the first session can catch up. Later sessions may be shorter than
     * this, and start the round at once.
     */
    private static final long DELAY_MS_MIN = 10_000;

    private static final long UNSCHEDULED = Long.MAX_VALUE;

    private final ReceiveContext context;
    private final LocalSubscriptions queries;
    private final ResumeTokenTracker tokens;
    private final ReceiveReconciliation reconciliation;

    /** The collections that the latest round of this session has covered. */
    private final Set<String> covered = new TreeSet<>();

    /** When the next round is due, on the monotonic clock. */
    private long dueMs = UNSCHEDULED;

    AntiEntropy(
            ReceiveContext context,
            LocalSubscriptions queries,
            ResumeTokenTracker tokens,
            ReceiveReconciliation reconciliation) {
        this.context = context;
        this.queries = queries;
        this.tokens = tokens;
        this.reconciliation = reconciliation;
    }

    /**
     * Schedules the next round. There is none under an ablation, since it would repair the damage that the simulator
     * must find.
     */
    void schedule() {
        if (Ablation.current() != Ablation.NONE) {
            return;
        }
        if (context.progress().isAntiEntropyDue()) {
            scheduleNow();
            return;
        }
        long nowMs = context.wallMs();
        long intervalMs = SyncThreshold.ANTI_ENTROPY_INTERVAL_MS.value();
        long jitterMs = intervalMs / INTERVAL_PER_JITTER;
        // Without a token, or with a clock that was set back, the interval starts now.
        long dueWallMs = Math.min(tokens.lastAntiEntropyMs(), nowMs)
                + intervalMs
                - jitterMs
                + context.env().randomness().below(2 * jitterMs);
        dueMs = context.monotonicMs() + Math.max(Math.min(DELAY_MS_MIN, intervalMs), dueWallMs - nowMs);
        if (dueWallMs <= nowMs) {
            context.antiEntropy();
        }
    }

    void scheduleNow() {
        dueMs = context.monotonicMs();
    }

    /**
     * Starts a round if one is due. After a round it catches up on collections to which the app subscribes later in the
     * session. An app that starts every day would otherwise never reconcile those.
     *
     * @param complete gives the ids of the complete queries
     */
    void startIfDue(Supplier<List<Long>> complete) {
        if (!reconciliation.isIdle()) {
            return;
        }
        if (SyncThreshold.ANTI_ENTROPY_INTERVAL_MS.observe(context.monotonicMs() >= dueMs)) {
            startFullRound(complete);
        } else if (!covered.isEmpty()) {
            List<Long> late = complete.get().stream()
                    .filter(id -> !covered.contains(collectionOf(id)))
                    .toList();
            if (!late.isEmpty()) {
                late.forEach(id -> covered.add(collectionOf(id)));
                reconciliation.startRound(late, () -> endOrPause(complete.get(), () -> {}));
            }
        }
    }

    private void startFullRound(Supplier<List<Long>> complete) {
        dueMs = UNSCHEDULED;
        if (!covered.isEmpty()) {
            context.antiEntropy().stopSlicing();
        }
        covered.clear();
        List<Long> ids = complete.get();
        ids.forEach(id -> covered.add(collectionOf(id)));
        Runnable onEnd = () -> endOrPause(complete.get(), () -> {
            if (!ids.isEmpty()) {
                tokens.noteAntiEntropy();
            }
            schedule();
        });
        List<Long> left = ids.stream().filter(this::hasWorkLeft).toList();
        if (left.isEmpty()) {
            onEnd.run();
        } else {
            reconciliation.startRound(left, onEnd);
        }
    }

    /**
     * Ends the round, or pauses it if work is left. A sender compares a query at most once an hour in one session, so a
     * paused round continues after that hour or in the next session.
     */
    private void endOrPause(List<Long> complete, Runnable onEnded) {
        if (complete.stream().anyMatch(id -> context.antiEntropy().hasStarted(keyOf(id)) && hasWorkLeft(id))) {
            dueMs = context.monotonicMs() + SyncThreshold.ANTI_ENTROPY_PAUSE_MS.value() + DELAY_MS_MIN;
        } else {
            context.progress().endAntiEntropy();
            onEnded.run();
        }
    }

    private boolean hasWorkLeft(long id) {
        AntiEntropyRound round = context.antiEntropy();
        SubscriptionQuery query = queries.query(id);
        return !round.hasFinished(keyOf(id))
                || (query != null && !query.isUnfiltered() && round.copiesLeft().containsKey(query.collection()));
    }

    private QueryKey keyOf(long id) {
        return queries.keysOf(List.of(id)).first();
    }

    /** Returns the query's collection, or the empty string for a server's query for all collections. */
    private String collectionOf(long id) {
        SubscriptionQuery query = queries.query(id);
        return query == null ? "" : query.collection();
    }
}
