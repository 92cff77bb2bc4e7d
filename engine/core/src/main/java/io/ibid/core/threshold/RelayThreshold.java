package io.ibid.core.threshold;

/** Thresholds of the signatures with which devices pass on documents that they may not write. */
public enum RelayThreshold implements Threshold {
    /** Versions that share one signature; at most 256. */
    SIGNED_BATCH_VERSIONS(Range.limit(64)),
    /**
     * Signed versions that a server remembers; beyond it the least recently sent one is signed again when it is needed.
     */
    CACHED_SIGNED_VERSIONS(Range.limit(131_072)),
    /** Verified batches that a receiver remembers; at this number it discards them all. */
    CACHED_VERIFIED_BATCHES(Range.limit(32_768)),
    /** Invalid signatures in one unit, after which its other signatures are rejected without a check. */
    UNIT_INVALID_SIGNATURES(Range.limit(16)),
    /** Withheld documents that a session remembers for the diagnosis; beyond it the oldest is dropped. */
    REMEMBERED_WITHHELD_DOCUMENTS(Range.limit(32));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    RelayThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
