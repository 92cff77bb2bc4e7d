package io.ibid.server.api;

import io.ibid.peer.platform.Threads;
import io.ibid.server.http.ClientWatch;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the checks of all unfinished statements periodically, on a thread that ends when there are none. A timed wait in
 * each request would wake the JDK's timer thread to set the timer, and again to cancel it. Thread-safe.
 */
final class PeriodicChecks {
    private final Set<Runnable> checks = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasThread = new AtomicBoolean();

    /** Adds a check, which must not block. */
    void add(Runnable check) {
        checks.add(check);
        startIfNeeded();
    }

    /** Removes a check. It may still run once. */
    void remove(Runnable check) {
        checks.remove(check);
    }

    private void startIfNeeded() {
        if (!hasThread.get() && !checks.isEmpty() && hasThread.compareAndSet(false, true)) {
            try {
                Threads.start("http-statement-checks", this::run);
            } catch (OutOfMemoryError e) {
                hasThread.set(false);
                throw e;
            }
        }
    }

    private void run() {
        try {
            do {
                Thread.sleep(ClientWatch.CHECK_EVERY_MS);
                checks.forEach(Runnable::run);
            } while (!checks.isEmpty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            hasThread.set(false);
            startIfNeeded();
        }
    }
}
