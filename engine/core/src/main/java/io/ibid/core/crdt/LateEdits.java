package io.ibid.core.crdt;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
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
        if (Amendment.isCounter(key)) {
            closeRemovedShares(key, theirs);
            closeRemovedShares(key, restored.slots().get(key));
        }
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

    /**
     * A writer that increments after an undo begins a new share beside its restored one. If a further mistake removes only
     * the restored share, the two would later look like one share and its continuation, so this merge records the fact.
     */
    private void closeRemovedShares(SlotKey key, @Nullable Slot side) {
        Set<Dot> dots = Amendment.cellsOf(side).keySet();
        Set<Dot> left = Amendment.cellsOf(joined.slots.get(key)).keySet();
        for (Dot share : dots) {
            Predicate<Dot> isNewShare = dot -> left.contains(dot)
                    && UndoActors.standsInFor(share.actor(), dot.actor())
                    && !CounterStarts.isShared(dot)
                    && Long.compareUnsigned(dot.hlc(), share.hlc()) > 0;
            if (!left.contains(share) && dots.stream().anyMatch(isNewShare) && !hasRemovalOfUndo(side, share)) {
                amendment.close(key, share);
            }
        }
    }

    /** The first increment after an undo drops that cell. */
    private static boolean hasRemovalOfUndo(@Nullable Slot slot, Dot standIn) {
        return Amendment.cellsOf(slot).entrySet().stream()
                .anyMatch(cell -> cell.getValue() instanceof Cell.Tomb
                        && cell.getKey().actor().equals(UndoActors.reversalOf(standIn.actor())));
    }

    private boolean isSuperseded(SlotKey key, @Nullable Slot theirs, Dot standIn, Cell cell, boolean isBridged) {
        if (!hasSeenMistake && !edited.vv().covers(standIn)) {
            return Amendment.cellsOf(theirs).keySet().stream().noneMatch(dot -> UndoActors.areSameEvent(dot, standIn));
        }
        if (editor.hasOverwritten(key, theirs, standIn)) {
            return true;
        }
        return Amendment.isCounter(key)
                && !isBridged
                && !hasBegunAgain(key, standIn)
                && editor.hasContinued(theirs, standIn, cell, unawareUntil(key, theirs, standIn));
    }

    /** Returns the time up to which the edited side has certainly not seen the removal of a share. */
    private long unawareUntil(SlotKey key, @Nullable Slot theirs, Dot standIn) {
        return !edited.vv().covers(standIn) && hasMissedRemoval(key, theirs, standIn)
                ? edited.vv().maxHlc()
                : joined.vv.get(UndoActors.reversalOf(standIn.actor())) - 1;
    }

    /**
     * Whether the mistakes that the edited side has seen have left this counter alone. That side then still has a share of
     * another writer that the undo has restored too. If it has never known one, a mistaken DELETE explains the stand-in.
     */
    private boolean hasMissedRemoval(SlotKey key, @Nullable Slot theirs, Dot standIn) {
        List<Dot> others = Amendment.cellsOf(restored.slots().get(key)).keySet().stream()
                .filter(dot -> UndoActors.isStandIn(dot.actor()) && !UndoActors.haveSameWriter(dot, standIn))
                .toList();
        Predicate<Dot> isKept = other -> Amendment.cellsOf(theirs).entrySet().stream()
                .anyMatch(cell -> !(cell.getValue() instanceof Cell.Tomb)
                        && UndoActors.haveSameWriter(cell.getKey(), other)
                        && Long.compareUnsigned(cell.getKey().hlc(), other.hlc()) <= 0);
        VersionVector deletions = restored.reap().filter(dot -> undone.contains(dot) && !known.contains(dot));
        return others.stream().anyMatch(isKept) || (others.stream().noneMatch(known::contains) && deletions.size() > 0);
    }

    /** Whether the share's writer has made a mistake since, or had a newer share beside this one before the merge. */
    private boolean hasBegunAgain(SlotKey key, Dot standIn) {
        return undone.reaches(standIn)
                || amendment.isClosed(key, standIn)
                || Amendment.cellsOf(restored.slots().get(key)).entrySet().stream()
                        .anyMatch(cell -> !(cell.getValue() instanceof Cell.Tomb)
                                && UndoActors.haveSameWriter(cell.getKey(), standIn)
                                && Long.compareUnsigned(cell.getKey().hlc(), standIn.hlc()) > 0);
    }
}
