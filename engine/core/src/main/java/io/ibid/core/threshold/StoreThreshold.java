package io.ibid.core.threshold;

import io.ibid.core.sync.reconcile.Range;

/** Thresholds of documents, transactions, commits, change feeds and the replicated log. */
public enum StoreThreshold implements Threshold {
    // ---- documents

    /** The most keys in the path of a field. */
    FIELD_PATH_KEYS(Range.limit(64)),
    /** The most elements to which a write may grow a list. */
    LIST_ELEMENTS(Range.limit(10_000)),
    /** A write renumbers a list if a position would have more numbers. */
    LIST_POSITION_NUMBERS(Range.limit(64)),
    /** A save keeps this many of the values in a field that it has not read, counted from the newest. */
    UNREAD_SIBLINGS(Range.limit(16)),
    /** The most actors in the version vector of a document; a deletion may exceed it. */
    DOCUMENT_ACTORS(Range.limit(65_536)),
    /** From this many actors on, a change of the document causes a warning. */
    WARNED_DOCUMENT_ACTORS(Range.limit(4_096)),
    /** The most events that have cells in one document. */
    DOCUMENT_DOTS(Range.limit(65_536)),
    /** The size of the fields that a tombstone keeps for routing, as canonical CBOR. */
    TOMBSTONE_HINT_BYTES(Range.limit(64)),
    /** UNSET of a map with more fields leaves no marker per field, and is remembered like a DELETE. */
    UNSET_MARKED_FIELDS(Range.tunable(16, 0, 3)),
    /** A document purges the markers of removed fields beyond this many. */
    KEPT_FIELD_REMOVALS(Range.tunable(16, 0, 3)),
    /** A document purges the markers of fields that were removed longer ago. */
    KEPT_FIELD_REMOVAL_MS(Range.tunable(24 * 3_600_000L, 10, 5_000)),
    /** With more stubs of evicted documents, the store starts a new actor epoch, which drops them. */
    EVICTION_STUBS(Range.tunable(10_000, 1, 20)),
    /** A stub of an older write also starts a new epoch, so that a quiet store does not collect stubs for years. */
    EVICTION_STUB_MS(Range.limit(90 * 24 * 3_600_000L)),
    /** From this many actors on, the store avoids becoming another author of a document. */
    CROWDED_DOCUMENT_ACTORS(Range.limit(32)),
    /**
     * An opening adds no actor to a document once the author's actors there, multiplied by all of its actors, reach
     * this. So a sole writer adds 128 actors and each of ten adds 41, and a version vector grows only with the square
     * root of its writers.
     */
    OWN_ACTORS_TIMES_ALL(Range.limit(128 * 128)),
    /**
     * A server whose wall clock gains more than this on its monotonic clock may have resumed from a snapshot, and takes
     * new actors.
     */
    SUSPENSION_MS(Range.limit(2_000)),
    /** With more actors in memory, each write moves half as many into the archive on disk. */
    RESIDENT_ACTORS(Range.tunable(4_096, 2, 8)),
    /** The largest evicted document from whose hidden copy the next write continues. */
    CONTINUED_COPY_BYTES(Range.limit(1 << 20)),

    // ---- transactions

    /** A transaction spills its writes to disk above this size, or earlier if memory is short. */
    PENDING_WRITE_BYTES(Range.tunable(256 << 20, 500, 20_000)),
    /**
     * A transaction or a batch keeps this much without reserving it in the memory budget, so that small writes always
     * succeed.
     */
    UNRESERVED_WRITE_BYTES(Range.tunable(64 << 10, 100, 4_000)),
    /** A larger encoding buffer is dropped after use instead of being kept for the next document. */
    REUSED_RECORD_BUFFER_BYTES(Range.tunable(256 << 10, 100, 4_000)),
    /** The size of one batch written to the spill table. */
    SPILL_BATCH_BYTES(Range.tunable(1 << 20, 100, 4_000)),
    /** How many documents a commit reads back from the spill table at a time. */
    SPILL_READ_DOCUMENTS(Range.tunable(256, 1, 8)),
    /** How much a commit reads back from the spill table at a time. */
    SPILL_READ_BYTES(Range.tunable(1 << 20, 100, 4_000)),
    /** How many queued writes the holder of the write lock performs for other threads. */
    COMBINED_WRITES(Range.tunable(64, 0, 3)),
    /** How long the holder of the write lock performs queued writes for other threads. */
    COMBINED_WRITES_MS(Range.tunable(5, 0, 1)),

    // ---- commits

    /**
     * A commit is written in parts above this size, or earlier if {@code unit_bytes_max} or the size of the heap
     * requires it.
     */
    WHOLE_COMMIT_BYTES(Range.tunable(256 << 20, 1_000, 20_000)),
    /** The size of one part of a large commit, and of one batch of a unit that streams into a bulk write. */
    COMMIT_PART_BYTES(Range.tunable(1 << 20, 100, 2_000)),
    /** The size of each further batch of such a commit. */
    PART_BATCH_BYTES(Range.tunable(32 << 20, 500, 8_000)),
    /** How many documents of a received unit a commit lists in memory; more are read back from the change index. */
    UNIT_TOUCHED_DOCUMENTS(Range.tunable(64, 0, 4)),
    /** How many touched documents are read back from the change index at a time. */
    TOUCHED_READ_DOCUMENTS(Range.tunable(256, 1, 8)),

    // ---- units from remote peers

    /** The most slots of a document that is sent straight from its record, and stored without a merge. */
    PLAIN_DOCUMENT_SLOTS(Range.tunable(4_096, 0, 4)),
    /** How many documents one NEED names; the rest is found once these have arrived. */
    UNIT_NEEDED_DOCUMENTS(Range.tunable(10_000, 1, 4)),
    /** How many documents that the sender is behind on are queued for repair in memory; the store has them all. */
    QUEUED_REPAIR_DOCUMENTS(Range.tunable(10_000, 1, 4)),
    /** For how many authors the store notices changes that arrive out of order. */
    TRACKED_AUTHORS(Range.limit(10_000)),
    /** For how many collections rejected changes are counted. */
    REFUSAL_COLLECTIONS(Range.limit(1_000)),

    // ---- indexes

    /** The most keys of an index. */
    INDEX_KEYS(Range.limit(16)),
    /**
     * A document whose type variants combine in more ways gets one loose index entry; stored entries depend on this.
     */
    INDEX_VARIANT_COMBINATIONS(Range.limit(16)),
    /** A document with more words or elements gets one loose index entry; stored entries depend on this. */
    INDEX_DOCUMENT_ENTRIES(Range.limit(10_000)),
    /** So does a document whose entries would repeat its id in more bytes. */
    INDEX_DOCUMENT_ID_BYTES(Range.limit(1 << 20)),
    /** At how many entries or documents a step of building or dropping a full-text or array index ends. */
    INDEX_STEP_ENTRIES(Range.tunable(20_000, 1, 8)),
    /** How many documents one step of building an ordered index reads, and how many entries one step of a drop removes. */
    INDEX_STEP_DOCUMENTS(Range.tunable(500, 1, 8)),
    /** How much one step of an index build reads. The keys of a full-text or array index count too. */
    INDEX_STEP_BYTES(Range.tunable(1 << 20, 100, 4_000)),

    // ---- background work

    /** How long after opening the store first purges expired tombstones. */
    FIRST_PURGE_MS(Range.tunable(60_000, 200, 5_000)),
    /** How many commits of its chain a small peer keeps; it rejects older resume tokens. */
    KEPT_CHAIN_COMMITS(Range.tunable(65_536, 1, 100)),
    /** How many documents that the device may no longer have are evicted in one commit. */
    FORBIDDEN_EVICTION_DOCUMENTS(Range.tunable(1_000, 1, 4)),
    /**
     * The most that a device stores of its former logins' write permissions. Beyond it, they count as having permitted
     * everything.
     */
    FORMER_RIGHTS_BYTES(Range.limit(16 << 10)),
    /** The same limit for the values that the sets of its logins no longer have. */
    FORMER_SET_BYTES(Range.limit(16 << 20)),
    /** How many documents with discarded work a store remembers singly, for the waits for their commits. */
    LOST_COMMIT_RANGES(Range.limit(100)),
    /** How many evicted documents a store remembers having delivered to a server. */
    DELIVERED_EVICTION_DOCUMENTS(Range.limit(20_000)),
    /** The least time for which the store remembers such a document, unless it has too many. */
    DELIVERED_EVICTION_MS(Range.limit(35 * 24 * 3_600_000L)),
    /** The size of a device's carried copies with their attachments. Beyond it, the oldest are dropped and listed. */
    CARRIED_BYTES(Range.limit(64 << 20)),
    /** How long a device carries a copy that no server confirms. */
    CARRIED_MS(Range.limit(35 * 24 * 3_600_000L)),
    /** The most rows of {@code system:losses}, besides the one that counts the omitted rows. */
    LOSS_ROWS(Range.limit(10_000)),
    /** How many collections a device lists in {@code __small_peer_info}. */
    PEER_INFO_COLLECTIONS(Range.limit(32)),
    /** How many subscriptions a device lists in {@code __small_peer_info}. */
    PEER_INFO_SUBSCRIPTIONS(Range.limit(16)),

    // ---- the hybrid clock

    /** How far a remote peer's timestamp may be ahead of the wall clock for the hybrid clock to adopt it. */
    CLOCK_ADOPTED_AHEAD_MS(Range.limit(5 * 60_000)),
    /**
     * How far one of this store's own timestamps may be ahead of the wall clock before it is attributed to a wrong
     * clock.
     */
    CLOCK_MISDATED_AHEAD_MS(Range.limit(10 * 60_000)),
    /**
     * How far the wall clock may be ahead of all timestamps from remote peers before the store stops expiring data by
     * it.
     */
    CLOCK_DOUBTED_AHEAD_MS(Range.limit(550 * 24 * 3_600_000L)),
    /** How far ahead a clock lease reaches. */
    CLOCK_LEASE_MS(Range.tunable(10_000, 1, 100)),
    /** The size of the records after which redating continues in another commit. */
    REDATING_COMMIT_BYTES(Range.tunable(1 << 20, 1, 200)),

    // ---- change feeds: their outboxes and their delivery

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
    FEED_WEBHOOK_TIMEOUT_MS(Range.limit(30_000)),

    // ---- the log through which the servers of a cluster replicate a database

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
    LOG_CLAIM_LAG_RECORDS(Range.tunable(200, 0, 5)),

    // ---- self-grants

    /** The size of a server's record of logins, with its index. Beyond it, the devices with the oldest logins go. */
    RECORDED_LOGIN_BYTES(Range.limit(32 << 20)),
    /** How long a device stays in that record after its logins have expired. A neighbour may still carry its writes. */
    EXPIRED_LOGIN_MS(Range.limit(180 * 24 * 3_600_000L)),
    /** How many store ids of one device are recorded. */
    RECORDED_STORES(Range.limit(4)),
    /** How many changes of user on one device are recorded. */
    RECORDED_USER_CHANGES(Range.limit(64)),
    /** The size of the merged documents that the review of a unit keeps. It merges the others again for each author. */
    REVIEWED_DOCUMENT_BYTES(Range.tunable(16 << 20, 0, 2_000)),

    // ---- refused work

    /** From this size on, a server lists no further refused version of a user. */
    REFUSED_USER_BYTES(Range.limit(16 << 20)),
    /** The same bound for all users together. */
    REFUSED_BYTES(Range.limit(256 << 20)),
    /** How many concurrent refused versions of one document and author a server keeps. */
    REFUSED_CONCURRENT_VERSIONS(Range.limit(16)),
    /** How long a refused version stays listed. */
    REFUSED_MS(Range.limit(30 * 24 * 3_600_000L)),
    /** How long a server remembers that it has listed a version, and so does not list it again. */
    REFUSED_REMEMBERED_MS(Range.limit(730 * 24 * 3_600_000L));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    StoreThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
