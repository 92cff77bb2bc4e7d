package io.ibid.core.sync.receive;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Compares, once a day, all that is complete with the supplier again. Equal sets cost twenty bytes a query; and no difference lives for longer,
 * whatever it came from: a mistake, a damaged disk, or a change that passed somebody who did not subscribe to it. Loop only.
 */
final class AntiEntropy {
    /** The jitter is this fraction of the interval, so that peers that started together do not compare together. */
    private static final int INTERVAL_PER_JITTER = 24;

    /** One that is overdue lets the session catch up first. */
    private static final long WAIT_MS_MIN = 10_000;

    private final SyncHost host;
    private final LocalSubscriptions queries;
    private final TokenTracker tokens;
    private final ReceiveReconciliation reconciliation;
    /** The collections that the latest comparison of this session has covered. */
    private final Set<String> covered = new TreeSet<>();
    /** Monotonic. */
    private long nextMs = Long.MAX_VALUE;

    AntiEntropy(SyncHost host, LocalSubscriptions queries, TokenTracker tokens, ReceiveReconciliation reconciliation) {
        this.host = host;
        this.queries = queries;
        this.tokens = tokens;
        this.reconciliation = reconciliation;
    }

    /** Plans the next one. None where a rule is left out: it would mend what is to be seen. */
    void plan() {
        if (!host.ablation().switches().isEmpty()) {
            return;
        }
        long comparedMs = tokens.comparedMs();
        long nowMs = host.env().clock().wallMs();
        long intervalMs = SyncThreshold.ANTI_ENTROPY_INTERVAL_MS.value();
        long jitterMs = intervalMs / INTERVAL_PER_JITTER;
        // Without a token, or with a clock that was set back, a day from now.
        long dueMs = (comparedMs > nowMs ? nowMs : comparedMs)
                + intervalMs
                - jitterMs
                + host.env().randomness().below(2 * jitterMs);
        nextMs = host.env().clock().monotonicMs() + Math.max(Math.min(WAIT_MS_MIN, intervalMs), dueMs - nowMs);
    }

    /** Makes the next comparison due now. */
    void hasten() {
        nextMs = host.env().clock().monotonicMs();
    }

    /**
     * Starts the comparison if it is due. Afterwards it catches up on collections that the app subscribes to later in the session. An app that
     * starts every day would otherwise never compare those.
     *
     * @param complete gives the numbers of the complete queries
     */
    void startIfDue(Supplier<List<Long>> complete) {
        if (!reconciliation.isIdle()) {
            return;
        }
        if (SyncThreshold.ANTI_ENTROPY_INTERVAL_MS.observe(host.env().clock().monotonicMs() >= nextMs)) {
            compareAll(complete.get());
        } else if (!covered.isEmpty()) {
            List<Long> late = complete.get().stream()
                    .filter(query -> !covered.contains(collectionOf(query)))
                    .toList();
            if (!late.isEmpty()) {
                compare(late, () -> {});
            }
        }
    }

    private void compareAll(List<Long> complete) {
        nextMs = Long.MAX_VALUE;
        covered.clear();
        if (complete.isEmpty()) {
            plan();
        } else {
            compare(complete, () -> {
                tokens.compared();
                plan();
            });
        }
    }

    private void compare(List<Long> some, Runnable then) {
        some.forEach(query -> covered.add(collectionOf(query)));
        reconciliation.compare(some, () -> {
            then.run();
            if (reconciliation.hasCopiesLeft()) {
                nextMs = host.env().clock().monotonicMs() + SyncThreshold.ANTI_ENTROPY_PAUSE_MS.value() + WAIT_MS_MIN;
            }
        });
    }

    /** The empty string for a server's query for all collections. */
    private String collectionOf(long query) {
        SubscriptionQuery selects = queries.query(query);
        return selects == null ? "" : selects.collection();
    }
}
