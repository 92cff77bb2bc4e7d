package io.ibid.core.sync.shared;

import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;

/** How many bytes a supplier may have sent on a lane: so many more than were put away here. Loop only. */
public final class CreditWindow {
    private final long windowBytes;
    private long granted = SyncThreshold.INITIAL_CREDIT_BYTES.value();
    private long received;
    private long putAway;

    public CreditWindow(long windowBytes) {
        this.windowBytes = windowBytes;
    }

    public void received(int bytes) {
        received += bytes;
        SyncThreshold.INITIAL_CREDIT_BYTES.observe(received > SyncThreshold.INITIAL_CREDIT_BYTES.value());
        if (received > granted) {
            throw new ProtocolException(
                    FaultCode.CREDIT, "CHUNK up to byte " + received + "; " + granted + " were granted");
        }
    }

    /** So many bytes of the stream are where they stay. */
    public void putAway(long bytes) {
        putAway += bytes;
    }

    /** The total to grant now, or 0 when it is not worth a message yet. */
    public long toGrant() {
        long total = putAway + windowBytes;
        if (received == 0 || granted - received >= windowBytes / 2 || total <= granted + windowBytes / 4) {
            return 0;
        }
        granted = total;
        return total;
    }
}
