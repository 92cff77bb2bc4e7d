package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.receive.ReceiveLane.NoResume;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Continues where the last session with the same sender has ended. It loads the resume token, finds the evictions since
 * then, offers the interrupted lanes, sends SUBS and RESUME, and handles RESET and RESUME_OK. It also decides which
 * lanes the next session may continue. Its phase is that of the whole {@link Receiver}. Loop only.
 */
final class ReceiveResumption {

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
    private final ResumeTokenTracker tokens;
    private final EvictionReporter evictions;
    private final IncomingSetAside setAside;
    private final UnitPipeline pipeline;
    private final BackfillScheduler scheduler;
    private final ReceiveReconciliation reconciliation;
    private final Runnable onResumeSent;
    private final CheckpointOffers offers;

    private Phase phase = new Phase.Loading();

    /** The last revision of SUBS whose queries may continue from a position before an eviction; 0 for none. */
    private long revisionAtEviction;

    ReceiveResumption(
            ReceiveContext context,
            LocalSubscriptions queries,
            ResumeTokenTracker tokens,
            EvictionReporter evictions,
            IncomingSetAside setAside,
            UnitPipeline pipeline,
            BackfillScheduler scheduler,
            ReceiveReconciliation reconciliation,
            Runnable onResumeSent) {
        this.context = context;
        this.queries = queries;
        this.tokens = tokens;
        this.evictions = evictions;
        this.setAside = setAside;
        this.pipeline = pipeline;
        this.scheduler = scheduler;
        this.reconciliation = reconciliation;
        this.onResumeSent = onResumeSent;
        this.offers = new CheckpointOffers(context.config(), queries);
    }

    /** Returns whether RESUME is sent, and the session has not ended. */
    boolean isAfterResume() {
        return phase.isAfterResume();
    }

    /** Returns whether the live lane is open. */
    boolean isStreaming() {
        return phase instanceof Phase.Streaming;
    }

    boolean isClosed() {
        return phase instanceof Phase.Closed;
    }

    // ---- up to RESUME

    /**
     * Waits for the write that an earlier session has in flight, because that write advances the token. The older token
     * would hide a rollback of the sender to before that write. It would also repeat a backfill, and let live changes
     * overtake it.
     */
    void load() {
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
        pipeline.offerForReuse(transfer.reusable(), then);
    }

    private @Nullable InterruptedTransfer takeInterrupted() {
        InterruptedTransfer transfer = context.registry().interrupted().take(context.sender());
        return transfer == null ? null : transfer.passedTo(context.remote());
    }

    /**
     * Called when the remote peer offers to resume a lane from us. We may have evicted documents that it has staged.
     * Without a token our RESUME names no evictions, so they follow in FORGET.
     */
    void onRemoteBackfillOffer() {
        if (mayStartWithoutPosition()) {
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

    private boolean mayStartWithoutPosition() {
        return switch (phase) {
            case Phase.Loading loading -> !followsSets() || !mayLoadPosition();
            case Phase.Preparing(Start start) -> start == Start.WITHOUT_TOKEN;
            case Phase.AwaitingResumeOk(Start start) -> start == Start.WITHOUT_TOKEN;
            case Phase.Streaming(Start start) -> start == Start.WITHOUT_TOKEN;
            case Phase.Closed closed -> false;
        };
    }

    /** Returns whether the token is loaded only once the sender has published the sets of our login. */
    private boolean followsSets() {
        return context.remote().publishesSets();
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
    boolean mustReconcileAgain() {
        return phase.isAfterResume()
                && phase.start() != Start.WITH_TOKEN
                && context.session().hasResumedDespiteEvictions();
    }

    /**
     * Returns whether RESUME has no token, so that it cannot reveal a rollback of the sender. Before RESUME is sent,
     * returns whether that may happen.
     */
    boolean mayResumeWithoutToken(Published snapshot) {
        if (phase instanceof Phase.Loading && followsSets() && tokens.peek(snapshot) == null) {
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
        pipeline.onTokenChanged();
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
        onResumeSent.run();
    }

    private boolean mayResume(SortedSet<QueryKey> backfill, SortedSet<QueryKey> wanted) {
        if (!tokens.repeatsCompleteQuery(wanted)) {
            return true; // all incomplete queries are new, so they may complete in any order
        }
        // No query may overtake one that was complete before, so they all resume on one lane or not at all.
        return backfill.containsAll(tokens.incomplete(wanted));
    }

    private List<InterruptedLane> takeInterruptedLanes() {
        return context.registry().interrupted().takeLanes(context.remote(), queries.keys(context.wanted())).stream()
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
            if (dropped != null) {
                throw new AssertionError("RESUME would name a position without the evictions since then: " + session);
            }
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
    List<Long> completeQueries() {
        ResumeToken token = tokens.current();
        return token == null || token.commit() == 0 ? List.of() : queries.idsOf(token.complete());
    }

    // ---- the sender's response

    void on(Message.Reset reset) {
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

    void on(Message.ResumeOk ok) {
        if (ok.revision() > queries.revision()) {
            throw new ProtocolException("RESUME_OK names revision " + ok.revision() + " of SUBS, which was not sent");
        }
        if (phase instanceof Phase.AwaitingResumeOk(Start start) && ok.lane() == ReceiveLanes.LIVE) {
            phase = phase.transitionTo(new Phase.Streaming(start), this);
        } else if (!(phase instanceof Phase.Streaming)) {
            throw new ProtocolException("RESUME_OK of lane " + ok.lane() + " out of order");
        }
    }

    /** Gives a lane that has just opened the staged changes of the offer that the sender has accepted, and returns that offer. */
    @Nullable
    InterruptedLane continueLane(Message.ResumeOk ok, ReceiveLane lane) {
        if (!isStreaming() && !isClosed()) {
            throw new AssertionError("lane " + ok.lane() + " has opened before the live lane: " + context.session());
        }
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
        return accepted;
    }

    /** The sender accepts no offer after a CUT. */
    void onCut() {
        offers.discardUnanswered();
    }

    // ---- the next session

    /** Voids all checkpoints, because they may cover a document that we have evicted. */
    void onEviction() {
        pipeline.lanes().forbidResume(NoResume.EVICTION);
        offers.onEviction();
        revisionAtEviction = queries.revision();
    }

    /** Returns the offers that the sender has not answered, which the next session repeats. */
    List<InterruptedLane> close() {
        if (mustReconcileAgain()) {
            pipeline.lanes().forbidResume(NoResume.MUST_RECONCILE);
        }
        phase = phase.transitionTo(new Phase.Closed(), this);
        return offers.unanswered();
    }

    @Override
    public String toString() {
        return phase.name() + " revision=" + queries.revision() + " " + tokens;
    }
}
