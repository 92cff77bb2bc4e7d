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

    private sealed interface Phase extends CheckedPhase<Phase> {
        record None() implements Phase {}

        record Offered(UnusedContent content) implements Phase {}

        /** The remote peer frees everything when it acknowledges the unanswered CUT. */
        record Suspended(UnusedContent content) implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return switch (this) {
                case None none -> next instanceof Offered;
                case Offered offered -> next instanceof Suspended;
                case Suspended suspended -> next instanceof Offered || next instanceof None;
            };
        }
    }

    /** @param index its position in STAGED */
    record OfferedRun(int index, Message.Run run) {}

    /**
     * The items of STAGED that no entry has used yet.
     *
     * @param runs by {@link Message.Run#first}
     * @param pieces their positions in STAGED
     */
    private record UnusedContent(
            Map<Integer, List<OfferedRun>> runs, Map<ContentHash, Deque<Integer>> pieces, OptionalLong baseline) {
        @Override
        public String toString() {
            return "runs=" + runs.size() + " pieces=" + pieces.size();
        }
    }

    private Phase phase = new Phase.None();

    void on(Message.Staged staged) {
        if (!(phase instanceof Phase.None)) {
            throw new ProtocolException("a second STAGED");
        }
        Map<Integer, List<OfferedRun>> runs = new TreeMap<>();
        Map<ContentHash, Deque<Integer>> pieces = new TreeMap<>();
        OptionalLong baseline = staged.runs().isEmpty() ? OptionalLong.empty() : OptionalLong.of(staged.baseline());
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
        phase = phase.transitionTo(new Phase.Offered(new UnusedContent(runs, pieces, baseline)), this);
    }

    /** Returns whether the remote peer keeps staged changes until a CUT shows that the transfer is over. */
    boolean awaitsCut() {
        return phase instanceof Phase.Offered;
    }

    /** Returns the baseline under which the staged runs were sent, which may be 0; empty if none are kept. */
    OptionalLong baseline() {
        return switch (phase) {
            case Phase.None none -> OptionalLong.empty();
            case Phase.Offered offered -> offered.content().baseline;
            case Phase.Suspended suspended -> suspended.content().baseline;
        };
    }

    /** The unused runs that begin with this version. */
    List<OfferedRun> runsFrom(DocumentKey key, VersionVector vv) {
        return phase instanceof Phase.Offered offered && !offered.content().runs.isEmpty()
                ? offered.content().runs.getOrDefault(ContentHash.ofVersion(key, vv), List.of())
                : List.of();
    }

    /** Uses a run, which can be done only once. */
    void use(OfferedRun offered) {
        Map<Integer, List<OfferedRun>> runs = usableContent().runs;
        List<OfferedRun> alike = runs.get(offered.run().first());
        if (alike == null || !alike.remove(offered)) {
            throw new AssertionError("run " + offered.index() + " of STAGED would be reused twice: " + this);
        }
        if (alike.isEmpty()) {
            runs.remove(offered.run().first());
        }
    }

    private UnusedContent usableContent() {
        if (phase instanceof Phase.Offered offered) {
            return offered.content();
        }
        throw new AssertionError("an entry would reuse changes that the remote peer may have freed: " + this);
    }

    boolean hasPieces() {
        return phase instanceof Phase.Offered offered
                && !offered.content().pieces.isEmpty();
    }

    /** Uses a piece with this hash, and returns its position in STAGED; null if there is none. */
    @Nullable
    Integer usePiece(ContentHash hash) {
        Map<ContentHash, Deque<Integer>> pieces = usableContent().pieces;
        Deque<Integer> positions = pieces.get(hash);
        if (positions != null && positions.size() == 1) {
            pieces.remove(hash);
        }
        return positions == null ? null : positions.remove();
    }

    void onCut(boolean leavesBackfillOpen) {
        if (phase instanceof Phase.Offered offered && !leavesBackfillOpen) {
            phase = phase.transitionTo(new Phase.Suspended(offered.content()), this);
        }
    }

    void onNeed() {
        if (phase instanceof Phase.Suspended suspended) {
            phase = phase.transitionTo(new Phase.Offered(suspended.content()), this);
        }
    }

    void onAck() {
        if (phase instanceof Phase.Suspended) {
            phase = phase.transitionTo(new Phase.None(), this);
        }
    }

    @Override
    public String toString() {
        return "remote staging " + phase.name()
                + (phase instanceof Phase.Offered offered ? " " + offered.content() : "");
    }
}
