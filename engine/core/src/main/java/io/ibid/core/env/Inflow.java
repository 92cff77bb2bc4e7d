package io.ibid.core.env;

/**
 * The progress of receiving on a connection, including the bytes of incomplete frames. Timeouts use it, so that they
 * end a dead or stalled connection and not a slow one.
 *
 * @param bytes the bytes received since the connection began
 * @param silentMs the time since the last byte, or more if the transport cannot measure it exactly
 */
public record Inflow(long bytes, long silentMs) {
    /** The inflow of a transport that sees only whole frames. */
    public static final Inflow UNKNOWN = new Inflow(0, Long.MAX_VALUE);

    /** A handshake that trickles more slowly than this runs out of time. */
    private static final long SLOWEST_BYTES_PER_SECOND = 200;

    /**
     * Returns the time that the slowest link needs for this many bytes. They extend the timeout of a handshake by that
     * much.
     */
    public static long transferMs(long bytes) {
        return bytes * 1_000 / SLOWEST_BYTES_PER_SECOND;
    }

    /** The inverse of {@link #transferMs}. */
    public static long bytesIn(long transferMs) {
        return transferMs * SLOWEST_BYTES_PER_SECOND / 1_000;
    }
}
