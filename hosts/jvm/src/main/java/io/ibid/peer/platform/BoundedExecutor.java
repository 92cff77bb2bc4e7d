package io.ibid.peer.platform;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs a limited number of tasks at a time, and queues the others. Unlike a fixed pool, it reuses an idle thread before
 * it creates one.
 */
final class BoundedExecutor implements Executor {
    private final Executor threads;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int freeSlots;

    BoundedExecutor(Executor threads, int tasksMax) {
        this.threads = threads;
        this.freeSlots = tasksMax;
    }

    @Override
    public void execute(Runnable task) {
        if (takeSlotOrWait(task)) {
            threads.execute(() -> runFrom(task));
        }
    }

    private synchronized boolean takeSlotOrWait(Runnable task) {
        if (freeSlots == 0) {
            waiting.add(task);
            return false;
        }
        freeSlots--;
        return true;
    }

    private void runFrom(Runnable first) {
        for (Runnable task = first; task != null; task = nextOrFreeSlot()) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
            }
            Thread.interrupted(); // an interrupt is not meant for the next task
        }
    }

    private synchronized @Nullable Runnable nextOrFreeSlot() {
        if (waiting.isEmpty()) {
            freeSlots++;
        }
        return waiting.poll();
    }
}
