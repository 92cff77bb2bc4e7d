package io.ibid.legacy;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.WrappedRows;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A document as it was when it was read. Immutable. */
public final class DittoDocument {
    /** The document's {@code _id}. */
    public final DittoDocumentId id;

    private final ResultRow row;
    private volatile @Nullable Map<String, @Nullable Object> value;

    DittoDocument(ResultRow row) {
        this.row = row;
        this.id = new DittoDocumentId(row.identity());
    }

    static List<DittoDocument> listOf(List<ResultRow> rows) {
        return new WrappedRows<>(rows, DittoDocument::new);
    }

    /** The same as {@link #id}. */
    public DittoDocumentId getId() {
        return id;
    }

    /** Returns all fields, including {@code _id}, as plain objects. Unmodifiable. */
    public Map<String, @Nullable Object> getValue() {
        Map<String, @Nullable Object> plain = value;
        if (plain == null) { // two threads may both build the map, with equal results
            value = plain = PlainValues.map(content());
        }
        return plain;
    }

    /** Returns the path to a field. */
    public DittoDocumentPath get(String key) {
        return new DittoDocumentPath(getValue().get(key));
    }

    Value.Struct content() {
        return row.value();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoDocument that && content().equals(that.content());
    }

    @Override
    public int hashCode() {
        return content().hashCode();
    }

    /** Returns the content as JSON. */
    @Override
    public String toString() {
        return Json.write(content());
    }
}
