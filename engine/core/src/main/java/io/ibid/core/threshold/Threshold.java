package io.ibid.core.threshold;

/**
 * A size, count or time at which another code path takes over, or at which something is rejected. Thread-safe.
 *
 * <p>Read a threshold at the moment of the decision, and do not keep its value in a static field: tests change it.
 */
public interface Threshold {
    /**
     * The value of a threshold in production, and the range from which tests draw a tiny one. A threshold whose tiny
     * range is just its production value is never drawn.
     */
    record Range(long production, long tinyMin, long tinyMax) {
        public Range {
            if (tinyMin > tinyMax || tinyMax > production) {
                throw new IllegalArgumentException(
                        "the tiny range " + tinyMin + ".." + tinyMax + " does not lie below " + production);
            }
        }

        /**
         * Returns the range of a threshold that changes how the work is done, but no result: any workload must pass
         * with a tiny value.
         */
        public static Range tunable(long production, long tinyMin, long tinyMax) {
            return new Range(production, tinyMin, tinyMax);
        }

        /**
         * Returns the range of a threshold that users or other peers can observe, such as a size limit. Only a test
         * that expects the effect changes it.
         */
        public static Range limit(long production) {
            return new Range(production, production, production);
        }
    }

    String name();

    Range range();

    /**
     * Returns the value in force. The call records no coverage, so use it for messages, capacities and timers, and not
     * to compare.
     */
    default long value() {
        Tuning tuning = Tuning.current();
        return tuning == null ? range().production() : tuning.valueOf(this);
    }

    default int intValue() {
        return Math.toIntExact(value());
    }

    /** Returns whether {@code amount > value()}. */
    default boolean isExceededBy(long amount) {
        return observe(amount > value());
    }

    /** Returns whether {@code amount >= value()}. */
    default boolean isReachedBy(long amount) {
        return observe(amount >= value());
    }

    /** Returns the smaller one of {@code amount} and the value. */
    default long cap(long amount) {
        return isExceededBy(amount) ? value() : amount;
    }

    default int cap(int amount) {
        return (int) cap((long) amount);
    }

    /** Returns the value, for a timer that is being set. The timer's task calls {@link #expired}. */
    default long startTimer() {
        observe(false);
        return value();
    }

    /** Reports that a timer from {@link #startTimer} has run out. */
    default void expired() {
        observe(true);
    }

    /** Reports the outcome of a comparison that was made elsewhere, such as in a library, and returns it. */
    default boolean observe(boolean isBeyond) {
        Tuning tuning = Tuning.current();
        if (tuning != null) {
            tuning.coverage().add(this, isBeyond);
        }
        return isBeyond;
    }
}
