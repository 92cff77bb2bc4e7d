package io.ibid.postgres.store;

import io.ibid.core.query.data.Modification;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link FieldUpdates} that was computed without the write lock. It holds as long as its document is unchanged, as in
 * optimistic concurrency control. Immutable.
 *
 * @param commit the last one that had changed the document
 * @param values the fields that are set
 * @param increments the amount for each counter that changes
 */
public record PreparedUpdate(DocumentKey key, long commit, Value.Struct values, Value.Struct increments) {
    /** Returns null unless the document exists, and needs only assignments and increments of whole fields. */
    public static @Nullable PreparedUpdate of(Image image, Table table, DocumentKey key, Value.Struct row) {
        Record record = image.record(key);
        if (record == null || !record.isVisible(true) || table.unreadableIn(row) != null) {
            return null;
        }
        FieldUpdates difference = new FieldUpdates(table, record.row(), row);
        if (!difference.removals().isEmpty()) {
            return null;
        }
        Value.Struct.Builder values = Value.Struct.builder();
        Value.Struct.Builder increments = Value.Struct.builder();
        for (Modification write : difference.writes()) {
            if (write instanceof Modification.Set set && set.path().keys().size() == 1) {
                values.put(set.path().keys().getFirst(), set.value());
            } else if (write instanceof Modification.Increment(Path column, long amount)) {
                increments.put(column.keys().getFirst(), Value.of(amount));
            } else {
                return null;
            }
        }
        return new PreparedUpdate(key, record.commit(), values.build(), increments.build());
    }

    public boolean holdsIn(Image head) {
        Record record = head.record(key);
        return record != null && record.commit() == commit;
    }

    List<Modification> modifications() {
        List<Modification> writes = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            writes.add(new Modification.Set(Path.of(values.name(i)), values.value(i)));
        }
        for (int i = 0; i < increments.size(); i++) {
            writes.add(
                    new Modification.Increment(Path.of(increments.name(i)), ((Value.Int) increments.value(i)).value()));
        }
        return writes;
    }

    public void writeTo(ByteWriter out) {
        out.varint(commit);
        Cbor.write(out, values);
        Cbor.write(out, increments);
    }

    public static PreparedUpdate read(DocumentKey key, ByteReader in) {
        return new PreparedUpdate(key, in.varint(), (Value.Struct) Cbor.read(in), (Value.Struct) Cbor.read(in));
    }
}
