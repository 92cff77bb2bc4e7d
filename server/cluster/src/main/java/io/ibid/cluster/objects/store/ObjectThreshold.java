package io.ibid.cluster.objects.store;

import io.ibid.core.threshold.Threshold;

/** Thresholds of a cluster's object store, which holds checkpoints and attachments. */
public enum ObjectThreshold implements Threshold {
    /**
     * A checkpoint or an attachment is stored in parts of this size. Each is encrypted in memory, and sent with one
     * request.
     */
    OBJECT_PART_BYTES(Range.tunable(4 << 20, 16 << 10, 128 << 10)),

    /** The keys that one request lists from S3. */
    S3_LIST_KEYS(Range.tunable(1_000, 1, 5)),
    /** The pause between two writes of one key in S3. */
    S3_REWRITE_MS(Range.tunable(1_100, 0, 5)),
    /** How often the lifecycle rules of a bucket with versions are read. */
    S3_LIFECYCLE_CHECK_MS(Range.limit(300_000)),
    /** The names that one call lists from a folder. Each call scans the whole folder. */
    FOLDER_LIST_NAMES(Range.tunable(50_000, 1, 5)),

    /** The requests that a {@link ReadAhead} has in flight. */
    READ_AHEAD_REQUESTS(Range.tunable(32, 1, 3)),
    /** The bytes that a {@link ReadAhead} holds or has requested. It always allows one part. */
    READ_AHEAD_BYTES(Range.tunable(64 << 20, 1, 256 << 10)),
    /** A {@link ReadAhead} halves its window when a part took this long, well before requests time out. */
    READ_AHEAD_SLOW_MS(Range.tunable(5_000, 0, 5)),

    /** The timeout of a request to the object store, including the transfer of its body and its response. */
    OBJECT_REQUEST_MS(Range.limit(30_000)),
    /** A request is retried for this long. After the same time without any response, calls fail immediately. */
    OBJECT_RETRY_MS(Range.limit(60_000)),
    /** A call that the store throttles for this long counts as an outage. Until then its retries are silent. */
    OBJECT_THROTTLED_MS(Range.limit(10_000)),

    /**
     * A database that has not changed gets a checkpoint once this many records follow the last one. Reads add such
     * records.
     */
    UNCHANGED_LOG_RECORDS(Range.limit(1_000_000)),

    /**
     * A leader remembers this many attachments that it has deleted. A later leader deletes the objects of any further
     * ones.
     */
    RELEASED_ATTACHMENTS(Range.limit(100_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ObjectThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
