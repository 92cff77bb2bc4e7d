package io.ibid.core.threshold;

/** Thresholds of the HTTP server. */
public enum ServerThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ServerThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
