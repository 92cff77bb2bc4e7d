package io.ibid.core.threshold;

/** Thresholds of sockets, TLS and logins. */
public enum TransportThreshold implements Threshold {
    ;

    private final Range range;

    TransportThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
