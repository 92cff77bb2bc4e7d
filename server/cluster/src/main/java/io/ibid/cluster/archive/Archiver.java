package io.ibid.cluster.archive;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.RestorePoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that archives one database: it runs the rounds of a {@link Shipper}, retries them, and reports their
 * outcome. It is never interrupted, because it uses the store.
 */
final class Archiver implements DatabaseArchive, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    private static final long ROUND_MS = 500;

    /** How long a closing database waits for its last writes, and for a base in flight. */
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    private final String databaseId;
    private final @Nullable Archiver main;
    private final ArchiveSession session;
    private final ArchiveSupervisor supervisor;
    private final Expiry expiry;
    private final Destination destination;
    private final HostedDatabase database;
    private final Path scratch;
    private final Runnable onFirstGeneration;
    private final RecordingStorage storage;
    private final Progress progress;
    private final Shipper shipper;
    private final ChainVerifier verifier;
    private final Thread thread;
    private final Semaphore wakeUps = new Semaphore(0);
    private final AtomicBoolean isClosing = new AtomicBoolean();

    private volatile boolean isCancelled;
    private volatile @Nullable String error;

    /** What the archivers of a server share. */
    record Shared(ArchiveSession session, ArchiveSupervisor supervisor, Expiry expiry) {}

    /**
     * @param scratch a folder for temporary copies of the database
     * @param main the archiver of the main database, or null if this is that one
     * @param onFirstGeneration runs on the archiver's thread
     */
    Archiver(
            Shared shared,
            HostedDatabase database,
            RecordingStorage storage,
            Path scratch,
            @Nullable Archiver main,
            Runnable onFirstGeneration) {
        this.session = shared.session();
        this.supervisor = shared.supervisor();
        this.expiry = shared.expiry();
        this.database = database;
        this.databaseId = database.id();
        this.scratch = scratch;
        this.main = main;
        this.onFirstGeneration = onFirstGeneration;
        this.destination = session.destination();
        this.storage = storage;
        SpoolFile oldest = storage.oldestPending();
        this.progress = new Progress(
                oldest == null ? session.clock().nowUs() : oldest.timeUs(),
                main == null ? null : main.progress,
                session.clock());
        VerificationLog log = new VerificationLog(scratch.resolveSibling("verified"), destination.location());
        this.shipper =
                new Shipper(session, supervisor, database, storage, progress, log, () -> isCancelled, this::wake);
        this.verifier = new ChainVerifier(session, key(), log, shipper::newestChain, () -> isCancelled);
        this.thread =
                Thread.ofPlatform().daemon().name("ibid-archive-" + databaseId).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            if (session.term() != null) {
                supervisor.tick(); // the admission must not delay a failover
            }
            boolean hasSucceeded = true;
            long doubts = supervisor.doubts();
            while (!isCancelled) {
                boolean isLast = isClosing.get();
                long startNs = System.nanoTime();
                long earlierDoubts = doubts;
                doubts = supervisor.doubts();
                hasSucceeded = tryRound(isLast, !hasSucceeded || doubts != earlierDoubts);
                if (isLast && !(hasSucceeded && shipper.isUploadingBase())) {
                    return;
                }
                if (!hasSucceeded) {
                    Thread.sleep(ROUND_MS); // requests for a flush must not hasten a retry
                }
                long leftMs = ROUND_MS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
                if (wakeUps.tryAcquire(leftMs, TimeUnit.MILLISECONDS)) {
                    wakeUps.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            error = "the archiver was interrupted";
        } catch (AssertionError bug) {
            error = "a bug has stopped the archiver; report it, and restart the server: " + bug.getMessage();
            LOG.error("Archiving the database {} has failed: {}", databaseId, error, bug);
        } finally {
            shipper.close();
        }
    }

    private boolean tryRound(boolean isLast, boolean isRetry) {
        // Only a generation of the main database makes the run a branch, which a restore and the retention can see.
        if (main != null && !main.shipper.hasBegun()) {
            if (main.error != null) {
                shipper.postpone();
            }
            return true;
        }
        boolean hadBegun = shipper.hasBegun();
        try {
            shipper.round(isLast, isRetry);
            report(shipper.baseFailure());
            return true;
        } catch (RuntimeException | OutOfMemoryError e) {
            if (!isCancelled) {
                report(e instanceof IbidException ? e.getMessage() : e.toString());
            }
            return false;
        } finally {
            if (!hadBegun && shipper.hasBegun()) {
                onFirstGeneration.run();
            }
        }
    }

    private void report(@Nullable String failure) {
        if (failure != null && error == null) {
            LOG.warn("Archiving the database {} has failed, and will be retried: {}", databaseId, failure);
        } else if (failure == null && error != null) {
            LOG.info("Archiving the database {} works again", databaseId);
        }
        error = failure;
    }

    void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    @Override
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> archived = progress.whenArchived(storage.written());
        if (!archived.isDone()) {
            wake();
        }
        return archived;
    }

    @Override
    public long archivedCommit() {
        return progress.commit();
    }

    @Override
    public Status status() {
        String outage = destination.outage();
        return new Status(
                destination.location(),
                progress.lag(storage.written()),
                shipper.lastBase(),
                storage.pendingBytes(),
                outage == null ? failure() : outage,
                session.run(),
                supervisor.otherBranches(),
                expiry.failure(),
                destination.advice(),
                verifier.status());
    }

    ChainVerifier verifier() {
        return verifier;
    }

    @Override
    public ArchivedSpan openSpan(RestorePoint from, RestorePoint to) {
        awaitFlush();
        Branches branches = session.survey().read(destination.files(() -> isCancelled), Survey.Depth.CHANGED);
        DatabaseKey key = key();
        ArchiveBranch own = branches.ofRun(session.run());
        Stretch end = own == null ? null : own.ends().get(key);
        if (end == null) {
            throw new IbidException(
                    ErrorCode.IO_NOT_FOUND,
                    "the archive " + destination.location() + " has lost the database " + databaseId);
        }
        return SpanCopy.open(
                branches.history(key).pathTo(end),
                from,
                to,
                scratch.resolve(ArchiveClock.newRunId()),
                database.open().options().encryptionKey());
    }

    DatabaseKey key() {
        return new DatabaseKey(databaseId, database.generation());
    }

    /** Makes every fsync wait for the archive. Returns whether the archive has got the present state in time. */
    boolean synchronize(Duration timeout, Duration openingPatience) {
        ArchiveBarrier barrier = new ArchiveBarrier(this, timeout);
        storage.afterSync(session.term() == null ? barrier::await : barrier::awaitAsLeader);
        return barrier.guardOpening(database.open(), storage, storage.isNew() ? timeout : openingPatience);
    }

    private void awaitFlush() {
        CompletableFuture<Void> flush = flush();
        while (!ArchiveBarrier.tryAwait(flush, Duration.ofMillis(ROUND_MS))) {
            String failure = status().error();
            if (failure != null) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "the archive lacks the newest writes: " + failure);
            }
        }
    }

    /** Returns the failure of this database, or that of the main one while this one waits for it. */
    private @Nullable String failure() {
        String own = error == null ? supervisor.failure() : error;
        return own != null || main == null || main.progress.isRestorable() ? own : main.error;
    }

    /**
     * Runs when the server releases the database, before that drains its writes. Fails the writes that wait for a base,
     * because each database would otherwise wait for them in turn. Archiving continues until the store closes.
     */
    @Override
    public void close() {
        if (!progress.isRestorable()) {
            progress.close();
        }
    }

    /** Archives the last writes, unless the archive is unreachable. The spool keeps the others for the next start. */
    void stop() {
        if (isClosing.getAndSet(true)) {
            return;
        }
        if (thread.getState() == Thread.State.NEW) {
            shipper.close();
            progress.close();
            return;
        }
        wake();
        try {
            if (destination.outage() == null) {
                thread.join(CLOSE_WAIT);
            }
            isCancelled = true;
            wake();
            thread.join(CLOSE_WAIT);
        } catch (InterruptedException e) {
            isCancelled = true;
            Thread.currentThread().interrupt();
        }
        progress.close();
        if (!progress.lag(storage.written()).isZero()) {
            LOG.warn(
                    "The database {} closes with writes that the archive {} lacks{}",
                    databaseId,
                    destination.location(),
                    session.term() == null ? "" : "; its next leader archives them");
        }
    }
}
