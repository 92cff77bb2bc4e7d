package io.ibid.postgres.session;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Json;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.wal.Slots;
import io.ibid.postgres.wal.WalMessage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The connector's own rows in PostgreSQL's schema {@code ibid}, and its claim on the slot. Immutable. */
public record Positions(String slot) {
    private static final String REJECTIONS_KEPT = "30 days";
    private static final long HEARTBEAT_GAP_MS_MAX = 30_000;

    /** Begins the {@code sql_state} of an event that waits. Its row in {@code ibid.rejections} only tells the pull so. */
    private static final String WAITS = "waits:";

    /** Why an event was not applied, and whether it waits or is rejected. */
    public record Outcome(long sequence, Refusal refusal, boolean waits) {
        public static Outcome of(WalMessage.Rejected row) {
            boolean waits = row.sqlState().startsWith(WAITS);
            Refusal refusal = waits
                    ? new Refusal(row.sqlState().substring(WAITS.length()), row.constraint(), row.message(), true)
                    : Refusal.stored(row.sqlState(), row.constraint(), row.message());
            return new Outcome(row.sequence(), refusal, waits);
        }
    }

    /** An event of this document that was not applied. */
    public record Unapplied(DocumentKey key, Outcome outcome) {}

    /** Returns the number of events that PostgreSQL has applied, and halts the connector if that cannot be right. */
    public long applied(Connection sql, ConnectorCheckpoint stored) throws SQLException {
        WalMessage.Position position = find(sql, stored);
        HistoryCheck.ofPosition(stored, position).haltIfBroken(slot);
        return Objects.requireNonNull(position).sequence();
    }

    /** Returns null if the row is gone. A row that is behind is read again, since the last push may not be visible yet. */
    private WalMessage.@Nullable Position find(Connection sql, ConnectorCheckpoint stored) throws SQLException {
        WalMessage.Position position = select(sql, "");
        return position != null && position.sequence() < stored.confirmed().sequence()
                ? select(sql, " FOR SHARE")
                : position;
    }

    private WalMessage.@Nullable Position select(Connection sql, String lock) throws SQLException {
        List<WalMessage.Position> rows = Sql.query(
                sql,
                "SELECT generation, sequence FROM ibid.positions WHERE connector = ?" + lock,
                row -> new WalMessage.Position(slot, row.getString(1), row.getLong(2)),
                slot);
        return rows.isEmpty() ? null : rows.getFirst();
    }

    /** Claims the position for a copy, and returns the number of events that PostgreSQL has applied. */
    public long claim(Connection sql, ConnectorCheckpoint planned) throws SQLException {
        update(sql, """
                INSERT INTO ibid.positions AS p (connector, generation, sequence) VALUES (?, ?, ?)
                ON CONFLICT (connector) DO UPDATE SET generation = EXCLUDED.generation, seen_at = now(),
                    sequence = CASE WHEN p.generation = EXCLUDED.generation
                        THEN GREATEST(p.sequence, EXCLUDED.sequence) ELSE EXCLUDED.sequence END""", slot, planned.generation(), planned.confirmed().sequence());
        return applied(sql, planned);
    }

    /** Compares PostgreSQL with the checkpoint, as far as that is possible without the stream. */
    public HistoryCheck.Continuity checkHistory(Connection sql, ConnectorCheckpoint stored, PushLedger ledger)
            throws SQLException {
        WalMessage.Position position = find(sql, stored);
        return HistoryCheck.beforeStream(
                stored,
                new HistoryCheck.Observation(
                        position,
                        position != null && ledger.feedHasPush(sql, stored, position.sequence()),
                        currentLsn(sql),
                        ledger.readMark(sql),
                        Slots.state(sql, slot)));
    }

    /** Returns PostgreSQL's timeline, which changes with each promotion and each recovery to a point in time. */
    public static String timeline(Connection sql) throws SQLException {
        return Sql.strings(sql, "SELECT left(pg_walfile_name(pg_current_wal_insert_lsn()), 8)")
                .getFirst();
    }

    /** Whether PostgreSQL has a heartbeat or a push from about the time of a transaction. An older backup has none. */
    public boolean wasSeenAround(Connection sql, WalMessage.Begin transaction) throws SQLException {
        return Sql.exists(
                sql,
                "SELECT FROM ibid.positions WHERE connector = ? AND seen_at >= to_timestamp(? / 1000.0)",
                slot,
                transaction.commitTimeMs() - HEARTBEAT_GAP_MS_MAX);
    }

    /** Whether PostgreSQL lacks an event up to a sequence number. The numbers continue from one generation to the next. */
    public boolean isBehind(Connection sql, long sequence) throws SQLException {
        WalMessage.Position position = select(sql, "");
        return position != null && position.sequence() < sequence;
    }

    /** Ends the stream of a former leader, which may be frozen or cut off. */
    public void takeOver(Connection sql) throws SQLException {
        number(
                sql,
                "SELECT count(pg_terminate_backend(active_pid)) FROM pg_replication_slots WHERE slot_name = ?",
                slot);
    }

    /** Locks the position and moves it. Returns false if PostgreSQL is not at the checkpoint. */
    public boolean advance(Connection sql, ConnectorCheckpoint from, long sequence) throws SQLException {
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
    public void heartbeat(Connection sql) throws SQLException {
        update(sql, """
                UPDATE ibid.positions SET seen_at = now()
                WHERE connector = (SELECT connector FROM ibid.positions WHERE connector = ? FOR UPDATE SKIP LOCKED)""", slot);
    }

    /** Returns a position after all that readers have seen so far, and makes the stream pass it soon. */
    public long markStream(Connection sql) throws SQLException {
        long lsn = currentLsn(sql);
        heartbeat(sql);
        return lsn;
    }

    private static long currentLsn(Connection sql) throws SQLException {
        return number(sql, "SELECT CAST(pg_current_wal_insert_lsn() - '0/0' AS bigint)");
    }

    /** Waits until readers see the last push. The stream shows a transaction earlier, such as before its standby has it. */
    public void awaitVisible(Connection sql) throws SQLException {
        number(sql, "SELECT count(*) FROM (SELECT FROM ibid.positions WHERE connector = ? FOR SHARE) AS locked", slot);
    }

    /** Records outcomes in the transaction of their push. One that the database's encoding cannot hold is escaped. */
    public void record(Connection sql, ConnectorCheckpoint from, Collection<Unapplied> events) throws SQLException {
        if (events.isEmpty() || tryInsert(sql, from.generation(), events)) {
            return;
        }
        for (Unapplied event : events) {
            if (!tryInsert(sql, from.generation(), List.of(event))) {
                insert(sql, from.generation(), List.of(event), Positions::toAscii);
            }
        }
    }

    /** Returns the outcomes of the events that PostgreSQL has had since the checkpoint. */
    public List<WalMessage.Rejected> unconfirmedOutcomes(Connection sql, ConnectorCheckpoint stored)
            throws SQLException {
        return Sql.query(
                sql,
                "SELECT sequence, sql_state, constraint_name, message FROM ibid.rejections"
                        + " WHERE connector = ? AND generation = ? AND sequence > ?",
                row -> new WalMessage.Rejected(
                        slot, row.getLong(1), row.getString(2), row.getString(3), row.getString(4)),
                slot,
                stored.generation(),
                stored.confirmed().sequence());
    }

    /** Removes the rows of waiting events after a sequence number that the pull has stored. */
    public void removeConfirmedWaits(Connection sql, long after, ConnectorCheckpoint stored) throws SQLException {
        update(
                sql,
                "DELETE FROM ibid.rejections WHERE connector = ? AND generation = ? AND sequence > ? AND sequence <= ?"
                        + " AND sql_state LIKE '" + WAITS + "%'",
                slot,
                stored.generation(),
                after,
                stored.confirmed().sequence());
    }

    /** Returns false, and inserts nothing, if PostgreSQL cannot store one of the strings. */
    private boolean tryInsert(Connection sql, String generation, Collection<Unapplied> events) throws SQLException {
        Savepoint savepoint = sql.setSavepoint();
        boolean isInserted = true;
        try {
            insert(sql, generation, events, UnaryOperator.identity());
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

    private void insert(Connection sql, String generation, Collection<Unapplied> events, UnaryOperator<String> escape)
            throws SQLException {
        try (PreparedStatement insert = sql.prepareStatement("""
                INSERT INTO ibid.rejections (connector, generation, sequence, collection, id, sql_state, constraint_name, message)
                VALUES (?, ?, ?, ?, ?, ?, ?, ?)""")) {
            for (Unapplied event : events) {
                Refusal refusal = event.outcome().refusal();
                insert.setString(1, slot);
                insert.setString(2, generation);
                insert.setLong(3, event.outcome().sequence());
                insert.setString(4, event.key().collection());
                insert.setString(5, escape.apply(Json.write(event.key().id().value())));
                insert.setString(6, (event.outcome().waits() ? WAITS : "") + refusal.sqlState());
                insert.setString(7, refusal.constraint());
                insert.setString(8, escape.apply(refusal.storedMessage()));
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    void removeOldRejections(Connection sql) throws SQLException {
        update(
                sql,
                "DELETE FROM ibid.rejections WHERE connector IN (?, ?) AND rejected_at < now() - CAST(? AS interval)",
                slot,
                RejectionBackups.ownerOf(slot),
                REJECTIONS_KEPT);
    }

    /** Drops the slot, and the connector's rows if their tables still exist. */
    public void release(Connection sql) throws SQLException {
        Slots.drop(sql, slot);
        for (String table : List.of("ibid.positions", "ibid.rejections")) {
            if (number(sql, "SELECT count(to_regclass(?))", table) == 1) {
                update(
                        sql,
                        "DELETE FROM " + table + " WHERE connector IN (?, ?, ?)",
                        slot,
                        OptionsBackup.ownerOf(slot),
                        RejectionBackups.ownerOf(slot));
            }
        }
    }

    static int update(Connection sql, String text, Object... arguments) throws SQLException {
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
