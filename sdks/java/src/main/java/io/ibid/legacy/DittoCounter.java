package io.ibid.legacy;

import org.jspecify.annotations.Nullable;

/**
 * A number that several peers can increment concurrently, without losing an increment. As the value of a field in an
 * upsert, a new counter makes that field a counter that starts at 0, and leaves an existing counter unchanged. DQL
 * calls this type PN_COUNTER.
 */
public sealed class DittoCounter permits DittoMutableCounter {
    private final double value;

    /** Creates a counter with the value 0. */
    public DittoCounter() {
        this(0);
    }

    DittoCounter(double value) {
        this.value = value;
    }

    /** Returns the sum of the increments that this peer knows of. */
    public double getValue() {
        return value;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoCounter that && getValue() == that.getValue();
    }

    @Override
    public int hashCode() {
        return Double.hashCode(getValue());
    }

    @Override
    public String toString() {
        return "DittoCounter(" + getValue() + ")";
    }
}
