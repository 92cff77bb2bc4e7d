package io.ibid.core.sync.receive;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.Piece;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Offers the changes that interrupted sessions have staged, by their hashes in STAGED. That resumes the parts that no
 * checkpoint can describe: half an entry, the documents that a sender picks outside its scan, and a lane whose
 * checkpoint is void. A segment has no effect until a REUSE puts it on a lane, so it stays valid whatever has happened
 * between the sessions. Loop only.
 */
final class ReusableSegments {
    /** How many of the newest partial entries are kept. Each lane leaves at most one. */
    private static final int PARTIAL_ENTRIES_MAX = Limits.LANES;

    /** A partial entry, read into memory. */
    private static final class Partial {
        private final Segment segment;
        private final byte[] bytes;
        private final List<Piece> pieces;
        private final BitSet used = new BitSet();

        Partial(Segment segment) {
            this.segment = segment;
            this.bytes = segment.partialEntry();
            this.pieces = Piece.cut(bytes, 0, bytes.length);
        }
    }

    private record Description(List<Message.Run> runs, List<Partial> partials) {}

    private sealed interface Phase extends CheckedPhase<Phase> {
        /** Nothing is offered yet. */
        record Unused() implements Phase {}

        /** A worker hashes the segments. */
        record Hashing() implements Phase {}

        /** STAGED has named the runs and these partial entries, and its transfer is unfinished. */
        record Offered(List<Partial> partials) implements Phase {}

        /** The segments are discarded. A session sends STAGED at most once. */
        record Freed() implements Phase {}

        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Unused first -> false;
                case Hashing hashing -> this instanceof Unused;
                case Offered offered -> this instanceof Hashing;
                case Freed freed -> this instanceof Hashing || this instanceof Offered;
            };
        }
    }

    private final ReceiveContext context;

    /** The unused segments of whole entries, by their position in STAGED. */
    private final SortedMap<Integer, Segment> runs = new TreeMap<>();

    private final List<Segment> partialEntries = new ArrayList<>(0);

    private Phase phase = new Phase.Unused();

    ReusableSegments(ReceiveContext context) {
        this.context = context;
    }

    /**
     * Takes over the segments, newest first, and sends STAGED for as many as the limits allow. Hashes them off the
     * loop.
     */
    void offer(List<Segment> segments, Runnable then) {
        long bytes = 0;
        for (Segment segment : segments) {
            bytes += segment.bytes();
            if (SyncThreshold.REUSABLE_BYTES.isExceededBy(bytes)) {
                segment.discard();
            } else {
                add(segment);
            }
        }
        if (runs.isEmpty() && partialEntries.isEmpty()) {
            then.run();
            return;
        }
        phase = phase.transitionTo(new Phase.Hashing(), this);
        List<Segment> whole = List.copyOf(runs.values());
        List<Segment> partial = List.copyOf(partialEntries);
        context.offload(
                () -> new Description(
                        whole.stream().map(Segment::run).toList(),
                        partial.stream().map(Partial::new).toList()),
                task -> {
                    if (task.result().isEmpty()) {
                        discard(); // unreadable, and would end the next session too
                    }
                    context.continueWith(task, description -> {
                        phase = phase.transitionTo(new Phase.Offered(description.partials), this);
                        List<ContentHash> pieces = description.partials.stream()
                                .flatMap(entry -> entry.pieces.stream())
                                .map(Piece::hash)
                                .toList();

                        context.session().send(new Message.Staged(description.runs, pieces, baselineOf(whole)));
                        then.run();
                    });
                });
    }

    /** Returns the baseline with which the sender can repeat the order of these segments. */
    private static long baselineOf(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::baseline).max().orElse(0);
    }

    private void add(Segment segment) {
        if (segment.isPartialEntry() && partialEntries.size() < PARTIAL_ENTRIES_MAX) {
            partialEntries.add(segment);
        } else if (!segment.isPartialEntry() && !SyncThreshold.REUSABLE_SEGMENTS.isReachedBy(runs.size())) {
            runs.put(runs.size(), segment);
        } else {
            segment.discard();
        }
    }

    /** Returns whether this session continues a transfer, and has not finished it. */
    boolean isOffered() {
        return phase instanceof Phase.Offered;
    }

    private List<Partial> partials() {
        return phase instanceof Phase.Offered(List<Partial> partials) ? partials : List.of();
    }

    /**
     * Returns how many entries a new run may have. If an offered run began with the same version, the sender could not
     * repeat that run up to its end, and may never do so: its rest may lie behind a checkpoint or a flush. So the new
     * run is half as long, until the part that every session sends again is a run of its own.
     */
    int runLengthFrom(Message.Entry first) {
        int length = Integer.MAX_VALUE;
        if (isOffered()) {
            int version = ContentHash.ofVersion(first.key(), first.delta().vv());
            for (Segment segment : runs.values()) {
                if (segment.run().first() == version) {
                    length = Math.min(length, Math.max(1, segment.run().entries() / 2));
                }
            }
        }
        return length;
    }

    /** Removes and returns the segment that a REUSE names. */
    Segment takeRun(int index) {
        Segment segment = runs.remove(index);
        if (segment == null) {
            throw notKept();
        }
        return segment;
    }

    /** Returns the bytes of the piece that a REUSE names. */
    ByteReader takePiece(int index) {
        int rest = index;
        for (Partial partial : partials()) {
            if (rest >= 0 && rest < partial.pieces.size() && !partial.used.get(rest)) {
                partial.used.set(rest);
                Piece piece = partial.pieces.get(rest);
                return new ByteReader(partial.bytes, piece.offset(), piece.offset() + piece.length());
            }
            rest -= partial.pieces.size();
        }
        throw notKept();
    }

    /** The sender has broken no rule, since {@link FlowControl} may have needed the space. */
    private static ProtocolException notKept() {
        return new ProtocolException(
                FaultCode.BUSY, "reconnect to send again: REUSE names changes that are no longer staged");
    }

    /**
     * Shares the segments that the next session may still need. A partial entry that was mostly reused is freed, since
     * its longer successor contains it.
     */
    List<Segment> shareUnused() {
        for (Partial partial : partials()) {
            if (2 * partial.used.cardinality() >= partial.pieces.size() && partialEntries.remove(partial.segment)) {
                partial.segment.discard();
            }
        }
        return Stream.concat(partialEntries.stream(), runs.values().stream())
                .map(Segment::share)
                .toList();
    }

    void discard() {
        while (!partialEntries.isEmpty()) {
            partialEntries.removeFirst().discard();
        }
        while (!runs.isEmpty()) {
            takeRun(runs.firstKey()).discard();
        }
        if (phase instanceof Phase.Hashing || phase instanceof Phase.Offered) {
            phase = phase.transitionTo(new Phase.Freed(), this);
        }
    }

    @Override
    public String toString() {
        return "reusable=" + phase.name() + " runs=" + runs.size() + " partial=" + partialEntries.size();
    }
}
