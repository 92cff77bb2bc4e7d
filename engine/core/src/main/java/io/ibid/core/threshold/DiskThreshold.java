package io.ibid.core.threshold;

/** Thresholds of the journal, both storage engines, the folder and its check. */
public enum DiskThreshold implements Threshold {
    // ---- the journal, RocksDB and the folder

    /** Appended entries beyond this size are written to the journal without waiting for the next fsync. */
    JOURNAL_BUFFER_BYTES(Range.tunable(1 << 20, 256, 16 << 10)),

    /** The journal moves on to another file at this size, or at half a memtable if that is less. */
    JOURNAL_FILE_BYTES(Range.tunable(32 << 20, 16 << 10, 128 << 10)),

    /**
     * A journal file that one large commit has stretched beyond this multiple of its size is deleted instead of reused.
     */
    JOURNAL_OVERSIZE_FACTOR(Range.tunable(2, 1, 2)),

    /** With this many journal files a write waits for a memtable flush, which bounds the replay after a crash. */
    JOURNAL_FILES(Range.tunable(8, 1, 3)),

    /** A journal file is preallocated in growing steps of at most this size. */
    JOURNAL_PREALLOCATION_BYTES(Range.tunable(1 << 20, 4 << 10, 16 << 10)),

    /** A memtable is flushed at this size, or at that of the profile if that is less. */
    MEMTABLE_BYTES(Range.tunable(64 << 20, 128 << 10, 512 << 10)),

    /**
     * A memtable with this many removals is flushed, because a scan steps over each of them and an SST file drops most.
     */
    MEMTABLE_REMOVALS(Range.tunable(65_536, 20, 500)),

    /** The removals in the memtable are counted whenever this much was written. */
    MEMTABLE_REMOVAL_CHECK_BYTES(Range.tunable(256 << 10, 1, 16 << 10)),

    /** A compaction starts another SST file at this size, or at that of the profile if that is less. */
    SST_FILE_BYTES(Range.tunable(64 << 20, 32 << 10, 256 << 10)),

    /** A smaller change is never a bulk write, unless it exceeds the memory of a batch. */
    BULK_WRITE_BYTES(Range.tunable(256 << 10, 4 << 10, 32 << 10)),

    /** A bulk write sorts its unordered keys into a file once they take this much memory, and later at larger sizes. */
    BULK_SORT_BYTES(Range.tunable(4 << 20, 4 << 10, 32 << 10)),

    /** With this many unmerged files, merges are no longer deferred. */
    DEFERRED_MERGE_FILES(Range.tunable(64, 2, 8)),

    /** The search for dead data starts this long after a write, or after the store was opened. */
    RECLAIM_DELAY_MS(Range.tunable(10_000, 20, 200)),

    /** The search for dead data is postponed when more than this was written during its delay. */
    RECLAIM_BUSY_BYTES(Range.tunable(2 << 20, 16 << 10, 256 << 10)),

    /** Less dead data than this, in the journal or in the SST files, is left alone. */
    RECLAIM_MIN_BYTES(Range.tunable(4 << 20, 32 << 10, 128 << 10)),

    /** The search for dead data reads this much live data of each slice of the key space. */
    RECLAIM_SAMPLE_BYTES(Range.tunable(128 << 10, 4 << 10, 16 << 10)),

    /** A slice of the key space is compacted when this share of it is dead. */
    RECLAIM_DEAD_PERCENT(Range.tunable(33, 10, 33)),

    /** Closing a store waits this long for dead data to be reclaimed, and leaves the rest to the next process. */
    RECLAIM_AT_CLOSE_MS(Range.tunable(1_000, 0, 20)),

    /** A backup takes a new cursor after reading this much. */
    BACKUP_SCAN_BYTES(Range.tunable(16 << 20, 1, 4 << 10)),
    /** A salvage or a restore writes batches of about this size. */
    SALVAGE_BATCH_BYTES(Range.tunable(1 << 20, 1, 4 << 10)),

    /** A check stops after this many findings, and a salvage prints no more lines; its report file has them all. */
    CHECK_FINDINGS(Range.limit(1_000)),

    /**
     * A device reads every block of a store up to this size when it opens it. A larger one is salvaged when it meets
     * the damage.
     */
    VERIFIED_STORE_BYTES(Range.tunable(2 << 20, 0, 16 << 10)),
    /** The most that the copies of a store's damaged files take together. */
    KEPT_DAMAGE_BYTES(Range.limit(64 << 20)),
    /** How long a device keeps these copies. */
    KEPT_DAMAGE_MS(Range.limit(30 * 24 * 3_600_000L)),

    /** The most that the keys and values of the local state may take together. */
    LOCAL_STATE_BYTES(Range.limit(64 << 20)),
    /** A failed write is blamed on a full disk when less than this is free. */
    DISK_FULL_BYTES(Range.limit(1 << 20)),

    // ---- the store of sorted files, which also follows the thresholds above for the journal, memtables and dead data

    /** A data block ends before the entry that would take it beyond this size. */
    TABLE_BLOCK_BYTES(Range.tunable(4 << 10, 64, 1 << 10)),

    /** This many data blocks share an index block and a Bloom filter. */
    TABLE_PARTITION_BLOCKS(Range.tunable(64, 1, 8)),

    /** This many tables keep their file open. Further ones, as of a large bulk write, open it for each read. */
    OPEN_TABLES(Range.tunable(256, 2, 16)),

    /** The block cache evicts beyond its part of the memory budget. Only tests set a size below that. */
    BLOCK_CACHE_BYTES(Range.tunable(1L << 40, 1 << 10, 64 << 10)),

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

    DiskThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
