package io.ibid.core.sync.receive;

import io.ibid.core.sync.direction.DirectionHost;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;

/**
 * Compares, once a day, all that is complete with the supplier again. Equal sets cost twenty bytes a query; and no difference lives for longer,
 * whatever it came from: a mistake, a damaged disk, or a change that passed somebody who did not subscribe to it. Loop only.
 */
final class DailyComparison {
    /** The jitter is this fraction of the interval, so that peers that started together do not compare together. */
    private static final int INTERVAL_PER_JITTER = 24;

    /** One that is overdue lets the session catch up first. */
    private static final long WAIT_MS_MIN = 10_000;

    private final DirectionHost host;
    private final TokenKeeping tokens;
    private final ReceiveReconciliation reconciliation;
    /** Monotonic. */
    private long nextMs = Long.MAX_VALUE;

    DailyComparison(DirectionHost host, TokenKeeping tokens, ReceiveReconciliation reconciliation) {
        this.host = host;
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
        // With nothing complete yet, or a clock that was set back, a day from now.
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

    boolean isDue() {
        return SyncThreshold.ANTI_ENTROPY_INTERVAL_MS.observe(host.env().clock().monotonicMs() >= nextMs)
                && reconciliation.isIdle();
    }

    /** @param queries the numbers of the complete ones */
    void compare(List<Long> queries) {
        nextMs = Long.MAX_VALUE;
        if (queries.isEmpty()) {
            plan();
        } else {
            reconciliation.compare(queries, () -> {
                tokens.compared();
                plan();
                if (reconciliation.hasCopiesLeft()) {
                    nextMs = host.env().clock().monotonicMs()
                            + SyncThreshold.ANTI_ENTROPY_PAUSE_MS.value()
                            + WAIT_MS_MIN;
                }
            });
        }
    }
}
