package io.ibid.core.threshold;

/** Thresholds of sockets, TLS, logins, the choice of links and radios. */
public enum TransportThreshold implements Threshold {
    // ---- sockets, TLS and the client's side of a login

    /**
     * Time for a TCP connection to be established, for a WebSocket upgrade, or for a peer to respond on an
     * application's stream.
     */
    CONNECT_TIMEOUT_MS(Range.limit(10_000)),
    /** Time for a whole TLS handshake between peers, beyond what its bytes take on a slow link. */
    TLS_HANDSHAKE_MS(Range.limit(10_000)),
    /** The most time that arriving bytes add to a TLS handshake, to the wait for HELLO, or to a response of a login. */
    HANDSHAKE_EXTENSION_MS(Range.limit(120_000)),
    /**
     * Accepted connections whose TLS handshake has not finished; further ones are closed, and their peers retry. A
     * quarter of it without virtual threads.
     */
    PENDING_HANDSHAKES(Range.limit(256)),
    /** Time for the application's connection request handler to decide; then the connection is denied. */
    CONNECTION_APPROVAL_MS(Range.limit(10_000)),
    /** Rejected clients that a listener remembers in order to warn about each only once. */
    REMEMBERED_REJECTIONS(Range.limit(1_000)),

    /** Time for which a dial waits for the application to begin a login. */
    LOGIN_WAIT_MS(Range.limit(10_000)),
    /** Time for each whole response of a login, beyond what its bytes take on a slow link. */
    LOGIN_RESPONSE_MS(Range.limit(30_000)),
    /** Size of each response of a login. */
    LOGIN_RESPONSE_BYTES(Range.limit(1 << 20)),
    /** The longest delay between two attempts to renew a login. */
    LOGIN_RENEWAL_BACKOFF_MS(Range.limit(60_000)),
    /** An expiration handler that has not completed within this time is called again. */
    LOGIN_HANDLER_MS(Range.limit(20_000)),
    /** Time by which the issue of a remote peer's certificate may lie ahead of the local clock. */
    CERTIFICATE_CLOCK_SKEW_MS(Range.limit(600_000)),

    /** Size of a received frame, compressed or expanded. */
    LINK_FRAME_BYTES(Range.limit(1 << 20)),
    /** Bytes that wait to be sent on one link; beyond it the link is cut, because the remote peer does not read. */
    LINK_SEND_QUEUE_BYTES(Range.limit(16 << 20)),
    /**
     * Received bytes that wait for the loop; beyond it the link stops reading. Every later task of the loop, such as
     * the completion of a local write, waits until they are decoded.
     */
    LINK_RECEIVE_QUEUE_BYTES(Range.tunable(32 << 10, 1, 4_096)),
    /** Bytes of queued frames that are gathered into one write. */
    LINK_WRITE_BATCH_BYTES(Range.tunable(64 << 10, 1, 1_024)),
    /** Size of the pieces in which a message crosses a carrier that delivers only whole pieces, such as a WebSocket. */
    LINK_PIECE_BYTES(Range.tunable(2 << 10, 64, 512)),
    /** The size of a socket's read buffer; the rest of a longer frame is read directly into the frame. */
    LINK_READ_BUFFER_BYTES(Range.tunable(512, 4, 32)),
    /** Size from which a frame is compressed. */
    LINK_COMPRESSION_MIN_BYTES(Range.tunable(256, 16, 64)),
    /** Size from which a write uses a pooled buffer. */
    LINK_POOLED_WRITE_MIN_BYTES(Range.tunable(16 << 10, 8, 128)),
    /** Size of a pooled buffer; a longer write allocates its own. */
    LINK_POOLED_WRITE_MAX_BYTES(Range.tunable(160 << 10, 128, 2_048)),
    /** Packets that wait in one direction of an application's byte stream; then their producer waits. */
    STREAM_QUEUE_PACKETS(Range.tunable(16, 2, 4)),
    /** Time for a closing link to send what is queued. */
    LINK_FLUSH_MS(Range.limit(2_000)),
    /** Time for the remote peer to close its direction of a flushed link. */
    LINK_LINGER_MS(Range.limit(1_000)),

    // ---- what a peer remembers from one TLS handshake for the next

    /** TLS sessions of radio links that are kept for resumption, as the dialler and as the listener. */
    RESUMABLE_SESSIONS(Range.limit(256)),

    // ---- the server's side of a login, and the credentials that it issues

    /** Size of the JSON text of permissions. */
    PERMISSIONS_BYTES(Range.limit(64 << 10)),
    /** Size of one encoded revocation. */
    REVOCATION_BYTES(Range.limit(8 << 10)),
    /** Size of the encoded revocations in the response to one login. Older ones follow in the session. */
    LOGIN_REVOCATIONS_BYTES(Range.limit(256 << 10)),
    /** Used challenges that are remembered until they expire; beyond it the oldest is dropped. */
    LOGIN_USED_CHALLENGES(Range.limit(100_000)),
    /**
     * The logins that a server remembers, to show their permissions, and to count the devices that a revocation matches.
     */
    RECENT_LOGINS(Range.limit(10_000)),
    /** The compressed rules of those logins together. */
    RECENT_LOGINS_BYTES(Range.limit(8 << 20)),
    /** Time from the use of an API key until it is stored, together with all other uses. */
    KEY_USE_SAVE_MS(Range.limit(60_000)),
    /** Time for which a stopping server waits until the last uses of keys are stored. */
    KEY_USE_CLOSE_MS(Range.limit(5_000)),
    /**
     * Size of a database's device tokens that are kept after an HTTP request, so that the next one need not verify them
     * again.
     */
    VERIFIED_TOKENS_BYTES(Range.tunable(1 << 20, 0, 2_048)),
    /** Memory of the evaluated sets that a database keeps for later requests. Others are evaluated again. */
    CACHED_SETS_BYTES(Range.limit(16 << 20)),

    /** Providers that one database has of its own. */
    DATABASE_PROVIDERS(Range.limit(16)),
    /** Default time for one request to a webhook or an OpenID Connect issuer, including the wait for a free slot. */
    PROVIDER_TIMEOUT_MS(Range.limit(10_000)),
    /** Requests that are in flight to one provider; further ones wait. */
    PROVIDER_REQUESTS(Range.limit(64)),
    /** Size of a provider's response. */
    PROVIDER_RESPONSE_BYTES(Range.limit(256 << 10)),

    /** Time after which an issuer's keys are fetched again. */
    OIDC_KEYS_CACHE_MS(Range.limit(5 * 60_000)),
    /** Time for which an issuer's keys stay in use while they cannot be fetched again. */
    OIDC_KEYS_MAX_AGE_MS(Range.limit(24 * 3_600_000)),
    /** Minimum time between two fetches of an issuer's keys, which any token with an unknown key id can cause. */
    OIDC_KEYS_FETCH_INTERVAL_MS(Range.tunable(1_000, 0, 10)),

    // ---- the connection rule, which chooses the discovered peers to connect to

    /** Topics in a peer's summary of its subscriptions. */
    SUMMARY_TOPICS(Range.limit(64)),
    /** Terms in the summary of a login's read rules, and in that of its write rules. */
    SUMMARY_RULE_TERMS(Range.limit(128)),
    /** Different summaries of rights in one presence record: its owner's, and those of the owner's neighbors. */
    RECORD_RIGHTS(Range.limit(8)),
    /** The time for which a lost link is expected back, and for which a new peer may still be choosing its links. */
    RECONNECT_MS(Range.limit(10_000)),
    /** Losses of links that are remembered for that time. */
    REMEMBERED_LOSSES(Range.limit(1_024)),
    /** Candidates that one source of discovery may report. The rest are ignored. */
    SOURCE_CANDIDATES(Range.limit(1_024)),
    /** The time that an unanswered dial holds back the next address or candidate. */
    DIAL_STAGGER_MS(Range.limit(300)),
    /** The longest backoff during a short outage. */
    SHORT_BACKOFF_MS(Range.limit(5_000)),
    /** Consecutive failures that still count as a short outage. */
    SHORT_OUTAGE_FAILURES(Range.limit(12)),
    /** The time for which a link must last to reset the backoff. */
    STABLE_LINK_MS(Range.limit(30_000)),
    /** The time for which a peer that had no capacity or no use for a link is dialed only if the link is needed. */
    DECLINED_MS(Range.limit(600_000)),
    /** The longest path that makes a link redundant. */
    DETOUR_HOPS(Range.limit(8)),

    // ---- the radio scheduler, which decides when a radio scans, and which devices may be dialed

    /**
     * Devices that are remembered. A further one replaces the one that has been unheard for longest, unless that is in
     * range.
     */
    HEARD_DEVICES(Range.limit(256)),
    /** Radio addresses of one device that are remembered because their dials have failed. */
    FAILED_HANDLES(Range.limit(16)),
    /** The time of listening after which an unheard device is out of range. */
    UNHEARD_MS(Range.limit(10_000)),
    /** The time for which a device that is out of range is remembered, for a diagnosis. */
    OUT_OF_RANGE_MS(Range.limit(600_000)),
    /**
     * A device that returns within this time does not count as new. A device that alternates between credentials is
     * unheard for this long.
     */
    FLICKER_MS(Range.limit(60_000)),
    /** The age up to which a sighting justifies a dial. In a low-power scan, ten times as much justifies a search. */
    FRESH_SIGHTING_MS(Range.limit(3_000)),
    /** The time for which the device with the larger key prefix leaves the dial to the other. */
    YIELD_MS(Range.limit(5_000)),
    /** The time without a new device or a change of neighbors after which a low-power scan suffices. */
    SETTLED_MS(Range.limit(30_000)),
    /** The longest life of an advertisement. */
    ADVERTISEMENT_MS(Range.limit(300_000)),

    // ---- saving the airtime of Bluetooth, which all links of a device share

    /** The size at which a presence frame accepts no further record. A link sends two such frames a second. */
    PRESENCE_BURST_BYTES(Range.limit(1_000)),
    /** The longest time for which a large mesh delays a peer's next presence record. */
    PRESENCE_INTERVAL_MS(Range.limit(30_000)),
    /**
     * The time for which the presence record of a neighbor that has left is kept, so that it need not be sent on its
     * return.
     */
    NEIGHBOR_RECORD_MS(Range.limit(600_000)),
    /** The estimated size above which a backfill waits for another sender's backfill of the same query. */
    PARALLEL_BACKFILL_BYTES(Range.tunable(32 << 10, 1, 2_000)),
    /** The time without progress after which a backfill holds back no other. */
    STALLED_BACKFILL_MS(Range.limit(5_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    TransportThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
