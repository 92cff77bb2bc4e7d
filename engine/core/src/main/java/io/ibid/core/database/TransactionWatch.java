package io.ibid.core.database;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.Parameters;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Logs transactions that stay open for long and writers that wait for long, and rolls back a lock holder that has
 * become idle. A read-write transaction blocks all writers, and a read-only one keeps old data on the disk. Uses at
 * most one timer, and none while no transaction is open, so that short transactions cost nothing. Loop only, unless a
 * method says otherwise.
 */
public final class TransactionWatch {
    private static final Logger LOG = Logs.of(TransactionWatch.class);

    /** An open read-only transaction. */
    private static final class Reader {
        private final String who;
        private final long sinceMs;
        private long loggedMs;

        private Reader(String who, long sinceMs) {
            this.who = who;
            this.sinceMs = sinceMs;
        }
    }

    private final WriteLock lock;
    private final Clock clock;
    private final Timers timers;
    private final Parameters parameters;
    private final Set<Reader> readers = new LinkedHashSet<>();
    private final AtomicBoolean armed = new AtomicBoolean();

    TransactionWatch(WriteLock lock, Clock clock, Timers timers, Parameters parameters) {
        this.lock = lock;
        this.clock = clock;
        this.timers = timers;
        this.parameters = parameters;
    }

    /** Starts the timer, unless it is running. Thread-safe. */
    void onLockRequested() {
        arm();
    }

    /** Watches a read-only transaction until the caller runs the result. */
    public Runnable watchReader(String who) {
        Reader reader = new Reader(who, clock.monotonicMs());
        readers.add(reader);
        arm();
        return () -> readers.remove(reader);
    }

    private void arm() {
        if (!armed.get() && armed.compareAndSet(false, true)) {
            scheduleCheck();
        }
    }

    @RetriedOnFullHeap
    private void scheduleCheck() {
        timers.after(intervalMs(), this::check);
    }

    /** Returns the shortest of the configured intervals, so that no report is late. */
    private long intervalMs() {
        ParameterValues values = parameters.current();
        long longest = values.get(Catalogue.TRANSACTION_DURATION_BEFORE_LOGGING_MS);
        long trace = values.get(Catalogue.TRANSACTION_TRACE_INTERVAL_MS);
        long waiting = values.get(Catalogue.WRITE_TXN_TRACE_INTERVAL_MS);
        long idle = TimeUnit.SECONDS.toMillis(values.get(Catalogue.TRANSACTION_IDLE_TIMEOUT_SECONDS));
        return Math.max(1, Math.min(Math.min(longest, idle > 0 ? idle : longest), Math.min(trace, waiting)));
    }

    private void check() {
        // Reset first, so that a writer that arrives during this check arms the next one.
        armed.set(false);
        if (lock.holder() == null && readers.isEmpty()) {
            return;
        }
        ParameterValues values = parameters.current();
        long nowMs = clock.monotonicMs();
        long longMs = values.get(Catalogue.TRANSACTION_DURATION_BEFORE_LOGGING_MS);
        long traceMs = values.get(Catalogue.TRANSACTION_TRACE_INTERVAL_MS);
        try {
            logHolder(nowMs, longMs, traceMs);
            expireHolder(TimeUnit.SECONDS.toMillis(values.get(Catalogue.TRANSACTION_IDLE_TIMEOUT_SECONDS)));
            logWaiter(nowMs, values.get(Catalogue.WRITE_TXN_TRACE_INTERVAL_MS));
            logReaders(nowMs, longMs, traceMs);
        } finally {
            arm();
        }
    }

    private void logHolder(long nowMs, long longMs, long traceMs) {
        WriteLock.Claim holder = lock.holder();
        if (holder == null || nowMs - lock.heldSinceMs() < longMs) {
            return;
        }
        if (holder.loggedHoldingMs == 0 || nowMs - holder.loggedHoldingMs >= traceMs) {
            holder.loggedHoldingMs = nowMs;
            LOG.warn(
                    "{} has been writing for {} ms, and {} writers wait for it",
                    holder.who(),
                    nowMs - lock.heldSinceMs(),
                    lock.queueLength());
        }
    }

    /** A callback that never returns must not block all writers forever. */
    private void expireHolder(long idleMs) {
        WriteLock.Claim holder = lock.holder();
        if (idleMs > 0 && holder != null && holder.expire(idleMs)) {
            LOG.warn("{} has executed nothing for {} ms and is rolled back", holder.who(), idleMs);
            lock.release();
        }
    }

    private void logWaiter(long nowMs, long traceMs) {
        WriteLock.Claim next = lock.next();
        WriteLock.Claim holder = lock.holder();
        if (next == null || holder == null || nowMs - next.sinceMs() < traceMs) {
            return;
        }
        if (next.loggedWaitingMs == 0 || nowMs - next.loggedWaitingMs >= traceMs) {
            next.loggedWaitingMs = nowMs;
            LOG.warn(
                    "{} has waited {} ms for the write lock. {} holds it",
                    next.who(),
                    nowMs - next.sinceMs(),
                    holder.who());
        }
    }

    private void logReaders(long nowMs, long longMs, long traceMs) {
        for (Reader reader : readers) {
            boolean isLong = nowMs - reader.sinceMs >= longMs;
            if (isLong && (reader.loggedMs == 0 || nowMs - reader.loggedMs >= traceMs)) {
                reader.loggedMs = nowMs;
                LOG.warn("{} has been reading for {} ms", reader.who, nowMs - reader.sinceMs);
            }
        }
    }
}
