package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes single cells of a document, under {@link UndoActors}. Unlike an {@link Edit}, it leaves the other
 * cells of a slot alone, and does not outrank them. The document is changed at once.
 */
final class Amendment {
    private final Document document;
    private final Dot removal;
    private boolean hasChanged;

    /** @param removal the dot of the removals. It is no earlier than any removed cell, as {@link Fork} expects */
    Amendment(Document document, Dot removal) {
        this.document = document;
        this.removal = removal;
    }

    /** Returns a copy of a slot's cells. */
    static SortedMap<Dot, Cell> cellsOf(@Nullable Slot slot) {
        SortedMap<Dot, Cell> cells = new TreeMap<>();
        for (int i = 0; slot != null && i < slot.size(); i++) {
            cells.put(slot.dot(i), slot.cell(i));
        }
        return cells;
    }

    /** Returns the live cells of a slot, without the shares that a RESTART hides. */
    static SortedMap<Dot, Cell> countedCells(Document document, SlotKey key) {
        Dot epoch = epochOf(document, key);
        SortedMap<Dot, Cell> cells = cellsOf(document.slots.get(key));
        cells.values()
                .removeIf(cell -> cell instanceof Cell.Tomb || !epochOf(cell).equals(epoch));
        return cells;
    }

    static boolean isCounter(SlotKey key) {
        return key.type() == FieldType.COUNTER || key.type() == FieldType.PN_COUNTER;
    }

    /** Returns the epoch whose shares count in a slot. Only a COUNTER has any but {@link Dot#ZERO}. */
    static Dot epochOf(Document document, SlotKey key) {
        return key.type() == FieldType.COUNTER
                ? Variants.currentEpoch(document.slots.get(key), document.epoch(key.path()))
                : Dot.ZERO;
    }

    static Dot epochOf(Cell share) {
        return share instanceof Cell.Counter counter ? counter.epoch() : Dot.ZERO;
    }

    static Cell inEpoch(Cell share, Dot epoch) {
        return share instanceof Cell.Counter counter
                ? new Cell.Counter(epoch, counter.base(), counter.increment())
                : share;
    }

    boolean hasChanged() {
        return hasChanged;
    }

    void add(SlotKey key, Dot dot, Cell cell) {
        SortedMap<Dot, Cell> cells = cellsOf(document.slots.get(key));
        cells.put(dot, cell);
        store(key, cells);
        record(dot);
    }

    /** Removes the selected live cells. */
    void remove(SlotKey key, BiPredicate<Dot, Cell> isSelected) {
        SortedMap<Dot, Cell> cells = cellsOf(document.slots.get(key));
        if (cells.entrySet()
                .removeIf(cell ->
                        !(cell.getValue() instanceof Cell.Tomb) && isSelected.test(cell.getKey(), cell.getValue()))) {
            cells.put(removal, Cell.TOMB);
            store(key, cells);
            record(removal);
        }
    }

    /** Adds an event to the version vector. */
    void record(Dot event) {
        document.vv = document.vv.with(event);
    }

    /** Records that the writer of a share has begun again from zero. */
    void close(SlotKey key, Dot share) {
        if (!isClosed(key, share)) {
            record(UndoActors.closure(key.path(), share));
            hasChanged = true;
        }
    }

    boolean isClosed(SlotKey key, Dot share) {
        return isCounter(key)
                && UndoActors.isStandIn(share.actor())
                && document.vv.covers(UndoActors.closure(key.path(), share));
    }

    /** Whether the counter's epoch is that of an undone RESTART. */
    boolean isBridged(SlotKey key) {
        return key.type() == FieldType.COUNTER && document.vv.get(bridgeOf(key)) != 0;
    }

    /** Lets the shares of an earlier epoch count in the counter's present one. */
    void bridge(SlotKey key, Dot earlierEpoch) {
        // No event has the time 0, which is that of the zero epoch.
        record(new Dot(earlierEpoch.hlc() + 1, bridgeOf(key)));
    }

    private Actor bridgeOf(SlotKey key) {
        return UndoActors.bridge(key.path(), epochOf(document, key));
    }

    /**
     * Gives each share that an undone RESTART hides a stand-in in the present epoch. A RESTART that was concurrent with
     * the undone one replaces the shares before it, as it would have without the mistake. A default does not.
     */
    void foldHiddenShares(SlotKey key) {
        Dot epoch = epochOf(document, key);
        Actor bridge = bridgeOf(key);
        SortedMap<Dot, Cell> hidden = cellsOf(document.slots.get(key));
        hidden.entrySet()
                .removeIf(cell -> UndoActors.contains(cell.getKey().actor())
                        || !(cell.getValue() instanceof Cell.Counter share)
                        || share.epoch().equals(epoch));
        for (Cell share : hidden.values()) {
            long restartHlc = epochOf(share).hlc();
            if (restartHlc != Edit.INITIAL_HLC && Long.compareUnsigned(restartHlc, document.vv.get(bridge)) >= 0) {
                remove(key, (dot, cell) -> UndoActors.isStandIn(dot.actor()));
                bridge(key, epochOf(share));
            }
        }
        for (Map.Entry<Dot, Cell> share : hidden.entrySet()) {
            Dot standIn = UndoActors.standIn(share.getKey(), bridge);
            if (epochOf(share.getValue()).hlc() + 1 == document.vv.get(bridge) && !document.vv.covers(standIn)) {
                remove(
                        key,
                        (dot, cell) -> UndoActors.isStandIn(dot.actor()) && UndoActors.haveSameWriter(dot, standIn));
                add(key, standIn, inEpoch(share.getValue(), epoch));
            }
        }
    }

    private void store(SlotKey key, SortedMap<Dot, Cell> cells) {
        document.slots.put(key, Slot.of(cells));
        document.hint = null;
        hasChanged = true;
    }
}
