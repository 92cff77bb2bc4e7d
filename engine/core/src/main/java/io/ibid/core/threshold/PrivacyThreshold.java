package io.ibid.core.threshold;

/** Thresholds of what a peer remembers from one TLS handshake for the next. */
public enum PrivacyThreshold implements Threshold {
    /**
     * Peers of releases up to 0.2.0 that have proved the shared key and have yet to dial again; beyond it the oldest
     * must prove it anew.
     */
    EXPECTED_DIALLERS(Range.limit(16_384)),
    /** Time for such a peer to dial again. It exceeds the longest backoff of those releases. */
    EXPECTED_DIALLER_MS(Range.limit(600_000)),
    /** TLS sessions of radio links that are kept for resumption, as the dialler and as the listener. */
    RESUMABLE_SESSIONS(Range.limit(256));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    PrivacyThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
