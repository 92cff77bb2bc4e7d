package io.ibid.core.threshold;

/** Thresholds of change feeds: their outboxes and their delivery. */
public enum FeedThreshold implements Threshold {
    /** Feeds of one database. */
    FEEDS(Range.limit(64)),
    /** Size of a feed's stored definition, with its condition and its sink. */
    FEED_DEFINITION_BYTES(Range.limit(256 << 10)),

    /** Events that are read from an outbox at once. */
    FEED_BATCH_EVENTS(Range.tunable(2_000, 1, 5)),
    /** Size of the events that are read at once, and that a backfill keeps waiting. */
    FEED_BATCH_BYTES(Range.tunable(1 << 20, 1, 1_000)),
    /** Documents that one step of a backfill examines while it holds the write lock. */
    FEED_BACKFILL_DOCUMENTS(Range.tunable(500, 1, 3)),
    /** Delivered or dropped events that one step removes. */
    FEED_SWEEP_EVENTS(Range.tunable(5_000, 1, 5)),

    /** Time for which delivered events share one write of the feed's position. */
    FEED_ACKNOWLEDGE_MS(Range.limit(100)),
    /** Longest backoff after a failed delivery. */
    FEED_BACKOFF_MS(Range.limit(5_000)),
    /** Time in which a webhook must respond to an event. */
    FEED_WEBHOOK_TIMEOUT_MS(Range.limit(30_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    FeedThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
