package io.ibid.core.env;

/**
 * The core's source of time. Durations and timeouts use {@link #monotonicMs}. The hybrid clock and stored timestamps
 * use {@link #wallMs}.
 */
public interface Clock {

    /** Returns the milliseconds since 1970 by the device's clock, which may jump. */
    long wallMs();

    /** Returns the milliseconds since some fixed moment. Never goes back. */
    long monotonicMs();

    /** Returns the nanoseconds since some fixed moment, at the clock's resolution. Used for measurements. */
    default long nanoTime() {
        return monotonicMs() * 1_000_000;
    }
}
