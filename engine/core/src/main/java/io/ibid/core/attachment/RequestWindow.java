package io.ibid.core.attachment;

import io.ibid.core.threshold.ChannelThreshold;

/**
 * Limits what all fetches together have requested from one remote peer. On a slow link the limit is low, so that
 * contents arrive one after the other, and the peer does not occupy the requests that the fetches from other peers
 * need. Loop only.
 */
final class RequestWindow {
    private static final int LIMIT_MIN = 2;
    private static final int LIMIT_AT_START = 4;
    private static final long SLOW_CHUNK_MS = 1_000;

    private int inFlight;
    private int limit = LIMIT_AT_START;
    private long waitingSinceMs;

    boolean hasRoom() {
        return inFlight < limit;
    }

    void add(long nowMs) {
        if (inFlight++ == 0) {
            waitingSinceMs = nowMs;
        }
    }

    void remove(int requests) {
        inFlight -= requests;
        if (inFlight < 0) {
            throw new AssertionError("more requests have ended than were made");
        }
    }

    void chunkArrived(long nowMs) {
        remove(1);
        limit = nowMs - waitingSinceMs > SLOW_CHUNK_MS
                ? LIMIT_MIN
                : Math.min(2 * limit, ChannelThreshold.ATTACHMENT_IN_FLIGHT_REQUESTS.intValue());
        waitingSinceMs = nowMs;
    }
}
