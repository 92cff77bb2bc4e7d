package io.ibid.postgres.wal;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.UnfitValue;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows by their ids, in one statement as a rule. An id that the key cannot hold has no row. The statement is a
 * COPY, so that {@link CopyReader} shortens a row that would exhaust the heap. Each instance serves one call.
 */
public final class TableReader {
    private final Connection connection;
    private final Table table;
    private final List<Value> ids;
    private final String suffix;
    private final Map<Value, RowImage> found = new HashMap<>();

    /** The ids of the rows that have arrived after the limit of bytes. */
    private final Set<Value> dropped = new HashSet<>();

    private long bytesLeft;

    private TableReader(Connection connection, Table table, List<Value> ids, String suffix, long bytesMax) {
        this.connection = connection;
        this.table = table;
        this.ids = ids;
        this.suffix = suffix;
        this.bytesLeft = bytesMax;
    }

    /**
     * Returns one image for each id, in their order. If the rows exceed the size of a {@link Copy}'s batch, the list
     * ends early, but it has at least the first id.
     */
    public static List<RowImage> find(Connection connection, Table table, List<Value> ids) throws SQLException {
        return new TableReader(connection, table, ids, "", Copy.BATCH_BYTES).images();
    }

    /** Like {@link #find}, but reads only these columns, and locks the rows as an update of them would. */
    public static List<RowImage> lock(Connection connection, Table table, List<Column> columns, List<Value> ids)
            throws SQLException {
        return new TableReader(connection, table.narrowedTo(columns), ids, " FOR NO KEY UPDATE", Copy.BATCH_BYTES)
                .images();
    }

    /** Returns the images of all those ids that have no row, and reads only keys for that. */
    public static List<RowImage> findAbsent(Connection connection, Table table, List<Value> ids) throws SQLException {
        TableReader keys = new TableReader(connection, table.narrowedTo(List.of()), ids, "", Long.MAX_VALUE);
        return keys.images().stream().filter(row -> row.fields() == null).toList();
    }

    /**
     * Returns the ids of those rows that nobody has written after a transaction. A restored dump writes all rows, and then
     * creates their indexes, so a row that is no newer than each index counts too.
     */
    public static Set<Value> findUnchanged(Connection connection, Table table, List<Value> ids, long xid)
            throws SQLException {
        String isOlder = " AND age(xmin) >= LEAST(age('" + xid
                + "'::xid), (SELECT max(age(i.xmin)) FROM pg_catalog.pg_index i WHERE indrelid = " + table.oid() + "))";
        TableReader keys = new TableReader(connection, table.narrowedTo(List.of()), ids, isOlder, Long.MAX_VALUE);
        return keys.images().stream()
                .filter(row -> row.fields() != null)
                .map(RowImage::id)
                .collect(Collectors.toSet());
    }

    private List<RowImage> images() throws SQLException {
        List<List<String>> keys = new ArrayList<>();
        for (Value id : ids) {
            try {
                keys.add(table.keyToSql(id));
            } catch (UnfitValue noRowHasIt) {
                // The id is reported as absent below.
            }
        }
        if (!keys.isEmpty()) {
            read(keys);
        }
        return ids.stream()
                .takeWhile(id -> !dropped.contains(id))
                .map(id -> found.getOrDefault(id, new RowImage(id, null)))
                .toList();
    }

    /** Bisects around the keys that only PostgreSQL can reject, such as an unknown label of an enum. */
    private void read(List<List<String>> keys) throws SQLException {
        Savepoint savepoint = connection.getAutoCommit() ? null : connection.setSavepoint();
        try {
            select(keys);
        } catch (SQLException e) {
            // 22021 is about the bytes of a row that exists.
            if (e.getSQLState() == null
                    || !e.getSQLState().startsWith("22")
                    || e.getSQLState().equals("22021")) {
                throw e;
            }
            if (savepoint != null) {
                connection.rollback(savepoint);
            }
            if (keys.size() > 1) {
                read(keys.subList(0, keys.size() / 2));
                read(keys.subList(keys.size() / 2, keys.size()));
            }
        }
        if (savepoint != null) {
            connection.releaseSavepoint(savepoint);
        }
    }

    private void select(List<List<String>> keys) throws SQLException {
        CopyReader lines = Copy.lines(connection, table, table.selectKeys(keys) + suffix);
        for (byte[] line = lines.read(true); line != null; line = lines.read(true)) {
            List<@Nullable String> values = Copy.values(line);
            Value id = table.id(values);
            if (bytesLeft > 0 || id.equals(ids.getFirst())) {
                found.put(id, table.image(values));
                bytesLeft -= line.length;
            } else {
                dropped.add(id);
            }
        }
    }
}
