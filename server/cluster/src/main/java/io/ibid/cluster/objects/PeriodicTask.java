package io.ibid.cluster.objects;

import io.ibid.core.env.Backoff;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task four times a second on a shared executor, with exponential backoff after failures. Thread-safe. */
final class PeriodicTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

    private static final Duration PERIOD = Duration.ofMillis(250);
    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final long MAX_BACKOFF_MS = 60_000;

    private final String description;
    private final Runnable task;
    private final Future<?> schedule;

    /** Held while the task runs. It guards the two fields below. */
    private final Object running = new Object();

    private long notBeforeNanos = System.nanoTime();
    private final Backoff backoff = new Backoff(FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
    private volatile boolean closed;
    private final AtomicLong failures = new AtomicLong();

    /**
     * Schedules the task.
     *
     * @param description completes the log message "Cannot ..."
     */
    PeriodicTask(ScheduledExecutorService executor, String description, Runnable task) {
        this.description = description;
        this.task = task;
        this.schedule = executor.scheduleWithFixedDelay(this::tick, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void tick() {
        synchronized (running) {
            if (!closed && System.nanoTime() - notBeforeNanos >= 0) {
                Duration pause = attempt();
                notBeforeNanos = System.nanoTime() + pause.toNanos();
            }
        }
    }

    /** Runs the task once, and returns the backoff before the next run. */
    private Duration attempt() {
        try {
            task.run();
            backoff.reset();
            return Duration.ZERO;
        } catch (IbidException e) {
            if (closed || e.code() == ErrorCode.STORE_CLOSED) {
                LOG.debug("Cannot {}: {}", description, e.getMessage());
            } else {
                failures.incrementAndGet();
                LOG.warn("Cannot {}, and will try again: {}", description, e.getMessage());
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            failures.incrementAndGet();
            LOG.error("Cannot {}, and will try again", description, e);
        }
        return Duration.ofMillis(backoff.nextDelayMs());
    }

    long failures() {
        return failures.get();
    }

    /** Interrupts the task, and waits until it has ended. */
    @Override
    public void close() {
        closed = true;
        schedule.cancel(true);
        synchronized (running) {
            LOG.trace("No longer trying to {}", description);
        }
    }
}
