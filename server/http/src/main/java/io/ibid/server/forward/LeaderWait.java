package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.LEADER_WAIT_MS;

import java.util.concurrent.TimeUnit;

/** The bounded wait of one request or device for a reachable leader. It polls, with backoff. */
final class LeaderWait {
    private static final long PAUSE_MS_MAX = 100;

    private final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEADER_WAIT_MS.value());
    private long pauseMs = 5;

    boolean hasExpired() {
        return LEADER_WAIT_MS.observe(System.nanoTime() - endNs >= 0);
    }

    void pause() throws InterruptedException {
        Thread.sleep(pauseMs);
        pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
    }
}
