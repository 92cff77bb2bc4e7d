package io.ibid.core.sync.receive;

import io.ibid.core.store.Decided;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.progress.ProgressiveSync;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;

/**
 * Progressive initial sync: commits a backfill in batches as it arrives, so that its documents are visible before
 * its CUT. Only the CUT restores causal order and completes the queries. Three rules keep the batches from weakening a
 * query that is complete:
 *
 * <ul>
 *   <li>The sender is a server. Servers never sync progressively themselves.
 *   <li>Every query that is complete here is live in this session.
 *   <li>No batch is ahead of the live lane.
 * </ul>
 *
 * <p>The backfill's {@link ReceiveLane} has its phase in this session, and {@link ProgressiveSync} the phase of the
 * database. Loop only.
 */
final class ProgressiveApplier {
    private static final int BATCHES_PER_CREDIT_WINDOW = 4;

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final ResumeTokenTracker tokens;
    private final UnitWriter writer;
    private final UnitApplier unit;
    private final HeldResponder held;
    private final Prebuilder prebuilder;

    /** The staged size of the batches that this session has submitted. */
    private long submittedBytes;

    /** The sender's commit up to which its changes of our sets are known to be applied. */
    private long setsAppliedUpTo;

    /** Exceeds {@link #setsAppliedUpTo} while a batch waits for the sets. */
    private long setsAwaitedUpTo;

    ProgressiveApplier(
            ReceiveContext context,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            ResumeTokenTracker tokens,
            UnitWriter writer,
            UnitApplier unit,
            HeldResponder held,
            Prebuilder prebuilder) {
        this.context = context;
        this.lanes = lanes;
        this.queries = queries;
        this.tokens = tokens;
        this.writer = writer;
        this.unit = unit;
        this.held = held;
        this.prebuilder = prebuilder;
    }

    /** Returns whether the lane that this message opens may be progressive at all. */
    boolean isAllowedFor(Message.ResumeOk ok) {
        return ok.lane() != ReceiveLanes.LIVE
                && isFromServerToDevice()
                && context.registry().isProgressive();
    }

    private boolean isFromServerToDevice() {
        return (context.remote().isServer() || Ablation.EARLY_ROWS_FROM_EVERY_SENDER.isOn())
                && !context.config().isServer();
    }

    /** Commits a batch if one is ready. */
    void applyNextBatch() {
        // Documents on their way from staging to the store would be missing from the response to HELD.
        if (writer.isBusy() || held.isBusy()) {
            return;
        }
        long batchBytesMin = batchBytesMin();
        for (ReceiveLane lane : lanes.backfills()) {
            if (lane.isProgressive()
                    && lane.staging().bytes() >= batchBytesMin
                    // The token can record only one progressive backfill.
                    && queries.keysOf(lane.queries()).containsAll(tokens.partialQueries())
                    && (weakensNoCompleteQuery() || Ablation.EARLY_ROWS_FROM_EVERY_SENDER.isOn())) {
                List<Segment> read = readBehindSets(lane);
                if (!read.isEmpty()) {
                    int ready = prebuilder.prepareBatch(read);
                    if (ready > 0) {
                        commit(lane, lane.staging().takeFirst(ready));
                    }
                    return;
                }
            }
        }
    }

    /** Returns the segments that are ahead of neither the live lane nor our sets, which may never stop changing. */
    private List<Segment> readBehindSets(ReceiveLane lane) {
        List<Segment> read = lane.staging().readUpTo(liveLaneCommit());
        if (read.isEmpty() || context.areSetsApplied()) {
            return read;
        }
        if (setsAwaitedUpTo == setsAppliedUpTo && read.getLast().readAt() > setsAppliedUpTo) {
            setsAwaitedUpTo = read.getLast().readAt();
            context.afterSets(() -> {
                setsAppliedUpTo = setsAwaitedUpTo;
                applyNextBatch();
            });
        }
        return lane.staging().readUpTo(Math.min(liveLaneCommit(), setsAppliedUpTo));
    }

    /**
     * The first batches are small, so that documents show early. Later ones grow, because each becomes a file that must
     * be merged.
     */
    private long batchBytesMin() {
        SyncConfig config = context.config();
        long stagedBytesMax = Math.min(config.stagedBytesInMemoryMax(), config.stagingBytesMax() / 2);
        long grownBytes = SyncThreshold.PROGRESSIVE_BATCH_BYTES.cap(Math.min(submittedBytes, stagedBytesMax) / 2);
        return Math.max(grownBytes, context.session().creditBytes(config) / BATCHES_PER_CREDIT_WINDOW);
    }

    /** Returns the sender's commit up to which the live lane is applied. There is no limit while no query is live. */
    private long liveLaneCommit() {
        ResumeToken token = tokens.current();
        return token == null || token.complete().isEmpty() || Ablation.EARLY_ROWS_BEFORE_LIVE_LANE.isOn()
                ? Long.MAX_VALUE
                : token.commit();
    }

    /**
     * Returns false if another sender has completed a query that this session has not, or if an earlier session has
     * completed one or may be about to.
     */
    private boolean weakensNoCompleteQuery() {
        SortedSet<QueryKey> incomplete = queries.keys(context.wanted());
        incomplete.removeIf(tokens::isComplete);
        ReceiverRegistry registry = context.registry();
        return registry.progressiveSync().isAvailableTo(context.sender())
                && !registry.isApplying(context.sender())
                && Collections.disjoint(incomplete, registry.completeQueries());
    }

    private void assertMayCommit(long readAt) {
        if (!isFromServerToDevice()) {
            throw new AssertionError(
                    "a progressive batch does not pass from a server to a device: " + context.session());
        }
        if (readAt > liveLaneCommit()) {
            throw new AssertionError(
                    "the batch of commit " + readAt + " is ahead of the live lane: " + context.session());
        }
        if (held.isBusy()) {
            throw new AssertionError(
                    "the response to HELD would miss the batch of commit " + readAt + ": " + context.session());
        }
    }

    private void commit(ReceiveLane lane, List<Segment> batch) {
        assertMayCommit(batch.getLast().readAt());
        SortedSet<QueryKey> keys = queries.keysOf(lane.queries());
        context.registry().progressiveSync().start(context.sender(), keys);
        ResumeToken token = tokens.withPartial(lane.progressAfter(batch.getLast(), keys));
        StagedUnit staged = writer.prepare(batch, List.of(), 0, token, prebuilder.takeBatch(batch));
        submittedBytes += staged.stagedBytes();
        writer.submit(staged, staged::decideBatch, decided -> {
            prebuilder.onDecided();
            boolean isApplied = UnitWriter.isApplied(decided);
            if (!isApplied && context.session().isEnded()) {
                context.registry().onBatchLost();
            }
            if (isApplied || context.session().isEnded()) {
                batch.forEach(Segment::discard);
            }
            if (decided instanceof Decided.Committed) {
                tokens.advanceSaved(token);
            } else if (isApplied) {
                tokens.advanceUnsaved(token); // we knew all of the batch, and its checkpoint counts all the same
            }
            if (context.session().isEnded()) {
                lanes.discardUnit();
            }
            context.session().event(() -> {
                if (!isApplied) {
                    // The usual cause is a delta that builds on a later part of the backfill or on the live lane.
                    lanes.restage(lane, batch);
                }
                applyNextBatch();
                unit.commitIfReady();
            });
        });
    }

    /**
     * After a unit and at the start of the session: ends the progressive sync once all its queries are complete or
     * cancelled.
     */
    void onTokenChanged() {
        ProgressiveSync sync = context.registry().progressiveSync();
        SortedSet<QueryKey> unfinished = sync.queriesFrom(context.sender());
        if (!unfinished.isEmpty() || !tokens.partialQueries().isEmpty()) {
            SortedSet<QueryKey> wanted = queries.keys(context.wanted());
            // A query may have been cancelled while the token was being written.
            tokens.restrictTo(wanted);
            unfinished.removeIf(query -> !wanted.contains(query) || tokens.isComplete(query));
            if (unfinished.isEmpty() && tokens.partialQueries().isEmpty()) {
                sync.end(context.sender());
            }
        }
        applyNextBatch();
    }
}
