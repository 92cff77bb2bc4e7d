package io.ibid.core.sync.receive;

import io.ibid.core.storage.Storage;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.StoreThreshold;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The unit that one CUT closed, for the holder of the writer turn: the staged segments without the documents that will come again.
 * Immutable; everything that the loop may change meanwhile was copied.
 */
final class StagedUnit implements IncomingUnit {
    private final Storage scratch;
    private final RemotePeer partner;
    private final Reception reception;
    private final List<Segment> segments;
    private final SortedMap<DocumentKey, Long> forgotten;
    private final long forgetSeen;
    private final Supplier<List<SidePut>> sidePuts;

    /**
     * @param forgotten the FORGET that told the supplier of each document's eviction
     * @param forgetSeen the last FORGET that the supplier knew of
     * @param sidePuts asked once the unit has been walked
     */
    StagedUnit(
            Storage scratch,
            RemotePeer partner,
            Reception reception,
            List<Segment> segments,
            SortedMap<DocumentKey, Long> forgotten,
            long forgetSeen,
            Supplier<List<SidePut>> sidePuts) {
        this.scratch = scratch;
        this.partner = partner;
        this.reception = reception;
        this.segments = List.copyOf(segments);
        this.forgotten = Collections.unmodifiableSortedMap(new TreeMap<>(forgotten));
        this.forgetSeen = forgetSeen;
        this.sidePuts = sidePuts;
    }

    @Override
    public StoreId supplier() {
        return partner.storeId();
    }

    @Override
    public Reception reception() {
        return reception;
    }

    @Override
    public boolean isForgottenUnseen(DocumentKey key) {
        return forgotten.getOrDefault(key, 0L) > forgetSeen;
    }

    @Override
    public List<SidePut> sidePuts() {
        return sidePuts.get();
    }

    @Override
    public Deltas open() {
        return new Walk(false);
    }

    /**
     * As holder of the turn. When nothing in the unit is new there is no commit that could tell which of its documents the supplier is
     * behind on; they are collected here.
     */
    Proposal decide(Head head, UnitFindings found) {
        Proposal proposal = head.unit(this, found.refusals);
        if (proposal instanceof Change.Unit unit) {
            found.late = unit.late();
            if (!unit.makesCommit()) {
                collect(unit.behind(), found.behind);
            }
        }
        return proposal;
    }

    private void collect(BitSet positions, List<Message.Wanted> behind) {
        try (Deltas deltas = open()) {
            int position = 0;
            for (Staged staged = deltas.next();
                    staged != null && !StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(behind.size());
                    staged = deltas.next(), position++) {
                if (positions.get(position)) {
                    behind.add(new Message.Wanted(staged.key(), staged.delta().vv()));
                }
            }
        }
    }

    /** Ablation HALFUNIT: every other entry, without the token. */
    IncomingUnit half() {
        StagedUnit whole = this;
        return new IncomingUnit() {
            @Override
            public StoreId supplier() {
                return whole.supplier();
            }

            @Override
            public Deltas open() {
                return whole.new Walk(true);
            }

            @Override
            public List<SidePut> sidePuts() {
                return List.of();
            }
        };
    }

    /** Deltas that follow each other in a segment, where their numbers are their positions in the unit plus {@code shift}. */
    private record Stretch(Segment.Walk segment, int shift) {}

    private final class Walk implements Deltas {
        /** By the position at which each begins. */
        private final TreeMap<Integer, Stretch> stretches = new TreeMap<>();

        private final List<Segment.Walk> opened = new ArrayList<>();
        private final boolean skipsHalf;
        private int at = -1;
        private int given;
        private boolean skipped;

        private Walk(boolean skipsHalf) {
            this.skipsHalf = skipsHalf;
        }

        @Override
        public @Nullable Staged next() {
            while (at < segments.size()) {
                Staged staged = at < 0 ? null : opened.get(at).next();
                if (staged == null) {
                    at++;
                    if (at < segments.size()) {
                        opened.add(segments.get(at).walk(scratch));
                    }
                } else {
                    skipped = skipsHalf && !skipped;
                    if (!skipped) {
                        remember(opened.get(at));
                        return staged;
                    }
                }
            }
            return null;
        }

        private void remember(Segment.Walk segment) {
            Stretch stretch = new Stretch(segment, segment.number() - given);
            if (given == 0 || !stretch.equals(stretches.lastEntry().getValue())) {
                stretches.put(given, stretch);
            }
            given++;
        }

        @Override
        public Staged again(int position) {
            Stretch stretch = stretches.floorEntry(position).getValue();
            return stretch.segment.again(position + stretch.shift);
        }

        @Override
        public void close() {
            opened.forEach(Segment.Walk::close);
        }
    }
}
