package io.ibid.postgres.push;

import io.ibid.core.value.Value;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.SearchPath;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Executes statements of one text, and keeps them to the rows that sync and to the tenant in their {@code _id}. It
 * fails as a constraint would, so the caller must then roll back to a savepoint.
 */
final class RowWriter {
    static final String COLLISION = "another row has this key";

    /** The SQLSTATE with which a view rejects a row that it would not show. */
    private static final String CHECK_OPTION_VIOLATION = "44000";

    private static final int FILTERED_ROWS_PER_QUERY = 200;

    private final Connection sql;
    private final Table table;

    private RowWriter(Connection sql, Table table) {
        this.sql = sql;
        this.table = table;
    }

    /** Returns how many rows each statement has affected. The connection must have {@link SearchPath#USUAL}. */
    static int[] execute(Connection sql, List<RowStatement> alike) throws SQLException {
        RowChange first = alike.getFirst().pending().change();
        RowWriter writer = new RowWriter(sql, first.table());
        if (first.isInsert() && first.table().hasSequenceKey()) {
            writer.skipKeys(alike);
        }
        return first.table().isFiltered() ? writer.executeFiltered(alike) : writer.executeBatch(alike);
    }

    /** Whether a change needs nothing but its statement, which may then be sent in any way. */
    static boolean isPlain(RowChange change) {
        Table table = change.table();
        return !table.isFiltered()
                && !(change.isInsert()
                        && (table.hasSequenceKey() || !table.scope().isEmpty()));
    }

    static SQLException refusal(String sqlState, String message) {
        return new PSQLException(new ServerErrorMessage("SERROR\0C" + sqlState + "\0M" + message + "\0"));
    }

    private void skipKeys(List<RowStatement> inserts) throws SQLException {
        Sql.execute(sql, SearchPath.SAFE);
        for (Column column : table.key()) {
            List<Long> keys = new ArrayList<>();
            for (RowStatement insert : inserts) {
                if (table.keyPart(insert.id(), column) instanceof Value.Int(long key)) {
                    keys.add(key);
                }
            }
            if (column.sequence() != 0 && !keys.isEmpty()) {
                KeySequences.skip(sql, table, column, keys);
            }
        }
        Sql.execute(sql, SearchPath.USUAL);
    }

    private int[] executeBatch(List<RowStatement> alike) throws SQLException {
        int[] counts;
        try (PreparedStatement prepared = sql.prepareStatement(alike.getFirst().text())) {
            for (RowStatement statement : alike) {
                statement.bind(prepared, 0);
                prepared.addBatch();
            }
            counts = prepared.executeBatch();
        }
        if (!table.scope().isEmpty() && alike.getFirst().pending().change().isInsert()) {
            for (int count : counts) {
                if (count == 0) {
                    throw refusal(SqlErrors.UNIQUE_VIOLATION, COLLISION);
                }
            }
        }
        return counts;
    }

    private int[] executeFiltered(List<RowStatement> alike) throws SQLException {
        int[] counts = new int[alike.size()];
        for (int start = 0; start < alike.size(); ) {
            // A second statement for a row must be checked against the result of the first.
            Set<Value> seen = new HashSet<>();
            List<RowStatement> distinct = alike.subList(start, alike.size()).stream()
                    .limit(FILTERED_ROWS_PER_QUERY)
                    .takeWhile(statement -> seen.add(statement.id()))
                    .toList();
            System.arraycopy(executeDistinct(distinct), 0, counts, start, distinct.size());
            start += distinct.size();
        }
        return counts;
    }

    /** A row outside the filter counts as absent: it cannot be updated or deleted, and an insert collides with it. */
    private int[] executeDistinct(List<RowStatement> statements) throws SQLException {
        RowChange first = statements.getFirst().pending().change();
        Set<Value> present = lockSelected(statements);
        List<RowStatement> onRows =
                statements.stream().filter(each -> present.contains(each.id())).toList();
        List<RowStatement> inserts = statements.stream()
                .filter(each -> first.isInsert() && !present.contains(each.id()))
                .map(RowStatement::withoutUpdate)
                .toList();
        Set<Value> affected = new HashSet<>();
        for (List<RowStatement> part : List.of(onRows, inserts)) {
            int[] counts = part.isEmpty() ? new int[0] : executeBatch(part);
            for (int i = 0; i < counts.length; i++) {
                if (counts[i] > 0) {
                    affected.add(part.get(i).id());
                }
            }
        }
        if (first.event().after() != null && !lockSelected(statements).containsAll(affected)) {
            throw refusal(CHECK_OPTION_VIOLATION, "the row would lie outside the filter of its table");
        }
        return statements.stream()
                .mapToInt(each -> affected.contains(each.id()) ? 1 : 0)
                .toArray();
    }

    /** Locks the rows of the statements, and returns the ids of those that the filter selects. */
    private Set<Value> lockSelected(List<RowStatement> statements) throws SQLException {
        List<Value> ids = statements.stream().map(RowStatement::id).toList();
        Set<Value> selected = new HashSet<>();
        Sql.execute(sql, SearchPath.SAFE);
        for (int from = 0; from < ids.size(); ) {
            List<RowImage> rows = TableReader.lock(sql, table, List.of(), ids.subList(from, ids.size()));
            rows.stream().filter(row -> row.fields() != null).forEach(row -> selected.add(row.id()));
            from += rows.size();
        }
        Sql.execute(sql, SearchPath.USUAL);
        return selected;
    }
}
