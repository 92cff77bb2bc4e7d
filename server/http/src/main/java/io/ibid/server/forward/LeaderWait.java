package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.LEADER_WAIT_MS;

import io.ibid.core.env.Backoff;
import java.util.concurrent.TimeUnit;

/** The bounded wait of one request or device for a reachable leader. It polls, with backoff. */
final class LeaderWait {
    private static final long FIRST_PAUSE_MS = 5;
    private static final long PAUSE_MS_MAX = 100;

    private final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEADER_WAIT_MS.value());
    private final Backoff backoff = new Backoff(FIRST_PAUSE_MS, PAUSE_MS_MAX);

    boolean hasExpired() {
        return LEADER_WAIT_MS.observe(System.nanoTime() - endNs >= 0);
    }

    void pause() throws InterruptedException {
        Thread.sleep(backoff.nextDelayMs());
    }
}
