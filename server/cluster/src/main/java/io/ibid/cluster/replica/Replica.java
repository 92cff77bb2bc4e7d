package io.ibid.cluster.replica;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.replication.Replication;
import io.ibid.core.replication.Term;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One database's life on one server: it follows the log, and leads when asked to. Its {@link LogFollower} keeps the
 * store up to date in every role, and its {@link LeaderTerm} opens the database on that store for each term.
 * Thread-safe.
 */
public final class Replica implements AutoCloseable {
    /**
     * How long a closing leader waits for its resignation to appear in the log. Its successor does not need that
     * record.
     */
    private static final Duration RESIGNATION_WAIT = Duration.ofSeconds(1);

    /**
     * Receives the replica's events, in order and on one thread. A call may block and use the database, but must not
     * close the replica.
     */
    public interface Listener {
        /**
         * A term has begun. The database belongs to the replica, which closes it. If this throws, the replica fails.
         */
        void leading(OpenDatabase database);

        /** The term is about to end, or has ended. The replica closes the database when this returns. */
        void steppingDown(OpenDatabase database);

        /** The state, the leader or the problem has changed. */
        void changed(ReplicaStatus status);
    }

    private final String databaseId;
    private final ReplicationLog log;
    private final ReplicaStore store;
    private final Replication protocol;
    private final Monitor monitor;
    private final LogFollower follower;
    private final LeaderTerm leaderTerm;
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private volatile boolean isClosed;

    private Replica(
            DatabaseOptions options, String address, ReplicationLog log, ReplicaObjects objects, Listener listener) {
        this.databaseId = options.databaseId();
        this.log = log;
        this.store = new ReplicaStore(options);
        this.protocol = new Replication(address, log, new SystemClock(), new SecureRandomness());
        this.monitor = new Monitor(protocol);
        this.follower = new LogFollower(databaseId, monitor, log, store, objects, this::statusMayHaveChanged);
        this.leaderTerm = new LeaderTerm(options, monitor, objects, listener, this::status, follower::fail);
    }

    /**
     * Locks the folder, opens its store and starts to follow. Does not wait for the log.
     *
     * @param options the folder must hold the database's device key already
     * @param address where other servers reach this one
     * @param log closed with the replica, or if it cannot be opened
     * @throws IbidException if the folder is locked or damaged, or holds the store of a single server
     */
    public static Replica open(
            DatabaseOptions options, String address, ReplicationLog log, ReplicaObjects objects, Listener listener) {
        Replica replica;
        try {
            replica = new Replica(options, address, log, objects, listener);
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
        replica.leaderTerm.start();
        replica.follower.start();
        return replica;
    }

    private void statusMayHaveChanged() {
        leaderTerm.wakeIfNeeded();
    }

    /**
     * Catches up, claims the database and opens it. Idempotent, and does not block. The replica claims again after an
     * outage of the log, but not after another server has deposed it.
     */
    public void lead() {
        monitor.run(() -> {
            if (!isClosing.get()) {
                protocol.lead();
                protocol.tick();
            }
        });
    }

    /** Returns true from {@link #lead} until the replica resigns, fails or is deposed by another server. */
    public boolean isCandidate() {
        return follower.failure() == null && monitor.get(protocol::isCandidate);
    }

    /** Returns whether the log has been unresponsive for so long that another server should lead. */
    public boolean isCutOff() {
        return monitor.get(protocol::isCutOff);
    }

    /**
     * Stops leading or claiming. The future completes once the database is closed, after its running statements have
     * finished.
     */
    public CompletableFuture<Void> resign() {
        return leaderTerm.resign();
    }

    /** Returns the current status without blocking. */
    public ReplicaStatus status() {
        return monitor.get(() -> {
            LogPosition position = protocol.position();
            return new ReplicaStatus(
                    state(),
                    protocol.leader(),
                    position == null ? -1 : position.term(),
                    follower.appliedOffset(),
                    protocol.lag(),
                    problem());
        });
    }

    private ReplicaStatus.State state() {
        if (isClosed) {
            return ReplicaStatus.State.CLOSED;
        }
        if (follower.failure() != null) {
            return follower.failure() instanceof DivergenceException
                    ? ReplicaStatus.State.DIVERGED
                    : ReplicaStatus.State.FAILED;
        }
        if (protocol.liveTerm() != null) {
            return leaderTerm.isServing() ? ReplicaStatus.State.LEADING : ReplicaStatus.State.CLAIMING;
        }
        if (protocol.isClaiming()) {
            return ReplicaStatus.State.CLAIMING;
        }
        return follower.hasCaughtUp() ? ReplicaStatus.State.FOLLOWING : ReplicaStatus.State.CATCHING_UP;
    }

    private @Nullable String problem() {
        Throwable failure = follower.failure();
        if (failure != null) {
            return Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        }
        Term term = protocol.liveTerm();
        boolean isStalled = term != null && term.isStalled();
        String appendFailure = isStalled || protocol.isClaiming() ? log.appendFailure() : null;
        if (appendFailure != null) {
            return "cannot append to the log " + log.name() + ": " + appendFailure;
        }
        return isStalled ? "the log " + log.name() + " does not confirm records" : follower.problem();
    }

    /**
     * Returns a snapshot with every write that any server had acknowledged before this call.
     *
     * @throws IbidException {@code cluster/unavailable} if the replica has not caught up in time
     */
    public ConfirmedSnapshot confirmedSnapshot(Duration timeout) {
        CompletableFuture<Long> end = follower.requestEnd();
        try {
            BooleanSupplier isReached = () -> end.isDone() && follower.appliedOffset() >= end.join();
            long deadlineNs = System.nanoTime() + timeout.toNanos();
            monitor.await(
                    () -> isReached.getAsBoolean() || follower.isStopped() || System.nanoTime() - deadlineNs >= 0);
            ConfirmedSnapshot snapshot = isReached.getAsBoolean() ? localSnapshot() : null;
            if (snapshot == null) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE,
                        "the replica of " + databaseId + " has not reached the end of its log: " + status());
            }
            return snapshot;
        } finally {
            end.cancel(false);
        }
    }

    /** Returns a snapshot of the store, however far it lags, or null while the replica has no store. */
    public @Nullable ConfirmedSnapshot localSnapshot() {
        Snapshot snapshot = store.snapshot();
        if (snapshot == null) {
            return null;
        }
        try {
            LogPosition position = LogPosition.of(snapshot);
            Term term = monitor.get(protocol::liveTerm);
            boolean isLeading = term != null && term.number() == position.term();
            return new ConfirmedSnapshot(
                    snapshot, position.offset(), isLeading ? position.term() : ConfirmedSnapshot.NOT_LEADING);
        } catch (RuntimeException | Error e) {
            snapshot.close();
            throw e;
        }
    }

    /**
     * Starts to remove erased blobs that are small enough to be stored inline from the store's files. Does not block.
     */
    public void eraseRemovedBlobs() {
        store.eraseRemovedBlobs();
    }

    /** Estimates the size of the store on disk, without large attachments. */
    public long storeBytes() {
        return store.sizeBytes();
    }

    /** Hashes a {@link #confirmedSnapshot}, which means reading all of it. */
    public StoreHash hash(Duration timeout) {
        try (ConfirmedSnapshot confirmed = confirmedSnapshot(timeout)) {
            return StoreHash.of(confirmed.snapshot());
        }
    }

    /** Resigns, stops following and unlocks the folder. Idempotent. */
    @Override
    public void close() {
        if (!isClosing.compareAndSet(false, true)) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        try (store;
                log) {
            Term term = monitor.get(protocol::liveTerm);
            resign().join();
            if (term != null) {
                awaitResignation(term.number());
            }
            follower.stop();
            isClosed = true;
            leaderTerm.stop();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void awaitResignation(long term) {
        long deadlineNs = System.nanoTime() + RESIGNATION_WAIT.toNanos();
        monitor.awaitUninterruptibly(() -> status().term() != term || System.nanoTime() - deadlineNs >= 0);
    }
}
