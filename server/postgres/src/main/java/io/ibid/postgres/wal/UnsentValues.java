package io.ibid.postgres.wal;

import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the large (TOAST) values that an update has not changed, which the stream lacks unless the table logs its old
 * rows. Such a value may be newer than the update, and the stream then brings it again. Any thread may close this.
 */
final class UnsentValues implements AutoCloseable {
    /** The stream can show a commit before queries do. */
    private static final String IS_RUNNING =
            "SELECT pg_sleep(0.01) FROM pg_locks WHERE locktype = 'transactionid' AND granted AND transactionid::text = ?";

    /** The SQLSTATEs of a table and of a column that a later migration has dropped or renamed. */
    private static final Set<String> UNDEFINED = Set.of("42P01", "42703");

    private final ConnectorSettings settings;
    private volatile @Nullable Connection connection;
    private long visibleXid = -1;

    UnsentValues(ConnectorSettings settings) {
        this.settings = settings;
    }

    /** Returns the value at a place of the row, or null if the value, its row or its column is gone by now. */
    @Nullable
    String read(Table table, List<@Nullable String> row, int place, long xid) throws SQLException {
        if (!table.reads(place) || !table.hasId(row)) {
            return null;
        }
        Connection sql = connection;
        if (sql == null) {
            sql = settings.connect();
            connection = sql;
            Sql.execute(
                    sql, "SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'");
        }
        while (xid != visibleXid) {
            visibleXid = Sql.exists(sql, IS_RUNNING, Long.toString(xid)) ? -1 : xid;
        }
        try {
            CopyReader lines = Copy.lines(sql, table, table.selectValue(row, place));
            String value = null;
            for (byte[] line = lines.read(true); line != null; line = lines.read(true)) {
                value = Copy.values(line).getFirst();
            }
            return value;
        } catch (SQLException e) {
            if (UNDEFINED.contains(String.valueOf(e.getSQLState()))) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public void close() throws SQLException {
        Connection sql = connection;
        if (sql != null) {
            sql.abort(Runnable::run);
        }
    }
}
