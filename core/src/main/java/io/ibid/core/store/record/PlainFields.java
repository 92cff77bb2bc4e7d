package io.ibid.core.store.record;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Path;
import io.ibid.core.value.ValueOrder;
import io.ibid.core.value.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stored document as it is sent to a peer that has nothing of it, read straight from its record. It has only registers, each with one
 * cell, and no removals. The receiver's counterpart is {@link PlainDocument}. Immutable.
 *
 * @param exists the event of EXIST
 * @param fields the leaves, in the order of their paths
 * @param values the CBOR of all leaves, one after the other
 */
@SuppressWarnings("ArrayRecordComponent")
public record PlainFields(VersionVector vv, Dot exists, List<Field> fields, byte[] values) {

    /** @param end where its value ends in {@link #values} */
    public record Field(Path path, Dot dot, int end) {}

    /** Returns null unless the document is plain and the receiver has nothing; then a delta must be extracted. */
    public static @Nullable PlainFields of(Record record, Known base) {
        boolean hasNothing = (base instanceof Known.ByCommit byCommit && byCommit.commit() == 0)
                || (base instanceof Known.ByVector byVector && byVector.vector().isEmpty());
        return hasNothing && !record.isTombstone() ? record.guarded(() -> new Reader(record).read()) : null;
    }

    private static final class Reader {
        private final View document;
        private final TailReader tail;
        private final List<Field> fields = new ArrayList<>();
        private final ByteWriter values = new ByteWriter(256);

        Reader(Record record) {
            document = record.view();
            tail = record.tail();
        }

        @Nullable
        PlainFields read() {
            if (!tail.isPlain()) {
                return null;
            }
            tail.events();
            Dot exists = tail.nextEvent();
            if (!addLeaves(document, Path.ROOT)
                    || StoreThreshold.PLAIN_DOCUMENT_SLOTS.isExceededBy(fields.size() + 1)) {
                return null;
            }
            tail.expectEnd();
            return new PlainFields(tail.vv(), exists, fields, values.toByteArray());
        }

        /** Returns false at the first leaf that is not a register. */
        private boolean addLeaves(View map, Path path) {
            int size = map.size();
            String previous = null;
            for (int i = 0; i < size; i++) {
                String name = map.name(i);
                if (previous != null && ValueOrder.KEYS.compare(previous, name) >= 0) {
                    throw new MalformedException("The fields of the record are out of order");
                }
                previous = name;
                View child = map.child(i);
                FieldType type = child.fieldType();
                if (type == FieldType.REGISTER) {
                    child.appendCbor(values);
                    fields.add(new Field(path.child(name), tail.nextEvent(), values.size()));
                } else if (type != FieldType.MAP || !addLeaves(child, path.child(name))) {
                    return false;
                }
            }
            return true;
        }
    }
}
