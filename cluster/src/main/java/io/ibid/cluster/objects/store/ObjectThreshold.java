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
    /** A request to the object store fails after this time, with its body and its response. */
    OBJECT_REQUEST_MS(Range.limit(30_000)),
    /** A request is retried for this time. After as long without any response, calls fail at once. */
    OBJECT_RETRY_MS(Range.limit(60_000)),

    /**
     * A database that has not changed gets a checkpoint once this many records, such as those of reads, follow the last
     * one.
     */
    UNCHANGED_LOG_RECORDS(Range.limit(1_000_000)),

    /**
     * A leader remembers this many attachments that it has deleted. A later leader collects the objects of any others.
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
