package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the unit that a CUT closes, and responds to the CUT exactly once. The unit becomes one commit, together with
 * the resume token.
 *
 * <p><b>ACK</b> is sent only in the phase {@link Phase#DURABLE}. <b>NEED</b> is sent when deltas build on versions that
 * we lack. Then nothing was applied: the named documents are dropped from the unit, the sender sends them again, and
 * its next CUT closes the rest too.
 *
 * <pre>
 * RECEIVING --CUT--&gt; SEALED --&gt; COMMITTING --&gt; DURABLE ------ACK--&gt; RECEIVING
 *                                          --&gt; MISSING_BASE --NEED-&gt; RECEIVING
 *                                          --&gt; FAILED -----------&gt; SEALED
 * </pre>
 *
 * Loop only.
 */
final class UnitApplier {

    private enum Phase implements CheckedPhase<Phase> {
        /** Every CUT was answered. */
        RECEIVING,
        /**
         * A CUT has closed the unit. It waits for its writes to the scratch storage, and for a progressive batch in
         * flight.
         */
        SEALED,
        /** The writer has the unit. */
        COMMITTING,
        /**
         * The unit, and the state that it was compared with, is fsynced and published. An empty unit is durable at
         * once.
         */
        DURABLE,
        /**
         * Deltas build on versions that we lack. Under {@link LazyPush} the unit waits here for another peer to bring
         * them.
         */
        MISSING_BASE,
        /** The storage has rejected the unit. It is {@linkplain StorageRetry written again}, or the session ends. */
        FAILED;

        @Override
        public boolean canBecome(Phase next) {
            return switch (this) {
                case RECEIVING -> next == SEALED;
                case SEALED -> next == COMMITTING || next == DURABLE;
                case COMMITTING -> next == DURABLE || next == MISSING_BASE || next == FAILED;
                case DURABLE -> next == RECEIVING;
                case MISSING_BASE -> next == RECEIVING || next == COMMITTING;
                case FAILED -> next == SEALED;
            };
        }

        @Override
        public boolean isOnHotPath() {
            return true;
        }
    }

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final EvictionReporter evictions;
    private final TokenTracker tokens;
    private final UnitWriter writer;
    private final LazyPush lazyPush;
    private final Runnable onAcknowledged;

    private Phase phase = Phase.RECEIVING;

    /** The unanswered CUT; null exactly in {@link Phase#RECEIVING}. */
    private Message.@Nullable Cut pendingCut;

    /** How often the storage has rejected the unit. */
    private int failures;

    /** The size of the next NEED. */
    private int needBytes;

    UnitApplier(
            ReceiveContext context,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            EvictionReporter evictions,
            TokenTracker tokens,
            UnitWriter writer,
            Runnable onAcknowledged) {
        this.context = context;
        this.needBytes = context.config().listBytesMax();
        this.lanes = lanes;
        this.queries = queries;
        this.evictions = evictions;
        this.tokens = tokens;
        this.writer = writer;
        this.onAcknowledged = onAcknowledged;
        this.lazyPush = new LazyPush(context, this::commitIfReady);
    }

    /**
     * The session continues an interrupted transfer, and may not last for a long NEED. So the lists start small, and
     * double.
     */
    void expectInterruption() {
        needBytes = Math.min(needBytes, ListBudget.SHORT_BYTES);
    }

    boolean isCommitting() {
        return phase == Phase.COMMITTING;
    }

    boolean hasPendingCut() {
        return phase != Phase.RECEIVING;
    }

    /** Whether the unit waits for another peer to bring the versions that it builds on. */
    boolean awaitsOtherSenders() {
        return lazyPush.isWaiting();
    }

    void on(Message.Cut cut) {
        if (pendingCut != null) {
            throw new ProtocolException("CUT at commit " + cut.commit() + " before the CUT at commit "
                    + pendingCut.commit() + " was answered");
        }
        ResumeToken token = tokens.current();
        if (token != null && cut.commit() < token.commit()) {
            throw new ProtocolException("CUT at commit " + cut.commit() + " goes back from commit " + token.commit());
        }
        tokens.updateTags(cut.tags());
        pendingCut = cut;
        phase = phase.transitionTo(Phase.SEALED, this);
        lanes.closeUnit(cut, tokens.tags());
        commitIfReady();
    }

    /** Commits the unit if a CUT has closed it and it waits for nothing. */
    void commitIfReady() {
        if (mayCommit() && !lazyPush.isWaiting() && lanes.isUnitFlushed()) {
            commit();
        }
    }

    /** Changes of some remote peer were committed. They may be the versions that the unit waits for. */
    void onRemoteCommit() {
        if (mayCommit() && lazyPush.isWaiting()) {
            commit();
        }
    }

    /**
     * After the end of the session the unit is discarded, and must not be mistaken for an empty one that advances the
     * token.
     */
    private boolean mayCommit() {
        return (phase == Phase.SEALED || phase == Phase.MISSING_BASE)
                && !writer.isBusy()
                && !context.session().isEnded();
    }

    private void commit() {
        Message.Cut cut = Objects.requireNonNull(pendingCut);
        ResumeToken token = tokens.after(
                cut,
                evictions.firstUnconfirmed(cut.forgetSeen()),
                queries.wantedAt(cut.revision(), lanes.backfillQueries()));
        List<Segment> segments = lanes.unit();
        boolean mustSaveToken = tokens.closesScope(token);
        if (segments.isEmpty() && !mustSaveToken) {
            // All earlier units are durable, and this one adds nothing.
            phase = phase.transitionTo(Phase.DURABLE, this);
            tokens.advanceUnsaved(token);
            acknowledge(cut, false);
            return;
        }
        phase = phase.transitionTo(Phase.COMMITTING, this);
        StagedUnit unit = writer.prepare(segments, cut.forgetSeen(), token);
        Decision decision = head -> {
            if (!tokens.isValidFor(head)) {
                return Change.NOTHING;
            }
            Proposal outcome = unit.decide(head);
            return mustSaveToken && outcome.equals(Change.NOTHING)
                    ? head.beside(List.of(SidePut.token(context.sender(), token.encode())))
                    : outcome;
        };
        writer.submit(unit, decision, decided -> {
            phase = phase.transitionTo(phaseAfter(decided), this);
            if (context.session().isEnded()) {
                lanes.discardUnit();
                if (decided instanceof Decided.Committed) {
                    tokens.advanceSaved(token);
                }
            } else {
                context.session().event(() -> {
                    context.session().enqueueRepairs(unit.staleAtSender());
                    respond(cut, token, decided);
                });
            }
        });
    }

    /** The writer reports an outcome only once it is durable and published. */
    private static Phase phaseAfter(Decided decided) {
        return switch (decided) {
            case Decided.Committed committed -> Phase.DURABLE;
            case Decided.NothingToDo nothing -> Phase.DURABLE;
            case Decided.Needed needed -> Phase.MISSING_BASE;
            case Decided.Failed failed -> Phase.FAILED;
        };
    }

    private void respond(Message.Cut cut, ResumeToken token, Decided decided) {
        switch (decided) {
            case Decided.Committed committed -> {
                tokens.advanceSaved(token);
                acknowledge(cut, false);
            }
            case Decided.NothingToDo nothing -> {
                tokens.advanceUnsaved(token);
                acknowledge(cut, true);
            }
            case Decided.Needed(Need need) -> {
                if (!lazyPush.tryWait()) {
                    sendNeed(need);
                }
            }
            case Decided.Failed(Throwable cause)
            when StorageRetry.isDue(cause, failures) -> {
                failures++;
                context.retryLater(() -> {
                    phase = phase.transitionTo(Phase.SEALED, this);
                    commitIfReady();
                });
            }
            case Decided.Failed(Throwable cause) ->
                context.session()
                        .fail(
                                FaultCode.BUSY,
                                "the unit up to commit " + cut.commit() + " cannot be applied: " + cause.getMessage(),
                                StorageRetry.DELAY_MS);
        }
    }

    /** @param wasRedundant whether the unit had changes, and we knew all of them already */
    private void acknowledge(Message.Cut cut, boolean wasRedundant) {
        clearCut(Phase.DURABLE);
        lanes.discardUnit();
        evictions.confirm(cut.forgetSeen());
        queries.dropRevisionsBefore(cut.revision());
        context.session().send(new Message.Ack(cut.commit()));
        lazyPush.onAcknowledged(wasRedundant);
        onAcknowledged.run();
        context.refreshStatus();
    }

    /** Documents that do not fit into one NEED stay in the unit, and are found again at the next CUT. */
    private void sendNeed(Need need) {
        clearCut(Phase.MISSING_BASE);
        List<Message.NeededDocument> wanted = new ArrayList<>();
        ListBudget budget = new ListBudget(needBytes);
        needBytes = Math.min(2 * needBytes, context.config().listBytesMax());
        for (Need.Document document : need.documents()) {
            if (!budget.tryAdd(document.key(), document.vector().size())) {
                break;
            }
            wanted.add(new Message.NeededDocument(document.key(), document.vector()));
        }
        lanes.dropFromUnit(wanted);
        context.session().send(new Message.Need(wanted));
    }

    private void clearCut(Phase required) {
        if (phase != required) {
            throw new AssertionError("this response to a CUT needs the phase " + required + ": " + this);
        }
        phase = phase.transitionTo(Phase.RECEIVING, this);
        pendingCut = null;
        failures = 0;
    }

    /** While the writer is busy the unit stays; whoever has submitted the write discards it afterwards. */
    void close() {
        lazyPush.close();
        if (!writer.isBusy()) {
            lanes.discardUnit();
        }
    }

    @Override
    public String toString() {
        return "unit=" + phase + (pendingCut == null ? "" : " cut=" + pendingCut.commit()) + " " + lazyPush;
    }
}
