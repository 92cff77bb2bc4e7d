package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.UnitPrebuild;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One attempt to build the tables of staged segments before their commit. A step of a {@link UnitPrebuild} holds the
 * write lock for a few milliseconds, and encodes some documents. During the next step, a worker sorts, encrypts and
 * writes them without that lock.
 *
 * <p>The builds of a database finish one at a time, because the commit of one makes the others stale. Each thus takes
 * its last step after the commits of those before it, while it can still be repeated. Loop only.
 */
final class TableBuild {
    private static final Logger log = Logs.of(TableBuild.class);

    enum Phase implements CheckedPhase<Phase> {
        /** More segments may follow. */
        OPEN,
        /** All segments are known, and the build waits for its turn. */
        QUEUED,
        /** The build takes its last steps. It waits for no link, so its turn ends soon. */
        FINISHING,
        /** The files are durable, and wait for their commit. */
        READY,
        /** The store has changed in a way that the tables cannot follow. Another attempt may succeed. */
        STALE,
        /** The storage has no bulk writes, or has failed. */
        FAILED,
        CLOSED;

        @Override
        public boolean canBecome(Phase next) {
            return isRunning() ? next.compareTo(this) > 0 : next == CLOSED && this != CLOSED;
        }

        boolean isRunning() {
            return this == OPEN || this == QUEUED || this == FINISHING;
        }
    }

    private final ReceiveContext context;
    private final long spareCommits;
    private final Runnable onEnded;
    private Phase phase = Phase.OPEN;

    /** The build retains their blocks until it has released its files. */
    private List<Segment> segments = List.of();

    /** How many of the segments the steps have read to their end. */
    private int readSegments;

    /** The entries of a step that wait for the worker. No further step begins meanwhile. */
    private @Nullable Batch unwritten;

    /** The heap size of the last entries that the worker was given. */
    private long writtenBytes;

    private boolean isStepping;
    private boolean isWriting;

    // A step writes these under the write lock, and the loop reads them after that step.
    private final UnitScan scan = new UnitScan(List.of(), segment -> false);
    private @Nullable BulkWrite bulk;
    private @Nullable UnitPrebuild prebuild;
    private UnitPrebuild.@Nullable Step lastStep;

    /**
     * @param spareCommits how many commits other writes may make before that of the tables
     * @param onEnded called when the build has become ready or stale, or has failed
     */
    TableBuild(ReceiveContext context, long spareCommits, Runnable onEnded) {
        this.context = context;
        this.spareCommits = spareCommits;
        this.onEnded = onEnded;
    }

    Phase phase() {
        return phase;
    }

    List<Segment> segments() {
        return segments;
    }

    /** Returns null unless the build is ready. It must then have read exactly the segments of the commit. */
    @Nullable
    UnitPrebuild resultFor(List<Segment> committed) {
        if (phase == Phase.READY && !segments.equals(committed)) {
            throw new AssertionError(
                    "a commit of " + committed.size() + " segments would use the tables of others: " + this);
        }
        return phase == Phase.READY ? prebuild : null;
    }

    boolean isPrefixOf(List<Segment> all) {
        return all.size() >= segments.size() && all.subList(0, segments.size()).equals(segments);
    }

    /** Continues an open build with flushed segments, of which it {@linkplain #isPrefixOf has the first}. */
    void extendTo(List<Segment> all, boolean isLast) {
        if (phase != Phase.OPEN) {
            return;
        }
        List<Segment> extended = List.copyOf(all);
        for (int i = segments.size(); i < extended.size(); i++) {
            extended.get(i).blocks().retain();
        }
        segments = extended;
        if (isLast) {
            phase = phase.transitionTo(Phase.QUEUED, this);
            context.registry().finishingBuilds().add(this);
        }
        advance();
    }

    private void advance() {
        if (!phase.isRunning()) {
            return;
        }
        Batch entries = unwritten;
        if (entries != null && !isWriting) {
            unwritten = null;
            writtenBytes = entries.weight();
            write(() -> Objects.requireNonNull(bulk).add(entries), this::advance);
        }
        // A small heap has no space for several large documents.
        boolean isWritingMuch = isWriting && SyncThreshold.PREBUILD_STEP_BYTES.isExceededBy(writtenBytes / 2);
        if (isStepping || unwritten != null || isWritingMuch) {
            return;
        }
        if (phase == Phase.QUEUED) {
            if (!hasTurn()) {
                return;
            }
            phase = phase.transitionTo(Phase.FINISHING, this);
            submitStep(segments, new AcceptancePolicy(context));
        } else if (readSegments < segments.size()) {
            submitStep(segments, new AcceptancePolicy(context));
        } else if (phase == Phase.FINISHING && !isWriting) {
            write(Objects.requireNonNull(bulk)::flush, () -> end(Phase.READY));
        }
    }

    private boolean hasTurn() {
        return context.registry().finishingBuilds().peek() == this;
    }

    private void leaveQueue() {
        Queue<TableBuild> builds = context.registry().finishingBuilds();
        boolean hadTurn = hasTurn();
        builds.remove(this);
        TableBuild next = builds.peek();
        if (hadTurn && next != null) {
            next.context.session().event(next::advance);
        }
    }

    private void submitStep(List<Segment> arrived, Reception reception) {
        context.host().writer().prepare(head -> step(head, arrived, reception), failure -> {
            isStepping = false;
            resume(failure, () -> onStep(arrived));
        });
        isStepping = true;
    }

    /** Runs under the write lock. */
    private void step(Head head, List<Segment> arrived, Reception reception) {
        if (prebuild == null) {
            bulk = context.env().durable().startBulkWrite(Long.MAX_VALUE);
            if (bulk == null) {
                return;
            }
            prebuild = new UnitPrebuild(head, context.sender(), reception, scan, bulk, spareCommits + 1);
        }
        scan.extendTo(arrived);
        lastStep = prebuild.step(head, reception, context.env().clock());
        if (lastStep != null) {
            context.host().writer().reserveSpace(lastStep.entries().bytes());
        }
    }

    private void onStep(List<Segment> arrived) {
        UnitPrebuild.Step step = lastStep;
        lastStep = null;
        if (step == null) {
            end(bulk == null ? Phase.FAILED : Phase.STALE);
            return;
        }
        if (unwritten != null) {
            throw new AssertionError("a step has overtaken the entries of the step before it: " + this);
        }
        unwritten = step.entries();
        if (step.isCaughtUp()) {
            readSegments = arrived.size();
        }
        advance();
    }

    private void write(Runnable work, Runnable then) {
        context.env().offload().run(work, failure -> {
            isWriting = false;
            resume(failure, then);
        });
        isWriting = true;
    }

    /** Continues after a step or a write. The end of the session closes the build. */
    private void resume(@Nullable Throwable failure, Runnable then) {
        if (!phase.isRunning()) {
            releaseIfIdle();
        } else if (failure == null) {
            context.session().event(then);
        } else if (failure instanceof AssertionError broken) {
            context.session().event(() -> {
                throw broken;
            });
        } else {
            log.info("Building the tables of a backfill failed, and is left to its commit: {}", failure.toString());
            context.session().event(() -> end(Phase.FAILED));
        }
    }

    private void end(Phase outcome) {
        boolean isWritten = readSegments == segments.size() && unwritten == null && !isStepping && !isWriting;
        if (outcome == Phase.READY && !(isWritten && hasTurn())) {
            throw new AssertionError("a build is ready before its last write or its turn: " + this);
        }
        phase = phase.transitionTo(outcome, this);
        if (outcome != Phase.READY) {
            releaseIfIdle();
        }
        onEnded.run();
        leaveQueue(); // last, so that the next step queues for the write lock behind the commit
    }

    /** Deletes the files unless they were committed. The writer must not have the result. */
    void close() {
        phase = phase.transitionTo(Phase.CLOSED, this);
        leaveQueue();
        releaseIfIdle();
    }

    private void releaseIfIdle() {
        if (isStepping || isWriting) {
            return;
        }
        List<Segment> retained = segments;
        BulkWrite files = bulk;
        segments = List.of();
        bulk = null;
        prebuild = null;
        lastStep = null;
        unwritten = null;
        retained.forEach(segment -> segment.blocks().release());
        if (files != null) {
            context.env().offload().run(files::close, failure -> {
                boolean isLeftToStorage =
                        failure instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED;
                if (failure != null && !isLeftToStorage) {
                    log.warn("Deleting the unused tables of a backfill failed: {}", failure.toString());
                }
            });
        }
    }

    @Override
    public String toString() {
        return "tables=" + phase + " segments=" + readSegments + "/" + segments.size();
    }
}
