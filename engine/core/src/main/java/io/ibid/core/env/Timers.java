package io.ibid.core.env;

/** Schedules tasks on the loop. */
public interface Timers extends LoopGuard {

    /**
     * Runs {@code task} on the loop after {@code delayMs} milliseconds of monotonic time, or as soon as possible for 0.
     * Thread-safe.
     */
    Timer after(long delayMs, Runnable task);

    /** A scheduled task. */
    interface Timer {
        /** Cancels the task, unless it has begun. Loop only. */
        void cancel();
    }
}
