package io.ibid.core.sync.receive;

import io.ibid.core.error.Ablation;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.QueryKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.ResumeToken;
import io.ibid.core.sync.shared.CreditWindow;
import io.ibid.core.sync.shared.PartialBackfill;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.shared.StagingRoom;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * One direction of a session, seen from the end that wants the changes. It says what it wants and where it stands, stages what comes,
 * and at each CUT applies all of it in one commit, together with the token that says where it stands now. So readers see either nothing of
 * a unit or all of it, and after any failure the token is exactly what the data is.
 */
public final class Receiver {
    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final StagingRoom room;
    private final ReceiveLanes lanes;
    private final LocalSubscriptions queries;
    private final EvictionReporter forgetting = new EvictionReporter();
    private final TokenTracker tokens;
    private final IncomingSetAside setAside;

    private boolean resuming;
    private boolean resumed;
    private boolean holdsBack;
    private boolean beganWithoutToken;
    private boolean closed;
    private final UnitApplier application;
    private final FlowControl granting;
    private final ProgressiveApplier early;
    private final ResumableBackfills offered;
    private final HeldReply held;
    private final ReceiveReconciliation reconciliation;
    private final AntiEntropy comparison;

    public Receiver(SyncHost host, SessionContext session, RemotePeer partner, SessionKey key) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.queries = new LocalSubscriptions(host.config().isServer());
        this.tokens = new TokenTracker(host, partner);
        this.setAside = new IncomingSetAside(host, session, partner);
        this.room = host.scratch().newRoom();
        this.lanes = new ReceiveLanes(queries, host.config().creditBytes(), this::lane);
        this.application =
                new UnitApplier(host, session, partner, lanes, queries, forgetting, tokens, setAside, this::applied);
        this.granting = new FlowControl(host, session, partner, lanes, application);
        this.offered = new ResumableBackfills(host.downloads().broken(), queries);
        Barrier stocktaking = new Barrier(host, session, partner.storeId());
        this.reconciliation = new ReceiveReconciliation(host, session, queries, key, stocktaking);
        this.held = new HeldReply(host, session, lanes, queries, key, stocktaking);
        this.early = new ProgressiveApplier(host, partner, lanes, queries, tokens, application, held);
        this.comparison = new AntiEntropy(host, queries, tokens, reconciliation);
    }

    private ReceiveLane lane(CreditWindow credit) {
        return new ReceiveLane(
                new Staging(host.scratch(), room, credit, () -> session.event(this::settled), this::scratchFailed),
                credit);
    }

    // ---- beginning

    /** Reads the token and what was evicted since, then says where we stand. */
    public void start() {
        resuming = true;
        host.downloads().met(partner.storeId(), session);
        Published published = host.published();
        ResumeToken found = tokens.load(published);
        beganWithoutToken = found == null || found.commit() == 0;
        readEvictions(published, found == null ? Long.MAX_VALUE : found.asOf(), this::resume);
    }

    /** The partner goes on with a download of ours. We may have evicted what it holds of that, and without a token RESUME says nothing of it. */
    public void partnerCarriesOn() {
        if (beganWithoutToken) {
            readEvictions(host.published(), 0, evicted -> {
                forgetting.add(nameable(evicted), 1);
                forget();
            });
        }
    }

    /** Off the loop, since it is a scan. Closes the snapshot. */
    private void readEvictions(Published published, long after, Consumer<List<DocumentKey>> then) {
        long head = published.commitId();
        List<DocumentKey> evicted = new ArrayList<>();
        Runnable scan = () -> evicted.addAll(
                after < head
                        ? published.evictedAfter(after, SyncThreshold.RESUME_EVICTIONS.intValue() + 1)
                        : List.of());
        host.env().offload().run(scan, failure -> {
            published.close();
            session.event(() -> {
                if (failure != null) {
                    session.fail(FaultCode.BUSY, "the store cannot be read: " + failure.getMessage());
                } else if (!closed) {
                    tokens.evicted(evicted.isEmpty() ? 0 : head);
                    then.accept(evicted);
                }
            });
        });
    }

    private void resume(List<DocumentKey> evicted) {
        resuming = false;
        resumed = true;
        SortedSet<QueryKey> wanted = queries.keys(host.wantedOf(partner));
        tokens.wanted(wanted);
        if (SyncThreshold.RESUME_EVICTIONS.isExceededBy(evicted.size())) {
            tokens.voided();
            reconciliation.offerSurplus(List.of());
        }
        early.applied();
        ResumeToken from = tokens.current();
        queries.update(host.wantedOf(partner), from).forEach(session::send);
        offered.collect(
                host.downloads().broken().take(partner.storeId()),
                from == null ? Collections.emptySortedSet() : from.complete(),
                from == null ? null : from.partial(),
                some -> evicted.isEmpty() && (some.containsAll(wanted) || !tokens.isBehindOthers(wanted)));
        setAside.resume();
        List<Message.Unfinished> unfinished = offered.named(host.ablation().has(Ablation.Switch.NEEDLOST));
        if (from == null || from.commit() == 0) {
            session.send(
                    new Message.Resume(partner.storeId(), 0, 0, List.of(), Message.NO_TAGS, List.of(), unfinished));
        } else {
            List<DocumentKey> forgotten = host.ablation().has(Ablation.Switch.NOFORGET) ? List.of() : nameable(evicted);
            int fit = EvictionReporter.fitting(forgotten);
            session.send(new Message.Resume(
                    partner.storeId(),
                    from.commit(),
                    from.chain(),
                    queries.idsOf(from.complete()),
                    from.tags(),
                    forgotten.subList(0, fit),
                    unfinished));
            forgetting.add(forgotten.subList(fit, forgotten.size()), from.asOf() + 1);
        }
        forget();
        comparison.plan();
        if (setAside.beginsReports()) {
            comparison.hasten();
        }
        host.changed();
    }

    /** A token at commit 0 is not sent in RESUME, so the sender starts its queries from nothing. */
    private List<Long> complete() {
        ResumeToken now = tokens.current();
        return now == null || now.commit() == 0 ? List.of() : queries.idsOf(now.complete());
    }

    /** The set of subscriptions has changed. */
    public void wantedChanged() {
        if (resumed) {
            List<SubscriptionQuery> wanted = host.wantedOf(partner);
            tokens.wanted(queries.keys(wanted));
            List<SubscriptionQuery> asked = queries.askedOf(wanted);
            // On a lane of its own a new query could overtake what it depends on in a complete one.
            holdsBack = (!lanes.isOpen() || lanes.isDownloading()) && tokens.isBehindOthers(queries.keys(asked));
            List<Message.Subs> revisions = queries.update(holdsBack ? asked : wanted, tokens.current());
            if (!revisions.isEmpty()) {
                revisions.forEach(session::send);
                reconciliation.revised();
                lanes.revised();
                host.changed();
            }
        }
    }

    // ---- what the partner says

    public void on(Message.ResumeOk ok) {
        if (!resumed || (ok.lane() > 0 && !lanes.isOpen()) || ok.revision() > queries.revision()) {
            throw new ProtocolException("RESUME_OK of lane " + ok.lane() + " and revision " + ok.revision());
        }
        ReceiveLane lane = lanes.open(ok);
        if (!Collections.disjoint(ok.returning(), complete())) {
            lane.mustBeginAgain(); // it brings only a part of what these queries select; the rest is live
        }
        InterruptedBackfill earlier = offered.taken(ok);
        if (earlier != null) {
            lane.carryOn(earlier);
        }
        early.opened(lane, ok);
        reconciliation.open(ok);
    }

    public void on(Message.Reset reset) {
        if (!resumed || lanes.isOpen()) {
            throw new ProtocolException("RESET when no token was offered");
        }
        if (reset.collections().isEmpty()) {
            tokens.voided();
        } else {
            tokens.voided(reset.collections());
        }
        if (reset.reason() != Message.Reset.Reason.FILTER) {
            reconciliation.offerSurplus(reset.collections());
        }
        host.changed();
    }

    public void on(Message.Chunk chunk) {
        ReceiveLane lane = lanes.get(chunk.lane(), "CHUNK");
        tokens.filtered(chunk.tags());
        lane.take(host.ablation().has(Ablation.Switch.LAZYLOST) ? withoutDigests(chunk) : chunk, tokens.tags());
        early.look();
        granting.look();
    }

    /** What the design does not do: takes word of a change for the change. */
    private static Message.Chunk withoutDigests(Message.Chunk chunk) {
        List<Message.Entry> entries = chunk.entries().stream()
                .filter(entry -> !entry.delta().isDigest())
                .toList();
        return new Message.Chunk(
                chunk.lane(), chunk.sequence(), chunk.readAt(), chunk.tags(), chunk.length(), entries, chunk.reached());
    }

    /** @param arrivedUpTo our own commit up to which the partner had all that we sent it when it said this */
    public void on(Message.Cut cut, long arrivedUpTo) {
        if (cut.revision() > queries.revision()) {
            throw new ProtocolException("CUT of revision " + cut.revision());
        }
        if (held.isOpen()) {
            throw new ProtocolException("CUT while HELD is unanswered");
        }
        for (int number : new int[] {0, cut.backfillLane()}) {
            if (reconciliation.isOpen(lanes.get(number, "CUT").queries())) {
                throw new ProtocolException("CUT of lane " + number + " while RECON is under way");
            }
        }
        tokens.arrived(arrivedUpTo);
        application.on(cut);
    }

    public void on(Message.SetAside notice) {
        setAside.on(notice);
    }

    public void on(Message.Recon step) {
        reconciliation.on(step);
    }

    public void on(Message.Held question) {
        if (!lanes.isOpen() || application.isBusy()) {
            throw new ProtocolException("HELD before RESUME_OK or before the CUT was answered");
        }
        held.on(question);
    }

    /** Every few seconds: begins what is due. */
    public void look() {
        if (lanes.isOpen()) {
            retryRefused();
        }
        if (lanes.isOpen() && !application.isBusy() && lanes.liveBytes() == 0) {
            comparison.startIfDue(this::complete);
        }
    }

    /** Asks again for refused documents that may be acceptable now. FORGET makes a sender of any version send them whole. */
    private void retryRefused() {
        List<DocumentKey> due = setAside.takeDue();
        if (due.isEmpty()) {
            return;
        }
        try (Published published = host.published()) {
            forgetting.add(due, published.commitId() + 1);
        }
        forget();
        if (setAside.takeUnlisted()) {
            comparison.hasten();
        }
    }

    /** Something was put away: a CUT that waited for it can be applied, and there is room for more. */
    private void settled() {
        if (!closed) {
            granting.look();
            application.settled();
            early.look();
            held.settled();
        }
    }

    // ---- what happens here

    /** A commit was published: evicted documents must be forgotten by the supplier too. */
    public void onCommit(Commit commit) {
        if (commit.origin() != null) {
            application.broughtElsewhere();
        }
        if (!commit.evicts() || !(resuming || resumed)) {
            return;
        }
        List<DocumentKey> evicted = new ArrayList<>();
        for (Touch touch : commit.touched()) {
            if (touch.evicted()) {
                evicted.add(touch.key());
                if (SyncThreshold.UNCONFIRMED_EVICTIONS.isExceededBy(evicted.size())) {
                    break;
                }
            }
        }
        if (!evicted.isEmpty()) {
            lanes.mustBeginAgain();
            reportEvicted(evicted, commit.id());
        }
    }

    /**
     * Tells the sender that these documents are not here. Too many to keep in memory end the session instead: the resume token is older than
     * the evictions, so the next session names them or compares what both sides have.
     */
    private void reportEvicted(List<DocumentKey> evicted, long commit) {
        tokens.evicted(commit);
        if (SyncThreshold.UNCONFIRMED_EVICTIONS.isExceededBy(forgetting.unconfirmed() + evicted.size())) {
            session.fail(
                    FaultCode.BUSY,
                    "reconnecting to compare: more than " + SyncThreshold.UNCONFIRMED_EVICTIONS.value()
                            + " documents were evicted");
        } else {
            forgetting.add(nameable(evicted), commit);
            forget();
        }
    }

    /** Reports earlier evictions again, of those collections that we subscribe to. */
    public void reportEvicted(List<DocumentKey> documents) {
        List<DocumentKey> subscribed = documents.stream()
                .filter(key -> !queries.on(key.collection()).isEmpty())
                .toList();
        if (!subscribed.isEmpty()) {
            try (Published now = host.published()) {
                reportEvicted(subscribed, now.commitId());
            }
        }
    }

    /** Who may neither read nor write a document must not learn its id. */
    private List<DocumentKey> nameable(List<DocumentKey> documents) {
        return documents.stream()
                .filter(key ->
                        host.access().mayRead(partner, key) || host.access().mayWrite(partner, key))
                .toList();
    }

    private void forget() {
        if (resumed && !host.ablation().has(Ablation.Switch.NOFORGET)) {
            for (Message.Forget message = forgetting.next(); message != null; message = forgetting.next()) {
                session.send(message);
            }
        }
    }

    private void scratchFailed(Throwable failure) {
        if (closed) {
            host.downloads().broken().discardAll(); // what this session has left has a hole
        } else {
            lanes.mustBeginAgain();
            session.event(() -> session.fail(
                    FaultCode.BUSY,
                    "the scratch storage cannot be written: " + failure.getMessage(),
                    host.downloads().setback().nextWaitMs()));
        }
    }

    /** Idempotent: a session ends, and then its link. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        tokens.close();
        held.close();
        reconciliation.close();
        granting.close();
        List<PartialBackfill> unfinished = new ArrayList<>(lanes.leave(application.isApplying()));
        unfinished.addAll(offered.unanswered());
        host.downloads().left(partner.storeId(), session, unfinished);
        application.close();
        lanes.all().forEach(lane -> lane.staging().close());
    }

    private void applied() {
        if (holdsBack) {
            wantedChanged();
        }
        granting.applied();
        early.applied();
    }

    // ---- for the status rows

    /** The supplier's commit up to which the query is complete, or a negative number. */
    public long completeUpTo(SubscriptionQuery query) {
        ResumeToken now = tokens.current();
        return now != null && now.complete().contains(QueryKey.of(query)) ? now.commit() : -1;
    }

    /** Documents that the partner brought after something that depends on them, in this session. */
    public long causalGaps() {
        return application.causalGaps();
    }

    /** What was not taken of what the partner has sent in this session. */
    public Refusals refusals() {
        return application.refusals();
    }

    /** Milliseconds since 1970 when the last unit with content was applied in this session; 0 for never. */
    public long lastContentWallMs() {
        return application.lastContentWallMs();
    }
}
