package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the position that a restore of one database would reach, and the waiters for later ones. A restore begins with
 * the main database, so no write of another one counts as archived while that is not restorable. Thread-safe: an
 * instance may lock that of the main database, which locks no other.
 */
final class Progress {
    /** Beyond this many futures, callers share the last one, which then waits for the newest write. */
    private static final int WAITERS = 1_024;

    private final @Nullable Progress main;
    private final ArchiveClock clock;
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();

    /** The last archived write, or -1 while nothing is known to be restorable. */
    private long write = -1;

    private long commit;

    /** Every write before this time is archived, or it is the time since which that has not been so. */
    private long completeUs;

    private boolean isClosed;

    /** @param main the progress of the main database, or null if this is that one */
    Progress(long completeUs, @Nullable Progress main, ArchiveClock clock) {
        this.clock = clock;
        this.main = main;
        this.completeUs = completeUs;
    }

    synchronized CompletableFuture<Void> whenArchived(long wanted) {
        if (wanted <= write && !awaitsMain()) {
            return CompletableFuture.completedFuture(null);
        }
        if (isClosed) {
            return CompletableFuture.failedFuture(closed());
        }
        if (waiters.size() >= WAITERS && wanted > waiters.lastKey()) {
            waiters.put(wanted, waiters.pollLastEntry().getValue());
        }
        return waiters.computeIfAbsent(wanted, number -> new CompletableFuture<>());
    }

    void advance(Stamp archived) {
        if (awaitsMain()) {
            return;
        }
        List<CompletableFuture<Void>> served;
        synchronized (this) {
            write = archived.write();
            commit = Math.max(commit, archived.position().commit());
            completeUs = archived.timeUs();
            Map<Long, CompletableFuture<Void>> reached = waiters.headMap(write, true);
            served = List.copyOf(reached.values());
            reached.clear();
        }
        served.forEach(waiter -> waiter.complete(null));
    }

    /** Records that the archive has lost what it had, so that the lag counts from an earlier time. */
    synchronized void reset(long sinceUs) {
        completeUs = Math.min(completeUs, sinceUs);
        write = -1;
        commit = 0;
    }

    synchronized boolean isRestorable() {
        return write >= 0 && !awaitsMain();
    }

    private boolean awaitsMain() {
        return main != null && !main.isRestorable();
    }

    synchronized long commit() {
        return awaitsMain() ? 0 : commit;
    }

    synchronized Duration lag(long written) {
        Duration own = written <= write
                ? Duration.ZERO
                : Duration.of(Math.max(1, clock.nowUs() - completeUs), ChronoUnit.MICROS);
        Duration ofMain = main == null ? Duration.ZERO : main.lag(0); // zero once the main database is restorable
        return own.compareTo(ofMain) >= 0 ? own : ofMain;
    }

    void close() {
        List<CompletableFuture<Void>> left;
        synchronized (this) {
            isClosed = true;
            left = List.copyOf(waiters.values());
            waiters.clear();
        }
        left.forEach(waiter -> waiter.completeExceptionally(closed()));
    }

    private static IbidException closed() {
        return new IbidException(ErrorCode.STORE_CLOSED, "the database was closed before its writes were archived");
    }
}
