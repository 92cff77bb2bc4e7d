package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The state of one row, in a document's values.
 *
 * @param id the primary key, which may be too long for a document
 * @param fields every column outside the key, except a large value that the stream has not sent and that can no longer
 *     be read; null if there is no such row
 * @param locator the row's values of its table's {@link Table#locator}; null if the table has none
 */
public record RowImage(
        Value id, Value.@Nullable Struct fields, @Nullable Value locator) {
    public RowImage(Value id, Value.@Nullable Struct fields) {
        this(id, fields, null);
    }
}
