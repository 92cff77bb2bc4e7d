package io.ibid.cluster.replica;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.core.replication.Replication;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.HeapFullException;
import io.ibid.peer.platform.FullHeap;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The thread that reads the log into a replica's store, on followers and on the leader alike. It survives outages of
 * the log and of the object store, and loads a checkpoint when the log has been trimmed past the store's position.
 */
final class LogFollower {
    private static final Logger LOG = Logs.of(LogFollower.class);

    private static final Duration POLL = Duration.ofMillis(Monitor.TICK_MS);
    /** A follower that has caught up pauses between reads, so that each fetch brings many records. */
    private static final long FOLLOWER_REST_MS = 10;

    private static final long RETRY_MS = 500;
    /** The log has every write, so the local fsync only limits how much a replica must read again after a power cut. */
    private static final long FSYNC_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final String databaseId;
    private final Monitor monitor;
    private final Replication protocol;
    private final ReplicationLog log;
    private final ReplicaStore store;
    private final ReplicaObjects objects;
    private final Runnable onChange;
    private final Thread thread;
    private final ConcurrentLinkedQueue<CompletableFuture<Long>> endRequests = new ConcurrentLinkedQueue<>();

    private volatile boolean isStopped;
    private volatile @Nullable String problem;
    private volatile @Nullable Throwable failure;
    /** The store has applied every applicable record before this offset. */
    private volatile long appliedOffset;
    /** The end of the log when following began, or {@code Long.MAX_VALUE} until then. */
    private volatile long initialEnd = Long.MAX_VALUE;

    private boolean needsFsync;
    private long fsyncedAtNs;
    private boolean hasReportedForgery;

    /** @param onChange called outside the lock, whenever the status may have changed */
    LogFollower(
            String databaseId,
            Monitor monitor,
            ReplicationLog log,
            ReplicaStore store,
            ReplicaObjects objects,
            Runnable onChange) {
        this.databaseId = databaseId;
        this.monitor = monitor;
        this.protocol = monitor.protocol();
        this.log = log;
        this.store = store;
        this.objects = objects;
        this.onChange = onChange;
        this.thread =
                Thread.ofPlatform().daemon().name("ibid-" + databaseId + "-log").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Returns why the log cannot be read at present, or null. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Returns why following has stopped permanently, or null. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    boolean isStopped() {
        return isStopped;
    }

    long appliedOffset() {
        return appliedOffset;
    }

    boolean hasCaughtUp() {
        return appliedOffset >= initialEnd;
    }

    /** Requests the log's end offset. Cancel the future to withdraw the request. */
    CompletableFuture<Long> requestEnd() {
        CompletableFuture<Long> end = new CompletableFuture<>();
        endRequests.removeIf(CompletableFuture::isDone);
        endRequests.add(end);
        return end;
    }

    private void run() {
        try {
            String noted = ReplicaFolder.divergence(store.folder(), store.cipher());
            if (noted != null) {
                throw new DivergenceException(noted);
            }
            FullHeap.outlast(this::follow);
        } catch (DivergenceException e) {
            diverge(e);
        } catch (RuntimeException | Error e) {
            fail(e);
        } finally {
            monitor.update(() -> protocol.detach("this server has stopped following the log"));
            onChange.run();
        }
    }

    /**
     * Records the divergence in the folder, and stops. The record outlasts the evidence in the log, which trimming
     * deletes.
     */
    private void diverge(DivergenceException cause) {
        try {
            appliedOffset = store.position().offset();
            ReplicaFolder.recordDivergence(store.folder(), String.valueOf(cause.getMessage()), store.cipher());
        } catch (IbidException e) {
            LOG.error("Cannot note in {} that the log has lost records: {}", store.folder(), e.getMessage());
        } finally {
            fail(cause);
        }
    }

    /** Stops following permanently. Any thread may call it. */
    void fail(Throwable cause) {
        if (!isStopped) {
            failure = cause;
            isStopped = true;
            if (cause instanceof IbidException) {
                LOG.error(
                        "The replica of {} has stopped, and leaves {} as it is: {}",
                        databaseId,
                        store.folder(),
                        cause.getMessage());
            } else {
                LOG.error("The replica of {} has stopped", databaseId, cause);
            }
        }
    }

    /** After a full heap, records may be read but not applied, so following starts again at the store's position. */
    private void follow() {
        if (monitor.get(() -> protocol.position() != null || protocol.term() != null)) {
            detach("the heap of this server was full");
        }
        while (!isStopped) {
            followUntilOutOfRange();
        }
    }

    private void followUntilOutOfRange() {
        try {
            retrying(this::attach);
            while (!isStopped) {
                retrying(this::readOnce);
            }
        } catch (ReplicationLog.OutOfRangeException e) {
            LOG.warn("The log of {} does not hold offset {}: {}", databaseId, appliedOffset, e.getMessage());
            detach("its log does not hold offset " + appliedOffset);
            rest(RETRY_MS);
        } catch (HeapFullException full) {
            throw full.error();
        }
    }

    /** Stops following, and waits until the database of the term is closed. */
    private void detach(String reason) {
        initialEnd = Long.MAX_VALUE;
        monitor.update(() -> protocol.detach(reason));
        onChange.run();
        monitor.awaitUninterruptibly(() -> protocol.term() == null);
    }

    private void retrying(Runnable step) {
        while (!isStopped) {
            try {
                step.run();
                return;
            } catch (IbidException e) {
                if (e.code() != ErrorCode.CLUSTER_UNAVAILABLE) {
                    throw e;
                }
                report(e.getMessage());
                monitor.update(protocol::tick);
                onChange.run();
                rest(RETRY_MS);
            }
        }
    }

    private void report(@Nullable String current) {
        if (current != null && problem == null && !isStopped) {
            LOG.warn("The replica of {} cannot follow its log, and keeps trying: {}", databaseId, current);
        } else if (current == null && problem != null) {
            LOG.info("The replica of {} follows its log again", databaseId);
        }
        problem = current;
    }

    private void attach() {
        ReplicationLog.Bounds bounds = log.bounds();
        monitor.run(() -> protocol.logReaches(0));
        long offset = store.position().offset();
        // A store at the very start of the log is either empty, or cannot read its last record again.
        if (offset < bounds.start() || (offset == bounds.start() && bounds.end() > offset)) {
            loadCheckpoint(Math.max(bounds.start(), offset + 1), offset == bounds.start());
            bounds = log.bounds();
            offset = store.position().offset();
        }
        if (offset < bounds.start()) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE,
                    "the log " + log.name() + " begins at offset " + bounds.start() + ", this replica is at offset "
                            + offset + ", and no checkpoint bridges the gap; check --object-store");
        }
        long start = bounds.start();
        long end = offset > bounds.end() ? log.confirmEnd() : bounds.end();
        log.seek(monitor.get(() -> protocol.attach(store.storage(), start, end)));
        appliedOffset = offset;
        initialEnd = end;
        report(null);
    }

    /**
     * Loads the newest intact checkpoint at or after an offset, if there is one.
     *
     * @param isOptional whether the log alone would suffice, and only be slower
     */
    private void loadCheckpoint(long offsetMin, boolean isOptional) {
        try {
            for (ReplicaObjects.StoredCheckpoint checkpoint : objects.checkpoints()) {
                if (checkpoint.offset() >= offsetMin && load(checkpoint)) {
                    return;
                }
            }
        } catch (DivergenceException e) {
            throw e;
        } catch (IbidException e) {
            if (!isOptional) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE, "cannot load a checkpoint: " + e.getMessage(), e);
            }
            LOG.warn("Cannot load a checkpoint of {}, so its whole log is read: {}", databaseId, e.getMessage());
        }
    }

    private boolean load(ReplicaObjects.StoredCheckpoint checkpoint) {
        try {
            store.replaceBy(checkpoint);
            LOG.info("The replica of {} starts from the checkpoint at offset {}", databaseId, checkpoint.offset());
            return true;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT || e instanceof DivergenceException) {
                throw e;
            }
            LOG.warn(
                    "The checkpoint of {} at offset {} is damaged: {}",
                    databaseId,
                    checkpoint.offset(),
                    e.getMessage());
            return false;
        }
    }

    private void readOnce() {
        fetchEndOffsetIfNeeded();
        List<ReplicationLog.Entry> entries = log.poll(POLL);
        if (!entries.isEmpty()) {
            apply(entries);
        }
        boolean mayRest = monitor.get(() -> {
            protocol.tick();
            return !protocol.isCandidate() && protocol.term() == null && protocol.lag() == 0;
        });
        onChange.run();
        fsyncIfDue();
        if (mayRest && !entries.isEmpty()) {
            rest(FOLLOWER_REST_MS);
        }
    }

    /**
     * Applies records. The writers are woken before the store is written, because a confirmed batch is already durable,
     * and stays visible in the overlay meanwhile.
     */
    private void apply(List<ReplicationLog.Entry> entries) {
        long knownEnd = log.knownEnd();
        monitor.update(() -> {
            protocol.logReaches(knownEnd);
            entries.forEach(entry -> protocol.read(entry.offset(), entry.bytes()));
        });
        Batch writes = monitor.get(protocol::takeWrites);
        if (!writes.isEmpty()) {
            store.storage().write(writes);
            needsFsync = true;
        }
        monitor.run(protocol::applied);
        appliedOffset = entries.getLast().offset() + 1;
        report(null);
        reportForgery(entries);
    }

    private void reportForgery(List<ReplicationLog.Entry> entries) {
        for (ReplicationLog.Entry entry : entries) {
            if (entry.bytes() == null && !hasReportedForgery) {
                hasReportedForgery = true;
                LOG.warn(
                        "The record at offset {} of {} was not sealed with the cluster key. All such records are skipped",
                        entry.offset(),
                        log.name());
            }
        }
    }

    private void fetchEndOffsetIfNeeded() {
        endRequests.removeIf(CompletableFuture::isDone);
        List<CompletableFuture<Long>> pending = List.copyOf(endRequests);
        if (pending.isEmpty() && !monitor.get(protocol::isIdle)) {
            return;
        }
        try {
            long end = log.bounds().end();
            report(null);
            monitor.update(() -> {
                protocol.logReaches(end);
                pending.forEach(request -> request.complete(end));
            });
        } catch (DivergenceException e) {
            throw e;
        } catch (IbidException unreachable) {
            report(unreachable.getMessage());
            monitor.run(protocol::logIsUnreachable);
        }
    }

    private void fsyncIfDue() {
        if (needsFsync && System.nanoTime() - fsyncedAtNs >= FSYNC_INTERVAL_NS) {
            store.storage().sync();
            needsFsync = false;
            fsyncedAtNs = System.nanoTime();
        }
    }

    private void rest(long ms) {
        if (!isStopped) {
            LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(ms));
        }
    }

    /** Stops following, and waits until the thread has ended. */
    void stop() {
        isStopped = true;
        log.wake();
        LockSupport.unpark(thread);
        Uninterruptibly.await(thread::join);
    }
}
