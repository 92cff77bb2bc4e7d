package io.ibid.core.env;

/**
 * What has arrived on a connection, counting the bytes of frames that are not whole yet. Time limits follow it, so that
 * they end a dead or stalling connection and not a slow one.
 *
 * @param bytes since the connection began
 * @param silentMs the time since the last of them, or more if the transport cannot tell exactly
 */
public record Inflow(long bytes, long silentMs) {
    /** Of a transport that sees only whole frames. */
    public static final Inflow UNKNOWN = new Inflow(0, Long.MAX_VALUE);

    /** A handshake that trickles more slowly than this runs out of time. */
    private static final long SLOWEST_BYTES_PER_SECOND = 200;

    /**
     * The time that the slowest link needs for so many bytes. They extend the time limit of a handshake by that much.
     */
    public static long transferMs(long bytes) {
        return bytes * 1_000 / SLOWEST_BYTES_PER_SECOND;
    }

    /** The inverse of {@link #transferMs}. */
    public static long bytesIn(long transferMs) {
        return transferMs * SLOWEST_BYTES_PER_SECOND / 1_000;
    }
}
