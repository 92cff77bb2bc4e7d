package io.ibid.postgres.store;

import io.ibid.core.crdt.Dot;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FieldWrite;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one document whose rejected writes the connector has undone. An undo is a new write, so it beats a
 * correction that a device has made offline meanwhile. But it only stands for the rejected write, which the correction
 * beats. So the push applies such a correction, although it has lost. The entry lasts as long as the row, since an
 * evicted document may return with a correction. Not thread-safe.
 */
public final class UndoneFields {
    /** The times of a rejected write and of the connector's write that stands for it. */
    private record Undo(long rejectedHlc, long writtenHlc) {}

    private final byte[] storeKey;
    private final Map<String, Undo> undos = new TreeMap<>();

    public UndoneFields(ConnectorEntries keys, Image image, DocumentKey key) {
        this.storeKey = keys.key(ConnectorEntries.Kind.UNDONE)
                .text(key.collection())
                .bytes(key.id().bytes())
                .toByteArray();
        ByteReader in = ConnectorEntries.get(image, storeKey);
        while (in != null && in.remaining() > 0) {
            undos.put(in.text(), new Undo(in.fixed64(), in.fixed64()));
        }
    }

    boolean isEmpty() {
        return undos.isEmpty();
    }

    /** Notes that the connector's write of this dot stands for an update or a deletion. */
    void add(ConnectorEvent event, Dot written) {
        Value.Struct before = Objects.requireNonNull(event.before());
        Value.Struct after = Objects.requireNonNullElse(event.after(), Value.Struct.EMPTY);
        for (String field : ColumnValues.names(ColumnValues.withAll(before, after))) {
            if (!before.get(field).equals(after.get(field))) {
                long rejectedHlc = event.writes().stream()
                        .filter(write ->
                                write.path().depth() > 0 && write.path().key(0).equals(field))
                        .mapToLong(write -> write.dot().hlc())
                        .max()
                        .orElse(ConnectorEvents.timeOf(event));
                undos.put(field, new Undo(rejectedHlc, written.hlc()));
            }
        }
    }

    /** Returns the update with those values of a loss that only an undo has beaten, or null if there are none. */
    public @Nullable ConnectorEvent correctionIn(ConnectorEvent loss, Image image) {
        Record record = undos.isEmpty() ? null : image.record(loss.key());
        ConnectorEvent present = record == null ? null : ConnectorEvent.of(record.commit(), null, record, false);
        if (present == null) {
            return null;
        }
        List<FieldWrite> corrections = loss.writes().stream()
                .filter(write -> corrects(write, present.writes()))
                .toList();
        return corrections.isEmpty()
                ? null
                : new ConnectorEvent(
                        loss.commit(),
                        loss.key(),
                        valuesOf(corrections, Objects.requireNonNull(loss.before())),
                        valuesOf(corrections, Objects.requireNonNull(loss.after())),
                        false,
                        ConnectorEvent.Origin.STORE,
                        corrections);
    }

    private boolean corrects(FieldWrite lost, List<FieldWrite> winners) {
        Undo undo = undos.get(lost.path().key(0));
        long winnerHlc = winners.stream()
                .filter(winner -> winner.path().depth() > 0 && lost.path().startsWith(winner.path()))
                .mapToLong(winner -> winner.dot().hlc())
                .max()
                .orElse(0);
        return undo != null && winnerHlc == undo.writtenHlc && lost.dot().hlc() > undo.rejectedHlc;
    }

    private static Value.Struct valuesOf(List<FieldWrite> writes, Value.Struct document) {
        Map<Path, Value> values = new HashMap<>();
        writes.forEach(write -> values.put(write.path(), write.path().valueIn(document)));
        return Path.setAll(Value.Struct.EMPTY, values);
    }

    SidePut toSidePut() {
        ByteWriter out = new ByteWriter(64);
        undos.forEach((field, undo) -> out.text(field).fixed64(undo.rejectedHlc).fixed64(undo.writtenHlc));
        return new SidePut(storeKey, out.toByteArray());
    }

    SidePut toRemoval() {
        return new SidePut(storeKey, null);
    }
}
