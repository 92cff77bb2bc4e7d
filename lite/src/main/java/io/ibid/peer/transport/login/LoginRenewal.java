package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_RENEWAL_BACKOFF_MS;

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

/**
 * Asks for a login on a thread of its own: at once when there is none, and at half the lifetime when there is one. A renewal that does not
 * succeed is repeated with exponential backoff, but always before half of the remaining time has passed. Thread-safe.
 */
public final class LoginRenewal {
    private static final Logger log = Logs.of(LoginRenewal.class);

    /** The interval of requests while nobody is logged in, and the first delay of the backoff. */
    private static final long INTERVAL_MS = 5_000;

    private static final long MIN_DELAY_MS = 250;

    private final String threadName;
    private final Supplier<@Nullable Login> current;
    private final Request request;
    private final Semaphore changes = new Semaphore(0);
    private final AtomicBoolean isRetryDue = new AtomicBoolean();
    private volatile long intervalMs = INTERVAL_MS;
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

    /** Lets requests for a first login back off to this interval, and checks a login's age that rarely, to spare a battery; 0 ends that. */
    public void stretchInterval(long stretchedMs) {
        intervalMs = Math.max(INTERVAL_MS, stretchedMs);
    }

    /** Ends the present wait, because a login that has failed may succeed now. */
    public void retryNow() {
        if (!isRetryDue.getAndSet(true)) {
            changes.release();
        }
    }

    private void run() {
        try {
            long backoffMs = INTERVAL_MS;
            long loggedOutMs = INTERVAL_MS;
            while (thread == Thread.currentThread()) {
                Login login = current.get();
                if (isRetryDue.getAndSet(false) || login != null) {
                    loggedOutMs = INTERVAL_MS;
                }
                if (login == null) {
                    ask(Duration.ZERO);
                    awaitChange(null, loggedOutMs);
                    loggedOutMs = Math.min(2 * loggedOutMs, intervalMs);
                } else if (login.isHalfOver()) {
                    ask(login.left());
                    backoffMs = LOGIN_RENEWAL_BACKOFF_MS.cap(backoffMs);
                    awaitChange(login, Math.min(backoffMs, Math.max(login.left().toMillis() / 2, MIN_DELAY_MS)));
                    backoffMs *= 2;
                } else {
                    backoffMs = INTERVAL_MS;
                    // A wait does not count time in which the machine sleeps, so the login's age is checked
                    // periodically.
                    awaitChange(login, Math.min(intervalMs, login.untilHalf().toMillis() + 1));
                }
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
