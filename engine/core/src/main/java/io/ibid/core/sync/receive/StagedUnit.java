package io.ibid.core.sync.receive;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.removal.SelfGrantReview;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.change.UnitAuthors;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.RefusalKeeper;
import io.ibid.core.store.decision.UnitPrebuild;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.SenderReceipt;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.BackfillHistory.HistoryUpdate;
import io.ibid.core.sync.progress.ReceivedCommits;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A unit, or a batch of a progressive backfill, as the writer sees it: the staged segments without the documents that
 * were requested again. The holder of the write lock reads it and records its findings here; the loop reads them
 * afterwards.
 */
final class StagedUnit implements IncomingUnit {
    private final RemotePeer remote;
    private final ReceivedCommits received;
    private final Reception reception;
    private final UnitAuthors authors;
    private final List<Segment> segments;
    private final Set<DocumentKey> unconfirmedEvictions;
    private final EvictedCopyFilter.Pass copies;
    private final ResumeToken token;
    private final HistoryUpdate history;
    private final long report;
    private final @Nullable UnitPrebuild prebuild;
    private final @Nullable SelfGrantReview review;

    private final RefusalKeeper.Collector refusedWork;
    private final Refusals refusals = new Refusals();
    private final List<Message.NeededDocument> staleAtSender = new ArrayList<>();
    private long commit;
    private int causalGaps;
    private int acceptedChanges;

    /**
     * @param unconfirmedEvictions evicted documents of which the sender did not know yet at its CUT
     * @param report the number of the REFUSED message, should the decision refuse something
     * @param prebuild has read exactly these segments; null for none
     * @param review null unless this peer is the server of the sender
     */
    StagedUnit(
            RemotePeer remote,
            ReceivedCommits received,
            Reception reception,
            UnitAuthors authors,
            List<Segment> segments,
            Set<DocumentKey> unconfirmedEvictions,
            EvictedCopyFilter.Pass copies,
            ResumeToken token,
            HistoryUpdate history,
            long report,
            @Nullable UnitPrebuild prebuild,
            @Nullable SelfGrantReview review,
            RefusalKeeper.Collector refusedWork) {
        if (prebuild != null && review != null) {
            throw new AssertionError("prebuilt documents would bypass the review of " + remote.peerKey());
        }
        this.review = review;
        this.refusedWork = refusedWork;
        this.prebuild = prebuild;
        this.remote = remote;
        this.received = received;
        this.reception = reception;
        this.authors = authors;
        this.segments = List.copyOf(segments);
        this.unconfirmedEvictions = unconfirmedEvictions;
        this.copies = copies;
        this.token = token;
        this.history = history;
        this.report = report;
    }

    @Override
    public long stagedBytes() {
        return segments.stream().mapToLong(Segment::bytes).sum();
    }

    @Override
    public StoreId sender() {
        return remote.storeId();
    }

    @Override
    public SenderReceipt receiptAt(long hlc) {
        return new SenderReceipt(remote.peerKey(), remote.storeId(), received.at(HybridClock.milliseconds(hlc)));
    }

    @Override
    public UnitAuthors authors() {
        return authors;
    }

    @Override
    public Reception reception() {
        return reception;
    }

    @Override
    public boolean isEvictedUnseen(DocumentKey key) {
        return unconfirmedEvictions.contains(key);
    }

    @Override
    public boolean trySkip(DocumentKey key, EvictedVersion evicted) {
        return copies.trySkipAsHiddenCopy(key, evicted);
    }

    @Override
    public boolean trySkipDigest(DocumentKey key, EvictedVersion evicted) {
        return copies.trySkipDigest(key, evicted);
    }

    HistoryUpdate history() {
        return history;
    }

    EvictedCopyFilter.Pass copies() {
        return copies;
    }

    /** Returns the token that holds once the unit is applied. Called after the decision has scanned the unit. */
    ResumeToken token() {
        return copies.holdBack(token);
    }

    /** Called after the decision has scanned the unit, so the refusals are known. */
    @Override
    public List<SidePut> sidePuts() {
        List<SidePut> puts = new ArrayList<>(history.puts());
        puts.add(SidePut.token(sender(), token().encode()));
        if (refusals.needsReport()) {
            puts.add(IncomingSetAside.reportPut(remote, report));
        }
        return puts;
    }

    @Override
    public Deltas open() {
        return new UnitScan(segments, copies::appliesTo);
    }

    /** Decides on a whole unit, under the write lock. */
    Proposal decide(Head head) {
        Proposal proposal = decideBatch(head);
        if (proposal instanceof Change.Unit change) {
            causalGaps = change.late();
            acceptedChanges = change.accepted().cardinality()
                    + (prebuild != null && change.unit().prebuilt() != null ? prebuild.documents() : 0);
            if (!change.makesCommit()) {
                collectStale(change);
            }
        }
        return proposal;
    }

    /** Decides on a batch of a progressive backfill, under the write lock. */
    Proposal decideBatch(Head head) {
        Proposal proposal = refusedWork.review(head, this, refusals, propose(head));
        commit = proposal instanceof Change change && change.makesCommit() ? change.commitAfter(head.commitId()) : 0;
        return proposal;
    }

    private Proposal propose(Head head) {
        if (review != null) {
            return review.decide(head, this, refusals);
        }
        return prebuild == null ? head.unit(this, refusals) : prebuild.decide(head, this, refusals);
    }

    void onCommitted() {
        if (review != null) {
            review.logUndos();
        }
    }

    private void collectStale(Change.Unit change) {
        try (Deltas deltas = change.unit().open()) {
            int position = 0;
            for (Staged staged = deltas.next();
                    staged != null && !StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(staleAtSender.size());
                    staged = deltas.next(), position++) {
                if (change.behind().get(position)) {
                    staleAtSender.add(new Message.NeededDocument(
                            staged.key(), staged.delta().vv()));
                }
            }
        }
    }

    /**
     * Returns the first documents of which the sender has an older version than we have. Only for a unit without a
     * commit; otherwise the commit names them.
     */
    List<Message.NeededDocument> staleAtSender() {
        return staleAtSender;
    }

    /** Returns how many documents arrived after a visible change that depends on them. */
    int causalGaps() {
        return causalGaps;
    }

    /** Returns the commit that the decision has proposed; 0 for none. */
    long commit() {
        return commit;
    }

    int acceptedChanges() {
        return acceptedChanges;
    }

    Refusals refusals() {
        return refusals;
    }

    long report() {
        return report;
    }
}
