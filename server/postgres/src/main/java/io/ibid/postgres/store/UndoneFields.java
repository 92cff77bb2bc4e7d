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
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.ConnectorEvents;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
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
    private final byte[] digestsKey;
    private final Map<String, Undo> undos = new TreeMap<>();

    /** By field, a digest of the value that its undo has written. An eviction leaves no other trace of that write. */
    private final Map<String, Long> restoredDigests = new TreeMap<>();

    public UndoneFields(ConnectorEntries keys, Image image, DocumentKey key) {
        this.storeKey = keyOf(keys, ConnectorEntries.Kind.UNDONE, key);
        this.digestsKey = keyOf(keys, ConnectorEntries.Kind.RESTORED_DIGESTS, key);
        ByteReader in = ConnectorEntries.get(image, storeKey);
        while (in != null && in.remaining() > 0) {
            undos.put(in.text(), new Undo(in.fixed64(), in.fixed64()));
        }
        ByteReader digests = undos.isEmpty() ? null : ConnectorEntries.get(image, digestsKey);
        while (digests != null && digests.remaining() > 0) {
            restoredDigests.put(digests.text(), digests.fixed64());
        }
    }

    private static byte[] keyOf(ConnectorEntries keys, ConnectorEntries.Kind kind, DocumentKey key) {
        return keys.key(kind).text(key.collection()).bytes(key.id().bytes()).toByteArray();
    }

    boolean isEmpty() {
        return undos.isEmpty();
    }

    /** Notes that the connector's write of this dot stands for an update or a deletion. */
    void add(ConnectorEvent event, Dot written, Value.Struct restored) {
        Value.Struct before = Objects.requireNonNull(event.before());
        Value.Struct after = Objects.requireNonNullElse(event.after(), Value.Struct.EMPTY);
        for (String field : ColumnValues.names(ColumnValues.withAll(before, after))) {
            if (!before.get(field).equals(after.get(field))) {
                long rejectedHlc = writeTimes(event, field).max().orElse(ConnectorEvents.timeOf(event));
                undos.put(field, new Undo(rejectedHlc, written.hlc()));
                restoredDigests.put(field, digest(restored.get(field)));
            }
        }
    }

    /** Whether an event has written a field after its rejected write, and the row still has the value of the undo. */
    public boolean isCorrectedBy(ConnectorEvent event, String field, Value inRow) {
        Undo undo = undos.get(field);
        return undo != null
                && Objects.equals(restoredDigests.get(field), digest(inRow))
                && writeTimes(event, field).anyMatch(hlc -> hlc > undo.rejectedHlc);
    }

    private static LongStream writeTimes(ConnectorEvent event, String field) {
        return event.writes().stream()
                .filter(write -> write.path().depth() > 0 && write.path().key(0).equals(field))
                .mapToLong(write -> write.dot().hlc());
    }

    private static long digest(Value value) {
        byte[] json = Json.write(ColumnValues.orNull(value)).getBytes(StandardCharsets.UTF_8);
        return new ByteReader(Sha256.digest().digest(json)).fixed64();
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
                                corrections)
                        .withAttribution(loss.attribution());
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

    List<SidePut> toSidePuts() {
        ByteWriter out = new ByteWriter(64);
        undos.forEach((field, undo) -> out.text(field).fixed64(undo.rejectedHlc).fixed64(undo.writtenHlc));
        ByteWriter digests = new ByteWriter(64);
        restoredDigests.forEach((field, digest) -> digests.text(field).fixed64(digest));
        return List.of(new SidePut(storeKey, out.toByteArray()), new SidePut(digestsKey, digests.toByteArray()));
    }

    List<SidePut> toRemovals() {
        return List.of(new SidePut(storeKey, null), new SidePut(digestsKey, null));
    }
}
