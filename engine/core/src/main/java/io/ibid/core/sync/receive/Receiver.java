package io.ibid.core.sync.receive;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.receive.ReceiveLane.NoResume;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The receiving direction of one session. It sends our subscriptions and our resume token, stages the changes that
 * arrive, and at each CUT applies them in one commit together with the new token. So readers see all of a unit or none
 * of it, and after any failure the token matches the data. Loop only.
 */
public final class Receiver {

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** The resume token is not loaded yet. */
        record Loading() implements Phase {}

        /** Workers look for the evictions since the resume token, and hash what an earlier session has staged. */
        record Preparing(Start start) implements Phase {}

        /** SUBS and RESUME are sent. The sender may still reject the token with RESET. */
        record AwaitingResumeOk(Start start) implements Phase {}

        /** The live lane is open. */
        record Streaming(Start start) implements Phase {}

        record Closed() implements Phase {}

        /** Returns null before the token is loaded, and after the end. */
        default @Nullable Start start() {
            return null;
        }

        default boolean isAfterResume() {
            return this instanceof AwaitingResumeOk || this instanceof Streaming;
        }

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Loading first -> false;
                case Preparing preparing -> this instanceof Loading;
                case AwaitingResumeOk awaiting -> this instanceof Preparing;
                case Streaming streaming -> this instanceof AwaitingResumeOk;
                case Closed closed -> !(this instanceof Closed);
            };
        }
    }

    /** How the session begins, which decides whether RESUME accounts for our evictions. */
    private enum Start {
        WITHOUT_TOKEN,
        WITH_TOKEN,
        /** There were more evictions since the token than a session names. */
        TOKEN_DROPPED
    }

    private final ReceiveContext context;
    private final LocalSubscriptions queries;
    private final TokenTracker tokens;
    private final EvictionReporter evictions;
    private final RetainedCopyReporter retainedCopies;
    private final IncomingSetAside setAside;
    private final StagingStorage.Allowance memory;
    private final ReceiveLanes lanes;
    private final FrameReader in;
    private final CheckpointOffers offers;
    private final ReusableSegments reusable;
    private final StagingSaver saver;
    private final UnitWriter writer;
    private final Prebuilder prebuilder;
    private final UnitApplier unit;
    private final ProgressiveApplier progressive;
    private final FlowControl flowControl;
    private final HeldResponder held;
    private final BackfillPrecedence precedence;
    private final BackfillScheduler scheduler;
    private final ReceiveReconciliation reconciliation;
    private final AntiEntropy antiEntropy;
    private final ReceiveProgress progress;

    /** Null unless the sender publishes the sets of our login. */
    private final @Nullable SetsFollower sets;

    private Phase phase = new Phase.Loading();

    /** Whether new subscriptions wait for RESUME_OK or the next unit; see {@link #onSubscriptionsChanged}. */
    private boolean defersNewQueries;

    /** The last revision of SUBS whose queries may continue from a position before an eviction; 0 for none. */
    private long revisionAtEviction;

    public Receiver(
            SyncHost host,
            ReceiverRegistry registry,
            SessionContext session,
            RemotePeer remote,
            SessionKey key,
            long helloHead,
            FrameReader in) {
        this.in = in;
        context = new ReceiveContext(host, registry, session, remote, host.progress(remote));
        queries = new LocalSubscriptions(host.config(), host.access().serves(remote));
        tokens = new TokenTracker(context);
        evictions = new EvictionReporter(context);
        retainedCopies = new RetainedCopyReporter(context, evictions);
        progress = new ReceiveProgress(context, queries, tokens, evictions, helloHead);
        setAside = new IncomingSetAside(context);
        memory = registry.staging().newAllowance();
        lanes = new ReceiveLanes(queries, session.creditBytes(host.config()), this::newStaging);
        offers = new CheckpointOffers(host.config(), queries);
        reusable = new ReusableSegments(context);
        writer = new UnitWriter(context, evictions, setAside, new EvictedCopyFilter(context, evictions, tokens));
        prebuilder = new Prebuilder(context, lanes, this::applyStaged);
        unit = new UnitApplier(context, lanes, queries, evictions, tokens, writer, prebuilder);
        saver = new StagingSaver(context, lanes, queries, unit, this::shareStaged, this::mustReconcileAgain);
        held = new HeldResponder(context, lanes, queries, reusable);
        progressive = new ProgressiveApplier(context, lanes, queries, tokens, writer, unit, held, prebuilder);
        flowControl = new FlowControl(context, lanes, unit, reusable);
        precedence = new BackfillPrecedence(context, queries, lanes::backfillQueries);
        scheduler = new BackfillScheduler(context, queries, tokens, lanes);
        reconciliation = new ReceiveReconciliation(context, queries, key, precedence, lanes::isHeld);
        antiEntropy = new AntiEntropy(context, queries, tokens, reconciliation);
        sets = remote.publishesSets() ? new SetsFollower(context, this::load) : null;
    }

    private Staging newStaging(CreditWindow credit) {
        return new Staging(
                memory,
                credit,
                reusable::runLengthFrom,
                () -> context.session().event(this::onFlushed),
                this::onScratchFailure);
    }

    // ---- resuming

    /** Loads the resume token and the evictions since then, and sends SUBS and RESUME. */
    public void start() {

        context.registry().sessionStarted(context.sender(), context.session());
        context.registry().interrupted().discardFormerStores(context.remote());
        if (sets == null) {
            load();
        } else {
            sets.start();
        }
    }

    /**
     * Waits for the write that an earlier session has in flight, because that write advances the token. The older token
     * would hide a rollback of the sender to before that write. It would also repeat a backfill, and let live changes
     * overtake it.
     */
    private void load() {
        if (context.registry().isApplying(context.sender())) {
            context.afterPendingWrites(this::prepareResume);
        } else {
            prepareResume();
        }
    }

    private void prepareResume() {
        Published snapshot = context.published();
        ResumeToken token = tokens.load(snapshot);
        Start start = tokens.hasPosition() ? Start.WITH_TOKEN : Start.WITHOUT_TOKEN;
        phase = phase.transitionTo(new Phase.Preparing(start), this);
        readEvictions(
                snapshot, token == null ? EvictionPosition.after(snapshot.commitId()) : token.unreported(), evicted -> {
                    Runnable offer = () -> offerStaged(() -> resume(start, evicted));
                    context.registry().afterFlush(context.sender(), context.session(), offer);
                });
    }

    /** Offers the changes that an interrupted session has staged. */
    private void offerStaged(Runnable then) {
        InterruptedTransfer transfer = takeInterrupted();
        if (transfer == null) {
            then.run();
            return;
        }
        // The checkpoints stay in the registry until RESUME, since an eviction may still void them.
        context.registry().interrupted().keep(context.sender(), transfer.onlyLanes());
        unit.expectInterruption();
        saver.resume(transfer.reusable());
        reusable.offer(transfer.reusable(), then);
    }

    private @Nullable InterruptedTransfer takeInterrupted() {
        InterruptedTransfer transfer = context.registry().interrupted().take(context.sender());
        return transfer == null ? null : transfer.passedTo(context.remote());
    }

    /**
     * Called when the remote peer offers to resume a lane from us. We may have evicted documents that it has staged.
     * Without a token our RESUME names no evictions, so they follow in FORGET.
     */
    public void onRemoteBackfillOffer() {
        if (phase instanceof Phase.Loading
                ? sets == null || !mayLoadPosition()
                : phase.start() == Start.WITHOUT_TOKEN) {
            readEvictions(context.published(), EvictionPosition.after(0), evicted -> {
                // With more evictions, our sender has not resumed the lane, or the next session reconciles.
                if (!SyncThreshold.RESUME_EVICTIONS.isExceededBy(evicted.size())) {
                    evictions.addBacklog(evicted);
                    if (phase.isAfterResume()) {
                        evictions.startReport();
                    }
                }
            });
        }
    }

    private boolean mayLoadPosition() {
        try (Published now = context.published()) {
            ResumeToken token = tokens.peek(now);
            return token != null && token.commit() > 0;
        }
    }

    /**
     * Returns whether the next session must reconcile again. This session finds our evicted documents by a
     * reconciliation, which cannot see those that the remote peer has only staged. And our sender has resumed a lane
     * that may contain some.
     */
    public boolean mustReconcileAgain() {
        return phase.isAfterResume()
                && phase.start() != Start.WITH_TOKEN
                && context.session().hasResumedDespiteEvictions();
    }

    /**
     * Returns whether RESUME has no token, so that it cannot reveal a rollback of the sender. Before RESUME is sent,
     * returns whether that may happen.
     */
    public boolean mayResumeWithoutToken(Published snapshot) {
        if (phase instanceof Phase.Loading && sets != null && tokens.peek(snapshot) == null) {
            return true;
        }
        ResumeToken token = phase instanceof Phase.Loading ? tokens.peek(snapshot) : tokens.current();
        ResumeToken.Partial partial = token == null ? null : token.partial();
        // Only its checkpoint shows how far a progressive backfill has read, and an eviction may void that.
        if (partial != null && (partial.checkpoint() == null || snapshot.image().evictions() > 0)) {
            return true;
        }
        if (phase.start() == Start.WITHOUT_TOKEN) {
            return partial == null;
        }
        return phase.isAfterResume()
                ? phase.start() == Start.TOKEN_DROPPED
                : SyncThreshold.RESUME_EVICTIONS.isExceededBy(snapshot.image().evictions());
    }

    /** Reads the evictions off the loop, and closes the snapshot. */
    private void readEvictions(Published snapshot, EvictionPosition from, Consumer<List<EvictionPosition>> then) {
        long head = snapshot.commitId();
        context.<List<EvictionPosition>>scan(
                snapshot,
                from.commit() <= head ? context.registry().evictedFrom(from, snapshot, context.access()) : List::of,
                all -> {
                    List<EvictionPosition> evicted = evictions.withoutLost(all);
                    tokens.noteEviction(all.isEmpty() ? 0 : head);
                    then.accept(evicted);
                });
    }

    private void resume(Start start, List<EvictionPosition> evicted) {
        boolean dropsToken = SyncThreshold.RESUME_EVICTIONS.isExceededBy(evicted.size());
        phase = phase.transitionTo(new Phase.AwaitingResumeOk(dropsToken ? Start.TOKEN_DROPPED : start), this);
        tokens.restrictTo(queries.keys(context.wanted()));
        ResumeToken dropped = dropsToken ? tokens.current() : null;
        if (dropsToken) {
            tokens.invalidate(List.of());
            reconciliation.onTokenDropped();
        }
        progressive.onTokenChanged();
        ResumeToken token = tokens.current();
        List<InterruptedLane> interrupted = takeInterruptedLanes();
        scheduler.update();
        List<SubscriptionQuery> admitted = scheduler.admit(context.wanted(), interrupted);
        SortedSet<QueryKey> wanted = queries.keys(admitted);
        queries.update(admitted, token).forEach(context.session()::send);
        // The evictions that were published while the session prepared RESUME are only queued for FORGET.
        boolean hasEvicted = !evicted.isEmpty() || evictions.unconfirmedCount() > 0;
        offers.select(interrupted, token, hasEvicted, backfill -> mayResume(backfill, wanted));
        setAside.start();
        sendResume(token, dropped, evicted);
        antiEntropy.schedule();
        if (setAside.takeUnreported()) {
            antiEntropy.scheduleNow();
        }
        context.refreshStatus();
    }

    private boolean mayResume(SortedSet<QueryKey> backfill, SortedSet<QueryKey> wanted) {
        if (!tokens.repeatsCompleteQuery(wanted)) {
            return true; // all incomplete queries are new, so they may complete in any order
        }
        // No query may overtake one that was complete before, so they all resume on one lane or not at all.
        return backfill.containsAll(tokens.incomplete(wanted));
    }

    private List<InterruptedLane> takeInterruptedLanes() {
        InterruptedTransfer transfer = takeInterrupted();
        if (transfer == null) {
            return List.of();
        }
        transfer.reusable().forEach(Segment::discard); // of an older session that has ended just now
        return transfer.withoutLanes(lane -> !Segment.areFlushed(lane.segments())).lanes().stream()
                .map(InterruptedLane::withShortList)
                .toList();
    }

    private void sendResume(
            @Nullable ResumeToken token, @Nullable ResumeToken dropped, List<EvictionPosition> evicted) {
        SessionContext session = context.session();
        if (token == null || token.commit() == 0) {
            long droppedCommit = dropped != null ? dropped.commit() : 0;
            session.send(new Message.Resume(
                    context.sender(), 0, 0, List.of(), Message.NO_TAGS, List.of(), offers.forResume(), droppedCommit));
        } else {
            evictions.addBacklog(evicted);
            // A sender applies the list in RESUME to the live lane alone, and FORGET to the backfills too.
            List<DocumentKey> named = offers.hasBackfill() ? List.of() : evictions.takePageForResume();
            session.send(new Message.Resume(
                    context.sender(),
                    token.commit(),
                    token.chain(),
                    queries.idsOf(token.complete()),
                    token.tags(),
                    named,
                    offers.forResume()));
        }
        evictions.startReport();
    }

    /**
     * Returns the ids of the complete queries. A token at commit 0 is not sent in RESUME, so the sender starts its
     * queries from nothing.
     */
    private List<Long> completeQueries() {
        ResumeToken token = tokens.current();
        return token == null || token.commit() == 0 ? List.of() : queries.idsOf(token.complete());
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
        if (!(phase instanceof Phase.AwaitingResumeOk)) {
            throw new ProtocolException("RESET is only legal between RESUME and RESUME_OK");
        }

        switch (reset.reason()) {
            case RIGHTS -> {
                tokens.invalidateKeepingAntiEntropy();
                reconciliation.restrictWildcardTo(reset.collections());
                if (!evictions.isBacklogWithin(reset.collections())) {
                    revisionAtEviction = queries.revision();
                }
            }
            case FILTER -> tokens.invalidate(reset.collections());
            default -> {
                tokens.invalidate(reset.collections());
                reconciliation.offerSurplusOf(reset.collections());
            }
        }
        if (reset.reason().provesRestore()) {
            context.host().deliveries().onRollback(context.remote(), 0);
        }
        context.refreshStatus();
    }

    public void on(Message.ResumeOk ok) {
        if (ok.revision() > queries.revision()) {
            throw new ProtocolException("RESUME_OK names revision " + ok.revision() + " of SUBS, which was not sent");
        }
        if (phase instanceof Phase.AwaitingResumeOk(Start start) && ok.lane() == ReceiveLanes.LIVE) {
            phase = phase.transitionTo(new Phase.Streaming(start), this);
        } else if (!(phase instanceof Phase.Streaming)) {
            throw new ProtocolException("RESUME_OK of lane " + ok.lane() + " out of order");
        }
        ReceiveLane lane = lanes.open(ok, progressive.isAllowedFor(ok));
        if (!Collections.disjoint(ok.returning(), completeQueries())) {
            lane.forbidResume(NoResume.PARTLY_LIVE);
        }
        boolean hasPosition = !ok.returning().isEmpty() || reconciliation.isWildcardRestricted();
        if (hasPosition && ok.lane() != ReceiveLanes.LIVE && ok.revision() <= revisionAtEviction) {
            lane.forbidResume(NoResume.POSITION_BEFORE_EVICTION);
        }
        InterruptedLane accepted = offers.takeAccepted(ok);
        if (accepted != null) {
            lane.resume(accepted);
        }
        if (ok.lane() != ReceiveLanes.LIVE) {
            scheduler.onOpened(lane);
            progress.onBackfillOpened(ok, lane, accepted);
            saver.onBackfillOpened(ok.bytes());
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
        stage(lane, chunk);
        if (chunk.lane() != ReceiveLanes.LIVE) {
            reconciliation.onBackfillProgress();
            scheduler.onProgress(lane);
            prebuilder.onBackfillChunk(chunk.length());
        }
        progressive.applyNextBatch();
        saver.onStaged();
        flowControl.onStaged(chunk.entries());
    }

    public void on(Message.Reuse reuse) {
        ReceiveLane lane = lanes.get(reuse.lane(), "REUSE");
        scheduler.onProgress(lane);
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

    private void stage(ReceiveLane lane, Message.Chunk chunk) {
        context.progress().noteSkipped(chunk.entries());
        lane.stage(chunk, tokens.tags());
        progress.onStaged(chunk.lane(), chunk.entries().size());
    }

    /** @param arrivedUpTo our commit up to which the remote peer had received our changes when it sent the CUT */
    public void on(Message.Cut cut, long arrivedUpTo) {
        if (cut.revision() > queries.revision()) {
            throw new ProtocolException("CUT names revision " + cut.revision() + " of SUBS, which was not sent");
        }
        if (held.isBusy()) {
            throw new ProtocolException("CUT while HELD is unanswered");
        }
        requireReconciled(ReceiveLanes.LIVE);
        requireReconciled(cut.backfillLane());
        if (cut.backfillLane() != ReceiveLanes.LIVE) {
            reconciliation.onBackfillProgress();
        }
        offers.discardUnanswered();
        tokens.noteArrived(arrivedUpTo);
        boolean leavesBackfillOpen = lanes.backfills().size() > (cut.backfillLane() == ReceiveLanes.LIVE ? 0 : 1);
        unit.on(cut, mustReconcileAgain(), this::onUnitApplied, () -> onUnitAcknowledged(leavesBackfillOpen));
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
        if (!(phase instanceof Phase.Streaming) || unit.hasPendingCut()) {
            throw new ProtocolException("HELD before RESUME_OK or before the CUT was answered");
        }
        held.on(request);
    }

    // ---- local events

    /** Sends the changes of our subscriptions in SUBS. */
    public void onSubscriptionsChanged() {
        if (!phase.isAfterResume()) {
            return;
        }
        List<SubscriptionQuery> wanted = context.wanted();
        tokens.restrictTo(queries.keys(wanted));
        List<SubscriptionQuery> alreadySent = queries.alreadySent(wanted);
        // Defer new queries: their backfill could finish first, and show changes before those that they
        // depend on in a query that was complete before.
        SortedSet<QueryKey> sent = queries.keys(alreadySent);
        defersNewQueries = phase instanceof Phase.Streaming
                ? tokens.repeatsCompleteQuery(sent)
                : sent.stream().anyMatch(context.registry()::wasComplete); // RESET may still come
        boolean wasScheduling = scheduler.isActive();
        scheduler.update();
        // No lane starts over while the sender may reuse staged content, because the lane would drop that content.
        Set<QueryKey> restarts =
                defersNewQueries || reusable.isOffered() ? Collections.emptySet() : scheduler.takeRestarts();
        if (!restarts.isEmpty()) {
            sendSubscriptions(alreadySent.stream()
                    .filter(query -> !restarts.contains(QueryKey.of(query)))
                    .toList());
            scheduler.update();
        }
        sendSubscriptions(defersNewQueries ? alreadySent : scheduler.admit(wanted, List.of()));
        if (wasScheduling || scheduler.isActive()) {
            reconciliation.startNext();
            flowControl.grantCredit();
        }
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
            lanes.abandonUnwanted();
            prebuilder.follow();
            context.refreshStatus();
        }
    }

    /** Returns whether the lanes are not open yet, or a backfill or a unit is unfinished. */
    public boolean isCatchingUp() {
        return !(phase instanceof Phase.Streaming)
                || unit.hasPendingCut()
                || lanes.isInLiveUnit()
                || lanes.hasBackfill();
    }

    /** Called every few seconds: starts the retries and the anti-entropy round that are due. */
    public void onTick() {
        if (!(phase instanceof Phase.Streaming)) {
            return;
        }
        retryRefused();
        reschedule();
        evictions.continueReport(tokens.arrivedUpTo());
        retainedCopies.onTick();
        if (!isCatchingUp()) {
            antiEntropy.startIfDue(this::completeQueries);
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
        if (phase.isAfterResume()) {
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

    /**
     * Sends the queries that were held back for this unit. They precede the ACK, at which a sender without an open
     * backfill reports this peer as synced.
     */
    private void onUnitApplied() {
        progress.onUnitApplied();
        if (scheduler.isActive()
                && lanes.backfills().stream().allMatch(lane -> lane.priority().isWaiting())) {
            precedence.leave(); // the remaining backfills have not begun, and may wait for another sender
        }
        reschedule();
    }

    /** @param leavesBackfillOpen whether a backfill was still open at the CUT, and so may reuse staged changes */
    private void onUnitAcknowledged(boolean leavesBackfillOpen) {
        if (!leavesBackfillOpen) {
            reusable.discard();
            saver.reset();
            precedence.leave();
        }
        if (defersNewQueries) {
            onSubscriptionsChanged();
        }
        evictions.continueReport(tokens.arrivedUpTo());
        retainedCopies.continueReport();
        flowControl.onUnitAcknowledged();
        progressive.onTokenChanged();
    }

    /**
     * Handles a published commit. It may bring the versions that our unit waits for, or evict documents that the sender
     * believes we hold.
     *
     * @param routedEvictions the evictions to report, if they are known; null to read them from the commit
     */
    public void onCommit(Commit commit, @Nullable List<DocumentKey> routedEvictions) {
        if (commit.origin() != null) {
            unit.onRemoteCommit();
        }
        if (commit.evicts() && !(phase instanceof Phase.Closed)) {
            List<DocumentKey> evicted = routedEvictions == null ? evictions.evictedBy(commit) : routedEvictions;
            if (!evicted.isEmpty()) {
                lanes.forbidResume(NoResume.EVICTION);
                offers.onEviction();
                revisionAtEviction = queries.revision();
                reportEvicted(evicted, commit.id());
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
        if (phase.isAfterResume()) {
            evictions.flush();
        }
    }

    /** Ends this direction, and leaves its staged changes to the next session with the same sender. Idempotent. */
    public void close() {
        precedence.leave();
        if (phase instanceof Phase.Closed) {
            return;
        }
        if (mustReconcileAgain()) {
            lanes.forbidResume(NoResume.MUST_RECONCILE);
        }
        phase = phase.transitionTo(new Phase.Closed(), this);
        flowControl.close();
        prebuilder.close();
        InterruptedTransfer transfer = interrupt();
        reusable.discard();
        saver.close(transfer.reusable());
        context.registry().sessionEnded(context.sender(), context.session(), transfer);
        unit.close();
        lanes.discardStaged();
        if (sets != null) {
            sets.close();
        }
    }

    private InterruptedTransfer interrupt() {
        List<InterruptedLane> interrupted = new ArrayList<>(offers.unanswered());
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

    /**
     * Returns whether the remote peer probably has the changes that another sender has brought in this commit: its own
     * backfill waits for that sender's, or runs beside it.
     */
    public boolean expectsCopyOf(Commit commit) {
        return commit.origin() != null && (precedence.mustWait() || precedence.duplicates(commit));
    }

    /** Returns whether a unit waits for a commit of another session. */
    public boolean awaitsOtherSenders() {
        return unit.awaitsOtherSenders();
    }

    /** See {@link ReceiveProgress#completeUpTo}. Before RESUME_OK, the token of a restored sender still looks valid. */
    public long completeUpTo(SubscriptionQuery query) {
        return phase instanceof Phase.Streaming ? progress.completeUpTo(QueryKey.of(query)) : -1;
    }

    /** Returns how many documents arrived in this session after a change that depends on them. */
    public long causalGaps() {
        return writer.causalGaps();
    }

    /** Returns the changes that we have refused in this session. */
    public Refusals refusals() {
        return setAside.refusals();
    }

    /** Returns the wall time at which this session last committed changes; 0 for never. */
    public long lastContentWallMs() {
        return writer.lastCommitWallMs();
    }

    /**
     * For example {@code receiver STREAMING revision=1 token=17 unit=COMMITTING cut=41 push=EAGER lanes=[lane 0 STAGING
     * …] …}.
     */
    @Override
    public String toString() {
        return "receiver " + phase.name() + " revision=" + queries.revision() + " " + tokens + " " + unit + " lanes="
                + lanes + " " + held + " " + reconciliation;
    }
}
