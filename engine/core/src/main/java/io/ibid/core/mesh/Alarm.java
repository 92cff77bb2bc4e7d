package io.ibid.core.mesh;

import io.ibid.core.env.Clock;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Timers;

/** Runs a task once, at the earliest of the times that were requested since its last run. Loop only. */
final class Alarm {
    private final Clock clock;
    private final CoalescingTimer timer;
    private long dueMs = Long.MAX_VALUE;

    Alarm(Clock clock, Timers timers, Runnable task) {
        this.clock = clock;
        this.timer = new CoalescingTimer(timers, () -> {
            dueMs = Long.MAX_VALUE;
            task.run();
        });
    }

    /** Requests a run at this time. {@link Long#MAX_VALUE} requests none. */
    void wakeAt(long atMs) {
        if (atMs < dueMs) {
            cancel();
            dueMs = atMs;
            timer.schedule(Math.max(0, atMs - clock.monotonicMs()));
        }
    }

    void cancel() {
        timer.cancel();
        dueMs = Long.MAX_VALUE;
    }
}
