package io.ibid.core.database;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.PermanentStorageException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Whether a database rejects writes, and why. A full heap or a failure of the disk is temporary, and ends when the
 * storage accepts a write again. Any other cause, such as damaged data or a broken invariant, lasts until the database
 * is opened again. Thread-safe.
 */
final class ReadOnlyMode {
    private static final Logger LOG = Logs.of(WritePath.class);

    private final AtomicReference<@Nullable Throwable> cause = new AtomicReference<>();

    static boolean mayRecoverFrom(Throwable failure) {
        return failure instanceof OutOfMemoryError
                || (failure instanceof IbidException e
                        && e.code() == ErrorCode.STORE_BACKEND
                        && !(e instanceof PermanentStorageException));
    }

    /** Returns why writes are rejected, or null while they are accepted. */
    @Nullable
    Throwable cause() {
        return cause.get();
    }

    boolean isTemporary() {
        Throwable current = cause.get();
        return current != null && mayRecoverFrom(current);
    }

    /** Whether the storage works, and only the {@link DiskReserve} is reached. */
    boolean admitsRemovals() {
        return cause.get() instanceof DiskReserve.Reached;
    }

    /** Enters the mode because the reserve is reached. This replaces no other cause. */
    void enterReserve(DiskReserve.Reached reached) {
        if (cause.compareAndSet(null, reached)) {
            LOG.error("{}", reached.getMessage());
        }
    }

    /** Enters the mode because of a failure. A permanent cause is never replaced. */
    @RetriedOnFullHeap
    void enter(Throwable failure) {
        Throwable before = cause.getAndUpdate(known -> known == null || mayRecoverFrom(known) ? failure : known);
        if (mayRecoverFrom(failure)) {
            if (before == null) {
                LOG.error(
                        "The storage failed, so the database is read-only until a write succeeds again: {}",
                        failure.getMessage());
            }
        } else if ((before == null || mayRecoverFrom(before)) && !endsTerm(failure)) {
            LOG.error("The storage failed; the database is read-only until it is opened again", failure);
        }
    }

    /** Ends a temporary cause, after the storage has recovered. */
    @RetriedOnFullHeap
    void leave() {
        if (cause.updateAndGet(known -> known == null || mayRecoverFrom(known) ? null : known) == null) {
            LOG.info("The storage has recovered, and the database accepts writes again");
        }
    }

    /** Ends every cause but a broken invariant of the loop, after a salvage has reopened the storage. */
    void leaveAfterSalvage() {
        cause.updateAndGet(known -> known instanceof IbidException ? null : known);
    }

    /** Returns the error for a write that begins now; null while the database accepts writes, or at least removals. */
    @Nullable
    IbidException rejection() {
        Throwable current = cause.get();
        if (current == null || current instanceof DiskReserve.Reached) {
            return null;
        }
        if (endsTerm(current)) {
            return new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "This server no longer leads the database", current);
        }
        String remedy =
                mayRecoverFrom(current) ? "writes resume when the storage accepts them" : "open it again to write";
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "The database is read-only since its storage failed ("
                        + (current.getMessage() == null ? current : current.getMessage()) + "); " + remedy,
                current);
    }

    /**
     * Whether a failure only means that this server has stopped leading a replicated database, which its replica
     * reports.
     */
    private static boolean endsTerm(Throwable failure) {
        return failure instanceof IbidException e
                && (e.code() == ErrorCode.CLUSTER_UNAVAILABLE || e.code() == ErrorCode.CLUSTER_OUTCOME_UNKNOWN);
    }
}
