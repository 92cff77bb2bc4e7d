package io.ibid.core.crdt;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Takes a {@link Mistake} back in a later version of its document. It removes the mistaken cells, and gives each cell
 * that they have replaced a stand-in with the same time, unless another edit has superseded that cell too. Used once.
 */
final class Reversal {
    private final Mistake mistake;
    private final Document document;
    private final EventRanges mistaken;
    private final EventRanges undone;
    private final EventRanges seen;
    private final Witness witness;

    /** Whether another removal has left no cell from the time before the mistake. */
    final boolean isDeleted;

    /** The dot of the corrections. The removals follow it directly. */
    private final Dot event;

    private final Dot removal;
    private final Amendment amendment;

    Reversal(Mistake mistake, Document document) {
        this.mistake = mistake;
        this.document = document;
        this.mistaken = EventRanges.undoneIn(mistake.ranges);
        this.undone = EventRanges.undoneIn(document.vv);
        this.seen = EventRanges.coveredBy(mistake.seen);
        this.witness = new Witness(
                document.vv,
                document.reap,
                dot -> mistaken.contains(dot) || undone.contains(dot),
                dot -> !seen.contains(dot));
        this.isDeleted = witness.hasNewReap() && !hasEarlierCell();
        // The documents of one statement share this actor, and a server that is restored chooses it again.
        ByteWriter identity = new ByteWriter().varint(UndoActors.reversalsIn(document.vv));
        mistake.ranges.write(identity);
        this.event = new Dot(mistake.ranges.maxHlc(), UndoActors.reversal(identity));
        this.removal = new Dot(event.hlc() + 1, event.actor());
        this.amendment = new Amendment(document, removal);
    }

    private boolean hasEarlierCell() {
        Slots live = document.slots.live();
        for (int i = 0; i < live.size(); i++) {
            if (Amendment.cellsOf(live.slot(i)).keySet().stream()
                    .anyMatch(dot -> seen.contains(dot) && !mistaken.contains(dot))) {
                return true;
            }
        }
        return false;
    }

    /** Drops the removed cells from the mistake that this version has superseded. */
    void dropSuperseded() {
        for (SlotDamage damage : mistake.damages.values()) {
            damage.removed.keySet().retainAll(restorable(damage).keySet());
        }
    }

    /** Changes the document, and returns whether there was anything to change. */
    boolean write(Predicate<Value.Struct> isRestorable) {
        for (SlotDamage damage : mistake.damages.values()) {
            if (!Amendment.isCounter(damage.key)) {
                revertValue(damage, restorable(damage), isRestorable);
            } else if (!undone.contains(damage.lastEvent)) {
                revertCounter(damage);
            }
        }
        if (amendment.hasChanged()) {
            amendment.record(removal);
            document.vv = document.vv.join(mistake.ranges);
        }
        return amendment.hasChanged();
    }

    /** Returns the removed cells that no other edit has superseded. */
    private SortedMap<Dot, Cell> restorable(SlotDamage damage) {
        SortedMap<Dot, Cell> cells = new TreeMap<>();
        Slot slot = document.slots.get(damage.key);
        Set<Dot> present = damage.countedCells(document).keySet();
        if (!isDeleted && isInEffect(damage, present)) {
            damage.removed.forEach((dot, cell) -> {
                if (present.stream().noneMatch(other -> UndoActors.areSameEvent(other, dot))
                        && !witness.hasOverwritten(damage.key, slot, dot)
                        && (mistaken.hasWriterOf(dot)
                                || amendment.isClosed(damage.key, dot)
                                || !witness.hasContinued(slot, dot, cell, event.hlc()))) {
                    cells.put(dot, cell);
                }
            });
        }
        return cells;
    }

    /** Whether the slot still has what the mistake has left. An increment replaces a share by one that includes it. */
    private boolean isInEffect(SlotDamage damage, Set<Dot> present) {
        Predicate<Dot> isLeft = Amendment.isCounter(damage.key) ? mistaken::hasWriterOf : mistaken::contains;
        return present.stream().anyMatch(isLeft) || (!damage.hasLeftValue && !undone.contains(damage.lastEvent));
    }

    private void revertValue(SlotDamage damage, SortedMap<Dot, Cell> cells, Predicate<Value.Struct> isRestorable) {
        amendment.remove(damage.key, (dot, cell) -> mistaken.contains(dot));
        cells.forEach((dot, cell) -> {
            if (!(cell instanceof Cell.Attachment(Value.Struct token)) || isRestorable.test(token)) {
                amendment.add(damage.key, UndoActors.standIn(dot, event.actor()), cell);
            }
        });
    }

    /** A mistaken share stays, because its writer continues it. A correction takes its amount off. */
    private void revertCounter(SlotDamage damage) {
        SlotKey key = damage.key;
        Set<Dot> present = damage.countedCells(document).keySet();
        if (!Amendment.epochOf(document, key).equals(damage.lastEpoch) || !isInEffect(damage, present)) {
            return;
        }
        boolean isRemoved = isDeleted || witness.hasOverwritten(key, document.slots.get(key), Dot.ZERO);
        boolean isNew = damage.wasAbsent && damage.removed.keySet().stream().allMatch(mistaken::contains);
        if ((isNew || isRemoved) && present.stream().allMatch(mistaken::contains)) {
            amendment.remove(key, (dot, cell) -> mistaken.contains(dot));
        } else if (damage.hasLeftValue || !(isNew || isRemoved)) {
            restoreShares(damage, restorable(damage), present);
        }
        if (!isRemoved && !Amendment.epochOf(document, key).equals(damage.firstEpoch)) {
            amendment.add(key, removal, Cell.TOMB);
            amendment.bridge(key, damage.firstEpoch);
            amendment.foldHiddenShares(key);
        }
    }

    private void restoreShares(SlotDamage damage, SortedMap<Dot, Cell> shares, Set<Dot> present) {
        SlotKey key = damage.key;
        Dot epoch = damage.lastEpoch;
        List<Cell> finalShares = new ArrayList<>();
        shares.forEach((dot, share) -> {
            if (Amendment.epochOf(share).equals(epoch)
                    && present.stream().anyMatch(other -> UndoActors.haveSameWriter(other, dot))) {
                // The writer has begun again from zero, so no late increment will continue this share.
                finalShares.add(share);
            } else {
                amendment.add(key, UndoActors.standIn(dot, event.actor()), Amendment.inEpoch(share, epoch));
                // The next increment drops this cell, which tells it from a late one; see Witness.
                amendment.add(key, removal, Cell.TOMB);
            }
        });
        Cell correction = damage.correction(finalShares, epoch);
        if (correction != null) {
            amendment.add(key, event, correction);
        }
    }
}
