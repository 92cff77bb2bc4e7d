package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RetryIntervalAcceptanceTest extends OneInstance {

    /** Without the interval, the delay would double up to an hour here, and twenty attempts would never arrive. */
    @Test
    void a_short_interval_keeps_the_backoff_from_growing() throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                        .with(SyncThreshold.DIAL_SHORT_BACKOFF_MS, 3_600_000)
                        .with(SyncThreshold.DIAL_SHORT_OUTAGE_MS, 3_600_000)
                        .install();
                ServerSocket rejecting = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            rejecting.setSoTimeout(Wait.LIMIT_MS);
            ditto.updateTransportConfig(config ->
                    config.connect().retryIntervalMs(100).addTcpServers("127.0.0.1:" + rejecting.getLocalPort()));
            ditto.sync.start();
            assertThatNoException().isThrownBy(() -> {
                for (int attempt = 0; attempt < 20; attempt++) {
                    rejecting.accept().close();
                }
            });
        }
    }
}
