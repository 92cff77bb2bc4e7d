package io.ibid.core.store.record;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.RecentShapes;
import io.ibid.core.value.Shape;
import io.ibid.core.value.View;
import org.jspecify.annotations.Nullable;

/**
 * A stored document as it is sent to a peer that has nothing of it, read straight from its record. It has only
 * registers, each with one cell, and no removals. The receiver's counterpart is {@link PlainDocument}. Its arrays must
 * not be changed.
 *
 * @param dots the events of EXIST and of each leaf
 * @param leaves the CBOR of all leaves, one after the other
 * @param ends the end offset of each leaf in {@code leaves}
 */
@SuppressWarnings("ArrayRecordComponent")
public record PlainFields(VersionVector vv, Dot[] dots, Shape shape, ByteWriter leaves, int[] ends) {

    /** Whether a receiver with this base has nothing of the document. */
    public static boolean isWantedWhole(Known base) {
        return (base instanceof Known.ByCommit byCommit && byCommit.commit() == 0)
                || (base instanceof Known.ByVector byVector && byVector.vector().isEmpty());
    }

    /** Returns null unless the document is plain; then a delta must be extracted. */
    public static @Nullable PlainFields of(Record record, RecentShapes shapes) {
        return record.isTombstone() ? null : record.guarded(() -> read(record, shapes));
    }

    private static @Nullable PlainFields read(Record record, RecentShapes shapes) {
        TailReader tail = record.tail();
        if (!tail.isPlain()) {
            return null;
        }
        View map = record.view();
        ByteWriter leaves = new ByteWriter(Math.min(record.sizeBytes(), 4 << 10));
        for (int i = 0; i <= shapes.size(); i++) {
            Shape shape = i < shapes.size() ? shapes.get(i) : newShape(map);
            int[] ends = new int[shape == null ? 0 : shape.paths().size()];
            if (shape != null && shape.toCbor(map, leaves.clear(), ends)) {
                shapes.use(shape);
                return new PlainFields(tail.vv(), dots(tail, ends.length + 1), shape, leaves, ends);
            }
        }
        return null;
    }

    private static @Nullable Shape newShape(View map) {
        Shape shape = Shape.of(map, StoreThreshold.PLAIN_DOCUMENT_SLOTS.intValue());
        boolean isTooWide = shape != null
                && StoreThreshold.PLAIN_DOCUMENT_SLOTS.isExceededBy(
                        shape.paths().size() + 1L);
        return isTooWide ? null : shape;
    }

    private static Dot[] dots(TailReader tail, int count) {
        tail.events();
        Dot[] dots = new Dot[count];
        for (int i = 0; i < count; i++) {
            dots[i] = tail.nextEvent();
        }
        tail.expectEnd();
        return dots;
    }
}
