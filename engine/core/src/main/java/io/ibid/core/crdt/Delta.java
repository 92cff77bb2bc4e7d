package io.ibid.core.crdt;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a document that one replica sends to another. A delta is merged like a whole document, but holds only
 * the slots that have new cells. For the other slots, its {@code floor} names the events that the receiver must already
 * have. So a delta applies at every receiver that has at least the floor, whatever else that receiver has merged.
 *
 * <p>Immutable; the slots must not be changed.
 *
 * @param vv all events of the sender's document
 * @param reap the removal events that left no cell (DELETE, UNSET of a big map, purged removals)
 * @param epochs for each path of a counter, the greatest epoch that a removal has seen there; {@link Dot#ZERO} is left
 *     out
 * @param slots the whole slots that have at least one cell unknown to the receiver; all slots if the delta is complete
 * @param complete whether an absent slot means a removed slot. This is needed if the receiver may lack a removal in
 *     {@code reap}
 * @param floor the events that the receiver must have; empty if the delta is complete
 * @param hint the last values of a deleted document
 */
public record Delta(
        VersionVector vv,
        VersionVector reap,
        SortedMap<Path, Dot> epochs,
        Slots slots,
        boolean complete,
        VersionVector floor,
        @Nullable Hint hint) {

    /** The epochs of a document from which no counter was ever removed. */
    public static final SortedMap<Path, Dot> NO_EPOCHS = Collections.emptySortedMap();

    /**
     * Returns a delta that only names the events. Its floor is the whole vector, so it applies only at a receiver that
     * has them all.
     */
    public static Delta digest(VersionVector vv) {
        return new Delta(vv, VersionVector.EMPTY, NO_EPOCHS, new Slots(0), false, vv, null);
    }

    /** Whether the delta only names events, and carries no changes. */
    public boolean isDigest() {
        return slots.size() == 0 && !complete && reap.isEmpty() && epochs.isEmpty() && hint == null && floor.equals(vv);
    }

    /** Whether the delta describes a deleted document. */
    public boolean isTombstone() {
        for (int i = 0; i < slots.size(); i++) {
            if (slots.slot(i).isLive()) {
                return false;
            }
        }
        return complete;
    }

    /**
     * Checks that some document could have produced this delta. Every decoder must call this, because
     * {@link Document#merge} cannot fail on a delta that passes.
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
