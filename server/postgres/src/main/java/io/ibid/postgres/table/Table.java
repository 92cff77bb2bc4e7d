package io.ibid.postgres.table;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table and its collection. The primary key is {@code _id}, an object if it has several columns, and each other
 * column is a field. Immutable.
 */
public final class Table {
    /**
     * Where PostgreSQL keeps a table. Rows come or go without a trace in the replication stream if one of these
     * changes.
     *
     * @param membership the oid of the table's entry in the publication; 0 if that covers a schema or all tables
     * @param partitions the file of each partition, since PostgreSQL does not publish the TRUNCATE of one
     */
    record Storage(long oid, long membership, boolean isPartitioned, List<Long> partitions) {}

    private final TableName name;
    private final Storage storage;
    private final TableChoice choice;

    /** All columns, in the order of a row's values. */
    private final List<Column> all;

    private final List<Column> key;
    private final List<Column> columns;
    private final Map<String, Column> byField = new HashMap<>();

    Table(TableChoice choice, Storage storage, List<Column> all) {
        this.name = choice.name();
        this.storage = storage;
        this.choice = choice;
        this.all = List.copyOf(all);
        this.key = all.stream().filter(Column::isKey).toList();
        this.columns = all.stream().filter(column -> !column.isKey()).toList();
        columns.forEach(column -> byField.put(column.name(), column));
    }

    public TableName name() {
        return name;
    }

    public long oid() {
        return storage.oid;
    }

    public String collection() {
        return choice.collection();
    }

    public String sqlName() {
        return name.toString();
    }

    public boolean isReadOnly() {
        return choice.isReadOnly();
    }

    /** Whether documents are only inserted, and reach PostgreSQL one at a time. */
    public boolean isLog() {
        return choice.isLog();
    }

    public TableChoice choice() {
        return choice;
    }

    public List<Column> key() {
        return key;
    }

    /** Returns the columns outside the key. */
    public List<Column> columns() {
        return columns;
    }

    /** Returns the column of a field, or null if there is none outside the key. */
    public @Nullable Column column(String field) {
        return byField.get(field);
    }

    List<Column> all() {
        return all;
    }

    Table withColumns(List<Column> others) {
        return new Table(choice, storage, others);
    }

    /** Returns this table with only its key and these other columns. */
    public Table narrowedTo(List<Column> others) {
        return withColumns(Stream.concat(key.stream(), others.stream()).toList());
    }

    /** Returns the table for a FROM clause, without tables that inherit from it, whose changes are not published. */
    String source() {
        return (storage.isPartitioned ? "" : "ONLY ") + name;
    }

    /** Returns the query whose rows {@link #image} converts. */
    public String selectAll() {
        return all.stream().map(Column::sqlName).collect(Collectors.joining(", ", "SELECT ", " FROM " + source()));
    }

    /** Returns the query for the rows with these results of {@link #keyToSql}. It has no parameters, as COPY requires. */
    public String selectKeys(List<List<String>> keys) {
        StringJoiner stored = new StringJoiner(", ");
        StringJoiner wanted = new StringJoiner(", ");
        for (int i = 0; i < key.size(); i++) {
            int part = i;
            String texts =
                    keys.stream().map(each -> Sql.literal(each.get(part))).collect(Collectors.joining(","));
            stored.add(key.get(i).sqlOperand());
            wanted.add("pg_catalog.unnest(ARRAY[" + texts + "]::text[]::"
                    + key.get(i).sqlType() + "[])");
        }
        return selectAll() + " WHERE (" + stored + ") IN (SELECT * FROM ROWS FROM (" + wanted + "))";
    }

    /**
     * Returns the query for the rows that meet a condition, sorted by these key columns.
     *
     * @param after the {@link #keyTexts} of the row after which the result begins, or none for all rows
     */
    public String selectAfter(String condition, List<Column> order, List<String> after) {
        String operands = order.stream().map(Column::sqlOperand).collect(Collectors.joining(", "));
        String start = after.isEmpty()
                ? ""
                : order.stream()
                        .map(column -> Sql.literal(after.get(key.indexOf(column))) + "::" + column.sqlType())
                        .collect(Collectors.joining(", ", " AND (" + operands + ") > (", ")"));
        return selectAll() + " WHERE (" + condition + ")" + start + " ORDER BY " + operands;
    }

    /**
     * Returns PostgreSQL's input for each column of the {@link #key}.
     *
     * @throws UnfitValue also if the row would come back with another id. Permissions test the id, so a device could
     *     otherwise reach a forbidden row by another spelling
     */
    public List<String> keyToSql(Value id) throws UnfitValue {
        if (key.size() > 1 && !(id instanceof Value.Struct members && members.size() == key.size())) {
            throw new UnfitValue(UnfitValue.INVALID_VALUE, "_id must be an object of exactly " + keyNames());
        }
        List<String> texts = new ArrayList<>(key.size());
        for (Column column : key) {
            Value part = key.size() > 1 ? ((Value.Struct) id).get(column.name()) : id;
            String text = column.toSql(part);
            if (text == null) {
                throw new UnfitValue(UnfitValue.INVALID_VALUE, "_id lacks the key column " + column.sqlName());
            }
            Value canonical = column.fromSql(text);
            if (!canonical.equals(part)) {
                throw new UnfitValue(
                        UnfitValue.INVALID_VALUE,
                        "the key column " + column.sqlName() + " must be written as " + Json.write(canonical));
            }
            texts.add(text);
        }
        return texts;
    }

    String keyNames() {
        return key.stream().map(Column::sqlName).collect(Collectors.joining(", "));
    }

    /** Returns the id of a row, given PostgreSQL's output for all its columns. */
    public Value id(List<@Nullable String> row) {
        Value.Struct members = convert(row, true);
        return key.size() == 1 ? members.value(0) : members;
    }

    /** Returns PostgreSQL's output for the columns of the {@link #key}, given that for all columns. */
    public List<String> keyTexts(List<@Nullable String> row) {
        return key.stream()
                .map(column -> Objects.requireNonNull(row.get(all.indexOf(column))))
                .toList();
    }

    /** Converts a row, given PostgreSQL's output for all its columns. */
    public RowImage image(List<@Nullable String> row) {
        return new RowImage(id(row), convert(row, false));
    }

    private Value.Struct convert(List<@Nullable String> row, boolean ofKey) {
        if (row.size() != all.size()) {
            throw new AssertionError("a row of " + name + " has " + row.size() + " values for " + all.size());
        }
        Value.Struct.Builder values = Value.Struct.builder(ofKey ? key.size() : columns.size());
        for (int i = 0; i < all.size(); i++) {
            Column column = all.get(i);
            if (column.isKey() == ofKey) {
                values.put(column.name(), column.fromSql(row.get(i)));
            }
        }
        return values.build();
    }

    Storage storage() {
        return storage;
    }
}
