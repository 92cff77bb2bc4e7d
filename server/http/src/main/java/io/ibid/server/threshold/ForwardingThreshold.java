package io.ibid.server.threshold;

import io.ibid.core.threshold.Threshold;

/** Thresholds of the requests and connections that the servers of a cluster forward to a database's leader. */
public enum ForwardingThreshold implements Threshold {
    /** How long a request or a device waits for a reachable leader. */
    LEADER_WAIT_MS(Range.limit(8_000)),
    /** How long a server that gives up a database lets its running requests finish. */
    LEADER_RELEASE_MS(Range.limit(2_000)),
    /** How long a forwarder keeps waiting for a silent server that no longer leads the database. */
    FORMER_LEADER_SILENCE_MS(Range.limit(500)),
    /**
     * The timeout for connecting to another server, including the TLS handshake, and for the response to a server's own
     * request.
     */
    MEMBER_TIMEOUT_MS(Range.limit(5_000)),
    /**
     * The size up to which a forwarder buffers the body of a request or a response, so that it can retry with another
     * leader.
     */
    FORWARDED_BUFFER_BYTES(Range.limit(64 << 10)),
    /** The number of idle connections that a server keeps to each other server. */
    IDLE_MEMBER_CONNECTIONS(Range.limit(256)),
    /** How long an idle connection to another server is kept. This is shorter than that server's idle timeout. */
    IDLE_MEMBER_CONNECTION_MS(Range.limit(10_000)),
    /** How long a command retries a request that a cluster has rejected as unavailable. */
    CLIENT_RETRY_MS(Range.limit(30_000));

    @SuppressWarnings("ImmutableEnumChecker") // a record of three longs
    private final Range range;

    ForwardingThreshold(Range range) {
        this.range = range;
    }

    @Override
    public Range range() {
        return range;
    }
}
