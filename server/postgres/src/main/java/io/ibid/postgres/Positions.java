package io.ibid.postgres;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import io.ibid.postgres.table.Halt;
import io.ibid.postgres.wal.Slots;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The connector's own rows in PostgreSQL's schema {@code ibid}, and its claim on the slot. Immutable. */
record Positions(String slot) {
    private static final String REJECTIONS_KEPT = "30 days";

    /** Halts the connector unless PostgreSQL's position continues the stored one. */
    static void requireOwn(String generation, long sequence, Checkpoint stored) {
        if (!generation.equals(stored.generation())) {
            throw new Halt("another server has taken the connector over, or PostgreSQL was restored", "");
        }
        if (sequence < stored.confirmed().sequence()) {
            throw new Halt("PostgreSQL lacks changes that it has confirmed: it was restored, or has failed over", "");
        }
    }

    /** Returns the number of events that PostgreSQL has applied, and halts the connector if that cannot be right. */
    long applied(Connection sql, Checkpoint stored) throws SQLException {
        try (PreparedStatement select =
                        prepare(sql, "SELECT generation, sequence FROM ibid.positions WHERE connector = ?", slot);
                ResultSet row = select.executeQuery()) {
            if (!row.next()) {
                throw new Halt("the connector's row in ibid.positions is gone", "");
            }
            requireOwn(row.getString(1), row.getLong(2), stored);
            return row.getLong(2);
        }
    }

    /** Claims the position for a copy, and returns the number of events that PostgreSQL has applied. */
    long claim(Connection sql, Checkpoint planned) throws SQLException {
        update(sql, """
                INSERT INTO ibid.positions AS p (connector, generation, sequence) VALUES (?, ?, ?)
                ON CONFLICT (connector) DO UPDATE SET generation = EXCLUDED.generation, seen_at = now(),
                    sequence = CASE WHEN p.generation = EXCLUDED.generation
                        THEN GREATEST(p.sequence, EXCLUDED.sequence) ELSE EXCLUDED.sequence END""", slot, planned.generation(), planned.confirmed().sequence());
        return applied(sql, planned);
    }

    /**
     * Checks that the slot continues at the checkpoint, and ends the stream of a former leader, which may be frozen or
     * cut off.
     */
    void takeOver(Connection sql, Checkpoint stored) throws SQLException {
        applied(sql, stored);
        Slots.State state = Slots.state(sql, slot);
        if (state == null || state.isLost()) {
            throw new Halt(
                    "the replication slot " + slot + (state == null ? " is gone" : " has lost its log"),
                    state == null ? "" : "consider a larger max_slot_wal_keep_size");
        }
        if (state.confirmedLsn() > stored.lsn()) {
            throw new Halt("the replication slot " + slot + " has passed transactions that this server lacks", "");
        }
        if (currentLsn(sql) < stored.lsn()) {
            throw new Halt("PostgreSQL lacks transactions that this server has, so it was restored", "");
        }
        number(
                sql,
                "SELECT count(pg_terminate_backend(active_pid)) FROM pg_replication_slots WHERE slot_name = ?",
                slot);
    }

    /** Locks the position and moves it. Returns false if PostgreSQL is not at the checkpoint. */
    boolean advance(Connection sql, Checkpoint from, long sequence) throws SQLException {
        String text =
                "UPDATE ibid.positions SET sequence = ?, seen_at = now() WHERE connector = ? AND generation = ? AND sequence = ?";
        return update(
                        sql,
                        text,
                        sequence,
                        slot,
                        from.generation(),
                        from.confirmed().sequence())
                == 1;
    }

    /** Causes a transaction in the stream, so that the slot advances even if only other tables change. */
    void heartbeat(Connection sql) throws SQLException {
        update(sql, """
                UPDATE ibid.positions SET seen_at = now()
                WHERE connector = (SELECT connector FROM ibid.positions WHERE connector = ? FOR UPDATE SKIP LOCKED)""", slot);
    }

    /** Returns a position after all that readers have seen so far, and makes the stream pass it soon. */
    long markStream(Connection sql) throws SQLException {
        long lsn = currentLsn(sql);
        heartbeat(sql);
        return lsn;
    }

    private static long currentLsn(Connection sql) throws SQLException {
        return number(sql, "SELECT CAST(pg_current_wal_insert_lsn() - '0/0' AS bigint)");
    }

    /** Waits until readers see the last push. The stream shows a transaction earlier, such as before its standby has it. */
    void awaitVisible(Connection sql) throws SQLException {
        number(sql, "SELECT count(*) FROM (SELECT FROM ibid.positions WHERE connector = ? FOR SHARE) AS locked", slot);
    }

    /** Records rejections in the transaction of their push. One that the database's encoding cannot hold is escaped. */
    void reject(Connection sql, String generation, Map<PendingChange, Refusal> refusals) throws SQLException {
        if (tryInsert(sql, generation, refusals)) {
            return;
        }
        for (Map.Entry<PendingChange, Refusal> entry : refusals.entrySet()) {
            Map<PendingChange, Refusal> one = Map.of(entry.getKey(), entry.getValue());
            if (!tryInsert(sql, generation, one)) {
                insert(sql, generation, one, Positions::toAscii);
            }
        }
    }

    /** Returns false, and inserts nothing, if PostgreSQL cannot store one of the strings. */
    private boolean tryInsert(Connection sql, String generation, Map<PendingChange, Refusal> refusals)
            throws SQLException {
        Savepoint savepoint = sql.setSavepoint();
        boolean isInserted = true;
        try {
            insert(sql, generation, refusals, UnaryOperator.identity());
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).startsWith("22")) {
                throw e;
            }
            sql.rollback(savepoint);
            isInserted = false;
        }
        sql.releaseSavepoint(savepoint);
        return isInserted;
    }

    /** Escapes as JSON does, so an id keeps its value. Every encoding of a database includes ASCII. */
    private static String toAscii(String text) {
        StringBuilder ascii = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit > 0 && unit < 0x80) {
                ascii.append(unit);
            } else {
                ascii.append("\\u").append(HexFormat.of().toHexDigits(unit));
            }
        }
        return ascii.toString();
    }

    private void insert(
            Connection sql, String generation, Map<PendingChange, Refusal> refusals, UnaryOperator<String> escape)
            throws SQLException {
        try (PreparedStatement insert = sql.prepareStatement("""
                INSERT INTO ibid.rejections (connector, generation, sequence, collection, id, sql_state, constraint_name, message)
                VALUES (?, ?, ?, ?, ?, ?, ?, ?)""")) {
            for (Map.Entry<PendingChange, Refusal> entry : refusals.entrySet()) {
                DocumentKey key = entry.getKey().change().event().key();
                insert.setString(1, slot);
                insert.setString(2, generation);
                insert.setLong(3, entry.getKey().sequence());
                insert.setString(4, key.collection());
                insert.setString(5, escape.apply(Json.write(key.id().value())));
                insert.setString(6, entry.getValue().sqlState());
                insert.setString(7, entry.getValue().constraint());
                insert.setString(8, escape.apply(entry.getValue().message()));
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    void removeOldRejections(Connection sql) throws SQLException {
        update(
                sql,
                "DELETE FROM ibid.rejections WHERE connector = ? AND rejected_at < now() - CAST(? AS interval)",
                slot,
                REJECTIONS_KEPT);
    }

    /** Drops the slot, and the connector's rows if their tables still exist. */
    void release(Connection sql) throws SQLException {
        Slots.drop(sql, slot);
        for (String table : List.of("ibid.positions", "ibid.rejections")) {
            if (number(sql, "SELECT count(to_regclass(?))", table) == 1) {
                update(sql, "DELETE FROM " + table + " WHERE connector = ?", slot);
            }
        }
    }

    private static int update(Connection sql, String text, Object... arguments) throws SQLException {
        try (PreparedStatement statement = prepare(sql, text, arguments)) {
            return statement.executeUpdate();
        }
    }

    private static long number(Connection sql, String text, Object... arguments) throws SQLException {
        try (PreparedStatement statement = prepare(sql, text, arguments);
                ResultSet row = statement.executeQuery()) {
            row.next();
            return row.getLong(1);
        }
    }

    private static PreparedStatement prepare(Connection sql, String text, Object... arguments) throws SQLException {
        PreparedStatement statement = sql.prepareStatement(text);
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
        return statement;
    }
}
