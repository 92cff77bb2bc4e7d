package io.ibid.core.crdt;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A version of a document that has seen a mistake, and may have further edits. The mistake has removed the same cells
 * as those edits, so only the cells that the edits have left show what they have superseded.
 *
 * @param reap the version's removals that left no cell
 * @param mistaken the events that are undone, or are being undone
 * @param isNew selects the events that have not been judged yet
 */
record Witness(VersionVector vv, VersionVector reap, Predicate<Dot> mistaken, Predicate<Dot> isNew) {

    private boolean isNewEdit(Dot dot) {
        return UndoActors.isEdit(dot) && isNew.test(dot) && !mistaken.test(dot);
    }

    /** Whether the slot has a later write or removal. Only a removal supersedes the share of a counter. */
    boolean hasOverwritten(SlotKey key, @Nullable Slot slot, Dot original) {
        for (int i = 0; slot != null && i < slot.size(); i++) {
            if (isLater(slot.dot(i), original)
                    && isNewEdit(slot.dot(i))
                    && (slot.cell(i) instanceof Cell.Tomb || !Amendment.isCounter(key))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the slot has a newer share of the same writer that includes this one. A writer that had seen the mistake
     * has begun again from zero.
     *
     * @param dot the share's own dot, or that of its stand-in
     * @param mistakeHlc the time of the mistake
     */
    boolean hasContinued(@Nullable Slot slot, Dot dot, Cell share, long mistakeHlc) {
        for (int i = 0; slot != null && i < slot.size(); i++) {
            Dot newer = slot.dot(i);
            if (!UndoActors.haveSameWriter(newer, dot) || !isLater(newer, dot) || !isNewEdit(newer)) {
                continue;
            }
            if (CounterStarts.isShared(newer)) {
                return true; // such a cell always replaces the earlier one of its actor
            }
            if (hasSameStart(slot.cell(i), share)) {
                return Long.compareUnsigned(newer.hlc(), mistakeHlc) <= 0 || hasNoIncrementAfterMistake(slot, dot);
            }
        }
        return false;
    }

    private static boolean hasSameStart(Cell one, Cell other) {
        return one instanceof Cell.Counter a && other instanceof Cell.Counter b
                ? a.epoch().equals(b.epoch()) && a.base() == b.base()
                : one instanceof Cell.PnCounter && other instanceof Cell.PnCounter;
    }

    /**
     * An increment drops the removal cells that it sees. So while the slot has that of the undo or of the mistake, no
     * increment has followed. Nor does an increment usually follow a DELETE.
     */
    private boolean hasNoIncrementAfterMistake(Slot slot, Dot share) {
        boolean hasSeenUndo = UndoActors.isStandIn(share.actor()) && vv.covers(share);
        for (int i = 0; i < slot.size(); i++) {
            Dot dot = slot.dot(i);
            if (slot.cell(i) instanceof Cell.Tomb
                    && (hasSeenUndo ? dot.actor().equals(UndoActors.reversalOf(share.actor())) : mistaken.test(dot))) {
                return true;
            }
        }
        return !hasSeenUndo && hasReaped(removal -> isLater(removal, share) && mistaken.test(removal));
    }

    /** Whether a new edit is a removal that left no cell, such as a DELETE. */
    boolean hasNewReap() {
        return hasReaped(this::isNewEdit);
    }

    private boolean hasReaped(Predicate<Dot> isSelected) {
        for (int i = 0; i < reap.size(); i++) {
            if (isSelected.test(new Dot(reap.hlc(i), reap.actor(i)))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLater(Dot one, Dot other) {
        return Long.compareUnsigned(one.hlc(), other.hlc()) > 0;
    }
}
