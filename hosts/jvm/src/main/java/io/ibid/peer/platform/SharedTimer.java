package io.ibid.peer.platform;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The one timer thread of the process. It never ends, so timers also fire during a {@link ThreadShortage}. Its tasks
 * must not block. Thread-safe.
 */
public final class SharedTimer {
    private static final ScheduledThreadPoolExecutor THREAD =
            new ScheduledThreadPoolExecutor(1, Threads.daemons("ibid-timers"));

    static {
        THREAD.setRemoveOnCancelPolicy(true);
    }

    private SharedTimer() {}

    static void start() {
        THREAD.prestartCoreThread();
    }

    /** Sets a timer that the caller may cancel. */
    public static Future<?> schedule(long delay, TimeUnit unit, Runnable task) {
        return THREAD.schedule(task, delay, unit);
    }

    static void run(long delayMs, Runnable task) {
        Future<?> unused = schedule(delayMs, TimeUnit.MILLISECONDS, task);
    }
}
