package io.ibid.core.env;

/** How a session uses a kind of link. The constants are in order of preference: two peers keep only their best link. */
public enum LinkProfile {
    /** TCP, with or without TLS. */
    LAN(Integer.MAX_VALUE, Long.MAX_VALUE),
    /** A WebSocket, which often leads through proxies or the internet. */
    WEBSOCKET(Integer.MAX_VALUE, Long.MAX_VALUE),
    /** A radio or a serial line of some 20 kB/s, which may stall for seconds. */
    BLUETOOTH_LE(512, 64 << 10);

    private final int frameBytes;
    private final long creditBytes;

    LinkProfile(int frameBytes, long creditBytes) {
        this.frameBytes = frameBytes;
        this.creditBytes = creditBytes;
    }

    /** Higher is better. */
    public int rank() {
        return BLUETOOTH_LE.ordinal() - ordinal();
    }

    /** The most bytes of changes or of an attachment in one frame. The settings of sync may allow fewer. */
    public int frameBytes() {
        return frameBytes;
    }

    /** How far a sender may be ahead of what its receiver has staged. The settings of sync may allow less. */
    public long creditBytes() {
        return creditBytes;
    }
}
