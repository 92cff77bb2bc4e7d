package io.ibid.core.threshold;

/** Thresholds of sockets, TLS and logins. */
public enum TransportThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    TransportThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
