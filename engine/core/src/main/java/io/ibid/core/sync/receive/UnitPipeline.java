package io.ibid.core.sync.receive;

import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Takes the changes of one session from their arrival to their commit. It owns the lanes with all that is staged, grants
 * credit as the staging proceeds, applies each unit, and leaves the rest to the next session. Loop only.
 */
final class UnitPipeline {
    private final ReceiveContext context;
    private final ResumeTokenTracker tokens;
    private final ReceiveProgress progress;
    private final FrameReader in;
    private final StagingStorage.Allowance memory;
    private final ReceiveLanes lanes;
    private final ReusableSegments reusable;
    private final UnitWriter writer;
    private final Prebuilder prebuilder;
    private final UnitApplier unit;
    private final StagingSaver saver;
    private final HeldResponder held;
    private final ProgressiveApplier progressive;
    private final FlowControl flowControl;

    /** @param mustReconcileAgain see {@link ReceiveResumption#mustReconcileAgain} */
    UnitPipeline(
            ReceiveContext context,
            LocalSubscriptions queries,
            ResumeTokenTracker tokens,
            EvictionReporter evictions,
            IncomingSetAside setAside,
            ReceiveProgress progress,
            FrameReader in,
            BooleanSupplier mustReconcileAgain) {
        this.context = context;
        this.tokens = tokens;
        this.progress = progress;
        this.in = in;
        memory = context.registry().staging().newAllowance();
        lanes = new ReceiveLanes(queries, context.session().creditBytes(context.config()), this::newStaging);
        reusable = new ReusableSegments(context);
        writer = new UnitWriter(context, evictions, setAside, new EvictedCopyFilter(context, evictions, tokens));
        prebuilder = new Prebuilder(context, lanes, this::applyStaged);
        unit = new UnitApplier(context, lanes, queries, evictions, tokens, writer, prebuilder);
        saver = new StagingSaver(context, lanes, queries, unit, this::shareStaged, mustReconcileAgain);
        held = new HeldResponder(context, lanes, queries, reusable);
        progressive = new ProgressiveApplier(context, lanes, queries, tokens, writer, unit, held, prebuilder);
        flowControl = new FlowControl(context, lanes, unit, reusable);
    }

    private Staging newStaging(CreditWindow credit) {
        return new Staging(
                memory,
                credit,
                reusable::runLengthFrom,
                () -> context.session().event(this::onFlushed),
                this::onScratchFailure);
    }

    // ---- lanes

    ReceiveLanes lanes() {
        return lanes;
    }

    /** Names the segments of an interrupted session to the sender, and then continues. */
    void offerForReuse(List<Segment> staged, Runnable then) {
        if (isUnfinished()) {
            throw new AssertionError("staged changes are offered after a transfer has begun: " + this);
        }
        unit.expectInterruption();
        saver.resume(staged);
        reusable.offer(staged, then);
    }

    /** Returns whether the sender may still reuse the segments of an interrupted session. */
    boolean isReuseOffered() {
        return reusable.isOffered();
    }

    void withdrawReuseOffer() {
        reusable.discard();
        saver.reset();
    }

    ReceiveLane open(Message.ResumeOk ok) {
        return lanes.open(ok, progressive.isAllowedFor(ok));
    }

    void onBackfillOpened(Message.ResumeOk ok) {
        saver.onBackfillOpened(ok.bytes());
    }

    /** Drops the backfills whose queries SUBS has cancelled. */
    void abandonUnwanted() {
        lanes.abandonUnwanted();
        prebuilder.follow();
    }

    void grantCredit() {
        flowControl.grantCredit();
    }

    // ---- staging

    /** For a chunk from the link, {@link #onStaged} must follow. */
    void stage(ReceiveLane lane, Message.Chunk chunk) {
        context.progress().noteSkipped(chunk.entries());
        lane.stage(chunk, tokens.tags());
        progress.onStaged(chunk.lane(), chunk.entries().size());
    }

    /** Applies and saves what the chunk has made due, and grants credit for it. */
    void onStaged(Message.Chunk chunk) {
        if (chunk.lane() != ReceiveLanes.LIVE) {
            prebuilder.onBackfillChunk(chunk.length());
        }
        progressive.applyNextBatch();
        saver.onStaged();
        flowControl.onStaged(chunk.entries());
    }

    void reuse(ReceiveLane lane, Message.Reuse reuse) {
        if (reuse.isPiece()) {
            List<Message.Entry> entries = in.supplyPiece(reuse.lane(), reusable.takePiece(reuse.index()));
            stage(lane, new Message.Chunk(reuse.lane(), 0, reuse.readAt(), Message.NO_TAGS, 0, entries));
        } else {
            Segment run = reusable.takeRun(reuse.index());
            progress.onStaged(reuse.lane(), run.run().entries());
            lane.reuse(run, reuse.readAt());
        }
        progressive.applyNextBatch();
    }

    /**
     * Called when a write to the scratch storage has finished. Grants more credit, and continues the work that waited
     * for the write.
     */
    private void onFlushed() {
        flowControl.grantCredit();
        applyStaged();
        saver.saveBackfills();
        held.scanIfReady();
    }

    private void applyStaged() {
        unit.commitIfReady();
        progressive.applyNextBatch();
        prebuilder.follow();
    }

    private void onScratchFailure(Throwable failure) {
        ReceiverRegistry registry = context.registry();
        context.session()
                .fail(
                        FaultCode.BUSY,
                        "the scratch storage cannot be written: " + failure.getMessage(),
                        StorageRetry.DELAY_MS);
        // The transfer that this session has left behind lacks the entries of the failed write.
        registry.interrupted().discardAll();
    }

    // ---- applying

    void on(Message.Held request) {
        held.on(request);
    }

    boolean isHeldUnanswered() {
        return held.isBusy();
    }

    /** Applies the unit that the CUT closes. See {@link UnitApplier#on}. */
    void apply(Message.Cut cut, boolean mustReconcileAgain, Runnable onApplied, Runnable onAcknowledged) {
        if (held.isBusy()) {
            throw new AssertionError("a unit would take the segments that a HELD request reads: " + this);
        }
        unit.on(cut, mustReconcileAgain, onApplied, onAcknowledged);
    }

    void onUnitAcknowledged() {
        flowControl.onUnitAcknowledged();
        onTokenChanged();
    }

    void onTokenChanged() {
        progressive.onTokenChanged();
    }

    /** Called for a commit of received changes, which may bring the versions that our unit waits for. */
    void onRemoteCommit() {
        unit.onRemoteCommit();
    }

    // ---- ending

    /** Leaves the staged changes, and the lanes that were offered in vain, to the next session with the same sender. */
    void close(List<InterruptedLane> unanswered) {
        if (!context.session().isEnded()) {
            throw new AssertionError("a running session would give its staged changes away: " + this);
        }
        flowControl.close();
        prebuilder.close();
        InterruptedTransfer transfer = interrupt(unanswered);
        reusable.discard();
        saver.close(transfer.reusable());
        context.registry().sessionEnded(context.sender(), context.session(), transfer);
        unit.close();
        lanes.discardStaged();
    }

    private InterruptedTransfer interrupt(List<InterruptedLane> unanswered) {
        List<InterruptedLane> interrupted = new ArrayList<>(unanswered);
        List<Segment> staged = shareStaged();
        ResumeToken token = tokens.current();
        // The outcome of a unit that the writer has is unknown, and so is the token.
        InterruptedLane live = token == null || writer.isBusy() ? null : lanes.interruptLive(token);
        if (live != null) {
            interrupted.add(live);
        }
        interrupted.addAll(lanes.interruptBackfills(writer.isBusy()));
        return new InterruptedTransfer(
                context.remote().peerKey(), context.remote().grant(), interrupted, staged);
    }

    /**
     * Shares the partial entries, the segments of this session, and the segments of earlier sessions that it has not
     * used. Each occurs once.
     */
    private List<Segment> shareStaged() {
        Staging partialEntries = newStaging(new CreditWindow(0));
        in.copyPartialEntries().forEach(partialEntries::addPartialEntry);
        List<Segment> all = new ArrayList<>(partialEntries.takeAll());
        lanes.sealAll().forEach(segment -> all.add(segment.share()));
        all.addAll(reusable.shareUnused());
        Map<Blocks, Segment> distinct = new LinkedHashMap<>();
        for (Segment segment : all) {
            if (distinct.putIfAbsent(segment.blocks(), segment) != null) {
                segment.discard();
            }
        }
        return List.copyOf(distinct.values());
    }

    // ---- status

    boolean hasPendingCut() {
        return unit.hasPendingCut();
    }

    /** Returns whether a backfill or a unit has begun, and is not answered yet. */
    boolean isUnfinished() {
        return unit.hasPendingCut() || lanes.isInLiveUnit() || lanes.hasBackfill();
    }

    boolean awaitsOtherSenders() {
        return unit.awaitsOtherSenders();
    }

    long causalGaps() {
        return writer.causalGaps();
    }

    long lastCommitWallMs() {
        return writer.lastCommitWallMs();
    }

    @Override
    public String toString() {
        return unit + " lanes=" + lanes + " " + held;
    }
}
