package io.ibid.core.threshold;

/** Thresholds of sync sessions, relaying and the diagnosis. */
public enum SyncThreshold implements Threshold {
    // ---- dialing and penalties

    /** The longest delay between two dials while an outage is short. */
    DIAL_SHORT_BACKOFF_MS(Range.tunable(1_000, 100, 400)),
    /** The longest delay between two dials once an outage is long. */
    DIAL_LONG_BACKOFF_MS(Range.tunable(5_000, 400, 1_000)),
    /** The longest delay between two dials that fail until a setting is changed. */
    DIAL_MISCONFIGURED_BACKOFF_MS(Range.tunable(30_000, 400, 2_000)),
    /** The time from which an outage counts as long. */
    DIAL_SHORT_OUTAGE_MS(Range.tunable(30_000, 200, 2_000)),
    /** Connections in a row that close without a handshake before a warning is logged. */
    DIAL_SILENT_CLOSES(Range.tunable(4, 1, 2)),
    /** Addresses whose warnings are remembered so that they are not repeated. */
    WARNED_ADDRESSES(Range.tunable(1_000, 1, 2)),
    /** The longest time for which a peer that broke the protocol is rejected. */
    PENALTY_MS(Range.tunable(600_000, 1_000, 2_000)),
    /** The time after which an expired penalty no longer lengthens the next one. */
    PENALTY_MEMORY_MS(Range.limit(3_600_000)),
    /** Peers that can have a penalty at once. */
    PENALIZED_PEERS(Range.limit(1_000)),
    /** The least time between two changes of the store id that remote peers cause. */
    STORE_RENEWAL_PAUSE_MS(Range.limit(3_600_000)),
    /**
     * How long a receiver holds changes that its disk rejects, and how long a sender whose unit is too large to stage
     * stays disconnected.
     */
    STORAGE_BACKOFF_MS(Range.tunable(30_000, 2_000, 4_000)),

    // ---- sessions

    /** The time that a remote peer has for HELLO, and again for RESUME. */
    HANDSHAKE_TIMEOUT_MS(Range.limit(10_000)),
    /** The silence after which a PING is sent. */
    KEEPALIVE_INTERVAL_MS(Range.tunable(4_000, 500, 2_000)),
    /** Sessions beyond which idle links are probed half as often; beyond twice as many, a third as often. */
    KEEPALIVE_SESSIONS(Range.limit(2_000)),
    /** The silence after which a link counts as dead. */
    KEEPALIVE_TIMEOUT_MS(Range.limit(12_000)),
    /**
     * The time between the ticks of an idle link of a peer in the background. Proxies commonly close a connection after
     * a silent minute.
     */
    BACKGROUND_TICK_MS(Range.limit(50_000)),

    /** The size from which a frame is sent without waiting for further messages. */
    FRAME_FLUSH_BYTES(Range.tunable(16 << 10, 1, 200)),
    /** The longest delay before the progress of remote peers is stored. */
    PEER_STATE_SAVE_MS(Range.tunable(60_000, 100, 2_000)),
    /** The longest delay before a resume token that came without documents is stored. */
    TOKEN_SAVE_MS(Range.tunable(60_000, 100, 2_000)),

    // ---- the wire: both ends must use the same values

    /** The largest frame, uncompressed. */
    FRAME_BYTES(Range.limit(1 << 20)),
    /** The largest change of one document; it may span many frames. */
    ENTRY_BYTES(Range.limit(16 << 20)),
    /** The most actors of a version vector in a message. Entries may have more. */
    SMALL_VECTOR_ACTORS(Range.limit(4_096)),

    /**
     * The size of the list of documents that do not sync with one remote peer in one direction; it must fit one
     * message.
     */
    SET_ASIDE_BYTES(Range.limit(256 << 10)),
    /** Items of one list in a message. */
    LIST_ITEMS(Range.tunable(10_000, 16, 24)),
    /** Bytes that a sender puts into one list; the rest follows in the next message. */
    LIST_BYTES(Range.tunable(256 << 10, 50, 400)),
    /** The longest message of an ERROR; the sender cuts off the rest. */
    ERROR_TEXT_BYTES(Range.tunable(1 << 10, 40, 60)),
    /** Numbers in a dictionary of actors, collections or paths. */
    DICTIONARY_ITEMS(Range.tunable(4_096, 1, 8)),
    /** Numbers in a dictionary of documents. */
    DICTIONARY_DOCUMENTS(Range.tunable(256, 1, 8)),
    /** The longest value that gets a number, so that a remote peer cannot make a dictionary huge. */
    DICTIONARY_VALUE_BYTES(Range.tunable(256, 2, 12)),
    /** The longest version vector that a dictionary keeps with its document. */
    DICTIONARY_VECTOR_ACTORS(Range.tunable(64, 0, 2)),
    /** The actors and epochs from which a document gets a base on the live lane, even without siblings. */
    BASE_ITEMS(Range.tunable(4, 1, 3)),
    /** The most bases of one lane. */
    LANE_BASES(Range.tunable(1_024, 1, 8)),
    /** The most bytes of one lane's bases. A document with the most writers and three counters fits. */
    LANE_BASES_BYTES(Range.tunable(24 << 20, 1_500, 8_000)),
    /** The most bytes of the bases that the entries of one CHUNK name, unless only one entry names a base. */
    CHUNK_BASES_BYTES(Range.tunable(1 << 20, 500, 3_000)),
    /** The period at whose end a sender drops the bases that it has not used in it. */
    UNUSED_BASE_MS(Range.tunable(6 * 3_600_000, 100, 5_000)),
    /** Bytes that a sender may send on a lane before it is granted credit. */
    INITIAL_CREDIT_BYTES(Range.tunable(64 << 10, 100, 2_000)),
    /** The staged bytes up to which a backfill starts over to make way for a more urgent one. */
    PRIORITY_RESTART_BYTES(Range.tunable(128 << 10, 1, 2_000)),
    /** The time without progress after which a backfill no longer holds back less urgent ones. */
    PRIORITY_STALL_MS(Range.limit(10_000)),
    /** Documents that one HELD request asks about. */
    HELD_CANDIDATES(Range.tunable(10_000, 1, 8)),
    /**
     * Documents that the first HELD request asks about, unless the last session delivered everything. Each further
     * request may be twice as long.
     */
    FIRST_HELD_CANDIDATES(Range.tunable(256, 1, 4)),
    /** Members of the filter in the response to HELD; with more the sender lists its candidates. */
    HELD_FILTER_ITEMS(Range.tunable(64_000, 1, 8)),

    // ---- subscriptions

    /** Queries that a remote peer may have at once. */
    SUBSCRIPTIONS(Range.limit(4_096)),
    /** The longest query of a subscription. */
    SUBSCRIPTION_TEXT_CHARS(Range.limit(64 << 10)),
    /** The text and the arguments of one subscription, which must fit into a frame beside other messages. */
    SUBSCRIPTION_BYTES(Range.limit(1_000_000)),
    /** The strings and arguments of all subscriptions of a database, which every session starts by sending. */
    ALL_SUBSCRIPTIONS_BYTES(Range.limit(4 << 20)),
    /** The largest query that resume tokens name in full; they keep a hash of a larger one. */
    QUERY_KEY_BYTES(Range.tunable(1 << 10, 20, 50)),
    /** Cancelled queries whose position a resume token keeps. */
    PARKED_QUERIES(Range.tunable(256, 0, 2)),
    /** How long a resume token keeps the position of a cancelled query. */
    PARKED_QUERY_MS(Range.tunable(24 * 3_600_000L, 100, 3_000)),
    /** Queries of remote peers that are kept compiled for other sessions. */
    COMPILED_QUERIES(Range.tunable(1_000, 0, 2)),
    /** The longest query that is kept compiled for other sessions. */
    COMPILED_QUERY_CHARS(Range.tunable(1_000, 20, 50)),
    /** Collections whose tombstones keep the fields that subscriptions select by. */
    ROUTED_COLLECTIONS(Range.limit(1_000)),
    /** Fields of one collection that its tombstones keep. */
    ROUTING_FIELDS(Range.limit(16)),

    // ---- sending

    /** The bytes queued on a link above which the sender stops reading documents. */
    LINK_QUEUE_BYTES(Range.tunable(256 << 10, 200, 4_000)),
    /** The bytes of a unit that the live lane sends without pacing. A link's profile may allow fewer. */
    UNPACED_BYTES(Range.tunable(64 << 10, 1, 2_000)),
    /**
     * The queueing delay that backfills and attachments may cause; on a link with a longer round trip, that round trip.
     */
    PACING_DELAY_MS(Range.tunable(20, 1, 8)),
    /** The age from which the round trip of an empty link is measured again. */
    PACING_REMEASURE_MS(Range.tunable(10_000, 5, 200)),
    /** The idle time after which a sender resets its dictionaries to save memory. */
    IDLE_DICTIONARY_MS(Range.tunable(10_000, 0, 1_000)),
    /** The largest buffer that an empty lane keeps. */
    LANE_BUFFER_BYTES(Range.tunable(64 << 10, 0, 200)),
    /**
     * Sessions beyond which a commit reaches only those that it concerns, and empty units wait for the keepalive timer.
     */
    CROWD_SESSIONS(Range.tunable(16, 0, 1)),
    /**
     * Tests of conditions that may find the sessions that a commit concerns. A commit that needs more reaches all
     * sessions.
     */
    DISPATCH_TESTS(Range.tunable(65_536, 1, 200)),
    /** Entries of the change index that are kept in memory for senders that are up to date. */
    RECENT_CHANGES(Range.tunable(64, 1, 4)),
    /**
     * Changes whose commits are remembered, at 12 bytes each, for the case that one is rejected. Then the older half is
     * dropped.
     */
    CHANGE_HISTORY_ENTRIES(Range.tunable(32_768, 2, 16)),
    /**
     * Ids up to which the documents of subscriptions by {@code _id} are looked up, instead of scanning their
     * collection's changes.
     */
    PINNED_IDS(Range.tunable(16, 0, 1)),
    /** Documents of a collection beyond which a backfill from nothing, and its estimate, use indexes however many queries it has. */
    INDEXED_BACKFILL_DOCUMENTS(Range.tunable(1_000, 0, 2)),
    /**
     * Documents that one backfill finds by secondary indexes, at about 150 bytes each; with more it scans the
     * collection.
     */
    SHORTLIST_DOCUMENTS(Range.tunable(32_768, 1, 16)),
    /** Changes that a lane passes without sending them, before it has the rest listed by id off the loop. */
    FOREIGN_CHANGES(Range.tunable(8, 1, 1)),
    /** Such listings that run at the same time. */
    CONCURRENT_LISTINGS(Range.tunable(2, 1, 1)),
    /** Documents of a lane's collections beyond which a backfill from nothing runs in id order. */
    ID_ORDER_DOCUMENTS(Range.tunable(1_000, 0, 1)),
    /**
     * The mean stored size that those documents must exceed too. Away from the documents that were written with it,
     * each takes a few more bytes on the wire.
     */
    ID_ORDER_DOCUMENT_BYTES(Range.tunable(200, 0, 1)),
    /** Entries of the change index that a sender reads before it yields the loop. */
    CHANGE_SCAN_ENTRIES(Range.tunable(1_000, 1, 8)),
    /** Changed documents that are matched against subscriptions before the sender yields the loop. */
    BACKLOG_STEP_DOCUMENTS(Range.tunable(64, 1, 4)),
    /** Commits that may wait to be matched against subscriptions; each holds a snapshot. */
    BACKLOG_COMMITS(Range.tunable(4_096, 2, 8)),
    /**
     * The size of each of a lane's three sets of documents: those that left a query, those that entered one, and those
     * sent out of order.
     */
    TRACKED_DOCUMENTS(Range.tunable(10_000, 1, 4)),
    /** Values of sets in one page of a difference. */
    SETS_PAGE_BYTES(Range.tunable(4 << 10, 1, 40)),
    /** Gained and lost values that a returning device names. With more, it reconciles. */
    SETS_READY_BYTES(Range.tunable(32 << 10, 1, 40)),
    /** Buckets of sets in one response to a device that compares them. */
    SETS_RESPONSE_BYTES(Range.tunable(128 << 10, 1, 600)),
    /**
     * The size beyond which a lane remembers that it has sent a document, and sends only its further changes in the
     * same unit.
     */
    TRACKED_DOCUMENT_BYTES(Range.tunable(16 << 10, 0, 200)),
    /** The entries that a lane holds back to compare them with a run that the receiver has staged. */
    COMPARED_RUN_BYTES(Range.tunable(8 << 20, 500, 8_000)),

    /** Stored repairs that a session loads first. Each further batch is twice as large. */
    FIRST_REPAIRS(Range.tunable(64, 1, 4)),
    /** Evictions of the remote peer that a sender remembers one by one. */
    REMEMBERED_EVICTIONS(Range.tunable(10_000, 0, 3)),
    /**
     * With more documents that the remote peer has evicted and that wait to be sent again, the sender restarts the
     * session.
     */
    QUEUED_EVICTIONS(Range.limit(100_000)),
    /** Requests for the same document in one unit that end the session. */
    NEEDS_PER_DOCUMENT(Range.limit(8)),
    /** The delay of a CUT for commits that did not concern the remote peer. */
    EMPTY_UNIT_MS(Range.tunable(1_000, 0, 100)),
    /** The delay of a CUT for commits that all came from the remote peer. */
    OWN_EMPTY_UNIT_MS(Range.tunable(30_000, 0, 1_000)),
    /** Documents that are counted to estimate a backfill. */
    ESTIMATE_DOCUMENTS(Range.tunable(1_000, 1, 8)),
    /** Documents of a collection whose size is read for an estimate. */
    ESTIMATE_SAMPLES(Range.tunable(8, 1, 2)),
    /** Documents that are counted for the lag in {@code system:sync_peers}. */
    LAG_DOCUMENTS(Range.limit(10_000)),
    /** The time that a receiver has to respond to HELD or RECON, which may take a scan of a collection. */
    REQUEST_TIMEOUT_MS(Range.limit(60_000)),

    // ---- receiving

    /** Evictions that a new session reports; with more it starts without its resume token. */
    RESUME_EVICTIONS(Range.tunable(10_000, 0, 4)),
    /** The size of one list of those evictions. The next follows when a CUT has confirmed it. */
    EVICTION_PAGE_BYTES(Range.tunable(4 << 10, 20, 400)),
    /**
     * With more reported evictions that no CUT has confirmed, the receiver restarts the session. Senders accept twice
     * as many.
     */
    UNCONFIRMED_EVICTIONS(Range.tunable(50_000, 0, 6)),
    /** The largest unit that shares the write lock with other writes, in a database with many sessions. */
    SHARED_UNIT_BYTES(Range.tunable(16 << 10, 20, 200)),
    /** Senders whose newest resume token is kept in memory. */
    CACHED_TOKENS(Range.limit(1_000)),
    /**
     * The least size at which a lane begins another segment. An interrupted transfer sends a segment again if one of
     * its documents has changed.
     */
    SEGMENT_BYTES(Range.tunable(16 << 10, 1, 400)),
    /** Segments of interrupted sessions that one STAGED names. */
    REUSABLE_SEGMENTS(Range.tunable(2_048, 4, 64)),
    /** The size of those segments. A session hashes the new ones before it sends RESUME. */
    REUSABLE_BYTES(Range.tunable(256 << 20, 1_000, 64_000)),
    /** The arrays into which a large transfer packs its staged blocks. From 512 KiB on, G1 would waste regions. */
    STAGING_SLAB_BYTES(Range.tunable(480 << 10, 100, 1_000)),
    /** The time from which a device saves what it has staged of an unfinished transfer. */
    STAGING_SAVE_MS(Range.tunable(2_000, 100, 1_000)),
    /** The staged bytes beyond which one save leaves the rest to the next. */
    STAGING_SAVE_BYTES(Range.tunable(4 << 20, 100, 2_000)),
    /** The staged bytes beyond which a save releases the write lock before it continues. */
    STAGING_SAVE_STEP_BYTES(Range.tunable(256 << 10, 1, 200)),
    /** From this staged size on, a device builds the tables of a backfill before their commit. */
    PREBUILD_BYTES(Range.tunable(256 << 10, 1, 300)),
    /** The size of the entries at which one step of that build releases the write lock. */
    PREBUILD_STEP_BYTES(Range.tunable(512 << 10, 1, 2_000)),
    /** The time after which such a step releases the write lock. */
    PREBUILD_STEP_MS(Range.tunable(10, 0, 1)),
    /** The commit numbers that the first build of a backfill leaves to other writes. */
    PREBUILD_SPARE_COMMITS(Range.tunable(4_096, 0, 40)),
    /** How long an interrupted transfer stays staged for the next session. */
    INTERRUPTED_BACKFILL_MS(Range.tunable(24 * 3_600_000L, 100, 3_000)),
    /** The staged size up to which the batches of a progressive initial sync grow. */
    PROGRESSIVE_BATCH_BYTES(Range.tunable(2 << 20, 1, 400)),

    /** How long other peers wait for a progressive initial sync whose server is away. */
    PROGRESSIVE_SYNC_WAIT_MS(Range.limit(60_000)),
    /** How long one unit may keep the staging area full. */
    STAGING_FULL_MS(Range.limit(60_000)),
    /** Staged CHUNKs that one batch removes from the scratch storage. */
    STAGING_REMOVALS(Range.tunable(10_000, 8, 16)),
    /** The longest base delay for which a receiver waits for a change that it knows only by a digest. */
    LAZY_WAIT_MS(Range.tunable(800, 100, 300)),
    /** Digests in a row that no other peer follows up before a link becomes eager again. */
    LAZY_MISSES(Range.limit(2)),
    /** The longest time for which a link stays eager after it was needed. */
    EAGER_PAUSE_MS(Range.tunable(600_000, 2_000, 3_000)),

    // ---- reconciliation

    /** Documents of a query that can be reconciled, at 32 bytes each; a larger query is sent whole. */
    RECONCILED_DOCUMENTS(Range.tunable(1 << 21, 4, 40)),
    /**
     * A receiver requests all documents without comparing if it has this many more than eight times the sender's
     * number.
     */
    RECONCILIATION_SURPLUS_DOCUMENTS(Range.tunable(1_000, 0, 4)),
    /** The traffic of a reconciliation beyond which a receiver considers requesting all documents without comparing. */
    RECONCILIATION_BYTES(Range.tunable(32 << 10, 10, 400)),
    /** Rounds after which a receiver gives up; a sender allows twice as many. */
    RECONCILIATION_ROUNDS(Range.tunable(32, 1, 3)),
    /** Differing documents that a receiver asks for by name; a sender allows a fifth more. */
    RECONCILIATION_WANTED(Range.tunable(50_000, 1, 8)),
    /** Documents that are offered in one batch to a sender that may have purged their tombstones. */
    OFFERED_PAGE_DOCUMENTS(Range.tunable(10_000, 1, 4)),
    /** Documents of one range that are listed instead of split. */
    RECONCILIATION_LISTED_ITEMS(Range.tunable(1_000, 8, 12)),
    /** Ranges and documents after which a message summarizes the rest. */
    RECONCILIATION_MESSAGE_ITEMS(Range.tunable(8_000, 4, 40)),
    /** The time between two comparisons of complete queries. */
    ANTI_ENTROPY_INTERVAL_MS(Range.limit(24 * 3_600_000L)),
    /** The least time between two comparisons of one query that a sender accepts. */
    ANTI_ENTROPY_PAUSE_MS(Range.limit(3_600_000)),

    // ---- signatures, with which devices pass on documents that they may not write

    /** Versions that share one signature; at most 256. */
    SIGNED_BATCH_VERSIONS(Range.limit(64)),
    /**
     * Signed versions that a server remembers; beyond it the least recently sent one is signed again when it is needed.
     */
    CACHED_SIGNED_VERSIONS(Range.limit(131_072)),
    /** Verified batches that a receiver remembers; at this number it discards them all. */
    CACHED_VERIFIED_BATCHES(Range.limit(32_768)),
    /** Invalid signatures in one unit, after which its other signatures are rejected without a check. */
    UNIT_INVALID_SIGNATURES(Range.limit(16)),
    /** Withheld documents that a session remembers for the diagnosis; beyond it the oldest is dropped. */
    REMEMBERED_WITHHELD_DOCUMENTS(Range.limit(32)),

    // ---- the signatures of devices, and their permits

    /** Like {@link #CACHED_SIGNED_VERSIONS}, for a device. */
    DEVICE_CACHED_SIGNED_VERSIONS(Range.limit(2_048)),
    /** Signed versions that a reader keeps of one document; a further concurrent one is merged, but not passed on. */
    SIGNED_VERSIONS_PER_DOCUMENT(Range.limit(8)),
    /** Permits with different rules that a peer keeps of one user on one device; a lapsed or else the oldest one leaves. */
    PERMITS_PER_SIGNER(Range.limit(8)),
    /** The size of all permits that a peer keeps; beyond it lapsed ones leave, and then those of other devices. */
    KNOWN_PERMITS_BYTES(Range.limit(4 << 20)),
    /** Documents that a session offers again when a lapsed permit is renewed. */
    LAPSED_DOCUMENTS(Range.limit(5_000)),

    // ---- the diagnosis of sync

    /** Time for which a rejected incoming connection is reported. It is longer than the remote peer's backoff. */
    REJECTION_REPORTED_MS(Range.limit(60_000)),
    /** Rejected incoming connections that are remembered; the oldest is dropped. */
    REJECTIONS(Range.limit(256)),
    /** Length at which a finding cuts a string that a remote peer may have chosen. */
    QUOTED_CHARS(Range.limit(300)),
    /** Findings that are listed for one cause. */
    FINDINGS_PER_CAUSE(Range.limit(10)),
    /** Time after the start of sync for which it is normal to have discovered no peer. */
    FIRST_SEARCH_MS(Range.limit(5_000)),
    /**
     * Time for which {@code doctor} waits for connections that are still being made. It is longer than the connect
     * timeout.
     */
    DOCTOR_PATIENCE_MS(Range.limit(15_000)),
    /** Time after which {@code doctor} gives up on a peer that does not respond. */
    DOCTOR_TIMEOUT_MS(Range.limit(45_000)),

    /** Values of one set at the server. Further ones are dropped in the set's order. */
    SET_VALUES(Range.limit(250_000)),
    /** Size of one set's values at the server, as a credential would state them. Further ones are dropped likewise. */
    SET_BYTES(Range.limit(32 << 20)),
    /** Heap for what one set remembers of its documents. Beyond it, a removal may run the set's query again. */
    SET_REFERENCE_BYTES(Range.limit(256 << 20)),
    /** Size of a set's value as JSON. A larger value is skipped. */
    SET_VALUE_BYTES(Range.limit(64 << 10)),
    /** Values of one set in a credential. */
    SET_CREDENTIAL_VALUES(Range.limit(4_096)),
    /** Size of a set's value in the JSON of a credential. A larger value counts only towards the server. */
    SET_CREDENTIAL_VALUE_BYTES(Range.limit(1_024)),
    /** Documents and values that the loop handles to update one login's sets. A worker makes a longer update. */
    SET_LOOP_STEPS(Range.tunable(256, 1, 8)),
    /** Time between two updates of a session's sets that call {@code clock()}. */
    SET_CLOCK_TICK_MS(Range.limit(10_000)),
    /** Documents that a login's sets may test again at every change of the time. With more, their clock moves in coarse steps. */
    SET_POLLED_DOCUMENTS(Range.limit(64)),
    /** Nested objects and arrays in a set's value. A deeper value is skipped. */
    SET_VALUE_LEVELS(Range.limit(8)),
    /** Changed documents that an update of sets may read beyond the cost of their queries. After more, those run. */
    SET_CHECKED_CHANGES(Range.tunable(256, 1, 4)),
    /** Changed documents and tests of sets in one task of the loop. Later tasks examine the rest. */
    SET_TURN_TESTS(Range.tunable(2_048, 1, 8)),
    /** Logins whose sets the watcher evaluates at the same time. */
    SET_CONCURRENT_EVALUATIONS(Range.tunable(2, 1, 1));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    SyncThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
