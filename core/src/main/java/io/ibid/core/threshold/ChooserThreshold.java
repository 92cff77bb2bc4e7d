package io.ibid.core.threshold;

/** Thresholds of the connection rule, which chooses the discovered peers to connect to. */
public enum ChooserThreshold implements Threshold {
    /** Topics in a peer's summary of its subscriptions. */
    SUMMARY_TOPICS(Range.limit(64));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ChooserThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
