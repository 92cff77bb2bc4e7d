package io.ibid.testkit;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ThrowingRunnable;

/**
 * Bounds the cost of a computation. Unlike the wall clock, the processor time of a thread does not grow on a busy
 * machine.
 */
public final class ProcessorTime {
    private ProcessorTime() {}

    /** Returns the processor time that the calling thread has used so far. */
    public static Duration used() {
        return usedBy(Thread.currentThread());
    }

    /** Runs the work on a thread of its own, and fails as soon as that thread has used more than the limit. */
    public static void atMost(Duration limit, ThrowingRunnable work) {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            try {
                work.run();
            } catch (Throwable e) {
                failure.set(e);
            }
        });
        Wait.until(() -> !thread.isAlive() || usedBy(thread).compareTo(limit) > 0);
        if (thread.isAlive()) {
            AssertionError tooSlow = new AssertionError("used more than " + limit.toMillis() + " ms of processor time");
            tooSlow.setStackTrace(thread.getStackTrace());
            thread.interrupt();
            throw tooSlow;
        }
        if (failure.get() != null) {
            throw new AssertionError(failure.get());
        }
    }

    private static Duration usedBy(Thread thread) {
        return Duration.ofNanos(ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()));
    }
}
