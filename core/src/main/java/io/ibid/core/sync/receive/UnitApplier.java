package io.ibid.core.sync.receive;

import io.ibid.core.env.Logs;
import io.ibid.core.error.Ablation;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Need;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a CUT asks for: all that is staged becomes one commit, with the token that says where we stand then, and the supplier gets its
 * answer. Once: ACK when the commit is durable, or NEED when deltas do not fit what is here. Then nothing was applied; the named
 * documents are dropped from the stage and come again before the next CUT. Loop only.
 */
final class UnitApplier {
    private static final Logger log = Logs.of(UnitApplier.class);

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final EvictionReporter forgetting;
    private final TokenTracker tokens;
    private final IncomingSetAside setAside;
    private final Runnable onAnswer;
    private final LazyPush eagerness;

    private boolean applying;
    private boolean answeredEarly;
    private boolean closed;
    private Message.@Nullable Cut cut;
    private long lastContentWallMs;
    private long causalGaps;
    /** Null while nothing was refused. */
    private @Nullable Refusals refusals;

    /** @param onAnswer a unit was applied */
    UnitApplier(
            SyncHost host,
            SessionContext session,
            RemotePeer partner,
            ReceiveLanes lanes,
            LocalSubscriptions queries,
            EvictionReporter forgetting,
            TokenTracker tokens,
            IncomingSetAside setAside,
            Runnable onAnswer) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.lanes = lanes;
        this.queries = queries;
        this.forgetting = forgetting;
        this.tokens = tokens;
        this.setAside = setAside;
        this.onAnswer = onAnswer;
        this.eagerness = new LazyPush(host, session, partner, this::settled);
    }

    void on(Message.Cut newCut) {
        if (cut != null) {
            throw new ProtocolException(
                    "CUT of " + newCut.commit() + " before the one of " + cut.commit() + " was answered");
        }
        ResumeToken from = tokens.current();
        if (from != null && newCut.commit() < from.commit()) {
            throw new ProtocolException("CUT of " + newCut.commit() + " after " + from.commit());
        }
        tokens.filtered(newCut.tags());
        cut = newCut;
        List<Segment> backfill = lanes.close(newCut, tokens.tags());
        if (host.ablation().has(Ablation.Switch.SPLITLANE)) {
            StagedUnit alone = unit(backfill, newCut.forgetSeen(), List::of);
            host.writer().submit(head -> head.unit(alone), ignored -> {});
        }
        settled();
    }

    /** Whether something is being applied. */
    boolean isApplying() {
        return applying;
    }

    /** Whether a CUT is unanswered. */
    boolean isBusy() {
        return cut != null;
    }

    /** Something was put away: a CUT that waited for it can be applied. */
    void settled() {
        Message.Cut waiting = cut;
        if (waiting != null
                && !applying
                && !eagerness.isWaiting()
                && lanes.unit().stream().allMatch(Segment::isSettled)) {
            apply(waiting);
        }
    }

    /** Another supplier has brought something: perhaps what a unit waits for. */
    void broughtElsewhere() {
        Message.Cut waiting = cut;
        if (waiting != null && !applying && eagerness.isWaiting()) {
            apply(waiting);
        }
    }

    private void apply(Message.Cut closing) {
        ResumeToken next = next(closing);
        List<Segment> segments = lanes.unit();
        if (segments.isEmpty()) {
            // Everything before was acknowledged as durable, and this adds nothing.
            tokens.postponed(next);
            applied(closing, false);
            return;
        }
        UnitFindings found = new UnitFindings();
        long report = setAside.nextReport();
        StagedUnit unit = unit(segments, closing.forgetSeen(), sidePuts(next, found.refusals, report));
        ablated(closing, unit);
        submit(head -> tokens.isValidFor(head) ? unit.decide(head, found) : Change.NOTHING, decided -> {
            causalGaps += decided instanceof Decided.Committed ? found.late : 0;
            refused(decided, found.refusals, report);
            if (closed) {
                lanes.discardUnit(host.scratch());
                if (decided instanceof Decided.Committed) {
                    tokens.stored(next);
                }
            } else {
                session.event(() -> {
                    session.owe(found.behind);
                    decided(closing, next, decided);
                });
            }
        });
    }

    /** The token, and with it the number of the report if the decision refuses something. */
    private Supplier<List<SidePut>> sidePuts(@Nullable ResumeToken token, Refusals found, long report) {
        if (token == null) {
            return List::of;
        }
        SidePut put = tokens.put(token);
        return () -> found.needsReport() ? List.of(put, setAside.put(report)) : List.of(put);
    }

    private void submit(Decision decision, Consumer<Decided> then) {
        applying = true;
        host.downloads().applies(partner.storeId());
        host.writer().submit(decision, decided -> {
            applying = false;
            host.downloads().applied(partner.storeId());
            then.accept(decided);
        });
    }

    /** Counts and reports what was refused, and logs the first refusal of each kind in this session. */
    private void refused(Decided decided, Refusals found, long report) {
        if (!found.isEmpty() && (decided instanceof Decided.Committed || decided instanceof Decided.NothingToDo)) {
            Refusals all = refusals();
            found.examples().forEach((reason, key) -> {
                if (all.count(reason) == 0) {
                    String what = "a change of document " + key.id() + " in " + key.collection()
                            + " is not taken, and others like it: " + reason.text();
                    log.warn("{}: {}", partner.peerKey(), what);
                    host.blamed(partner, what);
                }
            });
            all.add(found);
            refusals = all;
            setAside.refused(found, report);
        }
    }

    /** The token once the unit of this CUT is applied. */
    private ResumeToken next(Message.Cut closing) {
        try (Published published = host.published()) {
            long asOf = forgetting.knownUpTo(closing.forgetSeen(), published.commitId());
            return tokens.after(closing, asOf, queries.of(closing.revision(), lanes.behind()));
        }
    }

    private StagedUnit unit(List<Segment> segments, long forgetSeen, Supplier<List<SidePut>> sidePuts) {
        Access access = host.ablation().has(Ablation.Switch.NOWRITE) ? Access.ALL : host.access();
        return new StagedUnit(
                host.scratch().storage(),
                partner,
                new AcceptancePolicy(
                        key -> access.mayWrite(partner, key),
                        key -> access.mayRead(partner, key),
                        host.config().isServer(),
                        host.tombstones().resurrects() || partner.resurrects(),
                        host.wantedOf(partner),
                        host.downloads().inOrder()),
                segments,
                forgetting.numbers(),
                forgetSeen,
                sidePuts);
    }

    private void decided(Message.Cut closing, ResumeToken next, Decided decided) {
        switch (decided) {
            case Decided.Committed committed -> {
                lastContentWallMs = host.env().clock().wallMs();
                host.downloads().setback().isOver();
                tokens.stored(next);
                applied(closing, false);
            }
            case Decided.NothingToDo nothing -> {
                tokens.postponed(next);
                applied(closing, true);
            }
            case Decided.Needed needed when answeredEarly -> applied(closing, false);
            case Decided.Needed needed when eagerness.mayWait() -> {
                // Somebody else may bring it.
            }
            case Decided.Needed needed -> need(needed.need());
            case Decided.Failed failed ->
                session.fail(
                        FaultCode.BUSY,
                        "the unit up to commit " + closing.commit() + " cannot be applied: "
                                + failed.cause().getMessage(),
                        host.downloads().setback().nextWaitMs());
        }
    }

    private void applied(Message.Cut closing, boolean wasAllKnown) {
        lanes.discardUnit(host.scratch());
        cut = null;
        forgetting.seen(closing.forgetSeen());
        queries.forgetRevisionsBefore(closing.revision());
        if (!answeredEarly) {
            session.send(new Message.Ack(closing.commit()));
        }
        answeredEarly = false;
        eagerness.acknowledged(wasAllKnown);
        onAnswer.run();
        host.changed();
    }

    /** What does not fit into one message stays staged and is found again at the next CUT. */
    private void need(Need need) {
        cut = null;
        List<Message.Wanted> wanted = new ArrayList<>();
        ListBudget budget = new ListBudget();
        for (Need.Document document : need.documents()) {
            if (!budget.takes(document.key(), document.vector().size())) {
                break;
            }
            wanted.add(new Message.Wanted(document.key(), document.vector()));
        }
        lanes.refuse(wanted);
        session.send(new Message.Need(wanted));
    }

    /** What the design does not do; the suite must notice. */
    private void ablated(Message.Cut closing, StagedUnit unit) {
        if (host.ablation().has(Ablation.Switch.EARLYACK)) {
            answeredEarly = true;
            session.send(new Message.Ack(closing.commit()));
        }
        if (host.ablation().has(Ablation.Switch.TOKENAHEAD)) {
            host.writer().submit(head -> head.beside(unit.sidePuts()), ignored -> {});
        }
        if (host.ablation().has(Ablation.Switch.HALFUNIT)) {
            IncomingUnit half = unit.half();
            host.writer().submit(head -> head.unit(half), ignored -> {});
        }
    }

    /**
     * Shows what a download has brought, before its CUT.
     *
     * @param place the token, which says how far it is; null for none
     * @param done whether all of it fitted; else it waits for the CUT
     */
    void show(List<Segment> segments, @Nullable ResumeToken place, Consumer<Boolean> done) {
        Refusals found = new Refusals();
        long report = setAside.nextReport();
        StagedUnit unit = unit(segments, 0, sidePuts(place, found, report));
        submit(head -> head.unit(unit, found), decided -> {
            refused(decided, found, report);
            boolean isShown = decided instanceof Decided.Committed || decided instanceof Decided.NothingToDo;
            if (isShown || closed) {
                segments.forEach(segment -> segment.discard(host.scratch()));
            }
            if (decided instanceof Decided.Committed) {
                lastContentWallMs = host.env().clock().wallMs();
                if (place != null) {
                    tokens.stored(place);
                }
            }
            if (closed) {
                lanes.discardUnit(host.scratch());
                return;
            }
            session.event(() -> {
                done.accept(isShown);
                settled();
            });
        });
    }

    /** Documents that came after something that depends on them. */
    long causalGaps() {
        return causalGaps;
    }

    /** What was not taken in this session. */
    Refusals refusals() {
        return refusals == null ? new Refusals() : refusals;
    }

    /** Milliseconds since 1970 when the last unit with content was applied; 0 for never. */
    long lastContentWallMs() {
        return lastContentWallMs;
    }

    /** The session is over. */
    void close() {
        closed = true;
        eagerness.close();
        if (!applying) {
            lanes.discardUnit(host.scratch());
        }
    }
}
