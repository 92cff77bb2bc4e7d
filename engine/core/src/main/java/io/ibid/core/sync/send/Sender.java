package io.ibid.core.sync.send;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Logs;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The sending direction of one session. Handles the remote peer's messages and our own commits, and opens lanes;
 * {@link SendPump} does the sending. The {@linkplain io.ibid.core.sync.send package description} gives an overview.
 *
 * <p>The sender does not know which version of a document the remote peer has. It guesses the base of each delta from
 * the commit up to which the peer has everything. The peer detects a wrong guess by the delta's floor, and answers with
 * NEED.
 *
 * <p>The sender reads only published snapshots, so it never sends a change that a power cut could undo. Loop only.
 */
public final class Sender {
    private static final Logger log = Logs.of(Sender.class);
    private static final long RENEWAL_RETRY_MS = 5_000;

    private enum Phase implements CheckedPhase<Phase> {
        /** Only SUBS, REFUSED, STAGED and RESUME are legal. */
        AWAITING_RESUME,
        /**
         * RESUME has arrived. Nothing is streamed until the units from this peer's earlier sessions have committed
         * here.
         */
        RESUMING,
        STREAMING,
        CLOSED,
        CLOSED_BEFORE_RESUME;

        @Override
        public boolean canBecome(Phase next) {
            return switch (this) {
                case AWAITING_RESUME -> next == RESUMING || next == CLOSED_BEFORE_RESUME;
                case RESUMING -> next == STREAMING || next == CLOSED;
                case STREAMING -> next == CLOSED;
                case CLOSED, CLOSED_BEFORE_RESUME -> false;
            };
        }
    }

    /** The state of the lanes that were resumed although this peer has more evictions than a session names. */
    private enum ResumedDespiteEvictions {
        NONE,
        IN_FLIGHT,
        DELIVERED
    }

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer remote;
    private final SendContext context;
    private final RemoteSubscriptions subscriptions;
    private final SendLanes lanes;
    private final SendUnit unit = new SendUnit();
    private final RetainedOffers retained;
    private final SendReconciliation reconciliation;
    private final SendPump pump;

    /** Null unless the session follows sets. */
    private final @Nullable SetFilter sets;

    /** Whether RESUME has named a commit that our history lacks. */
    private boolean hasProvedRestore;

    private Phase phase = Phase.AWAITING_RESUME;
    private ResumedDespiteEvictions resumedDespiteEvictions = ResumedDespiteEvictions.NONE;

    /** @param publisher null unless the remote peer follows its sets */
    public Sender(
            SyncHost host,
            SessionContext session,
            RemotePeer remote,
            SessionKey key,
            FrameWriter out,
            @Nullable SetsPublisher publisher) {
        this.sets = remote.publishesSets() ? new OwnWriteFilter(host.access().ownPermissions()) : publisher;
        this.host = host;
        this.session = session;
        this.remote = remote;
        this.context = new SendContext(
                host,
                session,
                remote,
                key,
                out,
                new FilterTags(host.access(), remote, sets),
                new RemoteEvictions(),
                new RepairQueue(this::submitShort, remote.storeId()),
                new RemoteStaging(),
                new OutgoingSetAside(host, session, remote, this::wake),
                new PermitSender(host, session, remote, this::retry),
                new SenderStatistics(),
                this::wake);
        this.subscriptions = new RemoteSubscriptions(context, host.queryCache(), host.routing());
        this.lanes = new SendLanes(context);
        this.retained = new RetainedOffers(context, lanes, host.deliveries());
        this.pump = new SendPump(context, subscriptions, lanes, unit, retained, host.progressiveSync(), sets);
        this.reconciliation = new SendReconciliation(context, subscriptions, lanes, pump);
    }

    /**
     * Submits a short write. With many sessions, a write that takes the lock by itself would wait for a long iteration
     * of the loop.
     */
    private void submitShort(Decision decision, Consumer<Decided> done) {
        if (session.isCrowded()) {
            host.writer().submitShared(decision, done);
        } else {
            host.writer().submit(decision, done);
        }
    }

    private void transitionTo(Phase next) {
        phase = phase.transitionTo(next, new Description(this));
    }

    /** Builds its text only if the log wants it. */
    private record Description(Sender sender) {
        @Override
        public String toString() {
            return "sender to " + sender.remote.peerKey() + " " + sender;
        }
    }

    /** Returns whether RESUME has arrived. Stays true after the session has ended. */
    public boolean isResumed() {
        return phase != Phase.AWAITING_RESUME && phase != Phase.CLOSED_BEFORE_RESUME;
    }

    /** Returns whether the lanes are not open yet, or a backfill or the backlog of an earlier session is unfinished. */
    public boolean isCatchingUp() {
        return !isStreaming() || lanes.hasBackfill() || (lanes.live().stream().isCatchingUp() && !hasDeliveredAll());
    }

    public boolean isStreaming() {
        return phase == Phase.STREAMING;
    }

    private void requireResumed(Message message) {
        if (!isResumed()) {
            throw new ProtocolException(message.label() + " before RESUME");
        }
    }

    /**
     * Stops sending. Nothing is saved, not even of an unfinished backfill: the remote peer's next RESUME states where
     * to continue.
     */
    public void close() {
        if (phase != Phase.CLOSED && phase != Phase.CLOSED_BEFORE_RESUME) {
            transitionTo(isResumed() ? Phase.CLOSED : Phase.CLOSED_BEFORE_RESUME);
            pump.close();
        }
        lanes.close(); // again, since the event that has ended the session may have gone on
        subscriptions.close();
    }

    // ---- SUBS and RESUME

    public void on(Message.Sets message) {
        if (!(sets instanceof SetsPublisher publisher)) {
            throw new ProtocolException("SETS in a session that follows none");
        }
        publisher.on(message.step());
    }

    public void on(Message.Subs subs) {
        if (sets instanceof SetsPublisher publisher && publisher.isComparing()) {
            throw new ProtocolException("SUBS before the sets are compared");
        }
        try (Published snapshot = host.published()) {
            subscriptions.revise(subs, snapshot);
            lanes.removeSubscriptions(subs.removed());
            reconciliation.cancel(subs.removed());
            if (isResumed() && !subscriptions.withoutLane().isEmpty()) {
                openLaneForNewSubscriptions(snapshot);
                retained.restart(unit.isInFlight());
            }
        }
        if (isResumed()) {
            lanes.assertPlacement(subscriptions.all());
        }
        pump.wake();
        host.refreshStatus();
    }

    public void on(Message.Staged staged) {
        if (isResumed()) {
            throw new ProtocolException("STAGED after RESUME");
        }
        context.staging().on(staged);
    }

    public void on(Message.Resume resume) {
        if (isResumed() || subscriptions.revision() == 0) {
            throw new ProtocolException(isResumed() ? "a second RESUME" : "RESUME before SUBS");
        }
        transitionTo(Phase.RESUMING);
        boolean awaitsRedelivery;
        try (Published snapshot = host.published()) {
            unit.start(snapshot.commitId(), context.nowMs());
            awaitsRedelivery = reportRollback(resume, snapshot)
                    && snapshot.retained().deliveredSize().documents() > 0;
            boolean isTokenIntact = applyToken(resume, snapshot);
            renewIfOffersProveRestore(resume, snapshot);
            SendLane reopened = reopenCollections();
            if (!Ablation.DROP_QUEUED_REPAIRS.isOn()) {
                loadRepairs();
            }
            resume.evicted().forEach(lanes::enqueueEvicted);
            List<ResumePlan.Start> plan = new ResumePlan(
                            resume,
                            lanes.live().subscriptions().all(),
                            subscriptions.withoutLane(),
                            !isTokenIntact,
                            reopened != null,
                            context.setAside().isFindingUnlisted(),
                            (offer, members) -> mayResume(offer, members, snapshot))
                    .lanes();
            log.debug("The lanes to {} start as {}", remote.peerKey(), plan);
            for (ResumePlan.Start start : plan) {
                SendLane lane = switch (start.lane()) {
                    case LIVE -> lanes.live();
                    case REOPENED -> Objects.requireNonNull(reopened);
                    case BACKFILL -> lanes.allocateBackfill();
                };
                startLane(lane, start, resume, snapshot);
            }
            retained.onResume(isTokenIntact && !lanes.hasBackfill() ? resume.commit() : 0);
        }
        lanes.assertPlacement(subscriptions.all());
        context.setAside()
                .startRetries(key -> lanes.covers(key.collection()) && context.mayRead(key))
                .forEach(lanes.live()::enqueueRetry);
        reportProgress();
        // The peer may have evicted documents of units that we are still applying from its earlier sessions.
        // It treats our first CUT as confirmation that we handled those evictions, so the units must commit first.
        // That CUT also replaces the token that has shown a rollback, so the doubts about evictions must be durable
        // too.
        if (hasProvedRestore && host.storeIdRenewal().isOwed()) {
            host.writer().submit(head -> Change.NOTHING, afterRenewal -> session.event(this::endBeforeFirstCut));
        } else if (awaitsRedelivery || host.isApplying().test(remote.storeId())) {
            host.writer().submit(head -> Change.NOTHING, afterEarlierWrites -> session.event(this::startStreaming));
        } else {
            startStreaming();
        }
    }

    /**
     * A CUT under the old store id would replace the token that has proved our restore. If we then died without a new id,
     * the remote peer would never return what we have lost. A renewal that succeeds has ended the session already.
     */
    private void endBeforeFirstCut() {
        session.fail(FaultCode.BUSY, "this store was restored, and cannot write its new id yet", RENEWAL_RETRY_MS);
    }

    /**
     * Reports a rollback if RESUME shows one, and returns whether it does. A missing or rejected token counts too, because
     * the remote peer's backup may be older than its first token, or than our history.
     */
    private boolean reportRollback(Message.Resume resume, Published snapshot) {
        if (!host.progress(remote).mayHaveRolledBack(resume.receivedUpTo())) {
            return false;
        }
        if (session.mayResumeWithoutToken(snapshot)) {
            // Only our token would make the remote peer take a new store id if it has lost what it sent us.
            host.deliveries().distrustOrigin(remote, snapshot.commitId());
        }
        host.progress(remote).onRollback(resume.receivedUpTo());
        host.deliveries().onRollback(remote, resume.receivedUpTo());
        return true;
    }

    private void startStreaming() {
        if (phase == Phase.CLOSED) {
            return; // the link broke while we answered RESUME
        }
        try (Published snapshot = host.published()) {
            long head = snapshot.commitId();
            long uncovered = session.mayResumeWithoutToken(snapshot) ? head : 0;
            subscriptions.distrustOriginsUpTo(
                    head, Math.max(uncovered, host.progress(remote).unconfirmedCommit()));
        }
        transitionTo(Phase.STREAMING);
        context.permits().start();
        pump.start();
        session.wakeSideChannels();
    }

    /** A server of release 0.6.0 checks copies against its evictions only in a session without a resume token. */
    private boolean mayReviveEvicted(Published snapshot) {
        return remote.isServer()
                && !remote.skipsEvictedDigests()
                && snapshot.retained().hasCopies(HiddenKeys.CARRIED);
    }

    /**
     * Puts the subscriptions that the resume token covers on the live lane. Sends RESET and returns false if the token
     * is invalid, wholly or in part.
     */
    private boolean applyToken(Message.Resume resume, Published snapshot) {
        Message.Reset reset =
                Resumption.checkToken(resume, remote, subscriptions.withoutLane(), context.tags(), snapshot);
        boolean mustReconcile = context.setAside().onResume() || mayReviveEvicted(snapshot);
        if (mustReconcile && resume.commit() > 0) {
            reset = reset == null ? new Message.Reset(Message.Reset.Reason.REFUSALS, List.of()) : reset.forAll();
        }
        if (reset != null) {
            session.send(reset);
        }
        boolean isOfOurHistory = reset == null
                || (reset.reason() != Message.Reset.Reason.STORE
                        && !reset.reason().provesRestore());
        host.progress(remote).onResume(isOfOurHistory ? resume.commit() : 0);
        if (reset != null && reset.collections().isEmpty()) {
            if (reset.reason().provesRestore()) {
                renewStoreId();
            }
            subscriptions.withoutLane().forEach(subscription -> subscription.reset(snapshot.commitId()));
        } else if (reset != null && reset.reason() == Message.Reset.Reason.RIGHTS) {
            subscriptions.resetCollections(reset.collections(), resume, snapshot.commitId());
        } else if (resume.commit() > 0) {
            lanes.live().subscriptions().addAll(subscriptions.resume(resume));
            unit.resumeAt(resume.commit());
            context.tags().resume(resume.tags());
        }
        return reset == null;
    }

    /** The remote peer shows the batches of a progressive backfill, and returns lost ones only to a new store id. */
    private void renewIfOffersProveRestore(Message.Resume resume, Published snapshot) {
        if (resume.backfills().stream().anyMatch(offer -> Resumption.isOfLostHistory(offer.checkpoint(), snapshot))) {
            renewStoreId();
        }
    }

    private void renewStoreId() {
        hasProvedRestore = true;
        host.storeIdRenewal()
                .request("remote peer " + remote.peerKey() + " has seen commits that this store does not have");
    }

    private void startLane(SendLane lane, ResumePlan.Start start, Message.Resume resume, Published snapshot) {
        lane.subscriptions().addAll(start.joining());
        KeptPosition kept = lane.subscriptions().kept();
        if (kept != null) {
            // No reconciliation finds these evicted documents.
            resume.evicted().stream()
                    .filter(key -> kept.covers(key.collection()))
                    .forEach(lane::enqueueEvicted);
        }
        if (start.reason() == ResumePlan.Reason.CHECKPOINT) {
            start.joining().forEach(RemoteSubscription::resumeBackfill);
            int resumedBackfill = lane == lanes.live() ? 0 : start.offer();
            resume(lane, resume.backfills().get(start.offer() - 1), resumedBackfill, snapshot);
        } else {
            openLane(lane, snapshot);
        }
    }

    private boolean mayResume(Message.BackfillOffer offer, List<RemoteSubscription> members, Published snapshot) {
        return Resumption.mayResumeLane(offer, members, context.tags(), snapshot) && canReportEvictions(snapshot);
    }

    private void resume(SendLane lane, Message.BackfillOffer offer, int resumedBackfill, Published snapshot) {
        lane.resume(offer);
        unit.onLaneResumed();
        pump.deferGains();
        if (hasTooManyEvictions(snapshot)) {
            resumedDespiteEvictions = ResumedDespiteEvictions.IN_FLIGHT;
        }
        sendResumeOk(lane, List.of(), resumedBackfill, offer.checkpoint().commit(), snapshot);
    }

    /**
     * Returns whether this peer can name all its evictions that an interrupted lane may contain. The remote peer would
     * never send back a document that is left out. A server with a resume token resumes regardless, since its devices
     * rely on that over bad links, and reconciles afterwards.
     */
    private boolean canReportEvictions(Published snapshot) {
        return !hasTooManyEvictions(snapshot)
                || (host.access().serves(remote) && snapshot.token(remote.storeId()) != null);
    }

    private static boolean hasTooManyEvictions(Published snapshot) {
        return SyncThreshold.RESUME_EVICTIONS.isExceededBy(snapshot.image().evictions());
    }

    public boolean hasResumedDespiteEvictions() {
        return resumedDespiteEvictions != ResumedDespiteEvictions.NONE;
    }

    /**
     * Returns whether the remote peer has applied all lanes that were
     * {@linkplain #hasResumedDespiteEvictions resumed despite evictions}.
     */
    public boolean hasDeliveredResumedLanes() {
        return resumedDespiteEvictions == ResumedDespiteEvictions.DELIVERED;
    }

    // ---- opening lanes

    private void openLaneForNewSubscriptions(Published snapshot) {
        SendLane lane = lanes.allocateBackfill();
        lane.subscriptions().addAll(subscriptions.withoutLane());
        openLane(lane, snapshot);
    }

    /**
     * Rescans the collections whose sync scope has opened. Returns the backfill lane that must be opened for them, if
     * any.
     */
    private @Nullable SendLane reopenCollections() {
        List<String> opened = context.tags().takeOpenedCollections();
        return Ablation.IGNORE_WIDER_FILTER.isOn() ? null : lanes.reopen(opened);
    }

    /** Rewinds the lane to the subscription that is furthest behind, and announces the lane to the remote peer. */
    private void openLane(SendLane lane, Published snapshot) {
        long head = snapshot.commitId();
        LaneSubscriptions members = lane.subscriptions();
        List<Long> toReconcile = members.startBackfills(head);
        long from = members.isEmpty() ? unit.lastCut() : Math.min(members.since(), head);
        // The scan skips the documents that the lane's other subscriptions have delivered already.
        lane.rewindTo(from);
        sendResumeOk(lane, toReconcile, 0, from, snapshot);
    }

    /**
     * @param toReconcile the subscriptions for which the remote peer must open a reconciliation
     * @param resumedBackfill which backfill of RESUME the lane continues, from 1; 0 for none
     */
    private void sendResumeOk(
            SendLane lane, List<Long> toReconcile, int resumedBackfill, long from, Published snapshot) {
        LaneSubscriptions members = lane.subscriptions();
        if (unit.lastCut() == 0) {
            lane.skipTombstonesBefore(
                    remote.keepsTombstonesFrom(host.env().clock().wallMs()));
        }
        BacklogEstimate.Position start = toReconcile.isEmpty()
                ? lane.scanPosition()
                : new BacklogEstimate.Position(members.restartedCollections(), 0);
        // Receivers use only the estimates of backfills, and this one costs as much as sending the changes.
        boolean isEstimateSkipped = lane == lanes.live()
                && (session.isCrowded()
                        || !members.narrowedQueries(context.readable()).isEmpty());
        BacklogEstimate backlog = members.isEmpty() || isEstimateSkipped
                ? BacklogEstimate.NOTHING
                : BacklogEstimate.forResumeOk(snapshot, start, remote.storeId(), context.readable());
        List<Long> others = new ArrayList<>(lane == lanes.live() ? List.of() : members.ids());
        others.removeAll(new TreeSet<>(toReconcile));
        session.send(new Message.ResumeOk(
                subscriptions.revision(),
                lane.number(),
                toReconcile,
                others,
                resumedBackfill,
                from,
                backlog.documents(),
                backlog.bytes()));
    }

    // ---- the remote peer's other messages

    public void on(Message.Ack ack) {
        unit.on(ack);
        if (hasResumedDespiteEvictions() && !lanes.hasBackfill()) {
            resumedDespiteEvictions = ResumedDespiteEvictions.DELIVERED;
        }
        context.staging().onAck();
        context.statistics().onAck();
        context.setAside().onAck(!lanes.hasBackfill(), retained::isRefused);
        retained.onAck();
        if (context.repairs().onAck()) {
            loadRepairs();
        }
        reportProgress();
        pump.wake();
    }

    public void on(Message.Need need) {
        unit.on(need, context.statistics().unacknowledgedDocuments());
        context.staging().onNeed();
        retained.on(need);
        need.documents().forEach(lanes.live()::enqueueNeeded);
        pump.wake();
    }

    public void on(Message.Refused refused) {
        if (isResumed()) {
            // We never sent the unreadable documents. Listing them would reveal to the remote peer that they exist.
            Message.Refused readable = new Message.Refused(
                    refused.report(),
                    refused.isTruncated(),
                    refused.documents().stream()
                            .filter(refusal -> context.mayRead(refusal.key()))
                            .toList());
            context.setAside().on(readable, unit, retained.on(readable)).forEach(lanes.live()::enqueueRetry);
            context.permits().onRefused(withPermittedSigner(readable));
            pump.wake();
        } else {
            context.setAside().setStatedReport(refused.report());
        }
    }

    /** Returns the documents that were refused for lack of a right, although a signer has a valid permit for them. */
    private List<DocumentKey> withPermittedSigner(Message.Refused refused) {
        RelayPolicy relay = host.access().relayPolicy(remote);
        try (Published now = host.published()) {
            return refused.documents().stream()
                    .filter(refusal -> refusal.reason() == SetAsideReason.PERMISSION)
                    .map(refusal -> now.record(refusal.key()))
                    .filter(record -> record != null && relay.carriesPermitted(now, record))
                    .map(Record::key)
                    .toList();
        }
    }

    private void retry(DocumentKey key) {
        lanes.live().enqueueRetry(key);
        pump.wake();
    }

    /** Called when this device has a further permit, of its own or of another signer. */
    public void onPermitAdded() {
        if (isStreaming()) {
            context.permits().onPermitAdded();
        }
    }

    public void on(Message.Forget forget) {
        requireResumed(forget);
        context.evictions().advanceTo(forget.number());
        resendUnlessHiddenCopies(forget.documents());
        retained.on(forget);
        if (SyncThreshold.QUEUED_EVICTIONS.isExceededBy(lanes.queuedEvictions())) {
            // No CUT has confirmed these evictions, so the remote peer starts its next session with a reconciliation.
            session.fail(
                    FaultCode.BUSY,
                    "reconnecting to compare: more than " + SyncThreshold.QUEUED_EVICTIONS.value()
                            + " evicted documents wait to be sent again");
        }
        pump.wake();
    }

    /** A lane sends only what is stored. So a server learns that an entry was no hidden copy when it arrives a second time. */
    private void resendUnlessHiddenCopies(List<DocumentKey> forgotten) {
        forgotten.forEach(lanes::enqueueEvicted);
    }

    public void on(Message.Mode mode) {
        requireResumed(mode);
        lanes.live().stream().on(mode);
        pump.wake();
    }

    public void on(Message.Credit credit) {
        requireResumed(credit);
        lanes.on(credit);
        pump.wake();
    }

    public void on(Message.Recon recon) {
        requireResumed(recon);
        reconciliation.on(recon);
    }

    public void on(Message.Held held) {
        requireResumed(held);
        pump.on(held);
    }

    // ---- local events

    /** Handles a published commit. */
    public void onCommit(Commit commit) {
        if (!isResumed()) {
            return;
        }
        context.setAside().announceChanges();
        boolean isFromRemote = remote.storeId().equals(commit.origin());
        if (isFromRemote) {
            commit.repairs().forEach(this::enqueueRepair);
        }
        unit.onCommit(commit.id(), !isFromRemote || !commit.repairs().isEmpty());
        reportProgress();
        if (commit.evicts()) {
            retained.onEviction();
        }
        pump.onCommit(commit);
    }

    /**
     * Returns whether, until its next event, the sender may {@linkplain #skipTo skip} the commits that do not
     * {@linkplain #isConcernedBy concern} it. An empty store's first commit is never skipped, since the remote peer may
     * be waiting for its first resume token.
     */
    public boolean maySkipCommits() {
        return !subscriptions.hasWildcard() && context.setAside().isEmpty() && (!isResumed() || unit.head() > 0);
    }

    /** Returns whether nothing is left to send, and the last unit is acknowledged. */
    public boolean hasDeliveredAll() {
        return phase == Phase.STREAMING && pump.isCaughtUp() && !unit.isAwaitingResponse();
    }

    /** Returns whether all subscriptions are complete and nothing is left to send. */
    public boolean isCaughtUp() {
        return phase == Phase.STREAMING && maySkipCommits() && pump.isCaughtUp();
    }

    /**
     * Returns whether the commit comes from the remote peer, may retain a copy, evicts a readable document, or changes
     * one that is selected before or after it.
     */
    public boolean isConcernedBy(Commit commit) {
        if ((commit.evicts() && commit.after().retained().count() > 0)
                || remote.storeId().equals(commit.origin())) {
            return true;
        }
        for (Touch touch : commit.touched()) {
            if (touch.evicted() && mayRead(touch.key())) {
                return true;
            }
            for (Published snapshot : List.of(commit.before(), commit.after())) {
                Record record = snapshot.record(touch.key());
                if (record != null && lanes.selects(record) && mayRead(record.key())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the remote peer's permissions allow it to receive the document. */
    public boolean mayRead(DocumentKey key) {
        return context.mayRead(key);
    }

    /**
     * Notes the commits up to this one, none of which may concern this sender. A sender that is caught up passes them
     * without reading them.
     */
    public void skipTo(long commit, List<SkippedDocuments> documents) {
        if (isResumed() && commit > unit.head()) {
            if (isCaughtUp()) {
                documents.forEach(context.statistics()::countSkipped);
                pump.skipTo(commit);
            } else if (lanes.live().trySkip(unit.head() + 1, commit, documents)) {
                documents.forEach(context.statistics()::countSkipped);
            }
            unit.onCommit(commit, true);
            pump.deferHeartbeat();
        }
    }

    /** Called every few seconds. Returns whether it has sent a CUT, which the remote peer must answer. */
    public boolean onTick() {
        boolean wasAnswered = !unit.isAwaitingResponse();
        pump.sendDeferredHeartbeat();
        return wasAnswered && unit.isAwaitingResponse();
    }

    /**
     * Handles a change of our sync scopes. A scope that closes applies from the next CHUNK. One that opens causes a
     * rescan.
     */
    public void onFilterChanged() {
        if (!isResumed()) {
            return;
        }
        retained.restart(unit.isInFlight());
        SendLane reopened = reopenCollections();
        if (reopened != null) {
            try (Published snapshot = host.published()) {
                openLane(reopened, snapshot);
            }
            lanes.assertPlacement(subscriptions.all());
        }
        pump.wake();
    }

    /** Handles a change of this peer's own sets. A gain may permit what was withheld, or retained as refused. */
    public void onOwnRightsChanged(Permissions before) {
        Permissions own = host.access().ownPermissions();
        lanes.all().forEach(lane -> lane.stream().dropRightsHistory());
        if (sets instanceof OwnWriteFilter filter) {
            filter.changeTo(own);
        }
        if (isResumed() && !own.members().minus(before.members()).isEmpty()) {
            retained.onRightsGained(before, unit.isInFlight());
        }
        pump.wake();
    }

    /** Called when the link has sent all that was queued. */
    public void onDrained() {
        pump.onDrained();
    }

    /** Called when something that blocked sending has ended. */
    public void wake() {
        pump.wake();
    }

    // ---- repairs

    /**
     * Sends the next unit as digests, because the remote peer probably has its changes. The peer requests the others by
     * NEED.
     */
    public void sendNextUnitAsDigests() {
        if (isStreaming()) {
            lanes.live().stream().sendDigestsUntilCut();
        }
    }

    /**
     * Repairs documents of which the remote peer has sent us an outdated version. Each comes with the vector of that
     * version.
     */
    public void enqueueRepairs(List<Message.NeededDocument> outdated) {
        if (!isResumed() || outdated.isEmpty() || Ablation.SKIP_REPAIRS.isOn()) {
            return;
        }
        for (Message.NeededDocument document : outdated) {
            if (lanes.live().stream().isLazy()) {
                enqueueRepair(document.key());
            } else if (context.repairs().add(document.key())) {
                lanes.live().enqueueNeeded(document);
            }
        }
        pump.wake();
    }

    /**
     * Sends documents that a reconciliation found only here, whatever the remote peer subscribes to. The peer may have
     * purged their tombstones, and a third peer that still has those can then delete the documents again.
     */
    public void enqueueSurplus(List<DocumentKey> surplus) {
        List<DocumentKey> documents;
        try (Published snapshot = host.published()) {
            documents = surplus.stream()
                    .filter(key -> !context.repairs().isSent(key) && !isInBacklog(key, snapshot))
                    .toList();
        }
        if (!documents.isEmpty()) {
            context.repairs().store(documents);
            documents.forEach(this::enqueueRepair);
            pump.wake();
        }
    }

    /** Returns whether a lane sends the document anyway, so that a repair would only double the backlog. */
    private boolean isInBacklog(DocumentKey key, Published snapshot) {
        Record record = snapshot.record(key);
        return (record != null
                        && lanes.all().stream()
                                .anyMatch(lane -> lane.subscriptions().backfills(record)))
                || isInLiveBacklog(key, snapshot);
    }

    private boolean isInLiveBacklog(DocumentKey key, Published snapshot) {
        ChangeEntry change = snapshot.lastChange(key);
        return isResumed()
                && change != null
                && change.commit() > unit.acknowledged()
                && !remote.storeId().equals(change.origin())
                && lanes.live().subscriptions().selects(key.collection(), snapshot.record(key));
    }

    private void loadRepairs() {
        context.repairs().load(documents -> session.event(() -> onRepairsLoaded(documents)));
    }

    /** The scan has begun meanwhile. What it sends needs no second entry, and the same ACK settles it. */
    private void onRepairsLoaded(List<DocumentKey> documents) {
        try (Published snapshot = host.published()) {
            for (DocumentKey key : documents) {
                if (isInLiveBacklog(key, snapshot) && isAfterLiveBase(snapshot.record(key))) {
                    context.repairs().leaveToScan(key);
                } else {
                    enqueueRepair(key);
                }
            }
        }
        pump.wake();
    }

    /** After a RESET, some subscriptions continue from a position that no ACK of this session has confirmed. */
    private boolean isAfterLiveBase(@Nullable Record record) {
        return record != null
                && record.commit()
                        > lanes.live().subscriptions().baseCommit(record.key().collection(), record);
    }

    private void enqueueRepair(DocumentKey key) {
        if (!Ablation.SKIP_REPAIRS.isOn() && context.repairs().add(key)) {
            lanes.live().enqueueRepair(key);
        }
    }

    // ---- the remote peer's progress

    /**
     * Returns the commit up to which the remote peer has all documents that it subscribes to, or 0 during a backfill,
     * which may send documents of any commit.
     */
    private long syncedUpTo() {
        return lanes.hasBackfill() ? 0 : unit.syncedUpTo();
    }

    /**
     * Returns the commit up to which the remote peer has all documents that it may read; -1 while a reopened collection
     * is sent again. Unlimited before RESUME, because the peer's position is checked when it resumes.
     */
    public long deliveredUpTo() {
        if (!isResumed()) {
            return Long.MAX_VALUE;
        }
        return unit.closesReopenedCollection() || lanes.hasReopenedCollection() ? -1 : syncedUpTo();
    }

    /** Returns the commit up to which none of our changes is in flight to the remote peer. */
    public long arrivedUpTo() {
        boolean isIdle =
                isResumed() && !lanes.hasBackfill() && context.statistics().unacknowledgedDocuments() == 0;
        return isIdle ? Long.MAX_VALUE : syncedUpTo();
    }

    /** Returns whether a lane may have sent this version, and the remote peer has yet to commit it. */
    public boolean mayBeInFlight(Published snapshot, Record record) {
        if (record.commit() <= arrivedUpTo()) {
            return false;
        }
        Image image = snapshot.image();
        return !remote.storeId().equals(ChangeValue.of(image, record).origin(image.names()))
                || lanes.all().stream()
                        .anyMatch(
                                lane -> record.commit() <= lane.subscriptions().originsTrustedAfter());
    }

    private void reportProgress() {
        long synced = syncedUpTo();
        boolean isDelivered = deliveredUpTo() >= synced;
        host.progress(remote).acknowledge(remote, synced, isDelivered);

        if (isDelivered && synced > 0) {
            Predicate<Record> selected = lanes.live().subscriptions().selection();
            host.deliveries()
                    .acknowledged(
                            remote,
                            synced,
                            readable(selected, host.access(), remote),
                            host.access().honouredBy(remote),
                            hasDeliveredAll());
        }
    }

    /** This is static because the result outlives the session, and must not keep the sender in memory. */
    private static Predicate<Record> readable(Predicate<Record> selected, Access access, RemotePeer reader) {
        return record -> selected.test(record) && access.mayRead(reader, record.key());
    }

    // ---- status

    /**
     * Returns the subscriptions of the remote peer's application. The list is empty for a server, which subscribes to
     * everything without a query.
     */
    public List<SubscriptionQuery> queries() {
        return subscriptions.queries();
    }

    /** Returns the {@link #queries}, and a device's query for its own small peer info. */
    public List<SubscriptionQuery> allQueries() {
        return subscriptions.allQueries();
    }

    /** Returns the scan position of each lane that has subscriptions. */
    public List<BacklogEstimate.Position> positions() {
        return isResumed() ? lanes.positions() : List.of();
    }

    /**
     * Returns whether no entry is partly sent and no CUT was sent lately, so that the session may reset its
     * dictionaries.
     */
    public boolean isQuiet() {
        return lanes.areFlushed()
                && SyncThreshold.IDLE_DICTIONARY_MS.isExceededBy(context.nowMs() - unit.lastCutAtMs());
    }

    /**
     * Returns some of the documents that our own login may not write, and that have no signature with which to pass
     * them on.
     */
    public List<DocumentKey> unsigned() {
        try (Published now = host.published()) {
            return host.access()
                    .relayPolicy(remote)
                    .stillWithheld(now, context.statistics().unsigned());
        }
    }

    public SenderStatistics statistics() {
        return context.statistics();
    }

    /**
     * For example {@code STREAMING unit=OPEN cut=41 acked=41 head=42 lanes=[0: at=41 queued=0 credit=65000]
     * subscriptions={LIVE=2}}.
     */
    @Override
    public String toString() {
        return phase + " " + unit + " lanes=" + lanes.all() + " subscriptions=" + subscriptions;
    }
}
