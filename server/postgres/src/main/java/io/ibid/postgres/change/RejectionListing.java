package io.ibid.postgres.change;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A change that was undone or waits, as {@code connector_rejections} lists it.
 *
 * @param sequence the event's number; 0 for a row that no document can hold, and negative in a resync
 * @param contents the fields of the rejection that hold what was lost: {@code values}, and maybe {@code increments} and
 *     {@code document}
 * @param write null if no event is known
 * @param waitsUntil null unless the write still waits
 */
public record RejectionListing(
        String collection,
        Value id,
        long sequence,
        String operation,
        Value.Struct contents,
        Refusal refusal,
        @Nullable ConnectorEvent write,
        @Nullable Instant waitsUntil) {
    private static final String VALUES = "values";
    private static final int SHORT_ID_CHARS = 16;

    /** Always has three digits for the milliseconds, so that the texts sort by time. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** Lists values that no event has brought. */
    public RejectionListing(
            String collection, Value id, long sequence, String operation, Value.Struct values, Refusal refusal) {
        this(collection, id, sequence, operation, Value.Struct.EMPTY.with(VALUES, values), refusal, null, null);
    }

    /** @param table null if it is paused or removed */
    public static RejectionListing of(long sequence, @Nullable Table table, ConnectorEvent event, Refusal refusal) {
        return of(
                sequence,
                table,
                table == null ? event : new RowChange(table, event).listedEvent(refusal),
                refusal,
                null);
    }

    /** Lists the work that a resync overwrites. */
    public static RejectionListing ofResync(
            long startedMs, @Nullable Table table, ConnectorEvent lost, String message) {
        RejectionListing usual = of(-startedMs, table, lost, new Refusal(null, null, message));
        return new RejectionListing(
                usual.collection, usual.id, usual.sequence, "resync", usual.contents, usual.refusal, usual.write, null);
    }

    public static RejectionListing ofWaiting(WaitingWrite write, @Nullable Table table, long waitMs) {
        Instant until = Instant.ofEpochMilli(write.sinceMs() + waitMs);
        ConnectorEvent listed =
                table == null ? write.event() : new RowChange(table, write.event()).listedEvent(write.refusal());
        return of(write.sequence(), table, listed, write.refusal(), until);
    }

    private static RejectionListing of(
            long sequence, @Nullable Table table, ConnectorEvent event, Refusal refusal, @Nullable Instant waitsUntil) {
        Value.Struct before = event.before();
        Value.Struct after = event.after();
        Value.Struct.Builder contents = Value.Struct.builder();
        if (before == null || after == null) {
            contents.put(VALUES, after == null ? Value.Struct.EMPTY : after.with(ColumnValues.ID, Value.MISSING));
        } else {
            contents.put(
                    VALUES,
                    table == null ? changedFields(before, after) : new RowChange(table, event).attemptedValues());
        }
        Value.Struct increments = table == null ? Value.Struct.EMPTY : increments(new RowChange(table, event));
        contents.put("increments", increments.isEmpty() ? Value.MISSING : increments);
        // Any update may outlive its document, since the deletion of the row can follow or accompany the rejection.
        Value.Struct whole = after == null ? before : after;
        if (before != null && whole != null && event.origin() != ConnectorEvent.Origin.LOSS) {
            contents.put("document", whole.with(ColumnValues.ID, Value.MISSING));
        }
        String operation = after == null ? "delete" : before == null && !event.isHusk() ? "insert" : "update";
        DocumentKey key = event.key();
        return new RejectionListing(
                key.collection(), key.id().value(), sequence, operation, contents.build(), refusal, event, waitsUntil);
    }

    private static Value.Struct changedFields(Value.Struct before, Value.Struct after) {
        Value.Struct.Builder changed = Value.Struct.builder();
        ColumnValues.names(ColumnValues.withAll(before, after)).stream()
                .filter(name ->
                        !name.equals(ColumnValues.ID) && !ColumnValues.areSame(before.get(name), after.get(name)))
                .forEach(name -> changed.put(name, ColumnValues.orNull(after.get(name))));
        return changed.build();
    }

    private static Value.Struct increments(RowChange change) {
        Value.Struct.Builder increments = Value.Struct.builder();
        for (Column column : change.writtenColumns()) {
            Long increment = change.intendedIncrement(column);
            if (increment != null) {
                increments.put(column.name(), Value.of((long) increment));
            }
        }
        return increments.build();
    }

    public RejectionListing withNextSequence() {
        return new RejectionListing(collection, id, sequence + 1, operation, contents, refusal, write, waitsUntil);
    }

    public boolean isWaiting() {
        return waitsUntil != null;
    }

    /** Whether a document that {@link #describe} has made lists a waiting write of this connector. */
    public static boolean isWaitingFor(String connector, Value.Struct listing) {
        return listing.get("state").equals(Value.of("waiting"))
                && listing.get("connector").equals(Value.of(connector));
    }

    /** Returns what a retry writes, or null if there is nothing to retry. Values without an event are assigned. */
    public @Nullable ConnectorEvent retriableWrite() {
        if (write != null) {
            return isWaiting() ? null : write;
        }
        return contents.get(VALUES) instanceof Value.Struct values && !values.isEmpty()
                ? new ConnectorEvent(0, new DocumentKey(collection, DocumentId.of(id)), null, values, false)
                : null;
    }

    public static DocumentId idOf(WaitingWrite write) {
        return idOf(write.event().key(), write.sequence());
    }

    public static DocumentId idOf(DocumentKey document, long sequence) {
        return documentId(document.collection(), document.id().value(), sequence);
    }

    /** Returns the sequence number in the id of a rejection, or 0 if it has none. */
    public static long sequenceOf(DocumentId rejection) {
        return rejection.value() instanceof Value.Struct id && id.get("sequence") instanceof Value.Int(long sequence)
                ? sequence
                : 0;
    }

    /** Returns the id of a document that holds a part of a rejection's contents, counted from 1. */
    public static DocumentId partId(DocumentId rejection, int part) {
        Value.Struct id = ((Value.Struct) rejection.value()).with("part", Value.of(part));
        try {
            return DocumentId.of(id);
        } catch (IbidException tooLong) {
            return DocumentId.of(id.with("id", abbreviated(id.get("id"))));
        }
    }

    /** Returns the rejection's {@code _id}. If that would be too long, it holds an abbreviation of the document's id. */
    public DocumentId documentId() {
        return documentId(collection, id, sequence);
    }

    private static DocumentId documentId(String collection, Value id, long sequence) {
        try {
            return exactId(collection, id, sequence);
        } catch (IbidException tooLong) {
            return exactId(collection, abbreviated(id), sequence);
        }
    }

    private static Value abbreviated(Value id) {
        String json = Json.write(id);
        int end = json.offsetByCodePoints(0, Math.min(SHORT_ID_CHARS, json.codePointCount(0, json.length())));
        return Value.of(json.substring(0, end) + "..." + HexFormat.of().toHexDigits(json.hashCode()));
    }

    private static DocumentId exactId(String collection, Value shownId, long sequence) {
        return DocumentId.of(Value.Struct.builder()
                .put("collection", Value.of(collection))
                .put("id", shownId)
                .put("sequence", Value.of(sequence))
                .build());
    }

    /** Returns the fields of the rejection's document, without its contents. */
    public Value.Struct describe(String connector, Instant now) {
        return Value.Struct.builder()
                .put(ColumnValues.ID, documentId().value())
                .put("connector", Value.of(connector))
                .put("operation", Value.of(operation))
                .put("state", Value.of(isWaiting() ? "waiting" : "rejected"))
                .put("sqlState", ColumnValues.text(refusal.sqlState()))
                .put("constraint", ColumnValues.text(refusal.constraint()))
                .put("message", Value.of(refusal.message()))
                .put("remedy", write == null ? Value.MISSING : Value.of(WaitingWrite.remedyOf(refusal)))
                .put("rejectedAt", Value.of(TIME.format(now)))
                .put("waitsUntil", waitsUntil == null ? Value.MISSING : Value.of(TIME.format(waitsUntil)))
                .build();
    }
}
