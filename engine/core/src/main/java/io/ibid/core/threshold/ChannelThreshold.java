package io.ibid.core.threshold;

/** Thresholds of the channels beside sync: attachments, presence, remote queries and tunnels. */
public enum ChannelThreshold implements Threshold {
    // ---- revocations

    /** The encodings of all revocations of a database: about 14,000 with a short filter. */
    REVOCATION_LIST_BYTES(Range.limit(2 << 20)),
    /** Bytes queued on a link from which no further revocation is sent until the link has drained. */
    REVOCATION_LINK_QUEUE_BYTES(Range.tunable(64 << 10, 1, 200)),

    // ---- stored attachments

    /** The size of one attachment; at this size a fetch holds less than 40 MiB in memory. */
    ATTACHMENT_BYTES(Range.limit(64L << 30)),
    /** Attachments that a scan reads from the store at once. */
    ATTACHMENT_SCAN_ROWS(Range.tunable(256, 1, 3)),
    /** Unreferenced or incomplete attachments that one garbage collection considers. */
    ATTACHMENT_GARBAGE_CANDIDATES(Range.limit(100_000)),
    /** The time for which the fetched part of an attachment is kept while no fetch continues it. */
    ATTACHMENT_PART_GRACE_MS(Range.limit(24 * 3_600_000L)),
    /** Missing, damaged or oversized attachments that a peer lists. */
    ATTACHMENT_LISTED_ROWS(Range.limit(100_000)),
    /** Documents that are named in the row of a missing attachment. */
    ATTACHMENT_LISTED_DOCUMENTS(Range.limit(100)),

    // ---- fetching attachments

    /** Bytes that a fetch receives before it records its progress. */
    ATTACHMENT_CHECKPOINT_BYTES(Range.tunable(64 << 20, 1, 256 << 10)),
    /** The time after which a fetch records its progress. */
    ATTACHMENT_CHECKPOINT_MS(Range.tunable(2_000, 1, 1_000)),
    /** Chunks and pages of hashes that all fetches together have requested and not yet verified. */
    ATTACHMENT_IN_FLIGHT_REQUESTS(Range.tunable(128, 1, 8)),
    /** Chunks that one fetch has in flight from one peer. */
    ATTACHMENT_WINDOW_CHUNKS(Range.tunable(32, 2, 4)),
    /** Chunks that one message requests. */
    ATTACHMENT_REQUEST_CHUNKS(Range.tunable(8, 1, 2)),
    /** The time for which a peer may send no attachment data before the requests to it go to other peers. */
    ATTACHMENT_STALL_MS(Range.tunable(10_000, 2_000, 4_000)),
    /** Workers that hash the chunks of one fetch. */
    ATTACHMENT_HASHING_WORKERS(Range.tunable(2, 1, 1)),
    /** Chunks that a worker hashes in one task. */
    ATTACHMENT_HASHING_BATCH_CHUNKS(Range.tunable(8, 1, 2)),
    /** With this many running fetches, no further one starts on behalf of another peer. */
    ATTACHMENT_RELAYED_FETCHES(Range.limit(256)),
    /** Interrupted chunks whose first bytes are kept in memory. */
    ATTACHMENT_PARTIAL_CHUNKS(Range.limit(64)),
    /** Undelivered attachments that a peer has offered without a receipt yet. */
    ATTACHMENT_OFFERS_IN_FLIGHT(Range.limit(4)),
    /** Offers of all remote peers that are being fetched or were forwarded; further ones are declined. */
    ATTACHMENT_ACCEPTED_OFFERS(Range.limit(256)),
    /** Attachments that are fetched automatically at once. */
    AUTO_FETCH_RUNNING(Range.tunable(32, 1, 3)),
    /** Newly referenced attachments that wait for an automatic fetch; more are found by a sweep of all references. */
    AUTO_FETCH_QUEUED_IDS(Range.tunable(4_096, 1, 4)),
    /** The time for which an automatic fetch waits for an offer before it gives its place to the next. */
    AUTO_FETCH_OFFER_WAIT_MS(Range.limit(3_000)),
    /** The time without new data after which an automatic fetch gives its place to the next. */
    AUTO_FETCH_STALL_MS(Range.limit(120_000)),
    /** The longest pause before all peers are asked again for the attachments that are still missing. */
    AUTO_FETCH_RETRY_MAX_MS(Range.limit(600_000)),

    // ---- serving attachments

    /** References that one search reads on the loop, looking for one that a restricted peer may read or vouch for. */
    ATTACHMENT_SEARCHED_REFERENCES(Range.limit(1_000)),

    /** Attachments that are remembered as wanted by one peer. */
    ATTACHMENT_PEER_WANTS(Range.limit(1_000)),
    /** The time after which a want that the peer has not renewed expires. */
    ATTACHMENT_WANT_LIFETIME_MS(Range.tunable(30_000, 7_000, 10_000)),
    /** Requests of one peer for chunks and pages of hashes that wait to be served. */
    ATTACHMENT_QUEUED_REQUESTS(Range.limit(256)),
    /** The time for which newly received chunks are gathered before they are offered to other peers. */
    ATTACHMENT_OFFER_DELAY_MS(Range.tunable(20, 1, 5)),
    /** Ranges of chunks in one offer of an incomplete attachment. */
    ATTACHMENT_OFFERED_RANGES(Range.tunable(10_000, 1, 2)),
    /** Attachments whose hash trees are cached. */
    ATTACHMENT_CACHED_TREES(Range.tunable(8, 1, 2)),
    /** The time for which the decision that a peer may have an attachment is reused. */
    ATTACHMENT_ACCESS_CACHE_MS(Range.tunable(100, 0, 5)),
    /** Chunks that are read from the disk before the link has capacity for them. */
    ATTACHMENT_READ_AHEAD_CHUNKS(Range.tunable(8, 1, 2)),
    /** Bytes of attachments that may wait on the fastest link. */
    ATTACHMENT_LINK_QUEUE_BYTES(Range.tunable(1 << 20, 16 << 10, 128 << 10)),

    // ---- presence

    /** The time for which changes of presence are gathered before they are sent. */
    PRESENCE_BATCH_MS(Range.tunable(100, 1, 20)),
    /** The least time between two records that a peer signs about itself. */
    PRESENCE_OWN_INTERVAL_MS(Range.tunable(1_000, 20, 200)),
    /**
     * The size at which a presence frame accepts no further record. A link with this much unsent data gets no further
     * frame.
     */
    PRESENCE_FRAME_BYTES(Range.tunable(16 << 10, 16, 512)),
    /** Records whose signatures are verified in one task. */
    PRESENCE_VERIFIED_RECORDS(Range.tunable(64, 1, 3)),
    /** Known peers up to which the graph is published after every change. */
    PRESENCE_PROMPT_PEERS(Range.tunable(64, 1, 3)),
    /** The longest delay before the graph of a larger mesh is published. The delay is a millisecond for each peer. */
    PRESENCE_GRAPH_DELAY_MS(Range.tunable(1_000, 4, 6)),
    /** The absence after which a returning peer's record is passed on again, since others may have expired it. */
    PRESENCE_REANNOUNCE_MS(Range.tunable(10_000, 100, 2_000)),
    /** The time after which the record of an unreachable peer expires. */
    PRESENCE_EXPIRY_MS(Range.limit(30_000)),
    /** The size of all records of other peers, so that invented peers cannot fill the memory. */
    PRESENCE_ROSTER_BYTES(Range.limit(16 << 20)),
    /** The size of the received records that wait for their signatures to be verified. */
    PRESENCE_UNVERIFIED_BYTES(Range.limit(16 << 20)),
    /** The size of a device name, operating system, version or transport in a record. */
    PRESENCE_NAME_BYTES(Range.limit(256)),
    /** The size of the metadata in a record. */
    PRESENCE_METADATA_BYTES(Range.limit(128 << 10)),

    // ---- remote queries

    /** The size of a remote query with its arguments, which must fit one frame. */
    REMOTE_REQUEST_BYTES(Range.limit(1_000_000)),
    /** Responses to one server that are computed or sent at the same time. */
    REMOTE_CONCURRENT_ANSWERS(Range.tunable(2, 1, 1)),
    /** Bytes of a response in one frame. */
    REMOTE_PART_BYTES(Range.tunable(64 << 10, 16, 1_024)),
    /** Bytes queued on a link from which a response waits, so that documents get through. */
    REMOTE_LINK_QUEUE_BYTES(Range.tunable(128 << 10, 1, 4_096)),

    // ---- circuits, tunnels and the remote queries that use them

    /** The most links in a route. */
    ROUTE_HOPS(Range.limit(16)),
    /** Circuits that each end may have open on one link; further ones wait. Part of the protocol. */
    LINK_CIRCUITS(Range.limit(32)),
    /** Bytes that a circuit may send on one link before it needs credit. Part of the protocol. */
    CIRCUIT_WINDOW_BYTES(Range.limit(64 << 10)),
    /**
     * Bytes of a circuit in one frame. A link on which this many bytes of all circuits are queued gets no further frame
     * until it has drained.
     */
    CIRCUIT_FRAME_BYTES(Range.tunable(16 << 10, 64, 1_024)),
    /**
     * The first bytes of a circuit on a link, which do not wait for pacing. This lets a handshake and a small response
     * overtake a backfill.
     */
    CIRCUIT_UNPACED_BYTES(Range.limit(4 << 10)),
    /** The size of a frame inside a tunnel. */
    TUNNEL_FRAME_BYTES(Range.limit(1 << 20)),
    /** The time in which the initiator of a tunnel must be authenticated. */
    TUNNEL_HANDSHAKE_MS(Range.limit(60_000)),
    /** Remote queries that a device serves through tunnels at the same time. */
    ROUTED_REQUESTS(Range.limit(8));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ChannelThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
