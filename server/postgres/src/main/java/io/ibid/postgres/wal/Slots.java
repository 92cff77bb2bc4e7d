package io.ibid.postgres.wal;

import io.ibid.postgres.table.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Inspects and drops the replication slots of a connection's database. */
public final class Slots {
    private static final String SLOT =
            " FROM pg_catalog.pg_replication_slots s WHERE slot_name = ? AND database = current_database()";
    private static final String BLOCKERS = """
            SELECT CASE blocker WHEN 0 THEN 'a prepared transaction'
              ELSE concat('the process ', blocker, ' of the role ' || usename, ' in the database ' || datname,
                ' (' || nullif(application_name, '') || ')', ', open since ' || date_trunc('second', xact_start)) END
            FROM pg_replication_slots CROSS JOIN unnest(pg_blocking_pids(active_pid)) blocker
            LEFT JOIN pg_stat_activity ON pid = blocker WHERE slot_name = ? AND confirmed_flush_lsn IS NULL""";

    private static final int FAILOVER_VERSION = 17;
    private static final String OBJECT_IN_USE = "55006";
    private static final String UNDEFINED_OBJECT = "42704";
    private static final int DROP_ATTEMPTS = 100;

    private Slots() {}

    /**
     * @param retainedBytes the WAL that PostgreSQL keeps for the slot
     * @param isLost whether PostgreSQL has invalidated the slot
     * @param invalidationReason null if the slot is valid, and before PostgreSQL 17
     */
    public record State(
            long confirmedLsn,
            long retainedBytes,
            boolean isLost,
            @Nullable String invalidationReason) {
        public boolean isBeingCreated() {
            return confirmedLsn == 0;
        }
    }

    /** Returns the state of a slot, or null if there is none. */
    public static @Nullable State state(Connection connection, String slot) throws SQLException {
        List<State> found = Sql.query(
                connection,
                "SELECT confirmed_flush_lsn - '0/0', pg_catalog.pg_current_wal_lsn() - restart_lsn, wal_status = 'lost',"
                        + " pg_catalog.to_jsonb(s) ->> 'invalidation_reason'"
                        + SLOT,
                row -> new State(row.getLong(1), row.getLong(2), row.getBoolean(3), row.getString(4)),
                slot);
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Returns the transactions for whose end the creation of a slot waits. Other roles' times may be hidden. */
    public static List<String> blockers(Connection connection, String slot) throws SQLException {
        return Sql.strings(connection, BLOCKERS, slot);
    }

    /** Lets a standby keep a copy of the slot, from PostgreSQL 17 on. This waits while another session reads the slot. */
    static void enableFailover(Connection replication, String slot) throws SQLException {
        if (replication.getMetaData().getDatabaseMajorVersion() >= FAILOVER_VERSION
                && Sql.exists(replication, "SELECT" + SLOT + " AND NOT failover", slot)) {
            Sql.execute(replication, "ALTER_REPLICATION_SLOT " + Sql.identifier(slot) + " (FAILOVER true)");
        }
    }

    /** Drops a slot if it exists, and ends the session that still reads it. The connection must have autocommit. */
    public static void drop(Connection connection, String slot) throws SQLException {
        for (int attempt = 1; ; attempt++) {
            try {
                Sql.exists(connection, "SELECT pg_catalog.pg_drop_replication_slot(slot_name)" + SLOT, slot);
                return;
            } catch (SQLException e) {
                if (UNDEFINED_OBJECT.equals(e.getSQLState())) {
                    return; // another session has just dropped it
                }
                if (!OBJECT_IN_USE.equals(e.getSQLState()) || attempt == DROP_ATTEMPTS) {
                    throw e;
                }
            }
            Sql.exists(
                    connection,
                    "SELECT pg_catalog.pg_terminate_backend(active_pid), pg_catalog.pg_sleep(0.1)" + SLOT,
                    slot);
        }
    }
}
