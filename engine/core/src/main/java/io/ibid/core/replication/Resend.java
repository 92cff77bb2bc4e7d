package io.ibid.core.replication;

import static io.ibid.core.threshold.StoreThreshold.LOG_RESEND_MS;

/** Decides when to resend unconfirmed records: once they are known to be lost, and with exponential backoff. */
final class Resend {
    private static final int DOUBLINGS_MAX = 4;

    private long sentAtMs;
    private int doublings;

    Resend(long sentAtMs) {
        this.sentAtMs = sentAtMs;
    }

    /**
     * Returns whether a resend is due. If so, the caller must send the records.
     *
     * @param readOffset the next offset to read; no record before it has confirmed them
     */
    boolean tryBegin(LogClient log, long readOffset, long nowMs) {
        if (!LOG_RESEND_MS.isReachedBy((nowMs - sentAtMs) >> doublings) || !log.isSettledBefore(readOffset)) {
            return false;
        }
        sentAtMs = nowMs;
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        return true;
    }
}
