package io.ibid.core.sync.connection;

import io.ibid.core.env.Env;
import io.ibid.core.threshold.SyncThreshold;
import java.util.function.LongSupplier;

/**
 * The delay before a {@link Dialer} reconnects: exponential backoff, with jitter so that many devices do not return at
 * the same moment. Most outages are short, so the delay has a low cap at first and a higher one once the outage has
 * lasted. Loop only.
 */
public final class ReconnectBackoff {
    private static final long MIN_DELAY_MS = 100;
    private static final int JITTER_PERCENT = 20;

    private final Env env;
    private final LongSupplier retryIntervalMs;
    private long delayMs = MIN_DELAY_MS;
    private long outageStartMs;

    /** @param retryIntervalMs the application's cap for an outage of any length; 0 if it has set none */
    ReconnectBackoff(Env env, LongSupplier retryIntervalMs) {
        this.env = env;
        this.retryIntervalMs = retryIntervalMs;
    }

    void reset() {
        delayMs = MIN_DELAY_MS;
    }

    /**
     * Returns the delay before the next dial, and doubles the one after it.
     *
     * @param retryAfterMs the least delay before jitter, as an ERROR has asked for
     * @param isMisconfigured whether dials will fail until a setting is changed, which raises the cap
     */
    long nextDelayMs(long retryAfterMs, boolean isMisconfigured) {
        long nowMs = env.clock().monotonicMs();
        if (delayMs == MIN_DELAY_MS) {
            outageStartMs = nowMs;
        }
        boolean isLongOutage = SyncThreshold.DIAL_SHORT_OUTAGE_MS.isReachedBy(nowMs - outageStartMs);
        long baseMs = Math.max(cap(delayMs, isLongOutage, isMisconfigured), retryAfterMs);
        long jitterMs = baseMs * JITTER_PERCENT / 100;
        delayMs = cap(2 * delayMs, isLongOutage, isMisconfigured);
        return baseMs - jitterMs + env.randomness().below(2 * jitterMs + 1);
    }

    private long cap(long uncappedMs, boolean isLongOutage, boolean isMisconfigured) {
        if (isMisconfigured) {
            return SyncThreshold.DIAL_MISCONFIGURED_BACKOFF_MS.cap(uncappedMs);
        }
        long intervalMs = retryIntervalMs.getAsLong();
        long cappedMs = isLongOutage ? uncappedMs : SyncThreshold.DIAL_SHORT_BACKOFF_MS.cap(uncappedMs);
        if (intervalMs != 0) {
            return Math.min(cappedMs, Math.max(intervalMs, MIN_DELAY_MS));
        }
        return isLongOutage ? SyncThreshold.DIAL_LONG_BACKOFF_MS.cap(cappedMs) : cappedMs;
    }
}
