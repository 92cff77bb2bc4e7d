package io.ibid.core.threshold;

/** Thresholds of values, statements, index scans, caches and observers. */
public enum QueryThreshold implements Threshold {
    /** A page of the page cache is read with at most this many entries. */
    PAGE_ENTRIES(Range.tunable(64, 1, 8)),

    /** A page ends with the entry that brings it to this size. */
    PAGE_BYTES(Range.tunable(32 << 10, 64, 4_096)),

    /** A write that leaves a page with more entries drops the page from the cache. */
    OVERGROWN_PAGE_ENTRIES(Range.tunable(128, 1, 16)),

    /** A write that leaves a page of several entries larger than this drops the page from the cache. */
    OVERGROWN_PAGE_BYTES(Range.tunable(128 << 10, 512, 8_192)),

    /** The page cache evicts beyond this many pages, because each write copies the references to all of them. */
    PAGE_CACHE_PAGES(Range.tunable(8_192, 1, 16)),

    /** A page that was read from a snapshot more than this many written keys ago is not cached. */
    PAGE_CACHE_WRITTEN_KEYS(Range.tunable(1_024, 1, 16)),

    /** A snapshot keeps the records of this many recently written documents. */
    RECENT_RECORDS(Range.tunable(16, 1, 3)),

    /** A larger record is not kept among the recent ones. */
    RECENT_RECORD_BYTES(Range.tunable(16 << 10, 16, 256)),

    /** A batch with more operations empties the recent records instead of updating them. */
    RECENT_BATCH_OPERATIONS(Range.tunable(128, 2, 12)),

    /** The page cache of a database evicts beyond this size, however large the heap is. */
    PAGE_CACHE_BYTES(Range.tunable(128 << 20, 2_000, 200_000)),

    /** Documents that an index cannot put in order are sorted in one scan while their keys take no more than this. */
    INDEX_SORT_BYTES(Range.tunable(128 << 20, 1, 2_000)),

    /** Such a sort keeps this much of each key; it reads documents again to order keys that agree so far. */
    INDEX_SORT_KEY_BYTES(Range.tunable(128, 1, 8)),

    /** Beyond this size a sort or DISTINCT keeps ids instead of documents, even if the statement has memory to spare. */
    SORT_DOCUMENT_BYTES(Range.tunable(64 << 20, 0, 2_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    QueryThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
