package io.ibid.server.forward;

import io.ibid.core.error.IbidException;

/**
 * Proves that this server still led a database at some moment after a request had arrived, so that the response is not
 * stale. Any record that the leader has appended since is such a proof, so a request that commits needs no record of
 * its own. Belongs to one term. Thread-safe.
 */
public interface Barrier {
    /** Identifies the next record that this leader will append. Taken for each request, so it must not block. */
    long mark();

    /**
     * Returns once the log has confirmed the marked record or a later one, and appends a barrier record if there is
     * none. If that has happened already, it returns at once, even if this server has been deposed since: the request
     * may have committed.
     *
     * @throws IbidException {@code cluster/unavailable} if this server was deposed, or the log does not respond in time
     */
    void await(long mark) throws InterruptedException;
}
