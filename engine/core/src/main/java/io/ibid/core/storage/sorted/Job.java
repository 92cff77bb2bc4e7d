package io.ibid.core.storage.sorted;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A task that waits in the {@link Background} at most once at a time. Thread-safe. */
final class Job {
    private final Background background;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Null once cancelled, so that a waiting timer does not keep a closed store in memory. */
    private volatile @Nullable Runnable task;

    Job(Background background, Runnable task) {
        this.background = background;
        this.task = task;
    }

    /**
     * Does nothing if the task is already waiting. A full heap does not fail the caller, whose write may be in the
     * journal already. The next write schedules the task instead.
     */
    void schedule(long delayMs) {
        if (task != null && !isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                background.schedule(delayMs, this::run);
            } catch (OutOfMemoryError fullHeap) {
                isScheduled.set(false);
            }
        }
    }

    private void run() {
        isScheduled.set(false);
        Runnable current = task;
        if (current != null) {
            current.run();
        }
    }

    /** Does not wait for a task that is running. */
    void cancel() {
        task = null;
    }
}
