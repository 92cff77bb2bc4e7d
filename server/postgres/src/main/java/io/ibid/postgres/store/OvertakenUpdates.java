package io.ibid.postgres.store;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what the backend has changed in a row between the deletion of its document and the push of that deletion. No
 * document ever has these values, so an undo would lose them. Each entry is an event with the deletion's writes. Stateless.
 */
public final class OvertakenUpdates {
    private OvertakenUpdates() {}

    /** Returns the entry for a row, if one of its document's unconfirmed events deletes it. */
    public static List<SidePut> of(
            ConnectorEntries keys, Table table, Value.Struct row, Stream<ConnectorEvent> unconfirmed) {
        Value.Struct last = row;
        for (Iterator<ConnectorEvent> events = unconfirmed.iterator(); events.hasNext(); ) {
            RowChange change = new RowChange(table, events.next());
            if (!(change.patch().applyTo(last) instanceof Value.Struct next)) {
                return List.of(entryOf(keys, change, last));
            }
            last = next;
        }
        return List.of();
    }

    private static SidePut entryOf(ConnectorEntries keys, RowChange deletion, Value.Struct row) {
        Value.Struct before = Value.Struct.EMPTY;
        Value.Struct after = Value.Struct.EMPTY;
        for (Column column : deletion.table().columns()) {
            Value old = deletion.oldValue(column);
            Value now = row.get(column.name());
            if (!(now instanceof Value.Missing) && !ColumnValues.areSame(old, now)) {
                before = before.with(deletion.field(column), old);
                after = after.with(deletion.field(column), now);
            }
        }
        ConnectorEvent update = deletion.event().between(before, after);
        return new SidePut(
                key(keys, update.key()),
                after.isEmpty() ? null : update.encode(0).encode());
    }

    public static @Nullable ConnectorEvent find(ConnectorEntries keys, Image image, DocumentKey document) {
        ByteReader in = ConnectorEntries.get(image, key(keys, document));
        return in == null ? null : decode(in);
    }

    public static ConnectorEvent decode(ByteReader in) {
        return ConnectorEvent.decode(FeedEvent.decode(in.bytes(in.remaining())));
    }

    private static byte[] key(ConnectorEntries keys, DocumentKey document) {
        return keys.key(ConnectorEntries.Kind.OVERTAKEN_UPDATE)
                .text(document.collection())
                .bytes(document.id().bytes())
                .toByteArray();
    }
}
