package io.ibid.core.threshold;

/** Thresholds of the SDK's threads, stages and logs. */
public enum SdkThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    SdkThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
