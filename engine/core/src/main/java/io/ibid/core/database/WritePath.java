package io.ibid.core.database;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Store;
import io.ibid.core.store.UnconfirmedWriteException;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.Ablation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes each write from its decision to its durable outcome. A write queues for the {@link WriteLock}. The holder
 * decides and writes the change on its own thread, and releases the lock without waiting for the disk. The loop then
 * passes the change to the {@link CommitPipeline}, which fsyncs and publishes it. Each method names its thread: the
 * loop, the lock holder or any thread.
 *
 * <p>After a failed write or fsync the database stays readable at the published snapshot, and rejects writes with
 * {@code store/backend} ({@link ReadOnlyMode}). Each lock holder then first tries whether the storage has recovered,
 * and an empty write does so every second.
 */
public final class WritePath implements Writer {
    private static final Logger LOG = Logs.of(WritePath.class);

    private static final long PROBE_INTERVAL_MS = 1_000;
    private static final String UNCONFIRMED_AT_CLOSE =
            "The database was closed before a write was confirmed; it may or may not be stored";

    /** Carries the writes that a lock holder has performed to the loop. */
    @FunctionalInterface
    public interface Handoff {

        /**
         * Called by the lock holder after each write, and again if the call throws an {@link OutOfMemoryError}.
         *
         * @param complete must run on the loop, in the order of these calls and before the writes of the next holder
         * @param isOnly whether this is the holder's only write, so that only its owner is about to wait for the fsync
         */
        void performed(Runnable complete, boolean isOnly);
    }

    /** The result of one write by the lock holder. It is not durable yet. */
    private sealed interface Outcome {
        record Committed(Commit commit) implements Outcome {}

        /** @param wroteBatch whether something other than documents was written, such as a resume token */
        record NoCommit(long headCommit, boolean wroteBatch) implements Outcome {}

        /** A new state without a commit, such as a step of an index build. The snapshot is acquired. */
        record NewState(Published state) implements Outcome {}

        /** A step has prepared a later change. It reveals nothing, and so waits for no fsync. */
        record Prepared(Decided decided) implements Outcome {}

        /** The write was rejected or has failed, and waits for no fsync. */
        record Rejected(Decided decided) implements Outcome {}
    }

    private final Store store;
    private final Storage storage;
    private final Offload offload;
    private final WriteLock lock;
    private final TransactionWatch watch;
    private final CommitPipeline pipeline;
    private final Timers timers;
    private final TaskRecovery taskRecovery;
    private final DiskQuota quota;
    private final DiskReserve reserve;
    private final ReadOnlyMode readOnly = new ReadOnlyMode();

    /** Loop only. */
    private final List<Runnable> recoveryListeners = new ArrayList<>();

    /** Loop only. */
    private Writer contentWriter = this;

    /** Loop only. */
    private Runnable fullDiskListener = () -> {};

    /** Loop only. */
    private final CoalescingTimer probeTimer;

    /** Written by the lock holder. */
    private volatile long lastCommit;

    /** Whether the lock holder is changing the store. It sets this before it reads {@link #isStopped}. */
    private volatile boolean isWriting;

    private volatile boolean isStopped;
    private volatile Consumer<Commit> writeListener = commit -> {};

    WritePath(
            Env env,
            DatabaseConfig config,
            Store store,
            CommitPipeline.Publisher publisher,
            TaskRecovery taskRecovery) {
        this.taskRecovery = taskRecovery;
        this.store = store;
        this.storage = env.durable();
        this.offload = env.offload();
        this.timers = env.timers();
        this.probeTimer = new CoalescingTimer(timers, this::probe);
        this.quota = new DiskQuota(config.identity().databaseId());
        this.reserve = new DiskReserve(config.identity().databaseId(), env.clock());
        this.lock = new WriteLock(env.clock());
        this.watch = new TransactionWatch(lock, env.clock(), env.timers(), config.parameters());
        this.pipeline = new CommitPipeline(
                env.durable(), env.syncs(), publisher, taskRecovery::recoverFromFullHeap, failure -> {
                    readOnly.enter(failure);
                    scheduleProbe();
                });
    }

    @Override
    public void submit(Decision decision, Consumer<Decided> done) {
        request(new BackgroundWrite(this, decision, Kind.UNSHARED, done));
    }

    @Override
    public void prepare(Consumer<Head> step, Consumer<@Nullable Throwable> done) {
        request(new BackgroundWrite(
                this, Writer.withoutChange(step), Kind.PREPARATION, decided -> done.accept(decided.failure())));
    }

    /**
     * As {@link #submit}, for a short decision that an earlier lock holder may run; see {@link Write#isShared}.
     * Thread-safe.
     */
    @Override
    public void submitShared(Decision decision, Consumer<Decided> done) {
        request(new BackgroundWrite(this, decision, Kind.SHARED, done));
    }

    @Override
    public void submitBlob(Decision decision, Consumer<Decided> done) {
        contentWriter.submit(decision, done);
    }

    /**
     * Passes the writes of blobs to a host that runs its transactions on the loop, and so can call {@link #overtake}.
     * Loop only.
     */
    public void routeContentsTo(Writer writer) {
        timers.assertOnLoop();
        contentWriter = writer;
    }

    /**
     * Performs a write without a commit ahead of the holder's open transaction. That moves the head, so the holder must
     * have acquired the state that its transaction reads. The lock holder calls this on the loop.
     */
    public void overtake(Decision decision, Consumer<Decided> done) {
        Outcome outcome = store.keepingSpill(() -> perform(new BackgroundWrite(this, decision, Kind.UNSHARED, done)));
        if (outcome instanceof Outcome.Committed) {
            throw new AssertionError("a commit has overtaken an open transaction");
        }
        complete(outcome, done);
    }

    /**
     * Queues for the write lock. {@link Write#granted} follows, unless an earlier holder runs the decision.
     * Thread-safe.
     */
    public void request(Write write) {
        lock.request(write);
        watch.onLockRequested();
    }

    /**
     * Performs the granted write, and then the shared writes that are queued directly after it. Requires the write
     * lock, which the caller must then {@link #release}.
     */
    public void serve(Write granted, Handoff handoff) {
        Write next = granted;
        while (next != null) {
            Write write = next;
            // Finishing a write moves the head, against which a caller may have decided its transaction already.
            if (readOnly.isTemporary() && (write instanceof BackgroundWrite || !store.hasUnfinishedWrite())) {
                if (!(write instanceof BackgroundWrite) && !readOnly.admitsRemovals()) {
                    releaseReserve(); // a failed storage rejects even a removal until it has space
                }
                tryToRecover(handoff);
            }
            Outcome outcome = perform(write);
            next = lock.take();
            handOver(handoff, write, outcome, write == granted && next == null);
        }
    }

    @RetriedOnFullHeap
    private void releaseReserve() {
        reserve.releaseIfReached();
    }

    @RetriedOnFullHeap
    private void handOver(Handoff handoff, Write write, Outcome outcome, boolean isOnly) {
        Consumer<Decided> done = write::done;
        handoff.performed(() -> complete(outcome, done), isOnly);
    }

    /**
     * Grants the lock to the next write in the queue. The holder calls this after it has handed all its writes to the
     * loop.
     */
    public void release() {
        lock.release();
    }

    /**
     * Tests whether the storage has recovered. If so, the pipeline gets the newest state, and publishes the unconfirmed
     * commits before it. Requires the write lock.
     */
    private void tryToRecover(Handoff handoff) {
        Outcome outcome;
        try {
            beginWriting();
            if (readOnly.admitsRemovals() && !reserve.hasRecovered()) {
                return;
            }
            Commit finished = store.resume();
            outcome = finished == null ? new Outcome.NewState(store.written().acquire()) : committed(finished);
        } catch (RuntimeException | Error e) {
            if (!isStopped) {
                readOnly.enter(e);
            }
            return;
        } finally {
            isWriting = false;
        }
        readOnly.leave();
        handOverRecovery(handoff, outcome);
    }

    @RetriedOnFullHeap
    private void handOverRecovery(Handoff handoff, Outcome outcome) {
        Consumer<Decided> done = this::onRecovered;
        handoff.performed(() -> complete(outcome, done), false);
    }

    private void onRecovered(Decided decided) {
        if (!(decided instanceof Decided.Failed)) {
            recoveryListeners.forEach(taskRecovery::guard);
        }
    }

    /** Schedules an empty write, so that the database recovers even if no caller writes. Loop only. */
    private void scheduleProbe() {
        timers.assertOnLoop();
        if (readOnly.isTemporary()) {
            probeTimer.schedule(PROBE_INTERVAL_MS);
        }
    }

    private void probe() {
        if (readOnly.admitsRemovals()) {
            fullDiskListener.run();
        }
        submit(head -> Change.NOTHING, decided -> scheduleProbe());
    }

    /** Decides and writes one change, without waiting for the disk. Requires the write lock. */
    private Outcome perform(Write write) {
        try {
            IbidException rejection = readOnly.rejection();
            if (rejection != null) {
                return failed(rejection);
            }
            return switch (write.decision().decide(store.head())) {
                case Need need -> new Outcome.Rejected(new Decided.Needed(need));
                case Change change -> outcomeFor(write, write(admitted(change, write)));
            };
        } catch (Throwable e) { // any error, of a statement, an application or an invariant, goes to the write's owner
            write(Change.NOTHING); // frees the memory and the spill table of an abandoned transaction
            return failed(e);
        }
    }

    @RetriedOnFullHeap
    private static Outcome outcomeFor(Write write, Outcome outcome) {
        boolean isPreparation = write instanceof BackgroundWrite background && background.kind() == Kind.PREPARATION;
        return isPreparation && outcome instanceof Outcome.NoCommit unchanged
                ? new Outcome.Prepared(new Decided.NothingToDo(unchanged.headCommit()))
                : outcome;
    }

    /**
     * Checks the reserve and the quota. The quota applies to statements and units, and not to the database's own
     * maintenance.
     */
    private Change admitted(Change change, Write write) {
        boolean isStatement = !(write instanceof BackgroundWrite);
        try {
            reserve.admit(change, isStatement, readOnly);
            if (change instanceof Change.Unit || isStatement) {
                quota.admit(change, store.head());
            }
            return change;
        } catch (IbidException e) {
            store.head().onWriteRejected();
            throw e;
        }
    }

    private Outcome write(Change change) {
        try {
            beginWriting();
            @Nullable Commit commit = store.write(change);
            lastCommit = store.head().commitId();
            return commit == null ? withoutCommit(change) : committed(commit);
        } catch (RuntimeException | Error e) {
            if (isStopped) {
                return failed(closedDuringWrite(e));
            }
            readOnly.enter(e);
            if (store.hasUnfinishedWrite() && change.makesCommit()) {
                lastCommit = change.commitAfter(store.head().commitId());
            }
            boolean mayBeFinished = ReadOnlyMode.mayRecoverFrom(e) || e instanceof DamagedFileException;
            return store.hasUnfinishedWrite() && mayBeFinished ? unconfirmed(e) : failed(e);
        } finally {
            isWriting = false;
        }
    }

    @RetriedOnFullHeap
    private static Outcome unconfirmed(Throwable cause) {
        return failed(new UnconfirmedWriteException(cause));
    }

    @RetriedOnFullHeap
    private Outcome withoutCommit(Change change) {
        if (change instanceof Change.Indexing
                || change instanceof Change.Feeds
                || change instanceof Change.Renewal
                || change instanceof Change.LocalEntries) {
            return new Outcome.NewState(store.written().acquire());
        }
        return new Outcome.NoCommit(store.head().commitId(), !change.equals(Change.NOTHING));
    }

    private void beginWriting() {
        isWriting = true;
        if (isStopped) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "The database was closed");
        }
    }

    private static IbidException closedDuringWrite(Throwable cause) {
        return new IbidException(ErrorCode.STORE_CLOSED, UNCONFIRMED_AT_CLOSE, cause);
    }

    @RetriedOnFullHeap
    private Outcome committed(Commit commit) {
        writeListener.accept(commit);
        return new Outcome.Committed(commit);
    }

    @RetriedOnFullHeap
    private static Outcome failed(Throwable cause) {
        return new Outcome.Rejected(
                new Decided.Failed(cause instanceof OutOfMemoryError lack ? new HeapFullException(lack) : cause));
    }

    /** Calls {@code done} once the outcome is durable and published. Runs on the loop, in the order of the writes. */
    private void complete(Outcome outcome, Consumer<Decided> done) {
        switch (outcome) {
            case Outcome.Committed(Commit commit) -> pipeline.written(commit, done);
            case Outcome.NoCommit(long headCommit, boolean wroteBatch) -> {
                if (Ablation.ACK_NO_OP_BEFORE_FSYNC.isOn()) {
                    done.accept(new Decided.NothingToDo(headCommit));
                } else {
                    pipeline.after(headCommit, wroteBatch, done);
                }
            }
            case Outcome.NewState(Published state) -> pipeline.changed(state, done);
            case Outcome.Prepared(Decided decided) -> pipeline.report(done, decided);
            case Outcome.Rejected(Decided decided) -> {
                scheduleProbe();
                pipeline.report(done, decided);
            }
        }
    }

    /** Rejects all writes until the database is opened again, because an invariant is broken. Thread-safe. */
    public void makeReadOnly(Throwable cause) {
        boolean couldEnd = ReadOnlyMode.mayRecoverFrom(cause)
                || (cause instanceof IbidException e && e.code() == ErrorCode.STORE_CORRUPT);
        readOnly.enter(couldEnd ? new IllegalStateException(cause.getMessage(), cause) : cause);
    }

    /**
     * Runs a task on the loop while it holds the write lock, once every earlier write is published or has failed. Loop
     * only.
     */
    void runAlone(String who, Runnable task) {
        timers.assertOnLoop();
        request(new ExclusiveWrite(this, who, task));
    }

    /** Reloads the state that a salvage has left in the storage. Must be called in a task of {@link #runAlone}. */
    @RetriedOnFullHeap
    void restartAfterSalvage() {
        store.reload();
        lastCommit = store.head().commitId();
        pipeline.restart();
        readOnly.leaveAfterSalvage();
        recoveryListeners.forEach(Runnable::run);
    }

    /**
     * Makes the database read-only if its files are gone, which otherwise only the next write would notice. Any thread
     * but the loop.
     */
    public void verifyFiles() {
        try {
            if (!isStopped) {
                storage.verifyFiles();
            }
        } catch (PermanentStorageException lost) {
            readOnly.enter(lost);
        } catch (IbidException e) {
            LOG.debug("Verifying the files of the store failed: {}", e.getMessage());
        }
    }

    /**
     * Returns the last decided commit, even if it is not durable or only a recovery will finish it. Returns 0 before
     * the first write. Thread-safe.
     */
    long lastCommit() {
        return lastCommit;
    }

    /** Returns why the database rejects writes, or null while it accepts them. Thread-safe. */
    public @Nullable Throwable readOnlyCause() {
        return readOnly.cause();
    }

    /** Any thread. */
    public boolean isReadOnly() {
        return readOnly.cause() != null;
    }

    /**
     * Calls the listener on the loop whenever the storage has recovered, so that work which a failure has ended can
     * continue.
     */
    public void whenRecovered(Runnable listener) {
        timers.assertOnLoop();
        recoveryListeners.add(listener);
    }

    /** Sets the listener that the loop calls every second while only the {@link DiskReserve} is left. */
    void whenDiskIsFull(Runnable listener) {
        fullDiskListener = listener;
    }

    /**
     * Whether the database accepts writes, and this many bytes fit in addition to the reserve. Requires the write lock.
     */
    boolean hasSpace(long bytes) {
        return !isReadOnly() && reserve.hasSpare(bytes);
    }

    /** Sets the listener that the lock holder calls for each commit, before that waits for its fsync. */
    void whenWritten(Consumer<Commit> listener) {
        writeListener = listener;
    }

    /** Any thread. */
    public DiskReserve reserve() {
        return reserve;
    }

    /** Any thread. */
    public DiskQuota quota() {
        return quota;
    }

    @Override
    public void reserveSpace(long bytes) {
        reserve.require(bytes);
        quota.reserve(bytes);
    }

    /** Whether a write waits for the lock. The result may be stale. Thread-safe. */
    public boolean isContended() {
        return lock.next() != null;
    }

    TransactionWatch watch() {
        return watch;
    }

    /**
     * Cancels the write in flight and all later ones. The store may be closed once {@link #isWriting} is false.
     * Thread-safe.
     */
    public void stop() {
        isStopped = true;
        store.cancelWrites();
    }

    /** Any thread. */
    public boolean isWriting() {
        return isWriting;
    }

    /** Fails the writes that still wait for the lock or for their fsync. Called after the loop has ended. */
    void close() {
        IbidException closed = new IbidException(ErrorCode.STORE_CLOSED, "The database was closed");
        lock.close(write -> write.done(new Decided.Failed(closed)));
        pipeline.close(new IbidException(ErrorCode.STORE_CLOSED, UNCONFIRMED_AT_CLOSE));
    }

    private record ExclusiveWrite(WritePath path, String who, Runnable task) implements Write {
        @Override
        public Decision decision() {
            throw new AssertionError(who + " decides nothing");
        }

        @Override
        public boolean isShared() {
            return false;
        }

        /** The detour through a worker queues this write after the loop's tasks for the earlier holders. */
        @Override
        public void granted() {
            Consumer<Decided> done = this::done;
            path.offload.run(() -> {}, failure -> path.pipeline.after(0, false, done));
        }

        @Override
        @RetriedOnFullHeap
        public void done(Decided decided) {
            if (decided instanceof Decided.Failed(IbidException cause) && cause.code() == ErrorCode.STORE_CLOSED) {
                return;
            }
            path.timers.after(0, () -> {
                try {
                    task.run();
                } finally {
                    path.release();
                }
            });
        }
    }

    /** How a {@link BackgroundWrite} was queued. */
    private enum Kind {
        /** By {@link #submit}. */
        UNSHARED,
        /** By {@link #submitShared}. */
        SHARED,
        /** By {@link #prepare}. */
        PREPARATION
    }

    /** A write for which no thread waits: when the lock is granted, a worker performs it. */
    private record BackgroundWrite(WritePath path, Decision decision, Kind kind, Consumer<Decided> onDone)
            implements Write {

        @Override
        public boolean isShared() {
            return kind == Kind.SHARED;
        }

        @Override
        public String who() {
            return "An internal write";
        }

        @Override
        public void granted() {
            // The loop settles all of the worker's writes in one task, when the worker has finished.
            // The lock must not wait for that task: with n sessions, n writes would each wait behind n tasks.
            List<Runnable> completions = new ArrayList<>();
            path.offload.run(
                    () -> path.serve(this, (complete, isOnly) -> completions.add(complete)),
                    failure -> {
                        for (int i = 0; i < completions.size(); i++) { // an iterator would need memory
                            completions.get(i).run();
                        }
                        if (completions.isEmpty() && failure != null) {
                            done(new Decided.Failed(failure));
                        }
                    },
                    path::release);
        }

        @Override
        public void done(Decided decided) {
            path.taskRecovery.guard(onDone, decided);
        }
    }
}
