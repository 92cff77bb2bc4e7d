package io.ibid.core.sync.receive;

import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;

/**
 * The credit of one lane: the sender may be one window ahead of the staged bytes. All counts are totals over the
 * session. Loop only.
 */
final class CreditWindow {
    private final long windowBytes;

    // Invariant: staged <= received <= granted.
    private long granted = SyncThreshold.INITIAL_CREDIT_BYTES.value();
    private long received;
    private long staged;

    CreditWindow(long windowBytes) {
        this.windowBytes = windowBytes;
    }

    /** Counts the bytes of a CHUNK against the credit. */
    void consume(int bytes) {
        received += bytes;
        SyncThreshold.INITIAL_CREDIT_BYTES.observe(received > SyncThreshold.INITIAL_CREDIT_BYTES.value());
        if (received > granted) {
            throw new ProtocolException(
                    FaultCode.CREDIT, "CHUNK up to byte " + received + "; " + granted + " were granted");
        }
    }

    /** Counts so many received bytes as staged, in memory or in the scratch storage. */
    void release(long bytes) {
        staged += bytes;
        if (staged > received) {
            throw new AssertionError(staged + " bytes are staged, but only " + received + " were received");
        }
    }

    /**
     * Raises the credit and returns the new total, or returns 0 if that is not worth a message yet.
     *
     * @param windowBytesMax narrows the window; 0 pauses the lane
     */
    long grant(long windowBytesMax) {
        if (received > granted) {
            throw new AssertionError("credit is granted to a sender that has exceeded " + granted + " bytes");
        }
        long window = Math.min(windowBytes, windowBytesMax);
        long total = staged + window;
        if (received == 0 || granted - received >= window / 2 || total <= granted + window / 4) {
            return 0;
        }
        granted = total;
        return total;
    }
}
