package io.ibid.peer.transport.login;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Asks for logins by a {@link RenewalSchedule}, on a thread of its own. Thread-safe. */
public final class LoginRenewal {
    private static final Logger log = Logs.of(LoginRenewal.class);

    private final String threadName;
    private final Supplier<@Nullable Login> current;
    private final Request request;
    private final Semaphore changes = new Semaphore(0);
    private final AtomicBoolean isRetryDue = new AtomicBoolean();
    private volatile long intervalMs = RenewalSchedule.INTERVAL_MS;
    private volatile @Nullable Thread thread;

    /** Tries to log in, or asks the application to. */
    @FunctionalInterface
    public interface Request {
        /** @param left zero if nobody is logged in */
        void logIn(Duration left) throws InterruptedException;
    }

    /** @param current gives the valid login, or null */
    public LoginRenewal(String threadName, Supplier<@Nullable Login> current, Request request) {
        this.threadName = threadName;
        this.current = current;
        this.request = request;
    }

    public synchronized void start() {
        if (thread == null) {
            Thread created = Platform.current().newIoThread(threadName, this::run);
            thread = created;
            created.start();
        }
    }

    public synchronized void stop() {
        Thread running = thread;
        thread = null;
        if (running != null) {
            running.interrupt();
        }
    }

    /** The login may have been replaced or ended. */
    public void onLoginChanged() {
        changes.release();
    }

    /**
     * Lets requests for a first login back off to this interval, and checks a login's age that rarely, to spare a
     * battery; 0 ends that.
     */
    public void stretchInterval(long stretchedMs) {
        intervalMs = Math.max(RenewalSchedule.INTERVAL_MS, stretchedMs);
    }

    /** Ends the present wait, because a login that has failed may succeed now. */
    public void retryNow() {
        if (!isRetryDue.getAndSet(true)) {
            changes.release();
        }
    }

    private void run() {
        try {
            RenewalSchedule schedule = new RenewalSchedule();
            while (thread == Thread.currentThread()) {
                Login login = current.get();
                if (isRetryDue.getAndSet(false)) {
                    schedule.resetLoggedOutBackoff();
                }
                Duration left = RenewalSchedule.due(login);
                if (left != null) {
                    ask(left);
                }
                awaitChange(login, schedule.nextDelayMs(login, left != null, intervalMs));
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void ask(Duration left) throws InterruptedException {
        try {
            request.logIn(left);
        } catch (RuntimeException e) { // a dead thread would renew nothing
            log.error("Renewing the login failed, and will be retried", e);
        }
    }

    private void awaitChange(@Nullable Login before, long timeoutMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (Objects.equals(current.get(), before) && !isRetryDue.get()) {
            if (!changes.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
        }
    }
}
