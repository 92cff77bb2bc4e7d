package io.ibid.peer.runtime.thread;

import io.ibid.core.env.Timers;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.peer.platform.SharedTimer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Timers that fire on the loop of one database. All databases of the process share one timer thread, since it only
 * posts tasks or runs short ones. Any thread.
 */
public final class LoopTimers implements Timers, AutoCloseable {

    /** In the background, a timer of at least this length ends on a multiple of {@link #SLOT_MS}. */
    private static final long LONG_TIMER_MS = 60_000;

    /** Divides the background tick, so that the two often coincide. */
    private static final long SLOT_MS = 25_000;

    private final Loop loop;
    private final Set<Pending> open = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private volatile BooleanSupplier isInBackground = () -> false;

    public LoopTimers(Loop loop) {
        this.loop = loop;
    }

    /**
     * Enables the background profile while the supplier returns true. Long timers are then coalesced, and the timer
     * thread borrows the loop instead of waking the loop's thread.
     */
    public void followPowerProfile(BooleanSupplier isInBackground) {
        this.isInBackground = isInBackground;
    }

    /** Returns the delay to the next multiple of {@link #SLOT_MS} for a long timer, and 0 for a short one. */
    static long slackMs(long delayMs, long nowMs) {
        return delayMs < LONG_TIMER_MS ? 0 : Math.floorMod(-nowMs, SLOT_MS);
    }

    /**
     * Fires a timer. The power profile is read now, because most timers of an idle device were set in the foreground.
     */
    @RetriedOnFullHeap
    private void onDue(Pending pending, long delayMs) {
        if (!isInBackground.getAsBoolean()) {
            open.remove(pending);
            loop.execute(pending);
            return;
        }
        long slackMs = slackMs(delayMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        if (slackMs > 0) {
            schedule(pending, slackMs);
        } else {
            open.remove(pending);
            loop.runSoonWhileOpen(pending);
        }
    }

    private void schedule(Pending pending, long delayMs) {
        pending.scheduled = SharedTimer.schedule(delayMs, TimeUnit.MILLISECONDS, () -> onDue(pending, delayMs));
        if (closed) { // a concurrent close may have missed this timer
            pending.unschedule();
        }
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        Pending pending = new Pending(task);
        if (delayMs <= 0) {
            loop.execute(pending);
        } else {
            open.add(pending);
            schedule(pending, delayMs);
        }
        return pending;
    }

    @Override
    public void assertOnLoop() {
        loop.assertOnLoop();
    }

    /** Cancels all timers, including those that are set later. */
    @Override
    public void close() {
        closed = true;
        open.forEach(Pending::unschedule);
    }

    /** One timer. Only the loop cancels it, so a cancelled task does not run even if it was already posted. */
    private final class Pending implements Timer, Runnable {
        private final Runnable task;
        private boolean cancelled;
        private volatile @Nullable Future<?> scheduled;

        Pending(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            if (!cancelled) {
                task.run();
            }
        }

        @Override
        public void cancel() {
            assertOnLoop();
            cancelled = true;
            unschedule();
        }

        private void unschedule() {
            open.remove(this);
            Future<?> future = scheduled;
            if (future != null) {
                future.cancel(false);
            }
        }
    }
}
