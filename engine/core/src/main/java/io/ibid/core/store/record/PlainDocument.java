package io.ibid.core.store.record;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Shape;
import java.util.Collections;
import java.util.List;

/**
 * A received delta that is a whole document of registers, without conflicts or removals. Its leaves are validated, but
 * still in their wire encoding. A store that does not have the document needs no merge, and writes the record straight
 * from them. Most documents of a first sync are like this. The sender's counterpart is {@link PlainFields}. Immutable.
 */
public final class PlainDocument {
    private final VersionVector vv;
    private final Dot[] dots;
    private final Shape shape;
    private final ByteReader leaves;

    /**
     * Takes ownership of the array and the reader.
     *
     * @param dots the events of EXIST and of each leaf; only one if that event wrote them all
     * @param leaves the deterministic CBOR of the shape's leaves, one after the other
     */
    public PlainDocument(VersionVector vv, Dot[] dots, Shape shape, ByteReader leaves) {
        this.vv = vv;
        this.dots = dots;
        this.shape = shape;
        this.leaves = leaves;
    }

    public VersionVector vv() {
        return vv;
    }

    /** Returns the events of EXIST and of the leaves. The array is shared: do not change it. */
    public Dot[] dots() {
        return dots;
    }

    public Shape shape() {
        return shape;
    }

    public ByteReader leaves() {
        return leaves.copy();
    }

    /** Returns the record that the document would have, for reading it before it is stored. */
    public Record toRecord(DocumentKey key) {
        Names names = new Names();
        return Record.pending(names, key, new RecordWriter(names).encode(this));
    }

    /** Returns the delta that was sent, for a store that has to merge it after all. */
    public Delta toDelta() {
        Slots slots = slots(dots, shape.paths(), leaves());
        return new Delta(
                vv, VersionVector.EMPTY, Collections.emptySortedMap(), slots, false, VersionVector.EMPTY, null);
    }

    /**
     * Decodes EXIST and these leaves.
     *
     * @throws IllegalArgumentException unless the paths ascend
     */
    public static Slots slots(Dot[] dots, List<Path> paths, ByteReader leaves) {
        Slots slots = new Slots(paths.size() + 1);
        slots.append(SlotKey.EXIST, Slot.of(dots[0], Cell.EXISTS));
        for (int i = 0; i < paths.size(); i++) {
            slots.append(
                    CellCodec.key(paths.get(i), FieldType.REGISTER.rank()),
                    Slot.of(dots[dots.length == 1 ? 0 : i + 1], new Cell.Register(Cbor.read(leaves))));
        }
        return slots;
    }
}
