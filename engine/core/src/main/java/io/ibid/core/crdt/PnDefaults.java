package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.SortedMap;

/**
 * Leaves a PN counter one start value when an INITIAL document meets a different one, or an INSERT. A PN counter has no
 * epochs, so their cells would add up. See docs/internals/crdt.md. Stateless.
 */
public final class PnDefaults {
    private PnDefaults() {}

    /**
     * Amends the result of a merge, and returns whether that has changed it. Every peer does so, because a device may seed
     * a document that it may not write.
     */
    public static boolean settle(Document merged, VersionVector local, VersionVector remote, long commit) {
        boolean hasChanged = false;
        for (int i = 0; i < merged.slots.size(); i++) {
            SlotKey key = merged.slots.key(i);
            Slot slot = merged.slots.slot(i);
            if (key.type() == FieldType.PN_COUNTER && slot.dot(0).hlc() == Edit.INITIAL_HLC) {
                for (Dot loser : losingDefaults(slot, List.of(local, remote))) {
                    hasChanged |= CounterStarts.discard(merged, key, loser);
                }
            }
        }
        if (hasChanged) {
            merged.stamp(commit);
        }
        return hasChanged;
    }

    /**
     * The greatest dot gives the start value, as it decides a register. Values that have met before this merge stay,
     * because a later write may have allowed for their sum.
     */
    private static List<Dot> losingDefaults(Slot slot, List<VersionVector> sides) {
        SortedMap<Dot, Cell> starts = Amendment.cellsOf(slot);
        starts.entrySet().removeIf(cell -> !isStartValue(cell.getKey(), cell.getValue()));
        if (starts.isEmpty()) {
            return List.of();
        }
        Dot winner = starts.lastKey();
        return starts.headMap(winner).keySet().stream()
                .filter(start -> start.hlc() == Edit.INITIAL_HLC)
                .filter(start -> sides.stream().anyMatch(side -> side.covers(winner) && !side.covers(start)))
                .toList();
    }

    private static boolean isStartValue(Dot event, Cell cell) {
        return event.hlc() == Edit.INITIAL_HLC
                ? cell instanceof Cell.PnCounter counter && ValueOrder.compare(counter.increment(), Value.of(0)) != 0
                : CounterStarts.isStart(event, cell);
    }
}
