package io.ibid.core.sync.receive;

import io.ibid.core.removal.SelfGrantReview;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.UnconfirmedWriteException;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.decision.UnitPrebuild;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.Subscriptions;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits the staged changes of one session to the writer, one unit or progressive batch at a time, and counts the
 * outcomes. Loop only.
 */
final class UnitWriter {
    private final ReceiveContext context;
    private final EvictionReporter evictions;
    private final IncomingSetAside setAside;
    private final EvictedCopyFilter copies;
    private final SessionAuthors authors = new SessionAuthors();

    private final RefusalKeeper.Collector refusedWork;
    private long lastCommitWallMs;
    private long causalGaps;

    UnitWriter(
            ReceiveContext context, EvictionReporter evictions, IncomingSetAside setAside, EvictedCopyFilter copies) {
        this.context = context;
        this.evictions = evictions;
        this.setAside = setAside;
        this.copies = copies;
        RemotePeer sender = context.remote();
        this.refusedWork = context.access().serves(sender)
                ? context.access()
                        .refusalKeeper()
                        .collectFrom(sender.peerKey(), sender.grant().userId())
                : RefusalKeeper.Collector.NONE;
    }

    /** Returns whether a write is in flight. It may outlast the session. */
    boolean isBusy() {
        return context.registry().isWriting(this);
    }

    /**
     * Copies all state that the decision on these segments needs, since the loop keeps running while the writer
     * decides.
     *
     * @param liveSegments those of the segments that came on lane 0
     * @param forgetSeen the last FORGET that the sender had read
     * @param token stored in the same commit
     */
    StagedUnit prepare(
            List<Segment> segments,
            List<Segment> liveSegments,
            long forgetSeen,
            ResumeToken token,
            @Nullable UnitPrebuild prebuild) {
        if (!Segment.areFlushed(segments)) {
            throw new AssertionError("the writer would read changes that are not staged yet: " + context.session());
        }
        return new StagedUnit(
                context.remote(),
                context.progress().received(),
                new AcceptancePolicy(context, refusedWork),
                authors.ofUnit(context.remote(), context.wallMs()),
                segments,
                evictions.unconfirmedAt(forgetSeen),
                copies.newPass(liveSegments),
                token,
                context.historyUpdate(token),
                setAside.nextReport(),
                prebuild,
                newReview(),
                refusedWork);
    }

    /** A regional server undoes nothing that its upstream has accepted. */
    private @Nullable SelfGrantReview newReview() {
        RemotePeer sender = context.remote();
        return context.config().isServer() && !sender.isUpstream() && !Ablation.KEEP_SELF_GRANTS.isOn()
                ? new SelfGrantReview(
                        sender.peerKey(),
                        sender.grant().userId(),
                        context.session().memberships())
                : null;
    }

    /** Calls {@code done} once the outcome is durable and published, even if the session has ended by then. */
    void submit(StagedUnit unit, Decision decision, Consumer<Decided> done) {
        context.registry().writeStarted(this, context.sender());
        try {
            Writer writer = (permitted, then) -> context.submit(permitted, unit.stagedBytes(), then);
            context.session().submitIfPermitted(writer, decision, decided -> {
                context.registry().writeEnded(this);
                if (decided instanceof Decided.Committed) {
                    lastCommitWallMs = context.wallMs();
                    unit.onCommitted();
                    context.registry().history().onSaved(unit.history());
                    causalGaps += unit.causalGaps();
                    context.host().peers().traffic().countReceivedDocuments(unit.acceptedChanges());
                } else if (decided instanceof Decided.Failed(UnconfirmedWriteException ignored)) {
                    context.progress().onUnconfirmed(unit.commit());
                }
                if (isApplied(decided)) {
                    refusedWork.onApplied();
                    setAside.report(unit.refusals(), unit.report());
                }
                try {
                    notePriorities(decided);
                } finally {
                    done.accept(decided); // frees the unit and its tables, which the end of the session does not
                }
            });
        } catch (OutOfMemoryError full) {
            context.registry().writeEnded(this); // the next session of the sender would wait for this write
            throw full;
        }
    }

    /** Reads the commit from the store, which may fail. */
    private void notePriorities(Decided decided) {
        Subscriptions subscriptions = context.host().subscriptions();
        if (decided instanceof Decided.Committed(Commit commit) && subscriptions.hasPriorities()) {
            context.progress().noteReceived(ReceivedPriorities.of(commit, subscriptions), lastCommitWallMs);
        }
    }

    /** Called after the ACK of a unit that the writer has decided. */
    void onAcknowledged(StagedUnit unit) {
        if (unit.copies().hasSkipped() && isBusy()) {
            throw new AssertionError("the requested copies change while the writer reads them: " + context.session());
        }
        copies.requestUnlessHiddenCopies(unit.copies());
    }

    void onRequested(List<Message.NeededDocument> documents) {
        documents.forEach(document -> refusedWork.onRequested(document.key()));
    }

    static boolean isApplied(Decided decided) {
        return decided instanceof Decided.Committed || decided instanceof Decided.NothingToDo;
    }

    long causalGaps() {
        return causalGaps;
    }

    long lastCommitWallMs() {
        return lastCommitWallMs;
    }
}
