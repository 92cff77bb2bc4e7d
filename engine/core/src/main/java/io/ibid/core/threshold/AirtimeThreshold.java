package io.ibid.core.threshold;

/** Thresholds that save the airtime of Bluetooth links, which all links of a device share. */
public enum AirtimeThreshold implements Threshold {
    /** The size at which a presence frame accepts no further record. A link sends two such frames a second. */
    PRESENCE_BURST_BYTES(Range.limit(1_000)),
    /** The longest time for which a large mesh delays a peer's next presence record. */
    PRESENCE_INTERVAL_MS(Range.limit(30_000)),
    /**
     * The time for which the presence record of a neighbor that has left is kept, so that it need not be sent on its
     * return.
     */
    NEIGHBOR_RECORD_MS(Range.limit(600_000)),
    /** The estimated size above which a backfill waits for another sender's backfill of the same query. */
    PARALLEL_BACKFILL_BYTES(Range.tunable(32 << 10, 1, 2_000)),
    /** The time without progress after which a backfill holds back no other. */
    STALLED_BACKFILL_MS(Range.limit(5_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    AirtimeThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
