package io.ibid.core.sync.receive;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A unit, or a batch of a progressive backfill, as the writer sees it: the staged segments without the documents that
 * were requested again. The holder of the write lock reads it and records its findings here; the loop reads them
 * afterwards.
 */
final class StagedUnit implements IncomingUnit {
    private final RemotePeer remote;
    private final Reception reception;
    private final List<Segment> segments;
    private final Set<DocumentKey> unconfirmedEvictions;
    private final EvictedCopyFilter.Pass copies;
    private final ResumeToken token;
    private final long report;

    private final Refusals refusals = new Refusals();
    private final List<Message.NeededDocument> staleAtSender = new ArrayList<>();
    private int causalGaps;
    private int acceptedChanges;

    /**
     * @param unconfirmedEvictions evicted documents of which the sender did not know yet at its CUT
     * @param report the number of the REFUSED message, should the decision refuse something
     */
    StagedUnit(
            RemotePeer remote,
            Reception reception,
            List<Segment> segments,
            Set<DocumentKey> unconfirmedEvictions,
            EvictedCopyFilter.Pass copies,
            ResumeToken token,
            long report) {
        this.remote = remote;
        this.reception = reception;
        this.segments = List.copyOf(segments);
        this.unconfirmedEvictions = unconfirmedEvictions;
        this.copies = copies;
        this.token = token;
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
    public Reception reception() {
        return reception;
    }

    @Override
    public boolean isEvictedUnseen(DocumentKey key) {
        return unconfirmedEvictions.contains(key);
    }

    @Override
    public boolean trySkip(DocumentKey key, EvictedVersion evicted) {
        return copies.trySkip(key, evicted);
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
        SidePut put = SidePut.token(sender(), token().encode());
        return refusals.needsReport() ? List.of(put, IncomingSetAside.reportPut(remote, report)) : List.of(put);
    }

    @Override
    public Deltas open() {
        return new Scan();
    }

    /** Decides on a whole unit, under the write lock. */
    Proposal decide(Head head) {
        Proposal proposal = head.unit(this, refusals);
        if (proposal instanceof Change.Unit change) {
            causalGaps = change.late();
            acceptedChanges = change.accepted().cardinality();
            if (!change.makesCommit()) {
                collectStale(change.behind());
            }
        }
        return proposal;
    }

    private void collectStale(BitSet positions) {
        try (Deltas deltas = open()) {
            int position = 0;
            for (Staged staged = deltas.next();
                    staged != null && !StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(staleAtSender.size());
                    staged = deltas.next(), position++) {
                if (positions.get(position)) {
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

    int acceptedChanges() {
        return acceptedChanges;
    }

    Refusals refusals() {
        return refusals;
    }

    long report() {
        return report;
    }

    /** Consecutive deltas of one segment, whose indexes there are their positions in the unit plus {@code shift}. */
    private record Stretch(Segment.Scan segment, int shift) {}

    private final class Scan implements Deltas {
        /** By the position at which each stretch starts. */
        private final TreeMap<Integer, Stretch> stretches = new TreeMap<>();

        private final List<Segment.Scan> opened = new ArrayList<>();
        private @Nullable Stretch last;
        /** The one segment that keeps a block in memory for {@link #again}. */
        private Segment.@Nullable Scan reread;

        private int segmentIndex;
        private int position;
        private boolean isSegmentFiltered;

        @Override
        public @Nullable Staged next() {
            for (; segmentIndex < segments.size(); segmentIndex++) {
                if (segmentIndex == opened.size()) {
                    opened.add(segments.get(segmentIndex).scan());
                    isSegmentFiltered = copies.appliesTo(segments.get(segmentIndex));
                }
                Segment.Scan segment = opened.get(segmentIndex);
                Staged staged = segment.next();
                if (staged != null) {
                    int shift = segment.lastIndex() - position;
                    if (last == null || !last.segment.equals(segment) || last.shift != shift) {
                        last = new Stretch(segment, shift);
                        stretches.put(position, last);
                    }
                    position++;
                    return staged;
                }
            }
            return null;
        }

        @Override
        public boolean mayBeCopy() {
            return isSegmentFiltered;
        }

        @Override
        public Staged again(int earlier) {
            Stretch stretch = stretches.floorEntry(earlier).getValue();
            if (reread != null && reread != stretch.segment) {
                reread.releaseEarlier();
            }
            reread = stretch.segment;
            return stretch.segment.get(earlier + stretch.shift);
        }

        @Override
        public void close() {
            opened.clear();
        }
    }
}
