package io.ibid.postgres.store;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the documents of connected collections. Stateless. */
public final class ConnectedDocuments {
    private ConnectedDocuments() {}

    /** Returns ids of a collection's documents in order, including husks. */
    public static List<Value> ids(OpenDatabase database, String collection, @Nullable Value after, int limit) {
        Span span = after == null ? Span.ALL : new Span(List.of(), new Span.Bound(after, false), null);
        return database.feeds().readPublished(published -> {
            List<Value> ids = new ArrayList<>();
            try (Rows rows = published.source(ReadSettings.SHOWN).scan(collection, span, false, Typing.FLEXIBLE)) {
                for (Row row = rows.next(); row != null && ids.size() < limit; row = rows.next()) {
                    ids.add(row.id());
                }
            }
            return ids;
        });
    }

    /** Returns null if the document is absent or a husk. */
    public static Value.@Nullable Struct document(Image image, DocumentKey key) {
        Record record = image.record(key);
        return record != null && record.isVisible(true) ? record.row().document() : null;
    }

    public static boolean hasDocuments(OpenDatabase database, String collection) {
        return !ids(database, collection, null, 1).isEmpty();
    }
}
