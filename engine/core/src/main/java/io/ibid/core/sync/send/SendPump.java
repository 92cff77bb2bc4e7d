package io.ibid.core.sync.send;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Timers;
import io.ibid.core.store.Commit;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.progress.ProgressiveSync;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to send. Advances the lanes, the live lane first, and closes each unit with a CUT
 * ({@link #closeUnitIfReady}).
 *
 * <p>The work is done in steps. A step reads at most a few CHUNKs' worth of documents for each lane, and then yields the
 * loop. No snapshot is kept between steps: a document that changes behind a lane's position reappears ahead of it in
 * the change index. The step that sends a CUT reads the last documents and the CUT's commit from the same snapshot.
 *
 * <p>Nothing is debounced: the first change after a pause leaves at once. While a CUT is unanswered, changes are
 * batched, so a peer with a slow disk gets larger units. When the batch window ends before the answer, they are sent
 * for the peer to stage. Digests are batched even without a CUT in flight, because the peer normally has their changes
 * from another sender. Loop only.
 */
final class SendPump {
    private enum Phase implements CheckedPhase<Phase> {
        /** The sender is not streaming yet. */
        NEW,
        IDLE,
        /** The next step is queued on the loop, or waits for the remote peer's sets. */
        SCHEDULED,
        CLOSED;

        @Override
        public boolean canBecome(Phase next) {
            return switch (next) {
                case NEW -> false;
                case IDLE -> this == NEW || this == SCHEDULED;
                case SCHEDULED -> this == IDLE;
                case CLOSED -> true;
            };
        }

        @Override
        public boolean isOnHotPath() {
            return true;
        }
    }

    private record DelayedWakeUp(Timers.Timer timer, long atMs) {}

    /** Whether an empty unit may be closed while the database has many sessions. */
    private enum Heartbeat {
        /** No empty unit is known to wait. */
        NONE,
        /**
         * An empty unit waits for the keepalive timer, so that its CUT shares a frame with the PING, or replaces it.
         */
        DEFERRED,
        /** The keepalive timer has fired, so the empty unit may be closed. */
        ALLOWED
    }

    /** The place in the {@link io.ibid.core.sync.context.ScanTurns}, which the lanes that are behind need in a crowd. */
    private enum Turn {
        NONE,
        AWAITED,
        /** It lasts while those lanes are at the head, so that they can be cut as soon as the unit allows. */
        GRANTED
    }

    private final SendContext context;
    private final ProgressiveSync progressiveSync;
    private final SessionContext session;
    private final RemoteSubscriptions subscriptions;
    private final SendLanes lanes;
    private final SendUnit unit;
    private final RetainedOffers retained;
    private final DepartureTracker departures;
    private final HeldInquiry inquiry;

    /** Null unless the session follows sets. */
    private final @Nullable Widening widening;

    private Phase phase = Phase.NEW;
    private Heartbeat heartbeat = Heartbeat.NONE;
    private Turn turn = Turn.NONE;

    /** The newest commit that the live lane has reached. */
    private long scannedUpTo;

    /** Whether a step has left work undone because the link's queue was full. */
    private boolean wakesOnDrain;

    /** The earliest delayed wake-up. */
    private @Nullable DelayedWakeUp alarm;

    SendPump(
            SendContext context,
            RemoteSubscriptions subscriptions,
            SendLanes lanes,
            SendUnit unit,
            RetainedOffers retained,
            ProgressiveSync progressiveSync,
            @Nullable SetFilter sets) {
        this.widening = sets == null ? null : new Widening(context, sets, lanes);
        this.context = context;
        this.progressiveSync = progressiveSync;
        this.session = context.session();
        this.subscriptions = subscriptions;
        this.lanes = lanes;
        this.unit = unit;
        this.retained = retained;
        this.departures = new DepartureTracker(context, lanes);
        this.inquiry = new HeldInquiry(context, unit, lanes);
    }

    // ---- scheduling

    void start() {
        phase = phase.transitionTo(Phase.IDLE, this);
        wake();
    }

    void close() {
        phase = phase.transitionTo(Phase.CLOSED, this);
        cancelAlarm();
        departures.close();
    }

    /** Schedules a step. Every event that adds work, or ends a reason to wait, must call this. */
    void wake() {
        if (phase != Phase.IDLE) {
            return;
        }
        phase = phase.transitionTo(Phase.SCHEDULED, this);
        context.timers()
                .after(
                        0,
                        () -> session.whenRightsAreCurrent(() -> {
                            if (phase == Phase.SCHEDULED) {
                                phase = phase.transitionTo(Phase.IDLE, this);
                                step();
                            }
                        }));
    }

    private void wakeAfter(long delayMs) {
        long atMs = context.nowMs() + delayMs;
        if (alarm == null || atMs < alarm.atMs) {
            cancelAlarm();
            Timers.Timer timer = context.timers().after(delayMs, () -> {
                alarm = null;
                wake();
            });
            alarm = new DelayedWakeUp(timer, atMs);
        }
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.timer.cancel();
            alarm = null;
        }
    }

    void onCommit(Commit commit) {
        departures.add(commit);
        wake();
    }

    void on(Message.Held response) {
        inquiry.on(response);
        wake();
    }

    void onDrained() {
        if (wakesOnDrain) {
            wakesOnDrain = false;
            wake();
        }
    }

    // ---- skipping commits

    /** Returns whether a step would have nothing to send but a heartbeat. */
    boolean isCaughtUp() {
        SendLane live = lanes.live();
        return scannedUpTo == unit.head()
                && unit.lastCut() > 0
                && !lanes.hasBackfill()
                && live.isDrained()
                && !hasContent()
                && !departures.hasUnchecked()
                && !inquiry.isPending()
                && retained.isCaughtUp();
    }

    void skipTo(long commit) {
        lanes.live().skipTo(commit);
        scannedUpTo = commit;
    }

    void deferHeartbeat() {
        if (heartbeat == Heartbeat.NONE) {
            heartbeat = Heartbeat.DEFERRED;
        }
    }

    void sendDeferredHeartbeat() {
        if (heartbeat != Heartbeat.NONE && phase != Phase.NEW && phase != Phase.CLOSED) {
            heartbeat = Heartbeat.ALLOWED;
            if (session.areRightsCurrent()) {
                step();
            } else {
                wake();
            }
        }
    }

    // ---- one step

    /**
     * Does one step. The lanes advance only when every commit has been checked for departures, so a CUT never passes an
     * unchecked commit.
     */
    private void step() {
        if (!session.areRightsCurrent()) {
            throw new AssertionError("a step would read a commit that the sets have not seen: " + session);
        }
        if (departures.isOverrun()) {
            // The next session reads each document once, and finds the departures by HELD.
            session.fail(
                    FaultCode.BUSY,
                    "more than " + SyncThreshold.BACKLOG_COMMITS.value() + " commits wait to be looked at");
        } else if (departures.hasUnchecked() && lanes.withFullQueue().isEmpty()) {
            departures.checkSome();
            if ((session.isCrowded() || widening != null) && !departures.hasUnchecked()) {
                step(); // a further iteration of the loop would wait for the checks of all other sessions, or for the
                // sets
            } else if (!departures.isWaiting()) {
                wake();
            }
        } else if (SyncThreshold.LINK_QUEUE_BYTES.isExceededBy(session.queuedBytes())) {
            wakesOnDrain = true;
        } else if (widening == null || followSets(widening)) {
            try (Published snapshot = context.published()) {
                if (departures.hasUnchecked()) {
                    drainFullQueues(snapshot);
                } else {
                    advanceLanes(snapshot);
                }
            }
        }
    }

    /** Announces the changes of the sets, and lets gains join an open unit. Returns false if the lanes must wait. */
    private boolean followSets(Widening gains) {
        boolean isLookingUp = gains.trackLookups();
        if (!isLookingUp && !unit.isAwaitingResponse() && !inquiry.isPending()) {
            gains.widenIfDue();
        }
        boolean isAnnounced = gains.announce();
        wakesOnDrain |= !isAnnounced;
        return isAnnounced && !isLookingUp;
    }

    /** See {@link Widening#deferUntilCut}. */
    void deferGains() {
        if (widening != null) {
            widening.deferUntilCut();
        }
    }

    /**
     * Sends departures as they are found, to bound the memory. A large commit can take any number of documents out of a
     * subscription.
     */
    private void drainFullQueues(Published snapshot) {
        for (SendLane lane : lanes.withFullQueue()) {
            lane.sendQueued(snapshot);
            if (lane.stream().maySend() || !lane.hasFullQueue()) {
                wake();
            }
        }
    }

    private void advanceLanes(Published snapshot) {
        long windowMs =
                Math.max(context.config().batchWindowMs(), session.profile().batchWindowMs());
        long batchMs = unit.batchDelayMs(windowMs, context.nowMs());
        if (lanes.live().stream().isLazy() && !lanes.hasBackfill()) {
            batchMs = Math.max(batchMs, unit.digestDelayMs(context.nowMs()));
        }
        boolean isBatching = batchMs > 0;
        boolean areRetainedOffered = !isBatching && retained.offerNext(snapshot);
        if (isBatching) {
            wakeAfter(batchMs); // the answer to the CUT wakes the pump earlier
        } else if (!areRetainedOffered && !lanes.live().stream().isFull()) {
            wake(); // a full live lane wakes the pump itself, once it has sent
        }

        List<SendLane> atHead = new ArrayList<>(1);
        List<SendLane> inSendingOrder = lanes.inSendingOrder();
        boolean mayCatchUp = takeTurnIfNeeded();
        for (SendLane lane : inSendingOrder) {
            if ((lane == lanes.live() && isBatching) || (!lane.hasReturned() && !mayCatchUp)) {
                continue;
            }
            if (lane.advance(snapshot)) {
                atHead.add(lane);
                if (lane != lanes.live() && lane != inSendingOrder.getLast()) {
                    lane.stream().flush(snapshot); // before the next backfill takes all capacity
                }
            } else if (!lane.isBlocked()) {
                wake();
            }
        }
        if (turn == Turn.GRANTED
                && !inSendingOrder.stream().allMatch(lane -> lane.hasReturned() || atHead.contains(lane))) {
            turn = Turn.NONE;
        }
        if (atHead.contains(lanes.live())) {
            scannedUpTo = snapshot.commitId();
            unit.onLiveLaneAtHead(context.nowMs());
        }
        if (widening == null || !widening.trackLookups()) {
            closeUnitIfReady(snapshot, atHead, areRetainedOffered);
        }
    }

    /** Returns whether backfills, and a live lane that has yet to return, may advance in this step. */
    private boolean takeTurnIfNeeded() {
        if (!session.isCrowded() || (lanes.live().hasReturned() && !lanes.hasBackfill())) {
            return true;
        }
        if (turn == Turn.NONE) {
            turn = context.host().scanTurns().takeOrAwait(this::onTurn) ? Turn.GRANTED : Turn.AWAITED;
        }
        return turn == Turn.GRANTED;
    }

    private void onTurn() {
        turn = Turn.GRANTED;
        if (phase != Phase.CLOSED) {
            session.whenRightsAreCurrent(this::step);
        }
    }

    // ---- the CUT

    /**
     * Sends a CUT of the snapshot's commit if all of these hold:
     *
     * <ol>
     *   <li>No CUT and no HELD request is unanswered.
     *   <li>No lane has a HELD request to make first.
     *   <li>The live lane has reached the commit.
     *   <li>All retained documents were offered.
     *   <li>The stored repairs are loaded, if the remote peer may have staged some. The CUT would free those.
     *   <li>The unit does not pass on documents of our own progressive initial sync, which may lack what they depend
     *       on.
     *   <li>The remote peer has a complete subscription, gets one with this CUT, or has none at all.
     *   <li>The unit has content or completes a subscription, or else its heartbeat is due.
     *   <li>Every entry of the live lane was sent, which takes credit.
     * </ol>
     *
     * The CUT also completes one backfill that has reached the same commit.
     *
     * @param atHead the lanes that have reached the snapshot's commit in this step
     */
    private void closeUnitIfReady(Published snapshot, List<SendLane> atHead, boolean areRetainedOffered) {
        if (unit.isAwaitingResponse() || inquiry.isPending() || askAboutCandidates(atHead)) {
            return;
        }
        SendLane live = lanes.live();

        boolean isLiveAtHead = Ablation.CUT_BEFORE_CATCH_UP.isOn() ? !atHead.isEmpty() : atHead.contains(live);
        if (!isLiveAtHead || !areRetainedOffered || wouldPassOnProgressiveSync()) {
            return;
        }
        if (context.repairs().isLoading() && context.staging().awaitsCut()) {
            return;
        }
        SendLane backfill = flushOneBackfill(snapshot, atHead);
        if (backfill == null && (!lanes.mayCut(live) || !isWorthCutting(snapshot.commitId()))) {
            return;
        }
        if (live.stream().flush(snapshot)) { // otherwise CREDIT wakes the pump
            cut(snapshot, backfill);
        }
    }

    /**
     * Sends a HELD request if a lane needs one, as late as possible so that it covers many documents. Returns whether
     * it did.
     */
    private boolean askAboutCandidates(List<SendLane> atHead) {
        for (SendLane lane : lanes.all()) {
            HeldInquiry.Candidates candidates = lane.candidates();
            if (candidates.awaitsFilter()
                    || (!candidates.isEmpty() && (atHead.contains(lane) || lane.endsCandidatePage()))) {
                inquiry.ask(lane);
                return true;
            }
        }
        return false;
    }

    private boolean wouldPassOnProgressiveSync() {
        return progressiveSync.withholdsFrom(context.remote().storeId(), lanes::covers)
                && !Ablation.RELAY_DURING_EARLY_ROWS.isOn();
    }

    /**
     * Returns the first of these lanes that is a backfill, may end, and has the credit to send its last entries; else
     * null.
     */
    private @Nullable SendLane flushOneBackfill(Published snapshot, List<SendLane> atHead) {
        for (SendLane lane : atHead) {
            if (lane != lanes.live() && lanes.mayCut(lane) && lane.stream().flush(snapshot)) {
                return lane;
            }
        }
        return null;
    }

    private boolean isWorthCutting(long head) {
        return hasContent() || isAwaited(head) || isHeartbeatDue(head);
    }

    private boolean hasContent() {
        SendStream live = lanes.live().stream();
        return unit.hasContent(live.sequence())
                || !live.isFlushed()
                || (widening != null && widening.awaitsCut())
                || context.repairs().isWaitingForAck()
                || context.setAside().awaitsCut()
                || context.evictions().awaitsCut()
                || (context.staging().awaitsCut() && !lanes.hasBackfill());
    }

    /**
     * Returns whether the remote peer waits for a CUT even of an empty unit: to get its first resume token, or to report
     * its subscriptions as complete.
     */
    private boolean isAwaited(long head) {
        LaneSubscriptions live = lanes.live().subscriptions();
        boolean awaitsCompletion = unit.isBehindResume() && !subscriptions.hasWildcard();
        return ((unit.lastCut() == 0 && head > 0) || awaitsCompletion) && !live.isEmpty();
    }

    /**
     * An empty unit only advances the remote peer's resume token, so it is sent as a delayed heartbeat. Sets the alarm
     * if the heartbeat is not due yet.
     */
    private boolean isHeartbeatDue(long head) {
        if (head == unit.lastCut()) {
            return false;
        }
        if (heartbeat != Heartbeat.ALLOWED && session.isCrowded()) {
            heartbeat = Heartbeat.DEFERRED;
            return false;
        }
        long delayMs = unit.heartbeatDelayMs(context.nowMs());
        if (delayMs > 0) {
            wakeAfter(delayMs);
        }
        return delayMs == 0;
    }

    private void assertReadyForCut(long head, @Nullable SendLane backfill) {
        // The ablation is exempt, because it must show that the simulator's oracles detect this fault.
        if (scannedUpTo != head && !Ablation.CUT_BEFORE_CATCH_UP.isOn()) {
            throw new AssertionError("a CUT of commit " + head + " would overtake the live lane: " + this);
        }
        if (!lanes.mayCut(backfill == null ? lanes.live() : backfill)) {
            throw new AssertionError("a CUT would leave every subscription incomplete: " + session);
        }
        if (departures.hasUnchecked() || inquiry.isPending() || !lanes.live().isDrained()) {
            throw new AssertionError("a CUT would pass unsent changes: " + session);
        }
        if (backfill != null
                && (!backfill.isDrained() || backfill.subscriptions().isReconciling())) {
            throw new AssertionError("a CUT would complete the unfinished lane " + backfill + ": " + session);
        }
        if (context.setAside().isSaving()) {
            throw new AssertionError("a CUT would pass a document that is set aside only in memory: " + session);
        }
    }

    private void cut(Published snapshot, @Nullable SendLane backfill) {
        long head = snapshot.commitId();
        assertReadyForCut(head, backfill);
        Message.Cut cut = new Message.Cut(
                head,
                snapshot.chainTail(head).orElseThrow(),
                backfill == null ? 0 : backfill.number(),
                lanes.live().stream().sequence(),
                backfill == null ? 0 : backfill.stream().sequence(),
                subscriptions.revision(),
                context.evictions().confirm(),
                lanes.takeTagChanges());
        boolean closesReopened = backfill != null && backfill.subscriptions().hasReopenedCollection();
        session.send(cut);
        unit.onCut(cut, closesReopened, context.nowMs());
        heartbeat = Heartbeat.NONE;
        retained.onCut();
        if (widening != null) {
            widening.onCut();
        }
        lanes.onCut(head, backfill);
        if (backfill != null) {
            lanes.assertPlacement(subscriptions.all());
        }
    }

    @Override
    public String toString() {
        return "pump to " + context.remote().peerKey() + " " + phase + " scanned=" + scannedUpTo + " " + unit;
    }
}
