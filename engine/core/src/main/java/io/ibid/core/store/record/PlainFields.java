package io.ibid.core.store.record;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.FlatMap;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.MapFlattener;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A stored document as it is sent to a peer that needs all of it, read straight from its record. The leaves of its
 * value stay bytes, and only the record's exceptions become cells. The receiver's counterpart is {@link PlainDocument}.
 * The arrays must not be changed.
 *
 * @param dots the event of each leaf; null if the leaf's slot is among the exceptions
 * @param rest the delta of the whole document without the leaves: its slots are EXIST and the exceptions
 * @param places for each slot of {@code rest}, the number of leaves that sort before it
 */
@SuppressWarnings("ArrayRecordComponent")
public record PlainFields(FlatMap leaves, @Nullable Dot[] dots, Delta rest, int[] places) {

    /** Whether a receiver with this base gets the same delta as one that has nothing, as for a new document. */
    public static boolean isWantedWhole(Record record, Known base) {
        return (base instanceof Known.ByCommit byCommit && byCommit.commit() == 0)
                || (base instanceof Known.ByVector byVector && byVector.vector().isEmpty())
                || record.guarded(() -> record.tail().isWantedWhole(base));
    }

    /** Returns null for a tombstone and for a very wide document; then a delta must be extracted. */
    public static @Nullable PlainFields of(Record record, MapFlattener flattener) {
        return record.isTombstone() ? null : record.guarded(() -> read(record, flattener));
    }

    private static @Nullable PlainFields read(Record record, MapFlattener flattener) {
        FlatMap leaves = flattener.flatten(record.view(), StoreThreshold.PLAIN_DOCUMENT_SLOTS.intValue() - 1);
        StoreThreshold.PLAIN_DOCUMENT_SLOTS.observe(leaves == null);
        if (leaves == null) {
            return null;
        }
        @Nullable Dot[] dots = new Dot[leaves.paths().length];
        Delta rest = record.tail().withoutLeaves(dots);
        Slots slots = rest.slots();
        int[] places = new int[slots.size()];
        for (int i = 0; i < places.length; i++) {
            places[i] =
                    slots.key(i).type() == null ? 0 : placeOf(slots.key(i), i == 0 ? 0 : places[i - 1], leaves, dots);
        }
        return new PlainFields(leaves, dots, rest, places);
    }

    private static int placeOf(SlotKey key, int from, FlatMap leaves, @Nullable Dot[] dots) {
        if (from == dots.length) {
            return from;
        }
        int leaf = Arrays.binarySearch(leaves.paths(), from, dots.length, key.path());
        if (leaf < 0) {
            return -leaf - 1;
        }
        if (leaves.ranks()[leaf] == key.rank() && dots[leaf] != null) {
            throw new MalformedException("The slot " + key + " appears twice in the record");
        }
        return leaves.ranks()[leaf] < key.rank() ? leaf + 1 : leaf;
    }

    /** Returns the number of the document's slots. */
    public int size() {
        int size = places.length;
        for (Dot dot : dots) {
            size += dot == null ? 0 : 1;
        }
        return size;
    }
}
