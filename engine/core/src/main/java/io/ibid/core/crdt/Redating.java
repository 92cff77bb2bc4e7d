package io.ibid.core.crdt;

import io.ibid.core.value.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Moves the events that a wrong clock has dated in the future back to the present. They keep their actors and their
 * order, so the document reads and merges as if the clock had been right. That holds only while no other replica has
 * any of these events. Used once.
 */
public final class Redating {
    private final long presentHlc;

    /** The new time of each time that lies beyond the present. */
    private final SortedMap<Long, Long> times = new TreeMap<>(Long::compareUnsigned);

    private Redating(long presentHlc) {
        this.presentHlc = presentHlc;
    }

    /**
     * Plans to move all times beyond {@code presentHlc} to directly after it.
     *
     * @param versions versions of one document; an event that several of them have gets the same time in all
     */
    public static Redating of(List<Document> versions, long presentHlc) {
        Redating redating = new Redating(presentHlc);
        versions.forEach(redating::apply); // only collects the times
        long next = presentHlc;
        for (Map.Entry<Long, Long> time : redating.times.entrySet()) {
            time.setValue(++next);
        }
        return redating;
    }

    /** Returns one of the versions with the new times. The moved events are uncommitted. */
    public Document apply(Document document) {
        Slots slots = new Slots(document.slots.size());
        for (int i = 0; i < document.slots.size(); i++) {
            slots.appendTrusted(document.slots.key(i), moved(document.slots.slot(i)));
        }
        SortedMap<Path, Dot> epochs = new TreeMap<>();
        document.epochs.forEach((path, epoch) -> epochs.put(path, moved(epoch)));
        VersionVector reap = moved(document.reap);
        long reapCommit = reap.equals(document.reap) ? document.reapCommit : Arrivals.PENDING;
        return Document.restore(moved(document.vv), reap, reapCommit, epochs, slots, document.arrivals, document.hint);
    }

    private Slot moved(Slot slot) {
        Slot.Builder moved = new Slot.Builder();
        for (int i = 0; i < slot.size(); i++) {
            Cell cell = slot.cell(i) instanceof Cell.Counter counter
                    ? new Cell.Counter(moved(counter.epoch()), counter.base(), counter.increment())
                    : slot.cell(i);
            moved.append(moved(slot.dot(i)), cell);
        }
        return Objects.requireNonNull(moved.build());
    }

    private VersionVector moved(VersionVector vector) {
        Actor[] actors = new Actor[vector.size()];
        long[] hlcs = new long[vector.size()];
        for (int i = 0; i < vector.size(); i++) {
            actors[i] = vector.actor(i);
            hlcs[i] = moved(vector.hlc(i));
        }
        return vector.isEmpty() ? vector : VersionVector.ofSorted(actors, hlcs);
    }

    private Dot moved(Dot dot) {
        return new Dot(moved(dot.hlc()), dot.actor());
    }

    private long moved(long hlc) {
        return Long.compareUnsigned(hlc, presentHlc) <= 0 ? hlc : times.computeIfAbsent(hlc, same -> same);
    }
}
