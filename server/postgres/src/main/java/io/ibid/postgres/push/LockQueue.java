package io.ibid.postgres.push;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one write that has met a lock before keep its place in the queue of its row, which may never be free otherwise.
 * The push holds no other row meanwhile, and gives the place up when other writes are due. Used once.
 */
final class LockQueue {
    private static final Logger LOG = LoggerFactory.getLogger(LockQueue.class);

    private static final long WAIT_MS_MAX = 5_000;

    /** The write waits this long even if others are due, so that a steady stream of them does not starve it. */
    private static final long WAIT_MS_MIN = 750;

    private static final long POLL_MS = 50;

    private final Connection sql;
    private final LongPredicate wasLocked;
    private final BooleanSupplier areOthersDue;
    private long waitedMs;

    /** @param wasLocked tests the sequence number of an event */
    LockQueue(Connection sql, LongPredicate wasLocked, BooleanSupplier areOthersDue) {
        this.sql = sql;
        this.wasLocked = wasLocked;
        this.areOthersDue = areOthersDue;
    }

    long waitedMs() {
        return waitedMs;
    }

    /** Returns the step that the applier has decided, or null. A random choice lets no row starve the others. */
    @Nullable
    RowWrite admitOne(List<RowWrite> steps, BatchApplier applier) throws SQLException, InterruptedException {
        List<RowWrite> locked =
                steps.stream().filter(step -> wasLocked.test(step.sequence())).toList();
        if (locked.isEmpty()) {
            return null;
        }
        RowWrite step = locked.get(ThreadLocalRandom.current().nextInt(locked.size()));
        CountDownLatch done = new CountDownLatch(1);
        Thread watcher = Thread.ofVirtual().name("ibid-connector-lock-queue").start(() -> cancelWhenDue(done));
        long startNs = System.nanoTime();
        try {
            return applier.attemptFirst(step, WAIT_MS_MAX) ? step : null;
        } finally {
            done.countDown();
            watcher.join();
            waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        }
    }

    private void cancelWhenDue(CountDownLatch done) {
        try {
            for (long ms = WAIT_MS_MIN; !done.await(ms, TimeUnit.MILLISECONDS); ms = POLL_MS) {
                if (areOthersDue.getAsBoolean()) {
                    sql.unwrap(PGConnection.class).cancelQuery();
                    return;
                }
            }
        } catch (SQLException | InterruptedException e) {
            LOG.debug("Could not cancel the wait for a row, which ends at its timeout instead", e);
        }
    }
}
