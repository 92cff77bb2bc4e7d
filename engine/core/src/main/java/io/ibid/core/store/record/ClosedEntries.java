package io.ibid.core.store.record;

import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for an UPDATE that assigns a list. Only the entries that the statement opens become cells of the
 * document, and the others are copied as bytes. The record is the same, byte for byte, as if all had been decoded.
 * Used once.
 */
public final class ClosedEntries {

    private final Path path;
    private final View map;
    private final BitSet opened = new BitSet();

    /** The event of each register and attachment in the map; null if the record stores its slot in full. */
    private final List<@Nullable Dot> dots;

    /** For each entry and for the end, the index of its first leaf in {@link #dots}. */
    private final int[] firstLeaves;

    private final Document document;

    private ClosedEntries(Record record, Path path, View map) {
        this.path = path;
        this.map = map;
        this.firstLeaves = new int[map.size() + 1];
        for (int i = 1; i < firstLeaves.length; i++) {
            firstLeaves[i] = firstLeaves[i - 1] + map.child(i - 1).leafCount();
        }
        @Nullable Dot[] events = new Dot[firstLeaves[map.size()]];
        this.document = record.tail().documentWithout(record.view(), path, events);
        this.dots = Arrays.asList(events);
    }

    /**
     * Returns null if the fast path does not apply. It needs a list that stays visible without its entries.
     *
     * @param modifications their paths do not overlap
     */
    public static @Nullable ClosedEntries of(Record record, List<Modification> modifications, Typing typing) {
        if (RecordFlags.has(record.flags(), RecordFlags.HIDDEN)) {
            return null;
        }
        for (Modification modification : modifications) {
            Path path = modification.path();
            boolean isAssigned = modification instanceof Modification.Set set
                    && set.value() instanceof Value.Array
                    && typing.isList(path);
            View map = isAssigned ? record.view().at(path) : null;
            if (map != null && map.fieldType() == FieldType.MAP) {
                ClosedEntries closed = record.guarded(() -> new ClosedEntries(record, path, map));
                return closed.document.hasMapMarker(path) ? closed : null;
            }
        }
        return null;
    }

    /** Returns the document to edit. Only {@link RecordWriter#spliced} may encode it. */
    public Document document() {
        return document;
    }

    /** Adds the cells of a list's entry to the document, which must precede any write to it. */
    void open(Path list, String key) {
        int index = list.equals(path) ? map.indexOf(key) : -1;
        if (index >= 0 && !opened.get(index)) {
            opened.set(index);
            addCells(path.child(key), map.child(index), dots(index).iterator());
        }
    }

    private void addCells(Path at, View field, Iterator<@Nullable Dot> events) {
        if (field.fieldType() == FieldType.MAP) {
            for (int i = 0; i < field.size(); i++) {
                addCells(at.child(field.name(i)), field.child(i), events);
            }
            return;
        }
        Dot dot = field.leafCount() == 0 ? null : events.next();
        if (dot != null) {
            document.slots().put(new SlotKey(at, field.fieldType()), Slot.of(dot, TailReader.cell(field)));
        }
    }

    private List<@Nullable Dot> dots(int entry) {
        return dots.subList(firstLeaves[entry], firstLeaves[entry + 1]);
    }

    boolean isAt(List<String> keys) {
        return path.keys().equals(keys);
    }

    /**
     * Writes the list's map: the closed entries, and between them those of the edited document. That document also has
     * the counters and siblings of closed entries, which are no entries of their own.
     */
    void write(BinaryWriter out, Node.Branch edited, Leaves leaves) {
        List<Integer> fresh = new ArrayList<>();
        for (int i = 0; i < edited.size(); i++) {
            int index = map.indexOf(edited.name(i));
            if (index < 0 || opened.get(index)) {
                fresh.add(i);
            }
        }
        out.beginMap(map.size() - opened.cardinality() + fresh.size());
        int copied = 0;
        for (int i : fresh) {
            int index = map.indexOf(edited.name(i));
            int place = index < 0 ? -index - 1 : index;
            copy(out, copied, place, leaves);
            leaves.entry(out, edited, i);
            copied = place;
        }
        copy(out, copied, map.size(), leaves);
        out.endMap();
    }

    private void copy(BinaryWriter out, int from, int to, Leaves leaves) {
        for (int entry = from; entry < to; entry++) {
            if (!opened.get(entry)) {
                out.field(map, entry);
                for (int leaf = firstLeaves[entry]; leaf < firstLeaves[entry + 1]; leaf++) {
                    leaves.addDot(dots.get(leaf));
                }
            }
        }
    }
}
