package io.ibid.server.threshold;

import io.ibid.core.threshold.Threshold;

/** Thresholds of the HTTP listener's TLS, uploads, compression and rate limits. */
public enum ListenerThreshold implements Threshold {
    /** The timeout for a client's whole TLS handshake. */
    HTTPS_HANDSHAKE_MS(Range.limit(10_000)),
    /**
     * How long a connection waits to start its TLS handshake, or its WebSocket on a plain port, while the server is
     * busy. Devices give up after 10 s.
     */
    HTTPS_HANDSHAKE_QUEUE_MS(Range.limit(9_000)),
    /**
     * The number of tasks in a database's loop above which new handshakes are delayed, so that the sessions that have
     * started can finish.
     */
    HTTPS_BACKLOG_TASKS(Range.tunable(128, 0, 1)),
    /** Age at which a certificate from the server's own CA is replaced. It is valid for three times as long. */
    HTTPS_CERTIFICATE_RENEWAL_MS(Range.limit(30 * 24 * 3_600_000L)),
    /** The maximum size of a certificate file or a key file. */
    HTTPS_PEM_FILE_BYTES(Range.limit(1 << 20)),

    /** The maximum size of an attachment that is uploaded over HTTP. */
    HTTP_ATTACHMENT_BYTES(Range.limit(100 << 20)),
    /** The maximum size of a multipart form without its file. */
    HTTP_FORM_OVERHEAD_BYTES(Range.limit(1 << 20)),
    /** How many bytes of a request's chunk are buffered beyond what a handler has asked for. */
    HTTP_UNEXPECTED_CHUNK_BYTES(Range.limit(256 << 10)),
    /** Size from which a response is compressed for a client that accepts gzip. */
    HTTP_GZIP_RESPONSE_BYTES(Range.limit(1_024)),
    /** Values of {@code X-Ibid-Request-Id} that a database remembers, at about 100 bytes each. */
    REMEMBERED_REQUEST_IDS(Range.limit(10_000)),
    /** Addresses or keys that a rate limit remembers, at about 150 bytes each. */
    RATE_LIMIT_CLIENTS(Range.limit(100_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ListenerThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
