package io.ibid.server.forward;

import io.ibid.core.error.IbidException;

/**
 * Proves that this server still led a database at some moment after a request had arrived, so that the response is not
 * stale. Any record that the leader has appended since is such a proof, so a request that commits needs no extra
 * record. A barrier belongs to one term. Thread-safe.
 */
public interface Barrier {
    /** Identifies the next record that this leader will append. It is called for each request, so it must not block. */
    long mark();

    /**
     * Waits until the log has confirmed the marked record or a later one, and appends a barrier record if there is
     * none. If the log has already confirmed it, this returns immediately, even if the server has been deposed since,
     * because the request may have committed.
     *
     * @throws IbidException {@code cluster/unavailable} if this server was deposed, or the log does not respond in time
     */
    void await(long mark) throws InterruptedException;
}
