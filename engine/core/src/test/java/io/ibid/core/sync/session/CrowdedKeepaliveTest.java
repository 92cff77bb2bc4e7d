package io.ibid.core.sync.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.Link;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrowdedKeepaliveTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "1, 5", "199, 150", "-777, 20"})
    void an_idle_link_is_checked_once_for_each_probe_at_times_that_links_share(long startMs, long roundTripMs) {
        long periodMs = 3_800;
        Keepalive keepalive = opened(startMs, 1);
        long nowMs = startMs + ((Keepalive.Alive) check(keepalive, startMs)).nextCheckMs();

        for (int probe = 0; probe < 10; probe++, nowMs += periodMs) {
            assertThat(nowMs % 200).isZero();
            assertThat(check(keepalive, nowMs)).isEqualTo(new Keepalive.Alive(true, periodMs));
            keepalive.onFrameSent(nowMs);
            keepalive.onFrameReceived(nowMs + roundTripMs);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 12000", "1, 1, 12000", "199, 1, 12000", "42, 3, 20000"})
    void a_silent_link_is_dead_exactly_at_its_timeout(long startMs, int factor, long timeoutMs) {
        Keepalive keepalive = opened(startMs, factor);
        long nowMs = startMs;

        while (check(keepalive, nowMs) instanceof Keepalive.Alive alive) {
            nowMs += alive.nextCheckMs();
            assertThat(nowMs).matches(atMs -> atMs % 200 == 0 || atMs == startMs + timeoutMs);
        }

        assertThat(nowMs - startMs).isEqualTo(timeoutMs);
    }

    private static Keepalive opened(long nowMs, int factor) {
        Keepalive keepalive = new Keepalive(new QuietLink("device", false, "tcp", 0, 0, 0), nowMs);
        keepalive.onFrameSent(nowMs);
        keepalive.stretchTo(factor);
        return keepalive;
    }

    private static Keepalive.Verdict check(Keepalive keepalive, long nowMs) {
        return keepalive.check(
                nowMs, /* hasHello= */ true, /* hasResume= */ true, /* isCrowded= */ true, Keepalive.IdleRole.NONE);
    }

    private record QuietLink(
            String remoteAddress,
            boolean isDialler,
            String transport,
            long queuedBytes,
            long sentBytes,
            long receivedBytes)
            implements Link {
        @Override
        public void send(byte[] frame, boolean compressible) {}

        @Override
        public void close(String reason) {}

        @Override
        public byte[] authenticate(byte[] peerKey, boolean claimsServer, byte[] credential) {
            return new byte[0];
        }
    }
}
