package io.ibid.core.threshold;

/**
 * Thresholds of the connection rule, which chooses the discovered peers to connect to, and of its knowledge of paths.
 */
public enum ChooserThreshold implements Threshold {
    /** Topics in a peer's summary of its subscriptions. */
    SUMMARY_TOPICS(Range.limit(64)),
    /** Terms in the summary of a login's read rules, and in that of its write rules. */
    SUMMARY_RULE_TERMS(Range.limit(128)),
    /** Different summaries of rights in one presence record: its owner's, and those of the owner's neighbors. */
    RECORD_RIGHTS(Range.limit(8)),
    /** The time for which a lost link is expected back, and for which a new peer may still be choosing its links. */
    RECONNECT_MS(Range.limit(10_000)),
    /** Losses of links that are remembered for that time. */
    REMEMBERED_LOSSES(Range.limit(1_024)),
    /** Candidates that one source of discovery may report. The rest are ignored. */
    SOURCE_CANDIDATES(Range.limit(1_024)),
    /** The time that an unanswered dial holds back the next address or candidate. */
    DIAL_STAGGER_MS(Range.limit(300)),
    /** The longest backoff during a short outage. */
    SHORT_BACKOFF_MS(Range.limit(5_000)),
    /** Consecutive failures that still count as a short outage. */
    SHORT_OUTAGE_FAILURES(Range.limit(12)),
    /** The time for which a link must last to reset the backoff. */
    STABLE_LINK_MS(Range.limit(30_000)),
    /** The time for which a peer that had no capacity or no use for a link is dialed only if the link is needed. */
    DECLINED_MS(Range.limit(600_000)),
    /** The longest path that makes a link redundant. */
    DETOUR_HOPS(Range.limit(8));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ChooserThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
