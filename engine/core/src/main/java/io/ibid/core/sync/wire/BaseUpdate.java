package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.Path;
import java.util.Arrays;
import java.util.SortedMap;

/**
 * Derives a document's next {@link EntryBase} from one entry. The writer and the reader both report the entry's slots
 * here, so their bases agree. An array of times has one element for each actor of the entry's vector, and 0 for none.
 */
final class BaseUpdate {
    private final EntryBase base;
    private final VersionVector vv;
    /** For each slot of the base, whether the entry has it. */
    private final boolean[] isSent;

    private final Slots kept = new Slots(0);

    BaseUpdate(EntryBase base, VersionVector vv) {
        this.base = base;
        this.vv = vv;
        this.isSent = new boolean[base.slots().size()];
    }

    /** Records that the entry has this slot. */
    void markSent(SlotKey key) {
        int index = base.slots().indexOf(key);
        if (index >= 0) {
            isSent[index] = true;
        }
    }

    /**
     * Records a slot that the entry has as a difference.
     *
     * @throws IllegalArgumentException unless the keys ascend
     */
    void keep(SlotKey key, Slot slot) {
        markSent(key);
        kept.append(key, slot);
    }

    boolean isKept(SlotKey key) {
        return kept.indexOf(key) >= 0;
    }

    /** Predicts the floor, which covers the cells of all slots that the entry lacks. */
    long[] expectedFloor(VersionVector reap) {
        long[] floor = times(base.restFloor().join(reap));
        for (int i = 0; i < isSent.length; i++) {
            Slot slot = base.slots().slot(i);
            for (int cell = 0; !isSent[i] && cell < slot.size(); cell++) {
                int index = vv.indexOf(slot.dot(cell).actor());
                if (index >= 0) {
                    floor[index] = HybridClock.max(floor[index], slot.dot(cell).hlc());
                }
            }
        }
        return floor;
    }

    /** @param floor empty if the entry has no field for it */
    EntryBase finish(VersionVector reap, SortedMap<Path, Dot> epochs, VersionVector floor) {
        if (floor.isEmpty()) {
            return base.with(vv, reap, epochs, kept, base.restFloor());
        }
        long[] expected = expectedFloor(reap);
        long[] actual = times(floor);
        long[] rest = times(base.restFloor());
        for (int i = 0; i < rest.length; i++) {
            rest[i] = actual[i] == expected[i] ? rest[i] : actual[i];
        }
        Slots slots = kept.copy();
        for (int i = 0; i < isSent.length; i++) {
            // A slot beyond the floor has been replaced at the sender, and would spoil every later prediction.
            if (!isSent[i] && covers(floor, base.slots().slot(i))) {
                slots.put(base.slots().key(i), base.slots().slot(i));
            }
        }
        return base.with(vv, reap, epochs, slots, vector(vv, rest));
    }

    private static boolean covers(VersionVector floor, Slot slot) {
        for (int i = 0; i < slot.size(); i++) {
            if (!floor.covers(slot.dot(i))) {
                return false;
            }
        }
        return true;
    }

    long[] times(VersionVector vector) {
        return times(vv, vector);
    }

    /** Returns the vector's time for each of the actors. */
    static long[] times(VersionVector actors, VersionVector vector) {
        long[] times = new long[actors.size()];
        for (int i = 0, j = 0; i < times.length && j < vector.size(); ) {
            int order = actors.actor(i).compareTo(vector.actor(j));
            if (order == 0) {
                times[i] = vector.hlc(j);
            }
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
        return times;
    }

    /** Returns the vector of those actors whose time is not 0. */
    static VersionVector vector(VersionVector actors, long[] times) {
        Actor[] present = new Actor[times.length];
        long[] hlcs = new long[times.length];
        int size = 0;
        for (int i = 0; i < times.length; i++) {
            if (times[i] != 0) {
                present[size] = actors.actor(i);
                hlcs[size++] = times[i];
            }
        }
        return VersionVector.ofSorted(Arrays.copyOf(present, size), Arrays.copyOf(hlcs, size));
    }
}
