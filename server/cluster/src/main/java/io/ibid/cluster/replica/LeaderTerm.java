package io.ibid.cluster.replica;

import io.ibid.core.env.Blobs;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.Replication;
import io.ibid.core.replication.Term;
import io.ibid.core.storage.Storage;
import io.ibid.peer.platform.FullHeap;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Leadership;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The thread that opens the database when a term begins, closes it when the term ends, and calls the listener. It is
 * not the thread that reads the log, because opening and closing wait for the log.
 */
final class LeaderTerm {
    private static final Logger LOG = Logs.of(LeaderTerm.class);

    private final DatabaseOptions options;
    private final Monitor monitor;
    private final Replication protocol;
    private final ReplicaObjects objects;
    private final Replica.Listener listener;
    private final Supplier<ReplicaStatus> status;
    private final Consumer<Throwable> fail;
    private final Thread thread;
    private final Semaphore wakeups = new Semaphore(0);

    /**
     * Completes when the current term's database is closed. Null unless the replica is resigning. Guarded by the
     * monitor's lock.
     */
    private @Nullable CompletableFuture<Void> resignation;

    private volatile @Nullable ReplicaStatus reported;
    private volatile boolean isServing;
    private volatile boolean isStopped;

    /**
     * Creates the thread without starting it.
     *
     * @param fail stops the replica permanently
     */
    LeaderTerm(
            DatabaseOptions options,
            Monitor monitor,
            ReplicaObjects objects,
            Replica.Listener listener,
            Supplier<ReplicaStatus> status,
            Consumer<Throwable> fail) {
        this.options = options;
        this.monitor = monitor;
        this.protocol = monitor.protocol();
        this.objects = objects;
        this.listener = listener;
        this.status = status;
        this.fail = fail;
        this.thread = Thread.ofPlatform()
                .daemon()
                .name("ibid-" + options.databaseId() + "-terms")
                .unstarted(() -> FullHeap.outlast(this::run));
    }

    void start() {
        thread.start();
    }

    /** Returns whether the listener has the open database. */
    boolean isServing() {
        return isServing;
    }

    CompletableFuture<Void> resign() {
        CompletableFuture<Void> closed = monitor.get(() -> {
            protocol.resign();
            if (protocol.term() == null) {
                return CompletableFuture.<Void>completedFuture(null);
            }
            resignation = Objects.requireNonNullElseGet(resignation, CompletableFuture::new);
            return resignation.copy();
        });
        wakeups.release();
        return closed;
    }

    /** Wakes the thread if the status has changed in more than its offsets. */
    void wakeIfNeeded() {
        if (wakeups.availablePermits() == 0 && isNews(status.get())) {
            wakeups.release();
        }
    }

    private boolean isNews(ReplicaStatus current) {
        ReplicaStatus last = reported;
        return last == null
                || last.state() != current.state()
                || last.term() != current.term()
                || !Objects.equals(last.leader(), current.leader())
                || !Objects.equals(last.problem(), current.problem());
    }

    private void run() {
        while (!isStopped) {
            Term term = monitor.get(protocol::term);
            if (term == null) {
                reportAndWait();
            } else {
                serveAndStepDown(term);
            }
        }
        report();
    }

    private void serveAndStepDown(Term term) {
        try {
            if (!mustStepDown(term)) {
                serve(term);
            }
        } catch (RuntimeException | Error e) {
            if (monitor.get(term::endReason) != null || isOutage(e) || isFullHeap(e)) {
                LOG.info(
                        "The term {} of {} ended with an error: {}", term.number(), options.databaseId(), e.toString());
            } else {
                monitor.run(protocol::resign);
                fail.accept(e);
            }
        } finally {
            stepDown(term);
        }
    }

    private static boolean isFullHeap(Throwable failure) {
        return failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError;
    }

    private static boolean isOutage(Throwable failure) {
        return failure instanceof IbidException e
                && (e.code() == ErrorCode.CLUSTER_UNAVAILABLE || e.code() == ErrorCode.CLUSTER_OUTCOME_UNKNOWN);
    }

    private void serve(Term term) {
        try (OpenDatabase database = OpenDatabase.open(options.leading(new TermLeadership(monitor, term, objects)))) {
            try {
                listener.leading(database);
                isServing = true;
                LOG.info("This server leads the database {} in term {}", options.databaseId(), term.number());
                while (!mustStepDown(term)) {
                    reportAndWait();
                }
            } finally {
                isServing = false;
                listener.steppingDown(database);
            }
        }
    }

    private boolean mustStepDown(Term term) {
        return monitor.get(() -> resignation != null || term.endReason() != null);
    }

    private void stepDown(Term term) {
        CompletableFuture<Void> resigned = monitor.get(() -> {
            CompletableFuture<Void> waiting = resignation;
            resignation = null;
            protocol.stepDown();
            protocol.tick();
            return waiting;
        });
        LOG.info("This server no longer leads the database {}: {}", options.databaseId(), monitor.get(term::endReason));
        if (resigned != null) {
            resigned.complete(null);
        }
    }

    private void reportAndWait() {
        report();
        try {
            // The timeout covers changes that no thread announces, such as a term that a waiting writer has given up.
            boolean unused = wakeups.tryAcquire(1, TimeUnit.SECONDS);
            wakeups.drainPermits();
        } catch (InterruptedException e) {
            LOG.debug("A listener has left an interrupt behind", e);
        }
    }

    private void report() {
        ReplicaStatus current = status.get();
        if (isNews(current)) {
            reported = current;
            try {
                listener.changed(current);
            } catch (RuntimeException e) {
                LOG.error("The listener of the replica of {} has failed", options.databaseId(), e);
            }
        }
    }

    /** Stops the thread, and waits until it has ended. There must be no current term. */
    void stop() {
        isStopped = true;
        wakeups.release();
        Uninterruptibly.await(thread::join);
    }

    /** The storage, the blobs and the read barrier with which the database of one {@link Term} is opened. */
    private record TermLeadership(Monitor monitor, Term term, Storage storage, ReplicaObjects objects)
            implements Leadership {

        TermLeadership(Monitor monitor, Term term, ReplicaObjects objects) {
            this(monitor, term, new TermStorage(monitor, term), objects);
        }

        @Override
        public Blobs blobs(Blobs local) {
            return objects.blobs(term.number(), local);
        }

        @Override
        public long mark() {
            return monitor.get(term::mark);
        }

        @Override
        public void await(long mark) {
            monitor.await(() -> term.passesBarrier(mark));
        }

        @Override
        public void checkAvailable() {
            monitor.run(term::checkAvailable);
        }
    }
}
