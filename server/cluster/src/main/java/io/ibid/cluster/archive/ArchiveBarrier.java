package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.database.DatabaseArchive;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronous archiving: a write is durable only once it is archived. The database acknowledges, shows and sends
 * nothing before its fsync returns, so a wait at the end of each fsync covers HTTP writes, units and attachments alike.
 *
 * <p>An archive that fails or does not respond counts as a failed fsync. The database then rejects writes and tells each writer
 * why, as with a full disk, and recovers with the first fsync that succeeds. Thread-safe.
 */
final class ArchiveBarrier {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveBarrier.class);

    private static final Duration POLL = Duration.ofMillis(50);

    private final DatabaseArchive archive;
    private final Duration timeout;

    /** The flush that has last timed out. Until it completes, an fsync fails at once, as it may hold the write lock. */
    private volatile @Nullable CompletableFuture<Void> overdue;

    ArchiveBarrier(DatabaseArchive archive, Duration timeout) {
        this.archive = archive;
        this.timeout = timeout;
    }

    /**
     * Keeps a database from confirming the state in which it was opened, until the archive has that state. It may have
     * writes that an earlier process has not confirmed. Reads work meanwhile.
     *
     * @param patience how long the opening waits for an archive that does not fail
     * @return whether the archive has got that state in time
     */
    boolean guardOpening(OpenDatabase database, RecordingStorage storage, Duration patience) {
        CompletableFuture<Void> opening = archive.flush();
        long deadlineNs = System.nanoTime() + patience.toNanos();
        while (!tryAwait(opening, patience.isZero() ? patience : POLL)) {
            if (isFailing() || System.nanoTime() - deadlineNs >= 0) {
                holdBackPeers(database, opening);
                holdBackWrites(database, storage);
                return false;
            }
        }
        return true;
    }

    /** The resume tokens would tell devices that the unconfirmed writes are delivered. */
    private void holdBackPeers(OpenDatabase database, CompletableFuture<Void> opening) {
        database.sync().askBeforeConnecting((peerKey, transport, metadata, answer) -> {
            if (isFailing() && !opening.isDone()) {
                answer.accept(false);
            } else {
                Future<?> unused = opening.whenComplete((archived, failure) -> answer.accept(failure == null));
            }
        });
        Future<?> unused = opening.thenRun(() -> database.sync().askBeforeConnecting(null));
    }

    /**
     * A client that repeats an unconfirmed write may change nothing, and would be acknowledged without an fsync. So this
     * begins a write, behind which all others wait. If the archive fails, it makes the database read-only.
     */
    private static void holdBackWrites(OpenDatabase database, RecordingStorage storage) {
        long before = storage.written();
        Thread writer = Thread.ofPlatform()
                .daemon()
                .name("ibid-archive-opening")
                .start(() -> {
                    try {
                        database.localState().put(WriteEffect.NAMESPACE, "opened", Value.of(before));
                    } catch (IbidException e) {
                        LOG.debug("The first write of {} is unconfirmed: {}", database.databaseId(), e.getMessage());
                    }
                });
        while (writer.isAlive() && storage.written() == before) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /**
     * Waits until the archive has every write so far, however long an upload takes.
     *
     * @throws IbidException {@code store/backend} if the archive fails, once the timeout has passed
     */
    void await() {
        CompletableFuture<Void> earlier = overdue;
        if (earlier != null && !earlier.isDone()) {
            throw unconfirmed();
        }
        CompletableFuture<Void> flush = archive.flush();
        while (!tryAwait(flush, timeout)) {
            if (isFailing()) {
                overdue = flush;
                throw unconfirmed();
            }
        }
    }

    /** Works like {@link #await}. The log already has the writes, so the end of the term must not pass for a rejection. */
    void awaitAsLeader() {
        try {
            await();
        } catch (IbidException e) {
            throw e.code() != ErrorCode.STORE_CLOSED
                    ? e
                    : new IbidException(
                            ErrorCode.CLUSTER_OUTCOME_UNKNOWN,
                            "the leader has changed before the archive has confirmed the write",
                            e);
        }
    }

    private boolean isFailing() {
        return archive.status().error() != null;
    }

    /** Ignores interrupts, as an fsync does: one writer's interrupt must not fail the others of its group. */
    static boolean tryAwait(CompletableFuture<Void> flush, Duration limit) {
        try {
            return flush.thenApply(archived -> true)
                    .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IbidException closed ? closed : e;
        }
    }

    private IbidException unconfirmed() {
        DatabaseArchive.Status status = archive.status();
        String cause = status.error() == null ? "it is " + status.lag().toSeconds() + " s behind" : status.error();
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "the server has --archive-sync, and its archive " + status.location() + " confirms no writes: "
                        + cause);
    }
}
