package io.ibid.peer.sdk;

import static io.ibid.runtime.threshold.SdkThreshold.CLOSE_DRAIN_MS;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Uninterruptibly;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts the asynchronous writes of one database, and makes the JVM's exit wait for them. Its shutdown hook leaves the
 * database open, because the application's own hooks run at the same time and may still use it. Thread-safe.
 */
public final class SubmittedWrites {
    private static final Logger LOG = Logs.of("io.ibid.sdk");

    /** The exit waits this long after a write, whose continuation may submit the next one. */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * Once the earlier writes have ended, the exit waits only for those that begin within this time, because an
     * application may never stop writing.
     */
    private static final long FURTHER_WRITES_NS = TimeUnit.SECONDS.toNanos(1);

    /** When a write began: before the JVM's exit, early enough for the exit to wait for it, or too late. */
    private enum WriteKind {
        EARLIER,
        FURTHER,
        LATE
    }

    private final String databaseId;
    private final Thread hook;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    // Guarded by this.
    private int pending;

    /** The pending writes of the kinds EARLIER and FURTHER. Invariant: {@code earlier + further <= pending}. */
    private int earlier;

    private int further;

    /** The failed writes whose outcome is being passed on. The exit waits for them, or their failure is never logged. */
    private int reporting;

    /** The time from which a write is late, unless an earlier one is pending; null until the JVM exits. */
    private @Nullable Long cutoffNs;

    private boolean hasLateWrites;
    private long quietAtNs = System.nanoTime();

    /** Whether the JVM is exiting, and will wait for no write that is submitted from now on. */
    private volatile boolean isTooLate;

    /** @param afterExitDrain runs in the shutdown hook, after the wait for the writes */
    public SubmittedWrites(String databaseId, Runnable afterExitDrain) {
        this.databaseId = databaseId;
        this.hook = Threads.daemon("ibid-" + databaseId + "-exit", () -> {
            drain();
            afterExitDrain.run();
        });
    }

    public void addShutdownHook() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            isTooLate = true;
        } catch (SecurityException denied) {
            LOG.warn("The JVM's exit will not wait for the writes of {}, so close it first", databaseId, denied);
        }
    }

    public void removeShutdownHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException | SecurityException e) { // the hook has started, or was never added
            LOG.trace("The shutdown hook of {} is not removed: {}", databaseId, e.getMessage());
        }
    }

    /** Returns work that counts as a write from its start to its outcome. */
    public <T> Work<T> counted(Work<T> write) {
        return outcome -> {
            WriteKind kind = begin();
            BiConsumer<@Nullable T, @Nullable Throwable> ended = (result, failure) -> {
                boolean isReported = failure != null && kind != WriteKind.LATE;
                end(kind, isReported); // first, so that a close that follows the outcome finds nothing unfinished
                try {
                    outcome.accept(result, failure);
                } finally {
                    if (isReported) {
                        endReport();
                    }
                }
            };
            Work.start(write, ended);
        };
    }

    private WriteKind begin() {
        WriteKind kind = count();
        if (isTooLate) {
            warnOfLateWrites();
        }
        return kind;
    }

    private synchronized WriteKind count() {
        pending++;
        if (cutoffNs == null) {
            earlier++;
            return WriteKind.EARLIER;
        }
        if (earlier > 0 || System.nanoTime() - cutoffNs < 0) {
            further++;
            return WriteKind.FURTHER;
        }
        hasLateWrites = true;
        return WriteKind.LATE;
    }

    private synchronized void endReport() {
        reporting--;
        notifyAll();
    }

    private synchronized void end(WriteKind kind, boolean isReported) {
        pending--;
        reporting += isReported ? 1 : 0;
        switch (kind) {
            case EARLIER -> {
                earlier--;
                if (cutoffNs != null) {
                    cutoffNs = System.nanoTime() + FURTHER_WRITES_NS;
                }
            }
            case FURTHER -> further--;
            case LATE -> {}
        }
        quietAtNs = System.nanoTime() + QUIET_NS;
        notifyAll();
    }

    /** Logs the writes for which closing waits no longer. The JVM may exit before their stages fail. */
    public void logUnfinished() {
        int unfinished = pending();
        if (unfinished > 0) {
            LOG.warn("Closing {}", describe(unfinished));
        }
    }

    private synchronized int pending() {
        return pending;
    }

    private String describe(int unfinished) {
        return "the database " + databaseId + " with " + unfinished
                + " of its asynchronous writes unfinished, which may be lost. Wait for their stages first";
    }

    private void drain() {
        long startNs = System.nanoTime();
        int unfinished;
        boolean isQuiet;
        synchronized (this) {
            cutoffNs = startNs + FURTHER_WRITES_NS;
            Uninterruptibly.await(() -> {
                for (long leftNs = waitNs(startNs); leftNs > 0; leftNs = waitNs(startNs)) {
                    TimeUnit.NANOSECONDS.timedWait(this, leftNs);
                }
            });
            isTooLate = true;
            unfinished = pending;
            isQuiet = System.nanoTime() - quietAtNs >= 0;
        }
        if (unfinished > 0) {
            String loss = "The JVM exits, and leaves " + describe(unfinished);
            System.err.println(loss); // the application's log may have shut down already
            LOG.error("{}", loss);
        } else if (!isQuiet) {
            warnOfLateWrites();
        }
    }

    /** Returns how much longer the exit that began at this time must wait. Requires the lock. */
    private long waitNs(long startNs) {
        long nowNs = System.nanoTime();
        if (earlier + further + reporting > 0) {
            return startNs + TimeUnit.MILLISECONDS.toNanos(CLOSE_DRAIN_MS.value()) - nowNs;
        }
        return hasLateWrites ? 0 : quietAtNs - nowNs;
    }

    private void warnOfLateWrites() {
        if (hasWarned.compareAndSet(false, true)) {
            LOG.warn(
                    "The database {} still gets asynchronous writes while the JVM exits. They may be lost, unless a"
                            + " shutdown hook waits for their stages or closes the database",
                    databaseId);
        }
    }
}
