package io.ibid.simulation.network;

import io.ibid.core.env.LinkProfile;

/**
 * An additional path to a process, with its own address, speed and profile. Its connections accept every frame at once,
 * as a socket with large buffers does, so a sender cannot tell from its queue how slow they are. One thread.
 */
public final class Route {
    final String address;
    final String target;
    final LinkProfile profile;
    final long bytesPerSecond;
    final long delayUs;

    long bytes;

    private boolean isUp = true;

    /** @param target the address of the process */
    public Route(String address, String target, LinkProfile profile, long bytesPerSecond, long delayMs) {
        this.address = address;
        this.target = target;
        this.profile = profile;
        this.bytesPerSecond = bytesPerSecond;
        this.delayUs = delayMs * 1_000;
    }

    public String address() {
        return address;
    }

    /** Returns the bytes that were sent in both directions. */
    public long bytes() {
        return bytes;
    }

    /**
     * Sets whether the route is up. While it is down, dials fail, and its connections fall silent permanently without
     * notifying either end.
     */
    public void setUp(boolean isUp) {
        this.isUp = isUp;
    }

    boolean isUp() {
        return isUp;
    }
}
