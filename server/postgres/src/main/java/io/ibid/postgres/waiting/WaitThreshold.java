package io.ibid.postgres.waiting;

import io.ibid.core.sync.reconcile.Range;
import io.ibid.core.threshold.Threshold;

/** Thresholds of the writes that wait. */
public enum WaitThreshold implements Threshold {
    /** Waiting writes of one connector. A further one is rejected. */
    CONNECTOR_WAITING_WRITES(Range.limit(200_000)),

    /** Their size. */
    CONNECTOR_WAITING_BYTES(Range.limit(256 << 20));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    WaitThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
