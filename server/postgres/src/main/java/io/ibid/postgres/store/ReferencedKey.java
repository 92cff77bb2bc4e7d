package io.ibid.postgres.store;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The columns by which other rows reference those of a table. Immutable.
 *
 * @param idColumn the column that is the whole {@code _id}; empty if that has several
 */
public record ReferencedKey(String collection, List<String> columns, String idColumn) {
    private static final int UUID_CHARS = 36;

    /** Returns the key by which an update or a deletion names its own row. */
    public static ReferencedKey ofId(String collection) {
        return new ReferencedKey(collection, List.of(ColumnValues.ID), ColumnValues.ID);
    }

    public boolean isId() {
        return equals(ofId(collection));
    }

    /** Returns the values of an inserted document, or null if it lacks one. */
    public @Nullable List<Value> valuesIn(ConnectorEvent insert) {
        Value id = insert.key().id().value();
        List<Value> values = new ArrayList<>();
        for (String column : columns) {
            if (column.equals(idColumn)) {
                values.add(id);
            } else if (id instanceof Value.Struct members && members.indexOf(column) >= 0) {
                values.add(members.get(column));
            } else {
                values.add(Objects.requireNonNull(insert.after()).get(column));
            }
        }
        return values.stream().anyMatch(ColumnValues::isNull) ? null : values;
    }

    /** Returns a hash of this key with these values. Unlike the values, it may outlast a rejection that is erased. */
    public UUID hash(List<Value> values) {
        ByteWriter out = new ByteWriter(64);
        write(out);
        values.forEach(value -> out.text(textOf(value)));
        return UUID.nameUUIDFromBytes(out.toByteArray());
    }

    /** Returns one text for the spellings that PostgreSQL takes for one key, such as 2 and 2.0. */
    public static String textOf(Value value) {
        if (value instanceof Value.Text(String text)) {
            boolean isUuid =
                    text.length() == UUID_CHARS && text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");
            return isUuid ? text.toLowerCase(Locale.ROOT) : text;
        }
        Long integer = ColumnValues.difference(Value.of(0), value);
        return integer == null ? Json.write(value) : integer.toString();
    }

    void write(ByteWriter out) {
        out.text(collection).varint(columns.size());
        columns.forEach(out::text);
        out.text(idColumn);
    }

    static ReferencedKey read(ByteReader in) {
        String collection = in.text();
        List<String> columns = new ArrayList<>();
        for (long count = in.varint(); count > 0; count--) {
            columns.add(in.text());
        }
        return new ReferencedKey(collection, columns, in.text());
    }
}
