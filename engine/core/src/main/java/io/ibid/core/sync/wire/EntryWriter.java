package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FlatMap;
import io.ibid.core.value.Path;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one document's delta for the stream of a lane. Vectors carry only what has changed since the document was
 * last sent, and a cell omits its dot if the previous cell has the same.
 */
final class EntryWriter {
    static final int KIND_DELTA = 0;
    static final int KIND_COMPLETE = 1;
    static final int KIND_DIGEST = 2;
    static final int KIND_MASK = 0x03;
    static final int HAS_REAP = 0x04;
    static final int HAS_EPOCHS = 0x08;
    static final int HAS_FLOOR = 0x10;
    static final int HAS_HINT = 0x20;
    static final int IS_FRESH = 0x40;

    /** Stands in place of a head. A signature follows, and then the entry. */
    static final int SIGNED = 0x80;

    /** Stands before the head of an entry that names its differences from an {@link EntryBase}. */
    static final int DIFFERENCE = 3;

    static final int RANK_MASK = 0x07;
    static final int ONE_CELL = 0x08;
    static final int SAME_DOT = 0x10;
    static final int ONE_TOMB = 0x20;
    static final int KEPT_SLOT = 0x40;
    static final int CELL_TOMB = 6;

    private final DictionaryWriter dictionaries;
    private Dot previousDot = Dot.ZERO;
    /** Null unless the present entry is a difference. */
    private @Nullable DifferenceWriter difference;

    EntryWriter(DictionaryWriter dictionaries) {
        this.dictionaries = dictionaries;
    }

    void write(ByteWriter out, DocumentKey key, Delta delta) {
        write(out, key, delta, null);
    }

    /** @param plain has the leaves that the delta lacks; null if it lacks none */
    void write(ByteWriter out, DocumentKey key, Delta delta, @Nullable PlainFields plain) {
        int headAt = out.size();
        Dictionary.Document document = dictionaries.document(out.u8(0), key);
        boolean isFresh =
                !document.vv().isAtMost(delta.vv()) || !document.reap().isAtMost(delta.reap());
        VersionVector knownVv = isFresh ? VersionVector.EMPTY : document.vv();
        VersionVector knownReap = isFresh ? VersionVector.EMPTY : document.reap();
        VersionVector floor = beyond(delta.floor(), delta.reap());
        int head = delta.complete() ? KIND_COMPLETE : KIND_DELTA;
        head |= isFresh ? IS_FRESH : 0;
        head |= delta.reap().equals(knownReap) ? 0 : HAS_REAP;
        head |= delta.epochs().isEmpty() ? 0 : HAS_EPOCHS;
        head |= floor.isEmpty() ? 0 : HAS_FLOOR;
        head |= delta.hint() == null ? 0 : HAS_HINT;
        out.set(headAt, head);
        VersionVector changed = beyond(delta.vv(), knownVv);
        dictionaries.vector(out, changed);
        previousDot = changed.greatest();
        if ((head & HAS_REAP) != 0) {
            dictionaries.vector(out, beyond(delta.reap(), knownReap));
        }
        epochsAndSlots(out, head, delta, plain);
        if ((head & HAS_FLOOR) != 0) {
            floor(out, floor, knownVv);
        }
        if (delta.hint() != null) {
            Cbor.write(out, delta.hint().fields());
        }
        document.remember(delta.vv(), delta.reap());
    }

    /** Writes the delta, which may be a digest, against the base of the writer that was made for it. */
    void writeDifference(ByteWriter out, DifferenceWriter writer, Delta delta, @Nullable PlainFields plain) {
        if (delta.isDigest()) {
            previousDot = writer.begin(out, KIND_DIGEST);
            return;
        }
        int head = delta.complete() ? KIND_COMPLETE : KIND_DELTA;
        head |= delta.reap().equals(writer.base().reap()) ? 0 : HAS_REAP;
        head |= delta.epochs().equals(writer.base().epochs()) ? 0 : HAS_EPOCHS;
        head |= writer.hasFloor() ? HAS_FLOOR : 0;
        head |= delta.hint() == null ? 0 : HAS_HINT;
        if (plain != null && writer.hasFloor()) {
            throw new AssertionError("the whole document " + writer.base().key() + " has a floor");
        }
        previousDot = writer.begin(out, head);
        if ((head & HAS_REAP) != 0) {
            writer.reap(out);
        }
        difference = writer;
        epochsAndSlots(out, head, delta, plain);
        difference = null;
        if ((head & HAS_FLOOR) != 0) {
            writer.floor(out);
        }
        if (delta.hint() != null) {
            Cbor.write(out, delta.hint().fields());
        }
    }

    private void epochsAndSlots(ByteWriter out, int head, Delta delta, @Nullable PlainFields plain) {
        if ((head & HAS_EPOCHS) != 0) {
            out.varint(delta.epochs().size());
            delta.epochs().forEach((path, epoch) -> {
                dictionaries.path(out, path);
                dictionaries.dot(out, epoch);
            });
        }
        if (plain == null) {
            slots(out, delta.slots());
        } else {
            slots(out, plain);
        }
    }

    /** Writes only which events the document has, see {@link Delta#digest}. */
    void writeDigest(ByteWriter out, DocumentKey key, VersionVector vv) {
        ByteWriter name = new ByteWriter(32);
        Dictionary.Document document = dictionaries.document(name, key);
        boolean isFresh = !document.vv().isAtMost(vv);
        out.u8(KIND_DIGEST | (isFresh ? IS_FRESH : 0)).bytes(name.toByteArray());
        VersionVector changed = beyond(vv, isFresh ? VersionVector.EMPTY : document.vv());
        dictionaries.vector(out, changed);
        previousDot = changed.greatest();
        document.remember(vv, isFresh ? VersionVector.EMPTY : document.reap());
    }

    /** Returns the entries of the vector that differ from the known ones. */
    static VersionVector beyond(VersionVector vector, VersionVector known) {
        if (known.isEmpty() || vector.isEmpty()) {
            return vector;
        }
        int size = 0;
        for (int i = 0; i < vector.size(); i++) {
            size += vector.hlc(i) == known.get(vector.actor(i)) ? 0 : 1;
        }
        Actor[] actors = new Actor[size];
        long[] hlcs = new long[size];
        for (int i = 0, n = 0; i < vector.size(); i++) {
            if (vector.hlc(i) != known.get(vector.actor(i))) {
                actors[n] = vector.actor(i);
                hlcs[n++] = vector.hlc(i);
            }
        }
        return VersionVector.ofSorted(actors, hlcs);
    }

    private void slots(ByteWriter out, Slots slots) {
        out.varint(slots.size());
        for (int i = 0; i < slots.size(); i++) {
            slot(out, slots.key(i), slots.slot(i));
        }
    }

    private void slots(ByteWriter out, PlainFields plain) {
        Slots rest = plain.rest().slots();
        out.varint(plain.size());
        int leaf = 0;
        for (int i = 0; i < rest.size(); leaf = plain.places()[i++]) {
            leaves(out, plain, leaf, plain.places()[i]);
            slot(out, rest.key(i), rest.slot(i));
        }
        leaves(out, plain, leaf, plain.dots().length);
    }

    private void leaves(ByteWriter out, PlainFields plain, int from, int to) {
        FlatMap leaves = plain.leaves();
        int[] ends = leaves.ends();
        for (int i = from, start = from == 0 ? 0 : ends[from - 1]; i < to; start = ends[i++]) {
            Dot dot = plain.dots()[i];
            if (dot != null) {
                slotOfOneCell(out, leaves.ranks()[i], leaves.paths()[i], dot);
                out.bytes(leaves.cbor(), start, ends[i] - start);
            }
        }
    }

    private void slot(ByteWriter out, SlotKey key, Slot slot) {
        if (slot.size() == 1) {
            int removal = slot.cell(0) instanceof Cell.Tomb ? ONE_TOMB : 0;
            slotOfOneCell(out, key.rank() | removal, key.path(), slot.dot(0));
            CellContent.write(out, dictionaries, slot.cell(0), slot.dot(0), Dot.ZERO);
        } else if (difference != null && difference.isKept(key)) {
            slotHead(out, key.rank() | KEPT_SLOT, key.path());
            difference.cells(out, key, slot);
        } else {
            slotOfSeveralCells(out, key, slot);
        }
    }

    /** Writes all but the content of the cell. */
    private void slotOfOneCell(ByteWriter out, int tag, Path path, Dot dot) {
        boolean isSameDot = dot.equals(previousDot);
        slotHead(out, tag | ONE_CELL | (isSameDot ? SAME_DOT : 0), path);
        if (!isSameDot) {
            dictionaries.dot(out, dot);
        }
        previousDot = dot;
    }

    private void slotOfSeveralCells(ByteWriter out, SlotKey key, Slot slot) {
        slotHead(out, key.rank(), key.path());
        out.varint(slot.size());
        for (int i = 0; i < slot.size(); i++) {
            Cell cell = slot.cell(i);
            dictionaries.dot(out, slot.dot(i));
            out.u8(cell instanceof Cell.Tomb ? CELL_TOMB : cell.rank());
            CellContent.write(out, dictionaries, cell, slot.dot(i), Dot.ZERO);
            previousDot = slot.dot(i);
        }
    }

    private void slotHead(ByteWriter out, int tag, Path path) {
        out.u8(tag);
        if ((tag & RANK_MASK) != 0) {
            dictionaries.path(out, path);
        }
    }

    /** A floor entry that equals the vector last sent with the document takes only its actor number. */
    private void floor(ByteWriter out, VersionVector floor, VersionVector knownVv) {
        out.varint(floor.size());
        for (int i = 0; i < floor.size(); i++) {
            Actor actor = floor.actor(i);
            boolean isKnown = floor.hlc(i) == knownVv.get(actor);
            out.varint(dictionaries.actorNumber(actor) * 2L + (isKnown ? 1 : 0));
            dictionaries.defineActor(out, actor);
            if (!isKnown) {
                dictionaries.floor(out, floor.hlc(i));
            }
        }
    }
}
