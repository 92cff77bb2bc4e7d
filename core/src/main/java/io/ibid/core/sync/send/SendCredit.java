package io.ibid.core.sync.send;

import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;

/** How much of a lane's stream the partner lets a supplier send. It counts for the whole session, however often the lane is opened. Loop only. */
final class SendCredit {
    private final int lane;
    private long granted = SyncThreshold.INITIAL_CREDIT_BYTES.value();
    private long sent;
    private long pieces;

    SendCredit(int lane) {
        this.lane = lane;
    }

    int lane() {
        return lane;
    }

    void on(Message.Credit credit) {
        if (credit.lane() != lane || credit.total() < granted) {
            throw new ProtocolException(
                    "CREDIT of " + credit.total() + " on lane " + credit.lane() + " after " + granted);
        }
        granted = credit.total();
    }

    void sent(int bytes) {
        sent += bytes;
        pieces++;
    }

    /** CHUNKs sent so far. */
    long pieces() {
        return pieces;
    }

    long left() {
        return granted - sent;
    }
}
