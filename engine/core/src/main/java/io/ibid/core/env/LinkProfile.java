package io.ibid.core.env;

/**
 * How a session uses a kind of link. The constants are in order of preference: two peers keep only their best link. No
 * profile names a speed, because pacing measures it.
 */
public enum LinkProfile {
    /** TCP, with or without TLS. */
    LAN(Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 0, 100),
    /**
     * A WebSocket, which often leads through proxies or the internet. A proxy's TLS records hide the progress of a
     * large frame.
     */
    WEBSOCKET(Integer.MAX_VALUE, Long.MAX_VALUE, 4 << 10, 0, 100),
    /** A radio or a serial line of some 20 kB/s, which may stall for seconds. */
    BLUETOOTH_LE(1_440, 64 << 10, 16 << 10, 100, 250);

    private final int frameBytes;
    private final long creditBytes;
    private final long unpacedBytes;
    private final long batchWindowMs;
    private final int keepalivePercent;

    LinkProfile(int frameBytes, long creditBytes, long unpacedBytes, long batchWindowMs, int keepalivePercent) {
        this.frameBytes = frameBytes;
        this.creditBytes = creditBytes;
        this.unpacedBytes = unpacedBytes;
        this.batchWindowMs = batchWindowMs;
        this.keepalivePercent = keepalivePercent;
    }

    /** Returns the preference for this kind of link; higher is better. */
    public int rank() {
        return BLUETOOTH_LE.ordinal() - ordinal();
    }

    /** Returns the most bytes of changes or of an attachment in one frame. The settings of sync may allow fewer. */
    public int frameBytes() {
        return frameBytes;
    }

    /**
     * Returns how far a sender may be ahead of the bytes that its receiver has staged. The settings of sync may allow
     * less.
     */
    public long creditBytes() {
        return creditBytes;
    }

    /** Returns the most bytes of a unit that leave at once, whatever the speed of the link. The rest is paced. */
    public long unpacedBytes() {
        return unpacedBytes;
    }

    /**
     * Returns how long changes are batched while the previous unit is unacknowledged. The settings of sync may ask for
     * longer.
     */
    public long batchWindowMs() {
        return batchWindowMs;
    }

    /** Returns the keepalive interval and timeout, in percent of the standard ones. */
    public int keepalivePercent() {
        return keepalivePercent;
    }
}
