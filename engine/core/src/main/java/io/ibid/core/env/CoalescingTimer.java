package io.ibid.core.env;

/** Runs a task once for all requests that are made before it runs. Loop only. */
public final class CoalescingTimer {
    private final Timers timers;
    private final Runnable task;
    private boolean isPending;

    public CoalescingTimer(Timers timers, Runnable task) {
        this.timers = timers;
        this.task = task;
    }

    /** Runs the task after the delay, unless a run is already pending. The task may schedule itself again. */
    public void schedule(long delayMs) {
        if (!isPending) {

            timers.after(delayMs, () -> {
                isPending = false;
                task.run();
            });
            isPending = true;
        }
    }

    public boolean isPending() {
        return isPending;
    }
}
