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

    /** A page is not cached if more than this many keys were written since the snapshot from which it was read. */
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
    INDEX_SORT_BYTES(Range.tunable(128 << 20, 1, 600)),

    /** Such a sort keeps this much of each key; it reads documents again to order keys that agree so far. */
    INDEX_SORT_KEY_BYTES(Range.tunable(128, 1, 8)),

    /**
     * Beyond this size a sort or DISTINCT keeps ids instead of documents, even if the statement has memory to spare.
     */
    SORT_DOCUMENT_BYTES(Range.tunable(64 << 20, 0, 2_000)),

    /** A statement with longer source text is not cached. */
    CACHED_STATEMENT_CHARS(Range.limit(16 << 10)),

    /** A request shows this many characters of its statement, and no plan if the statement is longer. */
    REQUEST_TEXT_CHARS(Range.limit(4_096)),

    /** A plan retains its arguments. If they are larger than this, it is shown only while the request runs. */
    KEPT_PLAN_ARGUMENT_BYTES(Range.limit(4_096)),

    /** An observer whose result is larger does not keep it, and runs its query after each change instead. */
    OBSERVER_RESULT_BYTES(Range.tunable(64 << 20, 300, 8_000)),

    /** An observer with a smaller LIMIT still keeps this many spare rows after the end of its result. */
    OBSERVER_SPARE_ROWS(Range.tunable(64, 0, 7)),

    /** This many observers of a database load their results at once; the others wait. */
    OBSERVER_CONCURRENT_LOADS(Range.tunable(2, 1, 1)),

    /** With more changes during a load, an observer loads again instead of applying them. */
    OBSERVER_MISSED_CHANGES(Range.tunable(4_096, 1, 20)),

    /** After this many outdated loads in a row, an observer stops keeping its result. */
    OBSERVER_FAILED_LOADS(Range.tunable(3, 1, 2)),

    /** An observer that has stopped keeping its result tries to load it again after this many runs of its query. */
    OBSERVER_RUNS_BEFORE_LOAD(Range.tunable(32, 2, 4)),

    /** A kept result is updated at once when it has more than this many changes that no listener has read. */
    OBSERVER_DEFERRED_CHANGES(Range.tunable(64, 0, 4)),

    /** A kept result is also updated at once when those changes are larger than this. */
    OBSERVER_DEFERRED_BYTES(Range.tunable(1 << 20, 0, 2_000)),

    /** Observers examine this many documents of a commit on the loop, and the rest off it. */
    EXAMINED_INLINE_DOCUMENTS(Range.tunable(32, 1, 6)),

    /** Observers read this many documents of a large commit at a time. */
    EXAMINED_SLICE_DOCUMENTS(Range.tunable(256, 1, 8)),

    /** A slice of a large commit ends with the document that brings it to this size. */
    EXAMINED_SLICE_BYTES(Range.tunable(2 << 20, 1, 2_000)),

    /** After this many tests of documents against observers, the examination yields the loop to other work. */
    EXAMINED_TURN_TESTS(Range.tunable(2_048, 1, 16)),

    /**
     * Observers run their queries again when a commit exceeds by this many documents the size at which running them
     * becomes cheaper.
     */
    EXAMINED_EXCESS_DOCUMENTS(Range.tunable(1_024, 0, 8)),

    /** When more commits wait to be examined, each with its snapshots, observers run their queries again instead. */
    EXAMINED_WAITING_COMMITS(Range.tunable(256, 1, 6)),

    /** An observer waits this long for memory that other work holds, and then reports that its query failed. */
    OBSERVER_MEMORY_WAIT_MS(Range.limit(30_000)),

    /** A condition with more alternatives is tested against every changed document instead of being indexed. */
    CONDITION_CRITERIA(Range.tunable(1_024, 1, 3)),

    /**
     * The planner tries a union of index scans for this many OR conditions; a join that only a later one serves is
     * rejected.
     */
    PLANNED_UNIONS(Range.limit(16)),

    /** More spans of an index are sorted rather than merged, because a merge holds them all open. */
    MERGED_INDEX_SPANS(Range.tunable(32, 1, 2)),

    /** The planner estimates this many spans of a scan, and extrapolates to the others. */
    ESTIMATED_INDEX_SPANS(Range.tunable(8, 1, 2)),

    /** An estimate counts this many entries of a span, and uses the size on disk beyond them. */
    COUNTED_INDEX_ENTRIES(Range.tunable(16, 1, 3)),

    /** A scan remembers a run of this many tombstones, so that later scans seek past it. */
    TOMBSTONE_RUN_RECORDS(Range.tunable(16, 1, 2)),
    /** Beyond this many runs of tombstones in a collection, the shorter ones are dropped. */
    TOMBSTONE_RUNS(Range.tunable(32_768, 2, 8)),
    /** After more changes of a collection, scans find its runs of tombstones again instead of updating them. */
    TOMBSTONE_RUN_CHANGES(Range.tunable(65_536, 1, 16)),
    /** One step of the census of a declared collection reads this many documents. */
    CENSUS_STEP_DOCUMENTS(Range.tunable(256, 1, 8)),

    /** A census lists this many documents that deviate in one field. Beyond them, any document may deviate there. */
    CENSUS_LISTED_DOCUMENTS(Range.tunable(4096, 1, 8)),

    /** With more deviating documents, a narrow span finds its strays among its entries instead of reading them all. */
    STRAY_LOOKUP_DOCUMENTS(Range.tunable(16, 1, 3)),

    /** A longer IN list is sorted and searched by bisection. */
    LINEAR_IN_LIST_ELEMENTS(Range.tunable(8, 0, 2)),

    /** A longer string is searched for with Knuth-Morris-Pratt, whose time is linear at worst. */
    PLAIN_SEARCH_CHARS(Range.tunable(32, 1, 2)),

    /** The ids that a statement has written are packed in blocks of this many. */
    PACKED_WRITTEN_IDS(Range.tunable(256, 1, 4)),

    /** A result lists this many warnings, and counts the others. */
    STATEMENT_WARNINGS(Range.limit(10)),

    /** A longer statement is rejected. */
    STATEMENT_BYTES(Range.limit(1 << 20)),

    /** A longer name in a statement is rejected. */
    NAME_BYTES(Range.limit(1_024)),

    /** A function that would return a longer string fails. */
    FUNCTION_RESULT_BYTES(Range.limit(1 << 20)),

    /** A date_range or an array_range with more elements fails. */
    DATE_RANGE_ELEMENTS(Range.limit(10_000)),

    /** A SELECT with more joins is rejected whatever {@code #max_joins} says: planning takes quadratic time. */
    JOINS(Range.limit(100)),

    /** A longer LIKE pattern is invalid: over long strings it would take seconds. */
    LIKE_PATTERN_CHARS(Range.limit(4_096)),

    /**
     * A regular expression with more instructions is invalid: matching takes up to this many steps for each character.
     */
    REGEX_INSTRUCTIONS(Range.limit(1_000)),

    /** A legacy query that is nested deeper, or has a path with more steps, is rejected. */
    LEGACY_QUERY_LEVELS(Range.limit(100)),

    /** A subscription's or observer's condition fails for a document that takes more loop steps. */
    FILTER_STEPS(Range.limit(1_000_000)),

    /** Such a condition also fails for a document that takes more memory. */
    FILTER_MEMORY_BYTES(Range.limit(16 << 20)),

    /** A statement that is nested deeper is rejected. */
    STATEMENT_NESTING_LEVELS(Range.limit(256)),

    /** A value that is nested deeper is neither read nor written. A document counts as one level. */
    VALUE_NESTING_LEVELS(Range.limit(256)),

    /** A document id that is longer in canonical CBOR is rejected. */
    DOCUMENT_ID_BYTES(Range.limit(4_096)),

    /**
     * ADVISE evaluates indexes by this many documents, or fewer if they would take more than a quarter of the
     * statement's memory.
     */
    ADVISE_SAMPLE_DOCUMENTS(Range.limit(1_000)),

    /** A larger array or object in an expression must fit into the statement's memory. */
    UNCOUNTED_LITERAL_BYTES(Range.tunable(1 << 20, 0, 200)),

    /** A statement whose arguments are larger in CBOR is rejected. */
    ARGUMENT_BYTES(Range.limit(16 << 20));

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
