package io.ibid.core.env;

import java.util.function.LongUnaryOperator;

/** Exponential backoff: a delay that doubles with each use, up to a cap. The caller adds any jitter. Not thread-safe. */
public final class Backoff {
    private final long firstMs;
    private final LongUnaryOperator cap;
    private long nextMs;

    public Backoff(long firstMs, long maxMs) {
        this(firstMs, delayMs -> Math.min(delayMs, maxMs));
    }

    /** @param cap limits a delay, for a maximum that is a threshold or that changes */
    public Backoff(long firstMs, LongUnaryOperator cap) {
        this.firstMs = firstMs;
        this.cap = cap;
        this.nextMs = firstMs;
    }

    /** Returns the present delay. */
    public long delayMs() {
        return cap.applyAsLong(nextMs);
    }

    /** Returns the present delay, and doubles the next one. */
    public long nextDelayMs() {
        long delayMs = delayMs();
        nextMs = Math.max(firstMs, cap.applyAsLong(2 * delayMs));
        return delayMs;
    }

    /** Doubles the delay. */
    public void increase() {
        nextDelayMs();
    }

    /** Starts over with the first delay. */
    public void reset() {
        nextMs = firstMs;
    }
}
