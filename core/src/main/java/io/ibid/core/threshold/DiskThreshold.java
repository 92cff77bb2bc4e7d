package io.ibid.core.threshold;

/** Thresholds of the journal, RocksDB, the folder and its check. */
public enum DiskThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    DiskThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
