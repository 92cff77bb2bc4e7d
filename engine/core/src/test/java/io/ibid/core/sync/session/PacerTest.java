package io.ibid.core.sync.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Clock;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class PacerTest implements Clock {
    private long nowMs;

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Test
    void aRadioWhoseRoundTripOutlastsEachMeasurementStillSendsBulkData() {
        Queue<Message> probes = new ArrayDeque<>();
        Pacer pacer = new Pacer(this, LinkProfile.BLUETOOTH_LE, probes::add);
        long sentBytes = 0;

        for (int response = 0; response < 100; response++) {
            for (int piece = pacer.allowance(); piece > 0; piece = pacer.allowance()) {
                pacer.onSent(piece);
                sentBytes += piece;
            }
            nowMs += SyncThreshold.PACING_REMEASURE_MS.value() + 1;
            pacer.onResponse(((Message.Ping) probes.remove()).payload());
        }

        assertThat(sentBytes).isGreaterThan(50_000);
    }
}
