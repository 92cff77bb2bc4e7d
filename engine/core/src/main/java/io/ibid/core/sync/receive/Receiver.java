package io.ibid.core.sync.receive;

import io.ibid.core.auth.Permissions;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.CompletedPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The receiving direction of one session. It sends our subscriptions and our resume token, stages the changes that
 * arrive, and at each CUT applies them in one commit together with the new token. So readers see all of a unit or none
 * of it, and after any failure the token matches the data. {@link ReceiveResumption} begins the session, and
 * {@link UnitPipeline} stages and applies. This class dispatches to them, and follows the local subscriptions and
 * evictions. Loop only.
 */
public final class Receiver {
    private final ReceiveContext context;
    private final LocalSubscriptions queries;
    private final ResumeTokenTracker tokens;
    private final EvictionReporter evictions;
    private final RetainedCopyReporter retainedCopies;
    private final IncomingSetAside setAside;
    private final UnitPipeline pipeline;
    private final ReceiveLanes lanes;
    private final BackfillPrecedence precedence;
    private final BackfillScheduler scheduler;
    private final ReceiveReconciliation reconciliation;
    private final AntiEntropy antiEntropy;
    private final ReceiveProgress progress;
    private final ReceiveResumption resumption;

    /** Null unless the sender publishes the sets of our login. */
    private final @Nullable SetsFollower sets;

    /** Whether new subscriptions wait for RESUME_OK or the next unit; see {@link #onSubscriptionsChanged}. */
    private boolean defersNewQueries;

    public Receiver(
            SyncHost host,
            ReceiverRegistry registry,
            SessionContext session,
            RemotePeer remote,
            SessionKey key,
            long helloHead,
            FrameReader in) {
        context = new ReceiveContext(host, registry, session, remote, host.progress(remote));
        queries = new LocalSubscriptions(host.config(), host.access().serves(remote));
        tokens = new ResumeTokenTracker(context);
        evictions = new EvictionReporter(context);
        retainedCopies = new RetainedCopyReporter(context, evictions);
        progress = new ReceiveProgress(context, queries, tokens, evictions, helloHead);
        setAside = new IncomingSetAside(context);
        pipeline =
                new UnitPipeline(context, queries, tokens, evictions, setAside, progress, in, this::mustReconcileAgain);
        lanes = pipeline.lanes();
        precedence = new BackfillPrecedence(context, queries, lanes::backfillQueries);
        scheduler = new BackfillScheduler(context, queries, tokens, lanes);
        reconciliation = new ReceiveReconciliation(context, queries, key, precedence, lanes::isHeld);
        antiEntropy = new AntiEntropy(context, queries, tokens, reconciliation);
        resumption = new ReceiveResumption(
                context, queries, tokens, evictions, setAside, pipeline, scheduler, reconciliation, this::onResumeSent);
        sets = remote.publishesSets() ? new SetsFollower(context, resumption::load) : null;
    }

    // ---- resuming

    /** Loads the resume token and the evictions since then, and sends SUBS and RESUME. */
    public void start() {
        context.registry().sessionStarted(context.sender(), context.session());
        context.registry().interrupted().discardFormerStores(context.remote());
        if (sets == null) {
            resumption.load();
        } else {
            sets.start();
        }
    }

    private void onResumeSent() {
        antiEntropy.schedule();
        if (setAside.takeUnreported()) {
            antiEntropy.scheduleNow();
        }
        context.refreshStatus();
    }

    /** See {@link ReceiveResumption#onRemoteBackfillOffer}. */
    public void onRemoteBackfillOffer() {
        resumption.onRemoteBackfillOffer();
    }

    /** See {@link ReceiveResumption#mustReconcileAgain}. */
    public boolean mustReconcileAgain() {
        return resumption.mustReconcileAgain();
    }

    /** See {@link ReceiveResumption#mayResumeWithoutToken}. */
    public boolean mayResumeWithoutToken(Published snapshot) {
        return resumption.mayResumeWithoutToken(snapshot);
    }

    /**
     * Returns the collections that the remote peer's sync scopes withhold from this peer, as far as the remote peer has
     * reported them.
     */
    public List<String> withheldCollections() {
        return tokens.tags().entrySet().stream()
                .filter(tag -> tag.getValue() == ResumeToken.TAG_OUT_OF_SCOPE)
                .map(Map.Entry::getKey)
                .toList();
    }

    // ---- messages of the sender

    public void on(Message.Sets message) {
        Objects.requireNonNull(sets).on(message.step());
    }

    public void on(Message.Reset reset) {
        resumption.on(reset);
    }

    public void on(Message.ResumeOk ok) {
        resumption.on(ok);
        ReceiveLane lane = pipeline.open(ok);
        InterruptedLane accepted = resumption.continueLane(ok, lane);
        if (ok.lane() != ReceiveLanes.LIVE) {
            scheduler.onOpened(lane);
            progress.onBackfillOpened(ok, lane, accepted);
            pipeline.onBackfillOpened(ok);
        }
        // The next priority's SUBS precedes RECON OPEN, so that its lane opens before this lane ends.
        reschedule();
        reconciliation.enqueue(ok);
        if (defersNewQueries) {
            onSubscriptionsChanged();
        }
    }

    public void on(Message.Chunk chunk) {
        ReceiveLane lane = lanes.get(chunk.lane(), "CHUNK");
        tokens.updateTags(chunk.tags());
        pipeline.stage(lane, chunk);
        if (chunk.lane() != ReceiveLanes.LIVE) {
            reconciliation.onBackfillProgress();
            scheduler.onProgress(lane);
        }
        pipeline.onStaged(chunk);
    }

    public void on(Message.Reuse reuse) {
        ReceiveLane lane = lanes.get(reuse.lane(), "REUSE");
        scheduler.onProgress(lane);
        pipeline.reuse(lane, reuse);
    }

    /** @param arrivedUpTo our commit up to which the remote peer had received our changes when it sent the CUT */
    public void on(Message.Cut cut, long arrivedUpTo) {
        if (cut.revision() > queries.revision()) {
            throw new ProtocolException("CUT names revision " + cut.revision() + " of SUBS, which was not sent");
        }
        if (pipeline.isHeldUnanswered()) {
            throw new ProtocolException("CUT while HELD is unanswered");
        }
        requireReconciled(ReceiveLanes.LIVE);
        requireReconciled(cut.backfillLane());
        if (cut.backfillLane() != ReceiveLanes.LIVE) {
            reconciliation.onBackfillProgress();
        }
        resumption.onCut();
        tokens.noteArrived(arrivedUpTo);
        boolean leavesBackfillOpen = lanes.backfills().size() > (cut.backfillLane() == ReceiveLanes.LIVE ? 0 : 1);
        pipeline.apply(cut, mustReconcileAgain(), this::onUnitApplied, () -> onUnitAcknowledged(leavesBackfillOpen));
    }

    private void requireReconciled(int lane) {
        if (reconciliation.blocksCutOf(lanes.get(lane, "CUT").queries())) {
            throw new ProtocolException("CUT of lane " + lane + " before its queries were reconciled");
        }
    }

    public void on(Message.SetAside notice) {
        setAside.on(notice);
    }

    public void on(Message.Recon step) {
        ReceiveLane lane = lanes.backfillOf(step.query());
        if (lane != null) {
            scheduler.onProgress(lane);
        }
        reconciliation.on(step);
    }

    public void on(Message.Held request) {
        if (!resumption.isStreaming() || pipeline.hasPendingCut()) {
            throw new ProtocolException("HELD before RESUME_OK or before the CUT was answered");
        }
        pipeline.on(request);
    }

    // ---- local events

    /** Sends the changes of our subscriptions in SUBS. */
    public void onSubscriptionsChanged() {
        if (!resumption.isAfterResume()) {
            return;
        }
        List<SubscriptionQuery> wanted = context.wanted();
        SortedSet<QueryKey> wantedKeys = queries.keys(wanted);
        if (context.registry().interrupted().hasParked(context.sender(), wantedKeys)) {
            // Only RESUME can name a checkpoint.
            context.session().fail(FaultCode.BUSY, "reconnecting to resume an interrupted backfill");
            return;
        }
        tokens.restrictTo(wantedKeys);
        List<SubscriptionQuery> alreadySent = queries.alreadySent(wanted);
        // Defer new queries: their backfill could finish first, and show changes before those that they
        // depend on in a query that was complete before.
        SortedSet<QueryKey> sent = queries.keys(alreadySent);
        defersNewQueries = resumption.isStreaming()
                ? tokens.repeatsCompleteQuery(sent)
                : sent.stream().anyMatch(context.registry()::wasComplete); // RESET may still come
        boolean wasScheduling = scheduler.isActive();
        scheduler.update();
        // No lane starts over while the sender may reuse staged content, because the lane would drop that content.
        Set<QueryKey> restarts =
                defersNewQueries || pipeline.isReuseOffered() ? Collections.emptySet() : scheduler.takeRestarts();
        if (!restarts.isEmpty()) {
            yieldToUrgentBackfill(alreadySent, restarts);
        }
        sendSubscriptions(defersNewQueries ? alreadySent : scheduler.admit(wanted, List.of()));
        if (wasScheduling || scheduler.isActive()) {
            reconciliation.startNext();
            pipeline.grantCredit();
        }
    }

    /** Cancels the queries of less urgent lanes, since SUBS has no priorities. A later SUBS adds them again. */
    private void yieldToUrgentBackfill(List<SubscriptionQuery> alreadySent, Set<QueryKey> restarts) {
        sendSubscriptions(alreadySent.stream()
                .filter(query -> !restarts.contains(QueryKey.of(query)))
                .toList());
        scheduler.update();
    }

    /** Resumes the queries that are no longer held back by a more urgent query. */
    private void reschedule() {
        if (scheduler.isActive()) {
            onSubscriptionsChanged();
        }
    }

    private void sendSubscriptions(List<SubscriptionQuery> active) {
        List<Message.Subs> revisions = queries.update(active, tokens.current());
        if (!revisions.isEmpty()) {
            revisions.forEach(context.session()::send);
            reconciliation.dropCancelled();
            pipeline.abandonUnwanted();
            context.refreshStatus();
        }
    }

    /** Returns whether the lanes are not open yet, or a backfill or a unit is unfinished. */
    public boolean isCatchingUp() {
        return !resumption.isStreaming() || pipeline.isUnfinished();
    }

    /** Called every few seconds: starts the retries and the anti-entropy round that are due. */
    public void onTick() {
        if (!resumption.isStreaming()) {
            return;
        }
        retryRefused();
        reschedule();
        evictions.continueReport(tokens.arrivedUpTo());
        retainedCopies.onTick();
        if (!isCatchingUp()) {
            antiEntropy.startIfDue(resumption::completeQueries);
        }
    }

    /** Requests refused documents that may be acceptable now. FORGET makes the sender send them whole. */
    private void retryRefused() {
        List<DocumentKey> due = setAside.takeDue();
        if (!due.isEmpty()) {
            sendForget(due, context.head() + 1);
        }
    }

    /** Requests the documents that we have refused for lack of a right, if they pass the test now. */
    public void retryForbidden(Predicate<DocumentKey> isPermitted) {
        if (resumption.isAfterResume()) {
            sendForget(setAside.takeForbidden(isPermitted.and(context.access()::mayReceive)), context.head() + 1);
        }
    }

    /** Handles a change of this peer's own sets or credential. A neighbour may have offered what is now permitted. */
    public void onOwnRightsChanged(Permissions before) {
        if (sets == null) {
            retryForbidden(key -> !before.mayRead(key.collection(), key.id()));
        } else {
            sets.refreshCredentialIfOutdated();
        }
    }

    /**
     * Sends the queries that were held back for this unit. They precede the ACK, at which a sender without an open
     * backfill reports this peer as synced.
     */
    private void onUnitApplied() {
        progress.onUnitApplied();
        if (sets != null) {
            sets.onUnitApplied();
        }
        if (scheduler.isActive()
                && lanes.backfills().stream().allMatch(lane -> lane.priority().isWaiting())) {
            precedence.leave(); // the remaining backfills have not begun, and may wait for another sender
        }
        reschedule();
    }

    /** @param leavesBackfillOpen whether a backfill was still open at the CUT, and so may reuse staged changes */
    private void onUnitAcknowledged(boolean leavesBackfillOpen) {
        if (!leavesBackfillOpen) {
            pipeline.withdrawReuseOffer();
            precedence.leave();
        }
        if (defersNewQueries) {
            onSubscriptionsChanged();
        }
        evictions.continueReport(tokens.arrivedUpTo());
        retainedCopies.continueReport();
        pipeline.onUnitAcknowledged();
    }

    /**
     * Handles a published commit. It may bring the versions that our unit waits for, or evict documents that the sender
     * believes we hold.
     *
     * @param routedEvictions the evictions to report, if they are known; null to read them from the commit
     * @param mayBeInFlight tests whether we may be sending a version of a snapshot to the remote peer
     */
    public void onCommit(
            Commit commit, @Nullable List<DocumentKey> routedEvictions, BiPredicate<Published, Record> mayBeInFlight) {
        if (commit.origin() != null) {
            pipeline.onRemoteCommit();
        }
        if (commit.evicts() && !resumption.isClosed()) {
            List<DocumentKey> evicted =
                    routedEvictions == null ? evictions.evictedBy(commit, mayBeInFlight) : routedEvictions;
            if (!evicted.isEmpty()) {
                resumption.onEviction();
                reportEvicted(evicted, commit.id());
                evicted.stream()
                        .filter(key -> !queries.on(key.collection()).isEmpty()
                                && context.access().mayReceive(key))
                        .forEach(evictions::await);
            } else if (context.access().login().sets() != null) {
                tokens.noteEviction(commit.id()); // a parked query may have selected the lost documents
            }
        }
    }

    /** Reports earlier evictions again, for the collections to which we subscribe. */
    public void reportEvicted(List<DocumentKey> documents) {
        List<DocumentKey> subscribed = documents.stream()
                .filter(key -> !queries.on(key.collection()).isEmpty())
                .toList();
        if (!subscribed.isEmpty()) {
            reportEvicted(subscribed, context.head());
        }
    }

    /**
     * Reports the evictions, or ends the session if there are too many to keep in memory. The resume token is older
     * than the evictions, so the next session names them in RESUME or reconciles.
     */
    private void reportEvicted(List<DocumentKey> evicted, long commit) {
        tokens.noteEviction(commit);
        if (SyncThreshold.UNCONFIRMED_EVICTIONS.isExceededBy(evictions.unconfirmedCount() + evicted.size())) {
            context.session()
                    .fail(
                            FaultCode.BUSY,
                            "reconnecting to compare: more than " + SyncThreshold.UNCONFIRMED_EVICTIONS.value()
                                    + " documents were evicted");
        } else if (context.session().areRightsCurrent()) {
            sendForget(evictions.revealable(evicted), commit);
        } else {
            evictions.addWhenRevealable(evicted, commit, this::flushEvictions);
        }
    }

    /** Sends FORGET, or only queues it before RESUME. The queue is flushed right after RESUME. */
    private void sendForget(List<DocumentKey> documents, long commit) {
        evictions.add(documents, commit);
        flushEvictions();
    }

    private void flushEvictions() {
        if (resumption.isAfterResume()) {
            evictions.flush();
        }
    }

    /** Ends this direction, and leaves its staged changes to the next session with the same sender. Idempotent. */
    public void close() {
        precedence.leave();
        if (resumption.isClosed()) {
            return;
        }
        pipeline.close(resumption.close());
        if (sets != null) {
            sets.close();
        }
    }

    // ---- status

    /**
     * Returns whether the remote peer probably has the changes that another sender has brought in this commit: its own
     * backfill waits for that sender's, or runs beside it.
     */
    public boolean expectsCopyOf(Commit commit) {
        return commit.origin() != null && (precedence.mustWait() || precedence.duplicates(commit));
    }

    /** Returns whether a unit waits for a commit of another session. */
    public boolean awaitsOtherSenders() {
        return pipeline.awaitsOtherSenders();
    }

    /** See {@link ReceiveProgress#completed}. Before RESUME_OK, the token of a restored sender still looks valid. */
    public CompletedPosition completed() {
        CompletedPosition completed = resumption.isStreaming() ? progress.completed() : CompletedPosition.NONE;
        return sets == null
                ? completed
                : new CompletedPosition(completed.commit(), sets.withoutGains(completed.queries()));
    }

    /** Returns how many documents arrived in this session after a change that depends on them. */
    public long causalGaps() {
        return pipeline.causalGaps();
    }

    /** Returns the changes that we have refused in this session. */
    public Refusals refusals() {
        return setAside.refusals();
    }

    /** Returns the wall time at which this session last committed changes; 0 for never. */
    public long lastContentWallMs() {
        return pipeline.lastCommitWallMs();
    }

    /**
     * For example {@code receiver STREAMING revision=1 token=17 unit=COMMITTING cut=41 push=EAGER lanes=[lane 0 STAGING
     * …] …}.
     */
    @Override
    public String toString() {
        return "receiver " + resumption + " " + pipeline + " " + reconciliation;
    }
}
