package io.ibid.server.threshold;

import io.ibid.core.threshold.Threshold;

/** Thresholds of the HTTP server. */
public enum ServerThreshold implements Threshold {
    /** Size of a request's body. */
    HTTP_BODY_BYTES(Range.limit(16 << 20)),
    /** Connections of one port, where the limit on open files would allow more. */
    HTTP_CONNECTIONS(Range.limit(1 << 20)),
    /** Size up to which a body does not count against the budget of all bodies. */
    HTTP_UNBUDGETED_BODY_BYTES(Range.tunable(64 << 10, 0, 1_024)),
    /** Memory for all bodies together, where a sixteenth of the heap would be more. */
    HTTP_BODY_BUDGET_BYTES(Range.limit(1L << 36)),
    /** Time for which a request waits for memory for its body; then it is refused. */
    HTTP_BODY_BUDGET_WAIT_MS(Range.limit(5_000)),
    /** Size of the rows of a SELECT. */
    HTTP_RESPONSE_BYTES(Range.limit(64 << 20)),
    /** Bytes of a response that stay in memory; a longer one goes through a file. */
    HTTP_SPOOL_MEMORY_BYTES(Range.tunable(128 << 10, 16, 2_048)),
    /** Size of the pieces in which the ids of mutated documents are encoded. */
    HTTP_IDS_PIECE_BYTES(Range.tunable(64 << 10, 1, 256)),
    /** Warnings that a response lists. */
    HTTP_LISTED_WARNINGS(Range.limit(10)),

    /**
     * Time without progress after which a connection is closed; proxies and clients give up idle ones after 30 to 60 s.
     */
    HTTP_READ_TIMEOUT_MS(Range.limit(75_000)),
    /** Time for which one write to an event stream or of a long response may block; then the connection is closed. */
    HTTP_WRITE_TIMEOUT_MS(Range.limit(75_000)),
    /** Time for one request, from the end of its body to its last row. */
    HTTP_REQUEST_TIMEOUT_MS(Range.limit(30_000)),
    /** Time for which a request waits for the commit that {@code X-DITTO-TXN-ID} names. */
    HTTP_COMMIT_WAIT_MS(Range.limit(5_000)),
    /** Time after which the connection of a running statement is watched for the client's departure. */
    HTTP_CLIENT_WATCH_MS(Range.tunable(1_000, 1, 10)),

    /**
     * Running statements of a lone credential: enough to keep the write lock busy, and for short statements to run
     * beside scans.
     */
    HTTP_RUNNING_STATEMENTS(Range.limit(32)),
    /** Statements of a lone credential that wait to run, or for their write to become durable. */
    HTTP_QUEUED_STATEMENTS(Range.limit(1_024)),
    /** Rows of a SELECT between two checks of its deadline and its client. */
    HTTP_CHECK_INTERVAL_ROWS(Range.tunable(64, 1, 4)),
    /** Time for which a read runs before it lets the next one have its processor. */
    TIME_SLICE_MS(Range.tunable(20, 0, 1)),

    /** The same while several credentials are active. */
    CONTENDED_TIME_SLICE_MS(Range.tunable(2, 0, 1)),

    /**
     * Time for which a restricted credential may hold the write lock while other writes wait, unless the operator sets
     * another.
     */
    RESTRICTED_WRITE_LOCK_MS(Range.limit(1_000)),

    /** Time between two measurements of a database that has a disk quota. */
    DISK_QUOTA_CHECK_MS(Range.tunable(1_000, 10, 100)),
    /** Time for running statements to finish when the server stops; then they are cancelled. */
    HTTP_SHUTDOWN_DRAIN_MS(Range.limit(2_000)),
    /** Time for cancelled statements to end; then their threads are interrupted. */
    HTTP_SHUTDOWN_CANCEL_MS(Range.limit(8_000)),

    /** Running remote queries of a lone credential. */
    HTTP_RUNNING_REMOTE_QUERIES(Range.limit(4)),
    /** Size of all devices' responses to one remote query. */
    HTTP_REMOTE_RESPONSES_BYTES(Range.limit(32 << 20)),

    /** Databases of a server, including the main one. */
    DATABASES(Range.limit(100)),
    /** API keys of a database, including expired ones. */
    API_KEYS(Range.limit(1_000)),
    /** Running backups of a lone credential. */
    RUNNING_BACKUPS(Range.limit(2)),
    /** Time without progress after which either side gives up a backup. */
    BACKUP_STALL_MS(Range.limit(60_000)),
    /** Running imports and exports of a lone credential. */
    HTTP_TRANSFERS(Range.limit(4)),
    /** Uploads and downloads of attachments of a lone credential. Each holds a file descriptor and a buffer. */
    HTTP_ATTACHMENT_STREAMS(Range.limit(256)),
    /** Results of a lone credential that are being sent from a file. A large one counts several times. */
    HTTP_LARGE_RESULTS(Range.limit(256)),
    /** Open live queries of a lone credential. */
    HTTP_OBSERVE_STREAMS(Range.limit(1_024)),

    /**
     * Size of a request to {@code store/observe}, whose statement and arguments stay in memory while the stream is
     * open.
     */
    HTTP_OBSERVE_BODY_BYTES(Range.limit(64 << 10)),
    /**
     * Time without an event after which a stream sends a heartbeat; proxies close idle connections after 30 to 60 s.
     */
    HTTP_OBSERVE_HEARTBEAT_MS(Range.limit(15_000)),
    /** Length that an API key must have. */
    API_KEY_MIN_CHARS(Range.limit(16)),
    /** Size of the body of a login request. */
    LOGIN_REQUEST_BYTES(Range.limit(64 << 10)),
    /** Time for which the challenge of a login is valid. */
    LOGIN_CHALLENGE_LIFE_MS(Range.limit(60_000)),
    /** Time for which a login is valid. */
    LOGIN_LIFE_MS(Range.limit(7 * 24 * 3_600_000L)),
    /** Frames of a device's WebSocket that its session has not taken yet; beyond it the server stops reading. */
    WEBSOCKET_QUEUED_FRAMES(Range.tunable(16, 1, 2));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ServerThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
