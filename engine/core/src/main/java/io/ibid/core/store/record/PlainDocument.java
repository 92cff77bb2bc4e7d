package io.ibid.core.store.record;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Row;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import org.jspecify.annotations.Nullable;

/**
 * A received delta that is a whole, existing document within the {@link DocumentBounds}. It is validated, but still
 * encoded. A store that does not have the document needs no merge, and writes the record straight from these bytes.
 * Nearly all documents of a first sync are like this. The sender's counterpart is {@link PlainFields}.
 *
 * <p>Immutable: the arrays must not be changed, and the readers must be copied before they are read.
 */
public sealed interface PlainDocument {
    VersionVector vv();

    /** Returns the delta that was sent, for a store that has to merge it after all. */
    Delta toDelta();

    /** Returns the document as a statement without declarations would see it, for reading it before it is stored. */
    default Row toRow(DocumentKey key) {
        return new PlainRow(key, this);
    }

    /** Returns the record that the document would have. */
    default Record toRecord(DocumentKey key) {
        Names names = new Names();
        return Record.pending(names, key, new RecordWriter(names).encode(this, document -> {}));
    }

    /**
     * A document that has only registers, each with one cell, and no removals.
     *
     * @param dots the events of EXIST and of each leaf; only one if that event wrote them all
     * @param leaves the deterministic CBOR of the shape's leaves, one after the other
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Registers(VersionVector vv, Dot[] dots, Shape shape, ByteReader leaves) implements PlainDocument {
        @Override
        public Delta toDelta() {
            ByteReader paths = shape.reader();
            ByteReader values = leaves.copy();
            int size = paths.count(2) + 1;
            Slots slots = new Slots(size);
            slots.append(SlotKey.EXIST, Slot.of(dots[0], Cell.EXISTS));
            for (int i = 1; i < size; i++) {
                slots.append(
                        new SlotKey(CellCodec.readPath(paths), FieldType.REGISTER),
                        Slot.of(dots[dots.length == 1 ? 0 : i], new Cell.Register(Cbor.read(values))));
            }
            return new Delta(vv, VersionVector.EMPTY, Delta.NO_EPOCHS, slots, false, VersionVector.EMPTY, null);
        }
    }

    /**
     * A document with cells of any kind.
     *
     * @param head has the delta's vectors and epochs; its slots mean nothing
     * @param bytes the delta, as {@link DeltaCodec} writes it
     * @param headBytes how many of these come before the slots
     */
    record Cells(Delta head, ByteReader bytes, int headBytes) implements PlainDocument {
        private static final int CELL_BYTES_MIN = 3;

        /** Returns null unless the reader's remaining bytes, which are a valid delta, are a plain document. */
        public static @Nullable Cells of(ByteReader bytes) {
            ByteReader in = bytes.copy();
            Delta head = DeltaCodec.readHead(in);
            int headBytes = in.position() - bytes.position();
            int size = in.count(4);
            boolean isPlain = head.floor().isEmpty()
                    && size > 0
                    && !StoreThreshold.PLAIN_DOCUMENT_SLOTS.isExceededBy(size)
                    && isWithinBounds(head.vv(), bytes.remaining())
                    && in.varint() == 0 // the path of EXIST has no keys
                    && DeltaCodec.readSlot(in.skip(1), SlotKey.EXIST, DotCodec.within(head.vv()))
                            .isLive();
            return isPlain ? new Cells(head, bytes, headBytes) : null;
        }

        /** Whether a delta of this encoded size certainly has neither too many actors nor too many dots. */
        public static boolean isWithinBounds(VersionVector vv, int bytes) {
            return vv.size() <= StoreThreshold.DOCUMENT_ACTORS.value()
                    && bytes / CELL_BYTES_MIN <= StoreThreshold.DOCUMENT_DOTS.value();
        }

        /** Returns a new reader at the number of slots. */
        ByteReader slots() {
            return bytes.copy().skip(headBytes);
        }

        @Override
        public VersionVector vv() {
            return head.vv();
        }

        @Override
        public Delta toDelta() {
            return DeltaCodec.read(bytes.copy());
        }
    }
}
