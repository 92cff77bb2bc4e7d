package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a lane has carried of one document, so that the document's next entry names only the differences. Both ends
 * derive the same base from the same entries. A base only predicts: an outdated one costs bytes, and never changes the
 * decoded delta. Immutable.
 *
 * @param slots the last version of each slot that was sent as a difference
 * @param restFloor the entries of earlier floors that the base had not predicted; they stem from the other slots
 * @param bytes an estimate of the memory. Both ends evict by it, so its formula is part of the protocol
 */
record EntryBase(
        DocumentKey key,
        VersionVector vv,
        VersionVector reap,
        SortedMap<Path, Dot> epochs,
        Slots slots,
        VersionVector restFloor,
        long bytes) {
    private static final int DOCUMENT_BYTES = 512;
    private static final int ACTOR_BYTES = 48;
    /** A cell, an epoch, a value or a key, without its characters. */
    private static final int ITEM_BYTES = 80;

    private static final int VALUE_BYTES_MAX = 4 << 10;
    private static final Slots NO_SLOTS = new Slots(0);

    static EntryBase empty(DocumentKey key) {
        return new EntryBase(
                key, VersionVector.EMPTY, VersionVector.EMPTY, Delta.NO_EPOCHS, NO_SLOTS, VersionVector.EMPTY, 0);
    }

    /** Returns whether a writer sends the slot as a difference: if it has several cells, and no large value. */
    static boolean isKept(Slot slot, VersionVector vv) {
        if (slot.size() == 1) {
            return false;
        }
        for (int i = 0; i < slot.size(); i++) {
            if (bytesOf(valueOf(slot.cell(i))) > VALUE_BYTES_MAX || !vv.covers(slot.dot(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns the epoch that the first joining cell of this counter probably has. */
    Dot expectedEpoch(SlotKey slotKey) {
        Slot slot = slots.get(slotKey);
        return slot != null && slot.cell(slot.size() - 1) instanceof Cell.Counter counter ? counter.epoch() : Dot.ZERO;
    }

    /** Returns the base after a digest. */
    EntryBase after(VersionVector sentVv) {
        return with(sentVv, reap, epochs, slots, restFloor);
    }

    EntryBase with(
            VersionVector newVv,
            VersionVector newReap,
            SortedMap<Path, Dot> newEpochs,
            Slots newSlots,
            VersionVector newFloor) {
        long sum = DOCUMENT_BYTES
                + 2L * key.collection().length()
                + bytesOf(key.id().value());
        sum += bytesOf(newVv) + bytesOf(newReap) + bytesOf(newFloor);
        for (Path path : newEpochs.keySet()) {
            sum += bytesOf(path);
        }
        for (int i = 0; i < newSlots.size(); i++) {
            sum += bytesOf(newSlots.key(i).path()) + bytesOf(newSlots.slot(i));
        }
        return new EntryBase(key, newVv, newReap, newEpochs, newSlots, newFloor, sum);
    }

    static long bytesOf(VersionVector vector) {
        return (long) ACTOR_BYTES * vector.size();
    }

    static long bytesOf(Slot slot) {
        long sum = 0;
        for (int i = 0; i < slot.size(); i++) {
            sum += ITEM_BYTES + bytesOf(valueOf(slot.cell(i)));
        }
        return sum;
    }

    private static long bytesOf(Path path) {
        return ITEM_BYTES * (1L + path.depth()) + 2L * path.chars();
    }

    private static long bytesOf(@Nullable Value value) {
        long sum = value == null ? 0 : ITEM_BYTES;
        if (value instanceof Value.Text text) {
            sum += 2L * text.value().length();
        } else if (value instanceof Value.Binary binary) {
            sum += binary.bytes().length;
        } else if (value instanceof Value.Array array) {
            for (Value element : array.elements()) {
                sum += bytesOf(element);
            }
        } else if (value instanceof Value.Struct struct) {
            for (int i = 0; i < struct.size(); i++) {
                sum += ITEM_BYTES + 2L * struct.name(i).length() + bytesOf(struct.value(i));
            }
        }
        return sum;
    }

    /** Returns null for a cell whose content is not CBOR. */
    static @Nullable Value valueOf(Cell cell) {
        return switch (cell) {
            case Cell.Register register -> register.value();
            case Cell.Attachment attachment -> attachment.token();
            case Cell.PnCounter counter -> counter.increment();
            default -> null;
        };
    }
}
