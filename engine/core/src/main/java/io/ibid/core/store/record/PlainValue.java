package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.Node;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.MapAssembler;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the value of {@link PlainDocument.Cells} in one pass, and collects what the record's tail needs. A register or
 * an attachment with one cell stays bytes. Only the other slots, the record's exceptions, are decoded. Used once.
 */
final class PlainValue {
    private final MapAssembler map;
    private final BinaryWriter counters;
    private final ByteReader in;
    private final DotCodec dots;
    private final Document rest;

    /** Has space for all slots. */
    private final @Nullable Dot[] leafDots;

    private int leaves;
    private boolean hasCounters;
    private boolean hasTokens;

    /** Both writers must have the same output. */
    PlainValue(PlainDocument.Cells document, MapAssembler map, BinaryWriter counters) {
        Delta head = document.head();
        long reapCommit = head.reap().isEmpty() ? 0 : Arrivals.PENDING;
        this.map = map;
        this.counters = counters;
        this.in = document.slots();
        this.dots = DotCodec.within(head.vv());
        this.rest =
                Document.restore(head.vv(), head.reap(), reapCommit, head.epochs(), new Slots(8), Arrivals.NONE, null);
        this.leafDots = new Dot[in.count(4)];
    }

    /** Writes all fields. Returns false at a name with variants of several types, which needs a full reading. */
    boolean write() {
        byte[] bytes = in.buffer();
        rest.slots().appendTrusted(SlotKey.EXIST, DeltaCodec.readSlot(in.skip(2), SlotKey.EXIST, dots));
        for (int i = 1; i < leafDots.length; i++) {
            int path = in.position();
            int rankAt = MapAssembler.pathEnd(bytes, path);
            int valueAt = leafValueAt(bytes, rankAt);
            if (valueAt < 0) {
                if (!exception(bytes, path)) {
                    return false;
                }
            } else if (map.field(bytes, path) == MapAssembler.TAKEN) {
                return false;
            } else {
                leafDots[leaves++] = dots.read(in.skip(rankAt + 2 - path));
                in.skip(leaf(bytes[rankAt], bytes, valueAt) - in.position());
            }
        }
        return true;
    }

    /**
     * Returns the position of a slot's value; -1 unless the slot is a register or an attachment with one live cell. The
     * rank is followed by the number of cells, the two varints of a dot, and the cell's kind.
     */
    static int leafValueAt(byte[] bytes, int rankAt) {
        int rank = bytes[rankAt];
        if ((rank != FieldType.REGISTER.rank() && rank != FieldType.ATTACHMENT.rank()) || bytes[rankAt + 1] != 1) {
            return -1;
        }
        int at = rankAt + 2;
        for (int varints = 2; varints > 0; at++) {
            varints -= bytes[at] >= 0 ? 1 : 0;
        }
        return bytes[at] == rank ? at + 1 : -1;
    }

    private int leaf(int rank, byte[] cbor, int at) {
        boolean isAttachment = rank == FieldType.ATTACHMENT.rank();
        hasTokens |= isAttachment;
        return map.leaf(isAttachment, cbor, at);
    }

    private boolean exception(byte[] bytes, int path) {
        SlotKey key = CellCodec.readKey(in);
        Slot slot = DeltaCodec.readSlot(in, key, dots);
        rest.slots().appendTrusted(key, slot);
        Node shown = rest.variant(rest.slots().size() - 1);
        if (shown == null) {
            return true;
        } else if (map.field(bytes, path) == MapAssembler.TAKEN) {
            return false;
        } else if (!(shown instanceof Node.Leaf leaf)) {
            map.beginMap();
        } else if (key.rank() <= FieldType.ATTACHMENT.rank()) {
            leaf(key.rank(), Cbor.encode(leaf.value()), 0);
            leafDots[leaves++] = null;
        } else {
            VariantChoice.leaf(counters, leaf);
            hasCounters = true;
        }
        return true;
    }

    /** Returns the document with only EXIST and the exceptions, and without an event table. */
    Document rest() {
        return rest;
    }

    /** Returns the event of each register and attachment in the value; null where its slot is an exception. */
    @Nullable
    Dot[] leafDots() {
        return Arrays.copyOf(leafDots, leaves);
    }

    boolean hasTokens() {
        return hasTokens;
    }

    boolean hasTypedLeaves() {
        return hasTokens || hasCounters;
    }
}
