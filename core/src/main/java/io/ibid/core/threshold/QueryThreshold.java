package io.ibid.core.threshold;

/** Thresholds of values, statements, index scans, caches and observers. */
public enum QueryThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    QueryThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
