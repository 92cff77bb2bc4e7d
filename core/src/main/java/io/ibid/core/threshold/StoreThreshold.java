package io.ibid.core.threshold;

/** Thresholds of documents, transactions and commits. */
public enum StoreThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    StoreThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
