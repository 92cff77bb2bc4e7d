package io.ibid.postgres.store;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RejectionBackup;
import io.ibid.postgres.change.RejectionListing;
import io.ibid.server.feed.Connector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connector's own copy of a rejected write, which lasts as long as its rejection. A retry applies this copy, since
 * devices can edit and forge the documents of {@code connector_rejections}. Immutable.
 *
 * @param generation the checkpoint's at the rejection
 * @param parts the number of further documents that hold the rejection's values
 * @param commit the one that has listed it
 * @param hadNoRow whether its row was absent at the rejection
 * @param replaced the row's values that it would have replaced, where the event has others: the default of a column
 *     that was rejected from an insert, or the value before an earlier rejected write
 */
public record RejectedWrite(
        String generation,
        int parts,
        ConnectorEvent event,
        long commit,
        String sqlState,
        String constraint,
        boolean hadNoRow,
        Value.Struct replaced) {

    public static byte[] key(ConnectorEntries keys, DocumentId rejection) {
        return keys.key(ConnectorEntries.Kind.REJECTED).bytes(rejection.bytes()).toByteArray();
    }

    /** Returns the ids of rejections that have a copy of their write, in the order of their keys. */
    public static List<DocumentId> ids(ConnectorEntries keys, Image image, @Nullable DocumentId after, int limit) {
        byte[] prefix = keys.key(ConnectorEntries.Kind.REJECTED).toByteArray();
        byte[] from = after == null ? prefix : Keys.after(key(keys, after));
        List<DocumentId> ids = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (ids.size() < limit && cursor.next()) {
                ids.add(DocumentId.ofBytes(Arrays.copyOfRange(cursor.key(), prefix.length, cursor.key().length)));
            }
        }
        return ids;
    }

    /** Returns the {@link RejectionBackup#name} of each of these rejections that has a copy of its write. */
    public static List<UUID> backupNames(ConnectorEntries keys, Image image, List<DocumentId> rejections) {
        return rejections.stream()
                .flatMap(id -> Stream.ofNullable(find(keys, image, id))
                        .map(write -> RejectionBackup.nameOf(RejectionListing.sequenceOf(id), write.event)))
                .toList();
    }

    public static boolean isListed(Image image, DocumentId rejection) {
        Record record = image.record(new DocumentKey(Connector.REJECTIONS, rejection));
        return record != null && record.isVisible(true);
    }

    public static @Nullable RejectedWrite find(ConnectorEntries keys, Image image, DocumentId rejection) {
        byte[] stored = image.snapshot().get(key(keys, rejection));
        return stored == null
                ? null
                : decode(
                        stored,
                        () -> ConnectedDocuments.document(image, new DocumentKey(Connector.REJECTIONS, rejection)));
    }

    /** Returns the event of a stored entry. */
    public static ConnectorEvent eventOf(byte[] stored) {
        return decode(stored, () -> null).event;
    }

    private static RejectedWrite decode(byte[] stored, Supplier<Value.@Nullable Struct> rejection) {
        ByteReader in = new ByteReader(stored);
        long commit = in.varint();
        String generation = in.text();
        int parts = in.varint(Integer.MAX_VALUE);
        ConnectorEvent event = ConnectorEvent.decode(FeedEvent.decode(in.blob()));
        if (in.remaining() > 0) {
            return new RejectedWrite(
                    generation, parts, event, commit, in.text(), in.text(), in.u8() == 1, (Value.Struct) Cbor.read(in));
        }
        // Release 0.5.0 has the SQLSTATE only in the rejection.
        Value.Struct listing = rejection.get();
        String state = listing != null && listing.get("sqlState") instanceof Value.Text(String text) ? text : "";
        return new RejectedWrite(
                generation,
                parts,
                event,
                commit,
                state,
                "",
                event.isHusk() || state.equals(Refusal.NO_ROW.sqlState()),
                Value.Struct.EMPTY);
    }

    /**
     * Returns the {@link #replaced} values of an event.
     *
     * @param earlier the document's previous rejection in the same push
     * @param undone the document after the rejection
     */
    static Value.Struct replacedBy(ConnectorEvent event, @Nullable RejectedWrite earlier, Value.Struct undone) {
        Value.Struct before = Objects.requireNonNullElse(event.before(), Value.Struct.EMPTY);
        Value.Struct.Builder replaced = Value.Struct.builder();
        for (String field : ColumnValues.names(before)) {
            Value value = before.get(field);
            if (value.equals(ColumnValues.UNKNOWN)) {
                value = undone.get(field);
            } else if (earlier != null
                    && earlier.event.before() != null
                    && earlier.event.after() != null
                    && earlier.event.after().get(field).equals(value)) {
                value = (earlier.replaced.indexOf(field) >= 0 ? earlier.replaced : earlier.event.before()).get(field);
            }
            if (!value.equals(before.get(field))) {
                replaced.put(field, ColumnValues.orNull(value));
            }
        }
        return replaced.build();
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(256)
                .text(generation)
                .varint(parts)
                .blob(event.encode(0).encode())
                .text(sqlState)
                .text(constraint)
                .u8(hadNoRow ? 1 : 0);
        Cbor.write(out, replaced);
        return out.toByteArray();
    }
}
