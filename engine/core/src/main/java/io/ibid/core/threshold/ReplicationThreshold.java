package io.ibid.core.threshold;

/** Thresholds of the log through which the servers of a cluster replicate a database. */
public enum ReplicationThreshold implements Threshold {
    /**
     * The payload of one record. Batches of this size are sent without waiting for an fsync. Kafka accepts 1 MB by
     * default.
     */
    LOG_FRAGMENT_BYTES(Range.tunable(512 << 10, 100, 2_000)),
    /** The size of the batches that the log has not confirmed, at which a leader's next write waits. */
    LOG_UNCONFIRMED_BYTES(Range.tunable(16 << 20, 500, 20_000)),
    /**
     * Largest change that a leader writes as one batch, because it holds several copies of it. A larger one is written
     * in parts.
     */
    LOG_BATCH_BYTES(Range.limit(16 << 20)),
    /** Time after which a batch is sent although no caller waits for it. */
    LOG_LINGER_MS(Range.tunable(100, 1, 20)),
    /** Time without progress after which lost records are sent again. It doubles with each attempt. */
    LOG_RESEND_MS(Range.tunable(500, 100, 400)),
    /** Time without a record after which a replica checks that the log is still reachable. */
    LOG_IDLE_MS(Range.tunable(2_000, 100, 1_000)),
    /** Time without progress after which a leader rejects new writes. */
    LOG_STALL_MS(Range.limit(3_000)),
    /** Time without progress after which a leader gives up its term, and any replica reconnects. */
    LOG_TIMEOUT_MS(Range.limit(10_000)),
    /** Lag above which a replica does not claim yet, so that the old leader serves until the new one is ready. */
    LOG_CLAIM_LAG_RECORDS(Range.tunable(200, 0, 5));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ReplicationThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
