package io.ibid.core.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A set of events, as ranges of each writer's times. A stand-in counts as its original. Immutable. */
final class EventRanges {
    private record Range(long firstHlc, long lastHlc) {}

    /** By the writer's {@link UndoActors#fingerprint}. */
    private final Map<Integer, List<Range>> ranges = new TreeMap<>();

    private EventRanges() {}

    /** Returns the events that a version vector covers. */
    static EventRanges coveredBy(VersionVector vv) {
        EventRanges covered = new EventRanges();
        for (int i = 0; i < vv.size(); i++) {
            if (!UndoActors.isStandIn(vv.actor(i))) {
                covered.add(UndoActors.fingerprint(vv.actor(i)), new Range(0, vv.hlc(i)));
            }
        }
        return covered;
    }

    /** Returns the events that a version vector names as undone. */
    static EventRanges undoneIn(VersionVector vv) {
        return undoneIn(vv, VersionVector.EMPTY);
    }

    /** As {@link #undoneIn(VersionVector)}, without the undos that another vector has too. */
    static EventRanges undoneIn(VersionVector vv, VersionVector except) {
        EventRanges undone = new EventRanges();
        for (int i = 0; i < vv.size(); i++) {
            Actor actor = vv.actor(i);
            if (UndoActors.isRange(actor) && except.get(actor) != vv.hlc(i)) {
                undone.add(UndoActors.writerOf(actor), new Range(UndoActors.firstHlcOf(actor), vv.hlc(i)));
            }
        }
        return undone;
    }

    private void add(int writer, Range range) {
        ranges.computeIfAbsent(writer, absent -> new ArrayList<>(1)).add(range);
    }

    private List<Range> ofWriter(Actor actor) {
        return ranges.getOrDefault(UndoActors.fingerprint(actor), List.of());
    }

    boolean contains(Dot dot) {
        for (Range range : ofWriter(dot.actor())) {
            if (Long.compareUnsigned(range.firstHlc, dot.hlc()) <= 0
                    && Long.compareUnsigned(dot.hlc(), range.lastHlc) <= 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether the set has this event or a later one of its writer. */
    boolean reaches(Dot dot) {
        return ofWriter(dot.actor()).stream().anyMatch(range -> Long.compareUnsigned(range.lastHlc, dot.hlc()) >= 0);
    }

    boolean hasWriterOf(Dot dot) {
        return !ofWriter(dot.actor()).isEmpty();
    }

    /** Whether a version vector covers any of the events. */
    boolean isPartlyCoveredBy(VersionVector vv) {
        for (int i = 0; i < vv.size(); i++) {
            long hlc = vv.hlc(i);
            if (!UndoActors.contains(vv.actor(i))
                    && ofWriter(vv.actor(i)).stream()
                            .anyMatch(range -> Long.compareUnsigned(range.firstHlc, hlc) <= 0)) {
                return true;
            }
        }
        return false;
    }
}
