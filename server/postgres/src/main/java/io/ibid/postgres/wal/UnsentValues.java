package io.ibid.postgres.wal;

import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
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

    /** How long the stream of all tables waits for the lock of one. */
    private static final int LOCK_WAIT_MS = 1_000;

    private final ConnectorSettings settings;

    /** The oids of the tables whose last read has failed, and for whose locks the next one does not wait. */
    private final Set<Long> unreadable = new HashSet<>();

    private long reads;
    private int lockTimeoutMs;
    private volatile @Nullable Connection connection;
    private long visibleXid = -1;

    UnsentValues(ConnectorSettings settings) {
        this.settings = settings;
    }

    long reads() {
        return reads;
    }

    /** Whether the last read of the table has met a lock or a migration, so that it may have missed a value. */
    boolean isUnreadable(Table table) {
        return unreadable.contains(table.oid());
    }

    /**
     * Returns the value at a place of the row. Returns null if the value or its row is gone by now, or if
     * the table {@link #isUnreadable}. The row must have an id.
     */
    @Nullable
    String read(Table table, List<@Nullable String> row, int place, long xid) throws SQLException {
        reads++;
        Connection sql = connection;
        if (sql == null) {
            sql = settings.connect();
            connection = sql;
        }
        while (xid != visibleXid) {
            visibleXid = Sql.exists(sql, IS_RUNNING, Long.toString(xid)) ? -1 : xid;
        }
        int timeoutMs = unreadable.remove(table.oid()) ? 1 : LOCK_WAIT_MS;
        if (timeoutMs != lockTimeoutMs) {
            Sql.execute(sql, "SET lock_timeout = " + timeoutMs);
            lockTimeoutMs = timeoutMs;
        }
        try {
            CopyReader lines = Copy.lines(sql, table, table.selectValue(row, place));
            String value = null;
            for (byte[] line = lines.read(true); line != null; line = lines.read(true)) {
                value = Copy.values(line).getFirst();
            }
            return value;
        } catch (SQLException e) {
            if (!BriefRead.isOfMigration(e)) {
                throw e;
            }
            unreadable.add(table.oid());
            return null;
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
