package io.ibid.core.env;

import io.ibid.core.error.RetriedOnFullHeap;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task once for all requests that are made before it runs. A run that a full heap aborts requests another one,
 * so periodic work never stops. Loop only.
 */
public final class CoalescingTimer {
    private static final long RETRY_MS = 1_000;
    private static final long RETRY_MS_MAX = 60_000;

    private final Timers timers;
    private final Runnable task;
    private Timers.@Nullable Timer pending;

    /** Doubles with each aborted run in a row, because the task itself may be too large for the heap. */
    private long retryMs = RETRY_MS;

    public CoalescingTimer(Timers timers, Runnable task) {
        this.timers = timers;
        this.task = task;
    }

    /** Runs the task after the delay, unless a run is already pending. The task may schedule itself again. */
    @RetriedOnFullHeap
    public void schedule(long delayMs) {
        timers.assertOnLoop();
        if (pending == null) {
            pending = timers.after(delayMs, this::run);
        }
    }

    private void run() {
        pending = null;
        try {
            task.run();
            retryMs = RETRY_MS;
        } catch (OutOfMemoryError full) {
            schedule(retryMs);
            retryMs = Math.min(2 * retryMs, RETRY_MS_MAX);
            throw full;
        }
    }

    public void cancel() {
        timers.assertOnLoop();
        if (pending != null) {
            pending.cancel();
            pending = null;
        }
    }

    public boolean isPending() {
        return pending != null;
    }
}
