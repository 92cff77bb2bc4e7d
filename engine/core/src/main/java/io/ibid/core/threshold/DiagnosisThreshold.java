package io.ibid.core.threshold;

/** Thresholds of the diagnosis of sync. */
public enum DiagnosisThreshold implements Threshold {
    /** Time for which a rejected incoming connection is reported. It is longer than the remote peer's backoff. */
    REJECTION_REPORTED_MS(Range.limit(60_000)),
    /** Rejected incoming connections that are remembered; the oldest is dropped. */
    REJECTIONS(Range.limit(256)),
    /** Length at which a finding cuts a string that a remote peer may have chosen. */
    QUOTED_CHARS(Range.limit(300)),
    /** Findings that are listed for one cause. */
    FINDINGS_PER_CAUSE(Range.limit(10)),
    /** Time after the start of sync for which it is normal to have discovered no peer. */
    FIRST_SEARCH_MS(Range.limit(5_000)),
    /**
     * Time for which {@code doctor} waits for connections that are still being made. It is longer than the connect
     * timeout.
     */
    DOCTOR_PATIENCE_MS(Range.limit(15_000)),
    /** Time after which {@code doctor} gives up on a peer that does not respond. */
    DOCTOR_TIMEOUT_MS(Range.limit(45_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    DiagnosisThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
