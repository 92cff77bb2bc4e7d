package io.ibid.cluster.archive;

import io.ibid.core.replication.LogPosition;
import io.ibid.core.replication.TermHistory;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The places in a cluster's log from which a successor can read the writes that the archive lacks. They travel with the writes, so every replica has them, whatever its release and its options. The lock of {@link RecordingStorage} guards the mutable fields.
 */
final class ReplayPoints {
    /** Each term that archives nothing adds a point. After more such terms in a row, the archive has a gap. */
    static final int MAX_POINTS = 64;

    /** From this position on, the log has every write after the given one, and each of those has its number. */
    record Point(long write, LogPosition position) {}

    /** The {@link TermHistory#digest} with this term. A successor that finds another one follows an unrecorded term. */
    private final long terms;

    /** The points of earlier terms, oldest first; empty if the store has writes that no term has recorded. */
    private final List<Point> inherited;

    private final Point termStart;

    /** The points that the next write stores. Invariant: not empty. */
    private List<Point> current;

    /** The points that this term has last stored. */
    private List<Point> stored = List.of();

    /** The point of the last cut, which replaces all others once the archive has reached it. */
    private @Nullable Point candidate;

    private long shippedWrite = -1;

    /** @param store the state in which a term begins */
    ReplayPoints(Snapshot store) {
        byte[] last = store.get(ArchiveKeys.POSITION);
        Position position =
                last == null ? Position.ORIGIN : ArchiveKeys.stampOf(last, 0).position();
        byte[] value = store.get(ArchiveKeys.REPLAY_POINTS);
        long earlierTerms = TermHistory.digest(store);
        // The terms of release 0.2.0 are in no digest, so only their commits reveal them.
        boolean hasAllCommits =
                !Metadata.checkFormat(store) || Metadata.head(store).commit() <= position.commit();
        this.inherited = value != null && hasAllCommits ? decode(value, earlierTerms) : List.of();
        this.termStart = new Point(position.write(), LogPosition.of(store));
        this.terms = earlierTerms ^ termStart.position().claim();
        // Unrecorded writes count as a part of this term's first one, which the log therefore cannot supply.
        this.current = inherited.isEmpty()
                ? List.of(new Point(position.write() + 1, termStart.position()))
                : Stream.concat(inherited.stream(), Stream.of(termStart))
                        .skip(Math.max(0, inherited.size() + 1 - MAX_POINTS))
                        .toList();
    }

    private static List<Point> decode(byte[] value, long expectedTerms) {
        ByteReader in = new ByteReader(value);
        if (in.fixed64() != expectedTerms) {
            return List.of();
        }
        List<Point> points = new ArrayList<>();
        for (int left = in.count(2); left > 0; left--) {
            points.add(new Point(in.varint(), LogPosition.decode(new ByteReader(in.blob()))));
        }
        return List.copyOf(points);
    }

    /** Returns whether the last term that has changed the store has recorded its writes. Needs no lock. */
    boolean isContinuous() {
        return !inherited.isEmpty();
    }

    /** Returns the last write of the earlier terms, and a position after it. Needs no lock. */
    Point termStart() {
        return termStart;
    }

    /** Needs no lock. */
    List<Point> inherited() {
        return inherited;
    }

    void addTo(Batch write) {
        if (!current.equals(stored)) {
            ByteWriter out = new ByteWriter().fixed64(terms).varint(current.size());
            current.forEach(
                    point -> out.varint(point.write()).blob(point.position().encode()));
            write.put(ArchiveKeys.REPLAY_POINTS, out.toByteArray());
        }
    }

    void onWritten() {
        stored = current;
    }

    /** @param confirmed the position of the replica's store, which no later write precedes */
    void onCut(long written, LogPosition confirmed) {
        if (written > termStart.write()) {
            candidate = new Point(written, confirmed);
            advance();
        }
    }

    void onShipped(long write) {
        shippedWrite = write;
        advance();
    }

    private void advance() {
        if (candidate != null && candidate.write() <= shippedWrite) {
            current = List.of(candidate);
        }
    }

    /** A successor reads the stored points, but only if the archive lacks a write. So an idle log can be trimmed. */
    long neededOffset(long written) {
        return (shippedWrite >= written || stored.isEmpty() ? current : stored)
                .getFirst()
                .position()
                .offset();
    }
}
