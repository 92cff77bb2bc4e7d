package io.ibid.core.threshold;

/** Thresholds of a running server's configuration, audit log and shutdown. */
public enum OperationsThreshold implements Threshold {
    /** Size of a configuration file, and of a file that holds a secret. */
    CONFIG_FILE_BYTES(Range.limit(1 << 20));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    OperationsThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
