package io.ibid.core.mesh;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Timers;
import org.jspecify.annotations.Nullable;

/** Runs a task once, at the earliest of the times that were requested since its last run. Loop only. */
final class Alarm {
    private final Clock clock;
    private final Timers timers;
    private final Runnable task;
    private Timers.@Nullable Timer timer;
    private long dueMs = Long.MAX_VALUE;

    Alarm(Clock clock, Timers timers, Runnable task) {
        this.clock = clock;
        this.timers = timers;
        this.task = task;
    }

    /** Requests a run at this time. {@link Long#MAX_VALUE} requests none. */
    void wakeAt(long atMs) {
        if (atMs < dueMs) {
            cancel();
            dueMs = atMs;
            timer = timers.after(Math.max(0, atMs - clock.monotonicMs()), () -> {
                timer = null;
                dueMs = Long.MAX_VALUE;
                task.run();
            });
        }
    }

    void cancel() {
        if (timer != null) {
            timer.cancel();
        }
        timer = null;
        dueMs = Long.MAX_VALUE;
    }
}
