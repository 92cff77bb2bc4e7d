package io.ibid.core.threshold;

/**
 * Thresholds of the store of sorted files. It also follows those of {@link DiskThreshold} for the journal, memtables
 * and dead data.
 */
public enum TableThreshold implements Threshold {
    /** A data block ends before the entry that would take it beyond this size. */
    TABLE_BLOCK_BYTES(Range.tunable(4 << 10, 64, 1 << 10)),

    /** This many data blocks share an index block and a Bloom filter. */
    TABLE_PARTITION_BLOCKS(Range.tunable(64, 1, 8)),

    /** This many tables keep their file open. Further ones, as of a large bulk write, open it for each read. */
    OPEN_TABLES(Range.tunable(256, 2, 16)),

    /** The block cache evicts beyond this size, or beyond its part of the memory budget if that is less. */
    BLOCK_CACHE_BYTES(Range.tunable(64 << 20, 1 << 10, 64 << 10)),

    /** Fewer runs than this are merged only to reclaim or erase data. */
    MERGE_RUNS_MIN(Range.tunable(4, 2, 4)),

    /** One merge reads at most this many runs. */
    MERGE_RUNS_MAX(Range.tunable(64, 4, 8)),

    /** All runs are merged when this share of their bytes is dead. */
    MERGE_DEAD_PERCENT(Range.tunable(20, 10, 20)),

    /** A merge yields its thread after reading this much. */
    MERGE_STEP_BYTES(Range.tunable(1 << 20, 1 << 10, 16 << 10)),

    /** With more unmerged runs than this, a writer merges before it adds another. */
    MERGE_BACKLOG_RUNS(Range.tunable(24, 4, 12)),

    /**
     * Closing a store spends at most this many merge steps on reclaiming and erasing, and leaves the rest to the next
     * process.
     */
    MERGE_STEPS_AT_CLOSE(Range.tunable(256, 2, 64));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    TableThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
