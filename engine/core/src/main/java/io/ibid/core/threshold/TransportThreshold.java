package io.ibid.core.threshold;

/** Thresholds of sockets, TLS and logins. */
public enum TransportThreshold implements Threshold {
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
    /** Received bytes that the loop has not processed yet; beyond it the link stops reading. */
    LINK_RECEIVE_QUEUE_BYTES(Range.tunable(4 << 20, 1, 4_096)),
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
    LINK_LINGER_MS(Range.limit(1_000));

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
