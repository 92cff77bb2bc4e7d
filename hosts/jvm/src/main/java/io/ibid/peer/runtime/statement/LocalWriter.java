package io.ibid.peer.runtime.statement;

import io.ibid.core.database.Database;
import io.ibid.core.database.Write;
import io.ibid.core.database.WritePath;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.peer.platform.Headroom;
import io.ibid.peer.runtime.thread.FsyncExecutor;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.runtime.statement.Lease;
import io.ibid.runtime.statement.Thrown;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes on behalf of the calling thread. A caller that gets the write lock decides and writes its statement, and then
 * the single statements of other callers queued behind it. If there are none, it also runs the fsync, unless another
 * thread does. A caller whose statement an earlier lock holder has run only waits for the outcome.
 */
public final class LocalWriter {
    private final Database database;
    private final Loop loop;
    private final FsyncExecutor fsyncs;

    public LocalWriter(Database database, Loop loop, FsyncExecutor fsyncs) {
        this.database = database;
        this.loop = loop;
        this.fsyncs = fsyncs;
    }

    /**
     * Runs one short decision on whichever thread holds the write lock, and waits until it is durable. A task of the
     * loop must not call this.
     *
     * @param who names the writer in the log
     * @param delegate holds the write lock in place of the calling thread
     */
    Outcome write(String who, Decision decision, @Nullable WriteDelegate delegate) {
        Waiter waiter = new Waiter(Thread.currentThread(), who, decision, null, delegate);
        request(waiter);
        if (waiter.granted) {
            lead(waiter, true);
        }
        return waiter.awaitOutcome();
    }

    /**
     * Begins one short decision. It has its place among the writes when this returns, but need not be durable yet.
     *
     * @param ended receives the outcome, on the loop
     */
    void begin(String who, Decision decision, Consumer<Outcome> ended) {
        Waiter waiter = new Waiter(Thread.currentThread(), who, decision, ended, null);
        request(waiter);
        if (waiter.granted) {
            lead(waiter, false);
        }
    }

    /** As {@link #write}, but runs the decision on this thread, which holds the write lock while the lease lasts. */
    Outcome write(String who, Lease lease, Decision decision) {
        Waiter waiter = new Waiter(Thread.currentThread(), who, lease, decision);
        request(waiter);
        if (waiter.granted) {
            Decision decided = decidedHere(decision);
            lease.finish();
            waiter.decision = decided;
            lead(waiter, true);
        }
        return waiter.awaitOutcome();
    }

    /** Waits for the lock or the outcome. A write that could not finish in the heap's free memory does not begin. */
    private void request(Waiter waiter) {
        if (Headroom.admitsWork()) {
            database.writer().request(waiter);
            waiter.awaitLock();
        } else {
            waiter.done(new Decided.Failed(Headroom.rejection()));
        }
    }

    /** Runs the decision while the lease can still expire, and returns one that only repeats its result. */
    private Decision decidedHere(Decision decision) {
        try {
            Proposal proposal = decision.decide(database.store().head());
            return head -> proposal;
        } catch (Throwable e) { // thrown by the callback; the lock must still be released
            return failingWith(e);
        }
    }

    @RetriedOnFullHeap
    private static Decision failingWith(Throwable failure) {
        return head -> {
            throw Thrown.again(failure);
        };
    }

    /** @param waits whether the caller is going to wait for the disk, and may as well run the fsync */
    private void lead(Waiter waiter, boolean waits) {
        // The interrupt of this caller must not disturb the statements that it runs for other callers.
        boolean interrupted = Thread.interrupted();
        database.writer().serve(waiter, handoff(waits));
        database.writer().release();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @RetriedOnFullHeap
    private WritePath.Handoff handoff(boolean waits) {
        return (settle, isOnly) -> {
            if (isOnly && waits) {
                fsyncs.settleAndLead(settle);
            } else {
                loop.runSoon(settle);
            }
        };
    }

    /**
     * The end of a write.
     *
     * @param commitId its commit, or the newest one if it changed nothing
     * @param failure null if the write is durable
     */
    record Outcome(long commitId, @Nullable Throwable failure) {}

    /** One waiting caller; other threads set its fields and wake it. */
    private final class Waiter implements Write {
        private final Thread thread;
        private final String who;
        private final @Nullable Lease lease;
        private final boolean isShared;
        private final @Nullable Consumer<Outcome> ended;
        private final @Nullable WriteDelegate delegate;
        private Decision decision;
        private volatile boolean granted;
        private volatile @Nullable Outcome outcome;

        Waiter(
                Thread thread,
                String who,
                Decision decision,
                @Nullable Consumer<Outcome> ended,
                @Nullable WriteDelegate delegate) {
            this.thread = thread;
            this.who = who;
            this.lease = null;
            this.isShared = true;
            this.ended = ended;
            this.delegate = delegate;
            this.decision = decision;
        }

        Waiter(Thread thread, String who, Lease lease, Decision decision) {
            this.thread = thread;
            this.who = who;
            this.lease = lease;
            this.isShared = false;
            this.ended = null;
            this.delegate = null;
            this.decision = decision;
        }

        @Override
        public boolean expire(long idleMs) {
            return lease != null && lease.expire(idleMs);
        }

        @Override
        public String who() {
            return who;
        }

        @Override
        public Decision decision() {
            return decision;
        }

        @Override
        public boolean isShared() {
            return isShared;
        }

        @Override
        public void granted() {
            if (!tryDelegate()) {
                granted = true;
                wake();
            }
        }

        private boolean tryDelegate() {
            if (delegate == null) {
                return false;
            }
            try {
                delegate.execute(() -> {
                    lead(this, true);
                    fsyncs.help();
                });
                return true;
            } catch (RejectedExecutionException | OutOfMemoryError noThread) { // the caller holds the lock instead
                return false;
            }
        }

        @Override
        public void done(Decided decided) {
            Outcome known = outcomeOf(decided);
            outcome = known;
            wake();
            if (ended != null) {
                ended.accept(known);
            }
        }

        @RetriedOnFullHeap
        private static Outcome outcomeOf(Decided decided) {
            return switch (decided) {
                case Decided.Committed committed ->
                    new Outcome(committed.commit().id(), null);
                case Decided.NothingToDo nothing -> new Outcome(nothing.headCommit(), null);
                case Decided.Needed needed ->
                    new Outcome(0, new AssertionError("a local write was answered like a unit: " + needed));
                case Decided.Failed failed -> new Outcome(0, failed.cause());
            };
        }

        private void wake() {
            if (Thread.currentThread() != thread) {
                LockSupport.unpark(thread);
            }
        }

        /** Waits until the lock is granted to the caller, or another thread has run the decision. */
        void awaitLock() {
            boolean isInterrupted = false;
            while (!granted && outcome == null) {
                if (delegate == null) {
                    LockSupport.park(this);
                } else {
                    delegate.park();
                }
                isInterrupted |= Thread.interrupted(); // it would end each later park at once
            }
            if (isInterrupted) {
                thread.interrupt();
            }
        }

        Outcome awaitOutcome() {
            boolean isInterrupted = Thread.interrupted();
            while (outcome == null) {
                if (!fsyncs.help()) {
                    LockSupport.park(this);
                    isInterrupted |= Thread.interrupted();
                }
            }
            if (isInterrupted) {
                thread.interrupt();
            }
            return Objects.requireNonNull(outcome);
        }
    }
}
