package io.ibid.core.threshold;

/** Thresholds of the channels beside sync: attachments, presence and remote queries. */
public enum ChannelThreshold implements Threshold {
    ;

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ChannelThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
