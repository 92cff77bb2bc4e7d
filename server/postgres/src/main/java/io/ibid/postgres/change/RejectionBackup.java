package io.ibid.postgres.change;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.Table;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What PostgreSQL keeps of a rejection, so that a restored server can list it again. Immutable.
 *
 * @param sequence see {@link RejectionListing#sequence}
 * @param write the rejected part of the event, with only those fields that have a synced column
 */
public record RejectionBackup(long sequence, Refusal refusal, ConnectorEvent write) {
    public static RejectionBackup of(Table table, RejectionListing listing) {
        ConnectorEvent write = Objects.requireNonNull(listing.write());
        return new RejectionBackup(
                listing.sequence(),
                listing.refusal(),
                write.between(columnsOf(table, write.before()), columnsOf(table, write.after())));
    }

    private static Value.@Nullable Struct columnsOf(Table table, Value.@Nullable Struct document) {
        if (document == null) {
            return null;
        }
        Map<String, Value> fields = new HashMap<>(Map.of(ColumnValues.ID, document.get(ColumnValues.ID)));
        for (Column column : table.columns()) {
            fields.put(column.name(), document.get(column.name()));
            table.formerNames(column).forEach(former -> fields.put(former, document.get(former)));
        }
        fields.values().removeIf(Value.MISSING::equals);
        return Value.Struct.of(fields);
    }

    /** Identifies a rejected write. The number of a push is no part of that, since a restored server issues it again. */
    public static UUID nameOf(long sequence, ConnectorEvent write) {
        ByteWriter name = new ByteWriter(128)
                .text(write.key().collection())
                .blob(write.key().id().bytes())
                .fixed64(Math.min(0, sequence))
                .fixed64(write.commit())
                .u8(write.origin() == ConnectorEvent.Origin.LOSS ? 1 : 0);
        write.writes().forEach(each -> each.write(name));
        return UUID.nameUUIDFromBytes(name.toByteArray());
    }

    public UUID name() {
        return nameOf(sequence, write);
    }

    /** @param table null if it is paused or removed */
    public RejectionListing toListing(@Nullable Table table) {
        return sequence < 0
                ? RejectionListing.ofResync(-sequence, table, write, refusal.message())
                : RejectionListing.of(sequence, table, write, refusal);
    }

    /** Returns ASCII, which every encoding of a database includes. */
    public String encode() {
        ByteWriter out = new ByteWriter(256).fixed64(sequence);
        refusal.write(out);
        return Base64.getEncoder()
                .encodeToString(out.blob(write.encode(0).encode()).toByteArray());
    }

    public static RejectionBackup decode(String text) {
        ByteReader in = new ByteReader(Base64.getDecoder().decode(text));
        return new RejectionBackup(in.fixed64(), Refusal.read(in), ConnectorEvent.decode(FeedEvent.decode(in.blob())));
    }
}
