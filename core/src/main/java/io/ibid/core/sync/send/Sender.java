package io.ibid.core.sync.send;

import io.ibid.core.error.Ablation;
import io.ibid.core.store.Commit;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SessionKey;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * One direction of a session, seen from the end that has the changes. It sends, in the order of its own commits, every document that the
 * partner wants and may have, and closes with a CUT whenever it has nothing more: then the partner has everything up to that commit.
 *
 * <p>It keeps nothing per partner beyond the session. What a delta may build on is guessed from the commit up to which the partner says to
 * have everything; wrong guesses are found by the floors at the other end and come back as NEED.
 *
 * <p>Reads published snapshots only, so nothing that a power cut could take back ever leaves. Queries of which the partner has everything
 * travel on the live lane, new ones on a backfill beside it, until one CUT closes both ({@link SendLanes}). {@link SendPump} moves them. Loop
 * only.
 */
public final class Sender {
    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final RemoteSubscriptions queries;
    /** Queries that have no lane yet. */
    private List<RemoteSubscription> announced = new ArrayList<>(1);

    private final SendLanes lanes;
    private final SendPump pump;
    private final SendReconciliation reconciliation;
    private boolean resumed;
    private final SendUnit unit = new SendUnit();
    private final SendProgress progress = new SendProgress();
    private final SenderStatistics tally = new SenderStatistics();
    private final FilterTags tags;
    private final Reopening reopening;
    private final RepairQueue echoes;
    private final OutgoingSetAside setAside;
    private final RetainedOffers retained;

    public Sender(SyncHost host, SessionContext session, RemotePeer partner, SessionKey key, FrameWriter out) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.queries = new RemoteSubscriptions(host.supplies().queries());
        this.echoes = new RepairQueue(host.writer(), partner.storeId());
        this.setAside = new OutgoingSetAside(host, session, partner);
        Ablation ablation = host.ablation();
        OutwardGate gate = new OutwardGate(host, partner, tally, setAside, this::wake);
        this.lanes = new SendLanes(
                partner.storeId(),
                host.supplies().fresh(),
                () -> new Suspects(gate, key, ablation.has(Ablation.Switch.NOHELD)),
                credit -> new SendStream(credit, session, out, gate, echoes, setAside, tally, this::newTags, ablation));
        this.retained = new RetainedOffers(host, session, partner, lanes, gate, setAside);
        this.pump =
                new SendPump(host, session, partner.storeId(), queries, lanes, retained, unit, progress, this::newTags);
        this.reconciliation = new SendReconciliation(host, session, partner, key, queries, this::settled);
        this.tags = new FilterTags(host.access(), partner);
        this.reopening = new Reopening(tags, lanes, partner, ablation);
    }

    // ---- what the partner says

    public void on(Message.Subs subs) {
        try (Published published = host.published()) {
            announced.addAll(queries.revise(subs, partner, tags, host.routing(), published));
            announced.removeIf(wanted -> subs.removed().contains(wanted.id));
            lanes.removed(subs.removed());
            reconciliation.removed(subs.removed());
            if (resumed && !announced.isEmpty()) {
                open(published);
                retained.interestChanged(unit.isInFlight());
            }
        }
        pump.wake();
        host.changed();
    }

    public void on(Message.Resume resume) {
        if (resumed || queries.revision() == 0) {
            throw new ProtocolException(resumed ? "a second RESUME" : "RESUME before SUBS");
        }
        resumed = true;
        unit.begun(host.env().clock().monotonicMs());
        try (Published published = host.published()) {
            progress.begun(published.commitId());
            Message.Reset reset = Resumption.refusal(resume, announced, tags, published, host.ablation());
            if (setAside.resume() && resume.commit() > 0) {
                reset = new Message.Reset(reset == null ? Message.Reset.Reason.ECHO : reset.reason(), List.of());
            }
            if (reset != null) {
                session.send(reset);
            }
            if (reset != null && reset.collections().isEmpty()) {
                if (Resumption.provesRestore(reset.reason())) {
                    host.forked("its partner " + partner.peerKey() + " has seen commits that it has not");
                }
                announced.forEach(wanted -> wanted.restart(published.commitId()));
            } else if (resume.commit() > 0) {
                goOn(resume, reset == null ? List.of() : reset.collections());
            }
            reopening.look();
            if (!host.ablation().has(Ablation.Switch.ECHOMEM)) {
                loadOwed();
            }
            resume.forgotten().forEach(lanes::forgotten);
            if (partner.takesLanes()) {
                announce(lanes.live(), published);
                announceReopened(published);
                carryOn(resume.unfinished(), published);
            }
            if (!partner.takesLanes() || !announced.isEmpty()) {
                open(published);
            }
        }
        setAside.retries(lanes::concern).forEach(lanes.live().cursor()::retry);
        tellAcknowledged();
        pump.begin();
    }

    /** The partner's token is good: what it covers is live, but for queries on the collections that were refused. */
    private void goOn(Message.Resume resume, List<String> refused) {
        List<RemoteSubscription> covered = new ArrayList<>();
        for (long id : resume.queries()) {
            RemoteSubscription wanted = announced.stream()
                    .filter(one -> one.id == id)
                    .findFirst()
                    .orElseThrow(() -> new ProtocolException("RESUME with the unknown query " + id));
            if (wanted.query == null || !refused.contains(wanted.query.collection())) {
                announced.remove(wanted);
                wanted.resume(resume.commit());
                covered.add(wanted);
            }
        }
        lanes.live().interest().addAll(covered);
        unit.resumed(resume.commit());
        progress.acknowledged(resume.commit());
        tags.resume(resume.tags());
    }

    /** Gives the queries without a lane one of their own, or where the partner knows of none, the only one. */
    private void open(Published published) {
        SendLane lane = partner.takesLanes() ? lanes.backfill() : lanes.live();
        lane.interest().addAll(announced);
        announced = new ArrayList<>();
        announce(lane, published);
    }

    /** Downloads that broke off go on where they were, each on a lane of its own. */
    private void carryOn(List<Message.Unfinished> downloads, Published published) {
        for (int i = 0; i < downloads.size(); i++) {
            Message.Unfinished download = downloads.get(i);
            List<RemoteSubscription> wanted = announced.stream()
                    .filter(query -> download.queries().contains(query.id))
                    .toList();
            if (wanted.size() == download.queries().size()
                    && Resumption.mayCarryOn(download, wanted, tags, published, host.ablation())
                    && canReportEvictions(published)) {
                announced.removeAll(wanted);
                SendLane lane = lanes.backfill();
                lane.carryOn(wanted, download);
                announce(lane, List.of(), i + 1, download.reached().commit(), published);
            }
        }
    }

    /**
     * Whether this side can name all evictions that an interrupted download may contain. The remote peer would never send back one that
     * is left out. A server with a resume token resumes downloads regardless: its devices rely on that over bad links.
     */
    private boolean canReportEvictions(Published published) {
        return !SyncThreshold.RESUME_EVICTIONS.isExceededBy(published.image().evictions())
                || (host.config().isServer() && published.token(partner.storeId()) != null);
    }

    /** Opens the lane, and lets the partner say what it has of the queries that begin from nothing. */
    private void announce(SendLane lane, Published published) {
        LaneSubscriptions interest = lane.interest();
        List<Long> begun = published.commitId() > 0 ? interest.begun() : List.of();
        long from = interest.size() == 0 ? unit.lastCut() : Math.min(interest.since(), published.commitId());
        // Documents that the complete queries have brought are stepped over on the way back.
        lane.moveBackTo(from);
        announce(lane, begun, 0, from, published);
    }

    private void announce(SendLane lane, List<Long> begun, int unfinished, long from, Published published) {
        LaneSubscriptions interest = lane.interest();
        boolean isEmpty = interest.size() == 0;
        if (unit.lastCut() == 0) {
            lane.cursor()
                    .beginWithTombstonesFrom(
                            partner.keepsTombstonesFrom(host.env().clock().wallMs()));
        }
        BacklogEstimate.Place place =
                begun.isEmpty() ? lane.cursor().place() : new BacklogEstimate.Place(interest.collections(), 0, null);
        BacklogEstimate waiting =
                isEmpty ? BacklogEstimate.NOTHING : BacklogEstimate.estimate(published, place, partner.storeId());
        List<Long> returning = new ArrayList<>(lane.number() == 0 ? List.of() : interest.ids());
        returning.removeAll(begun);
        session.send(new Message.ResumeOk(
                queries.revision(),
                lane.number(),
                begun,
                returning,
                unfinished,
                from,
                waiting.documents(),
                waiting.bytes()));
    }

    public void on(Message.Recon step) {
        requireResumed("RECON");
        reconciliation.on(step);
    }

    /** It is known what the partner has of a query. */
    private void settled(long query, long commit, List<Message.Wanted> missing) {
        SendLane lane = lanes.of(query);
        missing.forEach(wanted -> lane.cursor().needed(wanted.key(), wanted.vector()));
        if (!queries.isComplete(query)) {
            lane.settled(query, commit);
        }
        pump.wake();
    }

    /** The partner may have forgotten that these documents were deleted: it gets them, so that whoever knows better can tell it. */
    public void offer(List<DocumentKey> documents) {
        if (!documents.isEmpty()) {
            host.writer().submit(head -> head.owe(partner.storeId(), documents), ignored -> {});
            documents.forEach(this::owe);
            pump.wake();
        }
    }

    /** Where the partner is on each lane, for the status rows; nothing when it wants nothing, or has not said what. */
    public List<BacklogEstimate.Place> places() {
        return resumed ? lanes.places() : List.of();
    }

    public void on(Message.Ack ack) {
        unit.on(ack);
        tally.acknowledged();
        progress.acknowledged(ack.commit());
        setAside.acknowledged(lanes.backfills().isEmpty());
        retained.acknowledged();
        if (echoes.acknowledged()) {
            loadOwed();
        }
        tellAcknowledged();
        pump.wake();
    }

    public void on(Message.Refused refused) {
        if (resumed) {
            retained.on(refused);
            setAside.on(refused, unit.lastCut()).forEach(lanes.live().cursor()::retry);
            pump.wake();
        } else {
            setAside.stated(refused.report());
        }
    }

    public void on(Message.Need need) {
        unit.on(need, tally.unacknowledgedDocuments());
        retained.on(need);
        need.documents().forEach(wanted -> lanes.live().cursor().needed(wanted.key(), wanted.vector()));
        pump.wake();
    }

    public void on(Message.Forget forget) {
        requireResumed("FORGET");
        lanes.on(forget);
        retained.on(forget);
        if (SyncThreshold.QUEUED_EVICTIONS.isExceededBy(lanes.queuedEvictions())) {
            // No CUT has confirmed them, so the remote peer starts its next session by comparing what it has.
            session.fail(
                    FaultCode.BUSY,
                    "reconnecting to compare: more than " + SyncThreshold.QUEUED_EVICTIONS.value()
                            + " evicted documents wait to be sent again");
        }
        pump.wake();
    }

    /** The partner gets the changes from somebody else too, or needs them from here after all. */
    public void on(Message.Mode mode) {
        requireResumed("MODE");
        lanes.live().stream().on(mode);
    }

    public void on(Message.Credit more) {
        requireResumed("CREDIT");
        lanes.on(more);
        pump.wake();
    }

    public void on(Message.Held answer) {
        requireResumed("HELD");
        pump.on(answer);
    }

    private void requireResumed(String what) {
        if (!resumed) {
            throw new ProtocolException(what + " before RESUME");
        }
    }

    public boolean isResumed() {
        return resumed;
    }

    /** The partner has what it may have up to this commit, or will be asked about it when it resumes. */
    public long deliveredUpTo() {
        if (!resumed) {
            return Long.MAX_VALUE;
        }
        boolean isReoffering = progress.isReoffering()
                || lanes.all().stream().anyMatch(lane -> lane.interest().isReopened());
        return isReoffering ? -1 : reached();
    }

    /** Nothing of the commits up to this one is on its way to the partner any more. */
    public long arrivedUpTo() {
        return resumed && lanes.backfills().isEmpty() && tally.unacknowledgedDocuments() == 0
                ? Long.MAX_VALUE
                : reached();
    }

    /** The filter has changed. What it keeps away now is kept away from the next chunk on; what it lets through now is gone through again. */
    public void filterChanged() {
        if (resumed) {
            retained.interestChanged(unit.isInFlight());
            reopening.look();
            try (Published published = host.published()) {
                announceReopened(published);
            }
            pump.wake();
        }
    }

    private void announceReopened(Published published) {
        SendLane lane = reopening.take();
        if (lane != null) {
            announce(lane, published);
        }
    }

    // ---- what happens here

    /** A commit was published. */
    public void onCommit(Commit commit) {
        if (!resumed) {
            return;
        }
        setAside.announce();
        boolean isFromPartner = partner.storeId().equals(commit.origin());
        if (isFromPartner) {
            commit.echoes().forEach(this::owe);
        }
        progress.published(commit.id(), !isFromPartner || !commit.echoes().isEmpty());
        tellAcknowledged();
        if (commit.evicts()) {
            retained.evicted();
        }
        pump.onCommit(commit);
    }

    private void tellAcknowledged() {
        long reached = reached();
        boolean isDelivered = deliveredUpTo() >= reached;
        host.acknowledged(partner, reached, isDelivered);
        // Without lanes, the live lane also holds the queries that are not complete.
        if (isDelivered && reached > 0 && partner.takesLanes()) {
            host.deliveries()
                    .acknowledged(
                            partner, reached, readable(lanes.live().interest().selection()));
        }
    }

    /** The result outlives the session, so it must not capture {@code this}. */
    private Predicate<Record> readable(Predicate<Record> selected) {
        Access access = host.access();
        RemotePeer reader = partner;
        return record -> selected.test(record) && access.mayRead(reader, record.key());
    }

    /** The partner has everything up to this commit that it wants and may have. A backfill may bring something of any commit. */
    private long reached() {
        return lanes.backfills().isEmpty() ? progress.reached() : 0;
    }

    private void owe(DocumentKey key) {
        if (!host.ablation().has(Ablation.Switch.NOECHO) && echoes.add(key)) {
            lanes.live().cursor().owed(key);
        }
    }

    private void loadOwed() {
        echoes.load(found -> session.event(() -> {
            found.forEach(this::owe);
            pump.wake();
        }));
    }

    /** The partner has sent older versions of these documents than ours. */
    public void owe(List<Message.Wanted> behind) {
        if (resumed && !behind.isEmpty() && !host.ablation().has(Ablation.Switch.NOECHO)) {
            for (Message.Wanted wanted : behind) {
                if (lanes.live().stream().isLazy()) {
                    owe(wanted.key());
                } else if (echoes.add(wanted.key())) {
                    lanes.live().cursor().needed(wanted.key(), wanted.vector());
                }
            }
            pump.wake();
        }
    }

    public void close() {
        pump.close();
        reconciliation.close();
    }

    /** What the partner does not know of the filter yet; from now on it does. */
    private SortedMap<String, Long> newTags() {
        return tags.tell(lanes::concern);
    }

    /** Whether nothing is under way, and has not been for a while. */
    public boolean isQuiet() {
        return pump.isQuiet();
    }

    /** Something that held units up has ended. */
    public void wake() {
        pump.wake();
    }

    /** The link has sent all that waited. */
    public void drained() {
        pump.drained();
    }

    public SenderStatistics tally() {
        tally.passedOver = lanes.passedOver();
        return tally;
    }
}
