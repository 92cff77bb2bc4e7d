package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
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
 * CUT --&gt; SEALED --&gt; COMMITTING --&gt; DURABLE      --&gt; ACK
 *                               --&gt; MISSING_BASE --&gt; NEED
 *                               --&gt; FAILED       --&gt; SEALED
 * </pre>
 *
 * Loop only.
 */
final class UnitApplier {

    private enum Phase implements CheckedPhase<Phase> {
        /** A CUT has closed the unit, but a change of the own sets that came before it is not applied yet. */
        BEHIND_SETS,

        /**
         * A CUT has closed the unit. It waits for its writes to the scratch storage, for a progressive batch in
         * flight, and for the {@link Prebuilder}.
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
                case BEHIND_SETS -> next == SEALED;
                case SEALED -> next == COMMITTING || next == DURABLE;
                case COMMITTING -> next == DURABLE || next == MISSING_BASE || next == FAILED;
                case DURABLE -> false;
                case MISSING_BASE -> next == COMMITTING;
                case FAILED -> next == SEALED;
            };
        }

        @Override
        public boolean isOnHotPath() {
            return true;
        }
    }

    /** A unit from its CUT until the response. */
    private static final class ClosedUnit {
        private final Message.Cut cut;
        private final Supplier<EvictionPosition> unreported;
        private final Runnable onApplied;
        private final Runnable onAcknowledged;
        private Phase phase = Phase.BEHIND_SETS;

        /** How often the storage has rejected the unit. */
        private int failures;

        ClosedUnit(
                Message.Cut cut, Supplier<EvictionPosition> unreported, Runnable onApplied, Runnable onAcknowledged) {
            this.onApplied = onApplied;
            this.cut = cut;
            this.unreported = unreported;
            this.onAcknowledged = onAcknowledged;
        }

        void transitionTo(Phase next) {
            phase = phase.transitionTo(next, this);
        }

        @Override
        public String toString() {
            return "unit=" + phase + " cut=" + cut.commit();
        }
    }

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final EvictionReporter evictions;
    private final ResumeTokenTracker tokens;
    private final UnitWriter writer;
    private final Prebuilder prebuilder;
    private final LazyPush lazyPush;

    /** Null while every CUT is answered. */
    private @Nullable ClosedUnit closed;

    /** The size of the next NEED. */
    private int needBytes;

    /** Whether the last CUT was answered by a NEED that has left out some documents with missing bases. */
    private boolean hasUnrequestedBases;

    UnitApplier(
            ReceiveContext context,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            EvictionReporter evictions,
            ResumeTokenTracker tokens,
            UnitWriter writer,
            Prebuilder prebuilder) {
        this.context = context;
        this.needBytes = context.config().listBytesMax();
        this.lanes = lanes;
        this.queries = queries;
        this.evictions = evictions;
        this.tokens = tokens;
        this.writer = writer;
        this.prebuilder = prebuilder;
        this.lazyPush = new LazyPush(context, this::commitIfReady);
    }

    /**
     * Called when the session continues an interrupted transfer. Such a session may be too short for a long NEED, so
     * the lists start small and double.
     */
    void expectInterruption() {
        needBytes = Math.min(needBytes, ListBudget.SHORT_BYTES);
    }

    boolean isCommitting() {
        return closed != null && (closed.phase == Phase.COMMITTING || prebuilder.isBuildingUnit());
    }

    boolean hasPendingCut() {
        return closed != null;
    }

    /** Returns whether the unit waits for another peer to bring the versions that it builds on. */
    boolean awaitsOtherSenders() {
        return lazyPush.isWaiting();
    }

    /**
     * Closes the unit, and applies it as soon as possible.
     *
     * @param confirmsNoEviction whether the token makes the next session report all evictions, or reconcile
     * @param onApplied runs just before the ACK of this CUT
     * @param onAcknowledged runs after the ACK of this CUT, and not after a NEED
     */
    void on(Message.Cut cut, boolean confirmsNoEviction, Runnable onApplied, Runnable onAcknowledged) {
        if (closed != null) {
            throw new ProtocolException("CUT at commit " + cut.commit() + " before the CUT at commit "
                    + closed.cut.commit() + " was answered");
        }
        ResumeToken token = tokens.current();
        if (token != null && cut.commit() < token.commit()) {
            throw new ProtocolException("CUT at commit " + cut.commit() + " goes back from commit " + token.commit());
        }
        tokens.updateTags(cut.tags());
        ClosedUnit unit = new ClosedUnit(
                cut,
                () -> confirmsNoEviction
                        ? EvictionPosition.after(0)
                        : tokens.unreported(evictions.firstUnconfirmed(cut.forgetSeen())),
                onApplied,
                onAcknowledged);
        closed = unit;
        lanes.closeUnit(cut, tokens.tags());
        prebuilder.onCut();
        if (context.areSetsApplied()) {
            seal(unit);
        } else {
            context.afterSets(() -> seal(unit));
        }
    }

    private void seal(ClosedUnit unit) {
        unit.transitionTo(Phase.SEALED);
        commitIfReady();
    }

    /** Commits the unit if a CUT has closed it and it waits for nothing. */
    void commitIfReady() {
        if (closed != null
                && mayCommit(closed)
                && !lazyPush.isWaiting()
                && lanes.isUnitFlushed()
                && hasTables(closed)) {
            commit(closed);
        }
    }

    /** Builds the tables of a large unit. One that the writer has returned goes without, since it may again. */
    private boolean hasTables(ClosedUnit unit) {
        return unit.phase != Phase.SEALED || unit.failures > 0 || prebuilder.prepareUnit(hasUnrequestedBases);
    }

    /** Called when changes of some remote peer were committed. They may be the versions that the unit waits for. */
    void onRemoteCommit() {
        if (closed != null && mayCommit(closed) && lazyPush.isWaiting()) {
            commit(closed);
        }
    }

    /**
     * After the end of the session the unit is discarded, and must not be mistaken for an empty one that advances the
     * token.
     */
    private boolean mayCommit(ClosedUnit unit) {
        return (unit.phase == Phase.SEALED || unit.phase == Phase.MISSING_BASE)
                && !writer.isBusy()
                && !context.session().isEnded();
    }

    private void commit(ClosedUnit unit) {
        if (unit != closed || !mayCommit(unit)) {
            throw new AssertionError(
                    "the unit up to commit " + unit.cut.commit() + " is applied out of turn: " + context.session());
        }
        Message.Cut cut = unit.cut;
        ResumeToken token =
                tokens.after(cut, unit.unreported.get(), queries.wantedAt(cut.revision(), lanes.backfillQueries()));
        List<Segment> segments = lanes.unit();
        boolean mustSaveToken = tokens.narrowsFilter(token);
        if (segments.isEmpty() && !mustSaveToken) {
            // All earlier units are durable, and this one adds nothing.
            unit.transitionTo(Phase.DURABLE);
            tokens.advanceUnsaved(token);
            acknowledge(unit, false);
            return;
        }
        unit.transitionTo(Phase.COMMITTING);
        StagedUnit staged = writer.prepare(
                segments, lanes.liveSegmentsOfUnit(), cut.forgetSeen(), token, prebuilder.takeUnit(segments));
        Decision decision = head -> {
            if (!tokens.isValidFor(head)) {
                return Change.NOTHING;
            }
            Proposal outcome = staged.decide(head);
            // Refusals wait for a write, since only that shows a cluster's leader that its rights were the newest.
            boolean mustWrite = mustSaveToken || staged.refusals().needsReport();
            return mustWrite && outcome.equals(Change.NOTHING) ? head.sidePutsOnly(staged.sidePuts()) : outcome;
        };
        writer.submit(staged, decision, decided -> {
            prebuilder.onDecided();
            unit.transitionTo(phaseAfter(decided));
            if (context.session().isEnded()) {
                lanes.discardUnit();
                if (decided instanceof Decided.Committed) {
                    tokens.advanceSaved(staged.token());
                }
            } else {
                context.session().event(() -> {
                    context.session().enqueueRepairs(staged.staleAtSender());
                    respond(unit, staged, decided);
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

    private void respond(ClosedUnit unit, StagedUnit staged, Decided decided) {
        switch (decided) {
            case Decided.Committed committed -> {
                tokens.advanceSaved(staged.token());
                acknowledge(unit, false);
                writer.onAcknowledged(staged);
            }
            case Decided.NothingToDo nothing -> {
                tokens.advanceUnsaved(staged.token());
                acknowledge(unit, true);
                writer.onAcknowledged(staged);
            }
            case Decided.Needed(Need need) -> {
                if (!lazyPush.tryWait()) {
                    sendNeed(unit, need);
                }
            }
            case Decided.Failed(Throwable cause)
            when StorageRetry.isDue(cause, unit.failures) -> {
                unit.failures++;
                context.retryLater(() -> {
                    unit.transitionTo(Phase.SEALED);
                    commitIfReady();
                });
            }
            case Decided.Failed(Throwable cause) ->
                context.session()
                        .fail(
                                FaultCode.BUSY,
                                "the unit up to commit " + unit.cut.commit() + " cannot be applied: "
                                        + cause.getMessage(),
                                StorageRetry.DELAY_MS);
        }
    }

    /** @param wasRedundant whether the unit had changes, and we knew all of them already */
    private void acknowledge(ClosedUnit unit, boolean wasRedundant) {
        Message.Cut cut = unit.cut;
        ResumeToken token = tokens.current();
        if (token == null || token.commit() != cut.commit()) {
            throw new AssertionError("an ACK would pass the resume token: " + context.session());
        }
        clearCut(unit, Phase.DURABLE);
        hasUnrequestedBases = false;
        lanes.discardUnit();
        evictions.confirm(cut.forgetSeen());
        queries.dropRevisionsBefore(cut.revision());
        unit.onApplied.run();
        context.session().send(new Message.Ack(cut.commit()));
        lazyPush.onAcknowledged(wasRedundant);
        unit.onAcknowledged.run();
        context.refreshStatus();
    }

    /** Documents that do not fit into one NEED stay in the unit, and are found again at the next CUT. */
    private void sendNeed(ClosedUnit unit, Need need) {
        clearCut(unit, Phase.MISSING_BASE);
        List<Message.NeededDocument> wanted = new ArrayList<>();
        ListBudget budget = new ListBudget(needBytes);
        needBytes = Math.min(2 * needBytes, context.config().listBytesMax());
        for (Need.Document document : need.documents()) {
            if (!budget.tryAdd(document.key(), document.vector().size())) {
                break;
            }
            wanted.add(new Message.NeededDocument(document.key(), document.vector()));
        }
        if (wanted.isEmpty()) {
            throw new AssertionError("the NEED for the CUT at commit " + unit.cut.commit() + " names no document");
        }
        hasUnrequestedBases = wanted.size() < need.total();
        lanes.dropFromUnit(wanted);
        writer.onRequested(wanted);
        context.session().send(new Message.Need(wanted));
    }

    private void clearCut(ClosedUnit unit, Phase required) {
        if (unit != closed || unit.phase != required) {
            throw new AssertionError("this response to a CUT needs the phase " + required + ": " + this);
        }
        closed = null;
    }

    /** Discards the unit. While the writer is busy, the callback of the running write does that instead. */
    void close() {
        lazyPush.close();
        if (!writer.isBusy()) {
            lanes.discardUnit();
        }
    }

    @Override
    public String toString() {
        return (closed == null ? "unit=RECEIVING" : closed) + " " + lazyPush;
    }
}
