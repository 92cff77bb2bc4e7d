package io.ibid.core.memory;

/**
 * The uses of memory, each with the share of the heap that all databases of a process may take for it. Each constant
 * states what happens when its share is exhausted.
 */
public enum MemoryUse {
    /** Documents and index entries that were read. Evicts. */
    PAGE_CACHE(1, 16),

    /** The memtables and the block cache of a store of sorted files. Flushes and evicts. */
    STORE(1, 4),

    /** The ids of tombstones, sorted by a field. A lookup without them reads the keys of all tombstones. */
    TOMBSTONE_INDEX(1, 16),

    /** The ranges of ids in which scans have found only tombstones. Evicts the shorter ones. */
    TOMBSTONE_RUNS(1, 32),
    /** Prepared statements. Evicts. */
    STATEMENT_CACHE(1, 32),

    /** Completed requests. Evicts. */
    REQUEST_HISTORY(1, 64),

    /** Sorts, groups, joins and DISTINCT of running statements. Fails the statement. */
    STATEMENTS(1, 4),

    /** Results that are being collected for a caller that wants all rows at once. Fails the statement. */
    RESULTS(3, 8),

    /** Results that observers keep up to date. An observer without memory runs its query after each change instead. */
    OBSERVERS(1, 8),

    /**
     * Changes from remote peers that are not committed yet, which spill, and changes that are compared with what a
     * remote peer has staged.
     */
    SYNC_STAGING(1, 16),
    /** What links have carried of documents with many writers. Entries are sent in full. */
    SYNC_BASES(1, 16),

    /** The values of the sync messages that are being handled. Ends the session. */
    SYNC_MESSAGES(1, 4),

    /** The subscriptions of remote peers, with their arguments. Ends the session. */
    REMOTE_SUBSCRIPTIONS(1, 4),

    /** Uncommitted writes, their undo copies, and the batches of commits and of recovery. Spills. */
    WRITES(1, 8);

    private final int numerator;
    private final int denominator;

    MemoryUse(int numerator, int denominator) {
        this.numerator = numerator;
        this.denominator = denominator;
    }

    long shareOf(long heapBytes) {
        return heapBytes / denominator * numerator;
    }
}
