package io.ibid.core.crdt;

import org.jspecify.annotations.Nullable;

/**
 * Lets an edit that meets an undo supersede the restored cells, as it has superseded their originals. The merge alone
 * cannot do that, because the edit has never seen their stand-ins: a removal would have no effect, and a share of a
 * counter would count twice. So a further event removes these stand-ins. Used once.
 */
public final class LateEdits {
    /** The side of the merge that has the stand-ins. */
    private final Delta restored;

    /** The side of the merge that may have late edits. */
    private final Delta edited;

    private final Document joined;
    private final Amendment amendment;
    private final EventRanges known;
    private final EventRanges undone;
    private final Witness editor;

    /** Whether the edited side has seen a mistake, but not its undo. Otherwise each cell that it lacks is superseded. */
    private final boolean hasSeenMistake;

    private LateEdits(Delta restored, Delta edited, Document joined) {
        this.restored = restored;
        this.edited = edited;
        this.joined = joined;
        this.amendment =
                new Amendment(joined, new Dot(joined.vv.maxHlc(), UndoActors.settlement(restored.vv(), edited.vv())));
        this.known = EventRanges.coveredBy(edited.vv());
        this.undone = EventRanges.undoneIn(joined.vv);
        this.editor = new Witness(
                edited.vv(),
                edited.reap(),
                undone::contains,
                dot -> !restored.vv().covers(dot));
        this.hasSeenMistake = EventRanges.undoneIn(joined.vv, edited.vv()).isPartlyCoveredBy(edited.vv());
    }

    /**
     * Amends the result of a merge, and returns whether that has changed it.
     *
     * @param local the whole document before the merge
     * @param joined the document after the merge of the remote delta in this commit
     */
    public static boolean settle(Delta local, Delta remote, Document joined, long commit) {
        boolean hasChanged = false;
        if (UndoActors.occurIn(local.vv())) {
            hasChanged = new LateEdits(local, remote, joined).settle();
        }
        if (UndoActors.bringsUndo(remote.vv(), local.vv())) {
            hasChanged |= new LateEdits(remote, local, joined).settle();
        }
        joined.stamp(commit);
        return hasChanged;
    }

    private boolean settle() {
        for (int i = 0; i < joined.slots.size(); i++) {
            settle(joined.slots.key(i));
        }
        return amendment.hasChanged();
    }

    private void settle(SlotKey key) {
        Slot theirs = edited.slots().get(key);
        if (theirs == null && !edited.complete()) {
            return;
        }
        boolean isDeleted = !joined.exists() && editor.hasNewReap();
        boolean isBridged = amendment.isBridged(key);
        amendment.remove(
                key,
                (dot, cell) -> UndoActors.isStandIn(dot.actor())
                        && restored.vv().covers(dot)
                        && known.contains(dot)
                        && (isDeleted || isSuperseded(key, theirs, dot, cell, isBridged)));
        if (isBridged) {
            amendment.foldHiddenShares(key);
        }
    }

    private boolean isSuperseded(SlotKey key, @Nullable Slot theirs, Dot standIn, Cell cell, boolean isBridged) {
        if (!hasSeenMistake && !edited.vv().covers(standIn)) {
            return Amendment.cellsOf(theirs).keySet().stream().noneMatch(dot -> UndoActors.areSameEvent(dot, standIn));
        }
        if (editor.hasOverwritten(key, theirs, standIn)) {
            return true;
        }
        long mistakeHlc = joined.vv.get(UndoActors.reversalOf(standIn.actor())) - 1;
        return Amendment.isCounter(key)
                && !isBridged
                && !hasBegunAgain(key, standIn)
                && editor.hasContinued(theirs, standIn, cell, mistakeHlc);
    }

    /** Whether the share's writer has made a mistake since, or had a newer share beside this one before the merge. */
    private boolean hasBegunAgain(SlotKey key, Dot standIn) {
        return undone.reaches(standIn)
                || Amendment.cellsOf(restored.slots().get(key)).entrySet().stream()
                        .anyMatch(cell -> !(cell.getValue() instanceof Cell.Tomb)
                                && UndoActors.haveSameWriter(cell.getKey(), standIn)
                                && Long.compareUnsigned(cell.getKey().hlc(), standIn.hlc()) > 0);
    }
}
