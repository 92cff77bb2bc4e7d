package io.ibid.postgres.wal;

import io.ibid.postgres.table.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads a table on the pull's connection, without letting that table's migration hold up the stream of the others. */
public final class BriefRead {
    public interface Reading<T> {
        T run() throws SQLException;
    }

    /** A lock timeout, a deadlock, a missing privilege, and a column, table, type, operator or schema that is gone. */
    private static final Set<String> OF_MIGRATIONS =
            Set.of("55P03", "40P01", "42501", "42703", "42P01", "42704", "42883", "42846", "3F000");

    /** The stream shows a transaction before readers see it, such as while it waits for a standby. */
    private static final String AWAIT_RUNNING = """
            SELECT pg_sleep(0.005) FROM pg_snapshot_xip(pg_current_snapshot()) xid
            WHERE xid::text::bigint % 4294967296 = ANY (?::text[]::bigint[])
            UNION ALL SELECT pg_sleep(0.005) FROM unnest(?::text[]::bigint[]) xid
            WHERE (xid - pg_snapshot_xmax(pg_current_snapshot())::text::bigint) & 2147483648 = 0
            LIMIT 1""";

    private BriefRead() {}

    /** Whether a read has failed because its table is locked, or is no longer as the query assumes. */
    public static boolean isOfMigration(SQLException failure) {
        return OF_MIGRATIONS.contains(String.valueOf(failure.getSQLState()));
    }

    /**
     * Reads once these transactions are visible. The connection must have autocommit.
     *
     * @return null if the table is locked, or is no longer as the reading assumes
     */
    public static <T> @Nullable T after(Connection sql, Collection<Long> xids, Reading<T> reading) throws SQLException {
        String[] texts = xids.stream().map(String::valueOf).toArray(String[]::new);
        while (Sql.exists(sql, AWAIT_RUNNING, texts, texts)) {
            Thread.onSpinWait(); // the query itself has slept
        }
        Sql.execute(sql, "SET lock_timeout = 100");
        T result = null;
        try {
            result = reading.run();
        } catch (SQLException e) {
            if (!isOfMigration(e)) {
                throw e;
            }
        }
        // Any other failure ends the connection. It may leave a COPY open, behind which this would wait for ever.
        Sql.execute(sql, "RESET lock_timeout");
        return result;
    }
}
