package io.ibid.postgres.push;

import io.ibid.core.value.Value;
import io.ibid.postgres.change.PendingChange;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.SearchPath;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.UnfitValue;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The SQL for one event. Its text holds only quoted names from the catalog, and all values are arguments. It runs
 * under {@link SearchPath#USUAL}, so it must qualify each operator, function and type.
 *
 * @param arguments in PostgreSQL's input syntax
 * @param needsRow whether the event is rejected if the statement affects no row
 */
record RowStatement(PendingChange pending, String text, List<@Nullable String> arguments, boolean needsRow) {
    private static final String READ_ONLY = "25006";

    /**
     * Returns null if the event changes no column that can be written.
     *
     * @param upserts the texts of the batch's inserts so far, by their columns; this call may add one
     */
    static @Nullable RowStatement of(PendingChange pending, Map<List<Column>, String> upserts) throws UnfitValue {
        RowChange change = pending.change();
        Table table = change.table();
        List<String> key = table.keyToSql(change.event().key().id().value());
        requirePermitted(change);
        if (change.event().after() == null) {
            return new RowStatement(
                    pending, "DELETE FROM " + table.sqlName() + whereKey(table), new ArrayList<>(key), false);
        }
        List<Column> columns = change.writtenColumns();
        if (change.event().before() == null) {
            return upsert(pending, key, columns, upserts);
        }
        return columns.isEmpty() ? null : update(pending, key, columns, Value.Struct.EMPTY);
    }

    private static void requirePermitted(RowChange change) throws UnfitValue {
        if (change.isCollision()) {
            throw UnfitValue.forbidden(SqlErrors.UNIQUE_VIOLATION, RowWriter.COLLISION);
        }
        String column = change.forbiddenColumn();
        if (column != null) {
            String reason = change.table().omitted().contains(column)
                    ? " does not sync"
                    : change.table().column(column) == null
                            ? " is part of _id, and cannot differ from it"
                            : " is read-only";
            throw UnfitValue.forbidden(READ_ONLY, "the column " + Sql.identifier(column) + reason);
        }
    }

    /** Returns this insert as one that fails if its row exists. */
    RowStatement withoutUpdate() {
        RowChange change = pending.change();
        return new RowStatement(pending, insertText(change.table(), insertedColumns(change)), arguments, needsRow);
    }

    /** Returns the table of this insert, followed by the columns of its arguments. */
    String insertTarget() {
        RowChange change = pending.change();
        return change.table().sqlName() + " ("
                + join(withKey(change.table(), insertedColumns(change)), ", ", Column::sqlName) + ")";
    }

    private static List<Column> insertedColumns(RowChange change) {
        List<Column> all = new ArrayList<>(change.writtenColumns());
        all.addAll(change.authorValues().keySet());
        return all;
    }

    private static List<Column> withKey(Table table, List<Column> columns) {
        List<Column> all = new ArrayList<>(table.key());
        all.addAll(columns);
        return all;
    }

    /** Returns this update for a row that is locked, with the members of its JSON that the event leaves alone. */
    RowStatement patching(Value.Struct row) {
        RowChange change = pending.change();
        try {
            return update(pending, change.table().keyToSql(id()), change.writtenColumns(), row);
        } catch (UnfitValue e) {
            throw new AssertionError("the event and the row fit their columns, but not together", e);
        }
    }

    /** Returns a query that only parses this statement's values of opaque types, or null if it has none. */
    @Nullable
    RowStatement parsing() {
        RowChange change = pending.change();
        List<Column> written = change.event().after() == null ? List.of() : change.writtenColumns();
        int first = change.event().before() == null ? change.table().key().size() : 0;
        List<Column> opaque = written.stream().filter(Column::isOpaque).toList();
        List<@Nullable String> values = new ArrayList<>();
        opaque.forEach(column -> values.add(arguments.get(first + written.indexOf(column))));
        // COALESCE gives each argument the type of its column, whose schema the role may not be allowed to name.
        String query = "SELECT " + join(opaque, ", ", column -> "COALESCE(" + column.sqlName() + ", ?)") + " FROM "
                + change.table().sqlName() + " LIMIT 0";
        return opaque.isEmpty() ? null : new RowStatement(pending, query, values, false);
    }

    RowStatement withNullArguments() {
        return new RowStatement(pending, text, Collections.nCopies(arguments.size(), null), needsRow);
    }

    Value id() {
        return pending.change().event().key().id().value();
    }

    private static RowStatement upsert(
            PendingChange pending, List<String> key, List<Column> columns, Map<List<Column>, String> upserts)
            throws UnfitValue {
        Table table = pending.change().table();
        List<@Nullable String> arguments = new ArrayList<>(key);
        for (Column column : columns) {
            arguments.add(column.toSql(pending.change().newValue(column)));
        }
        List<Column> inserted = new ArrayList<>(columns);
        for (Map.Entry<Column, Value> author : pending.change().authorValues().entrySet()) {
            inserted.add(author.getKey());
            arguments.add(author.getKey().toSql(author.getValue()));
        }
        String text = upserts.computeIfAbsent(withKey(table, inserted), any -> upsertText(table, inserted));
        return new RowStatement(pending, text, arguments, !columns.isEmpty());
    }

    private static String insertText(Table table, List<Column> columns) {
        List<Column> all = withKey(table, columns);
        return "INSERT INTO " + table.sqlName() + " AS present (" + join(all, ", ", Column::sqlName)
                + ") OVERRIDING SYSTEM VALUE VALUES (" + join(all, ", ", column -> "?") + ")";
    }

    /** An insert updates the row that has its whole key, unless a sequence may have given that key to another row. */
    private static String upsertText(Table table, List<Column> columns) {
        String insert = insertText(table, columns);
        if (table.hasSequenceKey()) {
            return insert;
        }
        String upsert = insert + " ON CONFLICT (" + join(table.uniqueColumns(), ", ", Column::sqlName) + ") DO ";
        List<Column> assigned = columns.isEmpty() ? table.scope() : columns;
        if (assigned.isEmpty()) {
            return upsert + "NOTHING";
        }
        String sameScope = join(
                table.scope(),
                " AND ",
                column -> "present." + column.sqlOperand() + SearchPath.EQUALS + "EXCLUDED." + column.sqlOperand());
        return upsert + "UPDATE SET "
                + join(assigned, ", ", column -> column.sqlName() + " = EXCLUDED." + column.sqlName())
                + (sameScope.isEmpty() ? "" : " WHERE " + sameScope);
    }

    private static RowStatement update(PendingChange pending, List<String> key, List<Column> columns, Value.Struct row)
            throws UnfitValue {
        RowChange change = pending.change();
        List<String> assignments = new ArrayList<>();
        List<@Nullable String> arguments = new ArrayList<>();
        for (Column column : columns) {
            column.requireIntended(change.oldValue(column), change.newValue(column));
            Long increment = change.increment(column);
            String name = column.sqlName();
            assignments.add(name
                    + (increment == null
                            ? " = ?"
                            : " = COALESCE(" + name + ", 0)" + SearchPath.PLUS + "CAST(? AS bigint)"));
            arguments.add(increment == null ? column.toSql(change.newValueIn(row, column)) : increment.toString());
        }
        for (Map.Entry<Column, Value> author : change.authorValues().entrySet()) {
            assignments.add(author.getKey().sqlName() + " = ?");
            arguments.add(author.getKey().toSql(author.getValue()));
        }
        arguments.addAll(key);
        String text = "UPDATE " + change.table().sqlName() + " SET " + String.join(", ", assignments)
                + whereKey(change.table());
        return new RowStatement(pending, text, arguments, true);
    }

    private static String whereKey(Table table) {
        return " WHERE " + join(table.key(), " AND ", column -> column.sqlOperand() + SearchPath.EQUALS + "?");
    }

    private static String join(List<Column> columns, String separator, Function<Column, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(separator));
    }

    /** Binds the arguments without a type. PostgreSQL then checks them against the column, where a cast would truncate. */
    void bind(PreparedStatement statement, int offset) throws SQLException {
        for (int i = 0; i < arguments.size(); i++) {
            statement.setObject(offset + i + 1, arguments.get(i), Types.OTHER);
        }
    }
}
