package io.ibid.core.sync.send;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes that the remote peer has kept from interrupted sessions, as its STAGED names them. The sender picks
 * documents as if the peer had kept nothing; only {@link EntryBuffer} replaces equal entries by references. So a stale
 * or lost offer costs bytes and never changes a result. Loop only.
 */
final class RemoteStaging {
    /**
     * Overlapping queries bring one version several times, so runs may begin alike. The limit bounds the comparisons.
     * The shortest runs stay, because they are the most likely to recur.
     */
    private static final int ALIKE_RUNS_MAX = 8;

    private enum Phase implements CheckedPhase<Phase> {
        NONE,
        OFFERED,
        /** The remote peer frees everything when it acknowledges the unanswered CUT. */
        SUSPENDED;

        @Override
        public boolean canBecome(Phase next) {
            return switch (this) {
                case NONE -> next == OFFERED;
                case OFFERED -> next == SUSPENDED;
                case SUSPENDED -> next == OFFERED || next == NONE;
            };
        }
    }

    /** @param index its position in STAGED */
    record OfferedRun(int index, Message.Run run) {}

    private Phase phase = Phase.NONE;
    /** The unused runs by {@link Message.Run#first}. */
    private final Map<Integer, List<OfferedRun>> runs = new TreeMap<>();
    /** The positions in STAGED of the unused pieces. */
    private final Map<ContentHash, Deque<Integer>> pieces = new TreeMap<>();

    private OptionalLong baseline = OptionalLong.empty();

    void on(Message.Staged staged) {
        if (phase != Phase.NONE) {
            throw new ProtocolException("a second STAGED");
        }
        phase = phase.transitionTo(Phase.OFFERED, this);
        baseline = staged.runs().isEmpty() ? OptionalLong.empty() : OptionalLong.of(staged.baseline());
        for (int i = 0; i < staged.runs().size(); i++) {
            List<OfferedRun> alike = runs.computeIfAbsent(staged.runs().get(i).first(), first -> new ArrayList<>(1));
            alike.add(new OfferedRun(i, staged.runs().get(i)));
            if (alike.size() > ALIKE_RUNS_MAX) {
                alike.remove(Collections.max(
                        alike, Comparator.comparingInt(offered -> offered.run().entries())));
            }
        }
        for (int i = 0; i < staged.pieces().size(); i++) {
            pieces.computeIfAbsent(staged.pieces().get(i), first -> new ArrayDeque<>(1))
                    .add(i);
        }
    }

    /** Returns whether the remote peer keeps staged changes until a CUT shows that the transfer is over. */
    boolean awaitsCut() {
        return phase == Phase.OFFERED;
    }

    /** Returns the baseline under which the staged runs were sent, which may be 0; empty if none are kept. */
    OptionalLong baseline() {
        return phase == Phase.NONE ? OptionalLong.empty() : baseline;
    }

    /** The unused runs that begin with this version. */
    List<OfferedRun> runsFrom(DocumentKey key, VersionVector vv) {
        return phase == Phase.OFFERED && !runs.isEmpty()
                ? runs.getOrDefault(ContentHash.ofVersion(key, vv), List.of())
                : List.of();
    }

    void use(OfferedRun offered) {
        runs.computeIfPresent(
                offered.run().first(), (first, alike) -> alike.remove(offered) && alike.isEmpty() ? null : alike);
    }

    boolean hasPieces() {
        return phase == Phase.OFFERED && !pieces.isEmpty();
    }

    /** Uses a piece with this hash, and returns its position in STAGED; null if there is none. */
    @Nullable
    Integer usePiece(ContentHash hash) {
        Deque<Integer> positions = pieces.get(hash);
        if (positions != null && positions.size() == 1) {
            pieces.remove(hash);
        }
        return positions == null ? null : positions.remove();
    }

    void onCut(boolean leavesBackfillOpen) {
        if (phase == Phase.OFFERED && !leavesBackfillOpen) {
            phase = phase.transitionTo(Phase.SUSPENDED, this);
        }
    }

    void onNeed() {
        if (phase == Phase.SUSPENDED) {
            phase = phase.transitionTo(Phase.OFFERED, this);
        }
    }

    void onAck() {
        if (phase == Phase.SUSPENDED) {
            phase = phase.transitionTo(Phase.NONE, this);
            runs.clear();
            pieces.clear();
        }
    }

    @Override
    public String toString() {
        return "remote staging " + phase + " runs=" + runs.size() + " pieces=" + pieces.size();
    }
}
