package io.ibid.core.crdt;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What one replica tells another about a document. It is merged like a whole document, but it holds only the slots in
 * which something is new; for the others it names, in {@code floor}, what the receiver must have already. So it fits
 * every receiver that knows at least the floor, whatever else it knows and from whom.
 *
 * <p>Immutable; the slots must not be changed.
 *
 * @param vv all events of the sender's document
 * @param reap removal events that left no cell behind (DELETE, UNSET of a big map, purged removals)
 * @param epochs per path of a counter the greatest epoch that a removal has seen there; {@link Dot#ZERO} is left out
 * @param slots whole slots with at least one unknown cell; all slots when complete
 * @param complete the receiver may lack a removal in {@code reap}: a slot that is not here has been removed
 * @param floor events the receiver must have; empty when complete
 * @param hint of a document tombstone: what its last values were
 */
public record Delta(
        VersionVector vv,
        VersionVector reap,
        SortedMap<Path, Dot> epochs,
        Slots slots,
        boolean complete,
        VersionVector floor,
        @Nullable Hint hint) {

    /** No counter was ever removed. */
    static final SortedMap<Path, Dot> NO_EPOCHS = Collections.emptySortedMap();

    /**
     * Says only which events there are. Like every delta it fits who knows its floor: here that is who has all of it
     * already.
     */
    public static Delta digest(VersionVector vv) {
        return new Delta(vv, VersionVector.EMPTY, NO_EPOCHS, new Slots(0), false, vv, null);
    }

    /** Whether it brings nothing but the names of events. */
    public boolean isDigest() {
        return slots.size() == 0 && !complete && reap.isEmpty() && epochs.isEmpty() && hint == null && floor.equals(vv);
    }

    /** How many different dots its cells have. */
    public int countDots() {
        return Arrivals.distinctDots(slots).length;
    }

    /** Whether it says that the document is deleted. */
    public boolean isTombstone() {
        for (int i = 0; i < slots.size(); i++) {
            if (slots.slot(i).isLive()) {
                return false;
            }
        }
        return complete;
    }

    /**
     * What every decoder must check before a delta is used: that it is one which some document can have. A delta that
     * passes cannot make {@link Document#merge} fail.
     *
     * @return this
     * @throws MalformedException naming what is wrong
     */
    public Delta requireValid() {
        require(!vv.isEmpty(), "a delta has no events");
        require(reap.isAtMost(vv), "a delta's reaped events are not in its version vector");
        require(floor.isAtMost(vv), "a delta's floor is not in its version vector");
        require(complete ? floor.isEmpty() : reap.isAtMost(floor), "a delta's floor does not match its reaped events");
        epochs.forEach((path, epoch) -> {
            require(
                    path.depth() > 0 && !StoreThreshold.FIELD_PATH_KEYS.isExceededBy(path.depth()),
                    "a delta has a counter epoch at a path of " + path.depth() + " keys");
            require(epoch.hlc() != 0 && vv.covers(epoch), "a delta's counter epoch is not in its version vector");
        });
        for (int i = 0; i < slots.size(); i++) {
            requireValid(slots.key(i), slots.slot(i));
        }
        require(hint == null || hint.isValid(), "a delta's routing hint is too long or has a non-scalar value");
        return this;
    }

    private void requireValid(SlotKey key, Slot slot) {
        if (StoreThreshold.FIELD_PATH_KEYS.isExceededBy(key.path().depth())) {
            throw new MalformedException(
                    "a delta has a slot at a path of " + key.path().depth() + " keys");
        }
        for (int i = 0; i < slot.size(); i++) {
            Cell cell = slot.cell(i);
            require(
                    slot.dot(i).hlc() != 0 && vv.covers(slot.dot(i)),
                    "the dot of a delta's cell is not in its version vector");
            require(
                    cell instanceof Cell.Tomb || cell.rank() == key.rank(),
                    "a delta's cell does not match the type of its slot");
            require(
                    !(cell instanceof Cell.Counter counter)
                            || counter.epoch().equals(Dot.ZERO)
                            || vv.covers(counter.epoch()),
                    "a delta's counter epoch is not in its version vector");
        }
    }

    private static void require(boolean condition, String wrong) {
        if (!condition) {
            throw new MalformedException(wrong);
        }
    }
}
