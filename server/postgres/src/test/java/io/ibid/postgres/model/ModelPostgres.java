package io.ibid.postgres.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Wait;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The model's own connection to PostgreSQL, through which it writes as the backend, reads the outcome, and causes outages. */
final class ModelPostgres implements AutoCloseable {
    private static final String ROWS = ModelSchema.TABLES.stream()
            .map(table -> "SELECT '%1$s' AS collection, id, to_jsonb(t) AS fields FROM %1$s t".formatted(table))
            .collect(Collectors.joining(" UNION ALL ", "(", ") t"));

    private final LocalPostgres server;
    private Connection connection;

    /** Removes all that an earlier run has left. */
    ModelPostgres(LocalPostgres server) throws SQLException {
        this.server = server;
        connection = DriverManager.getConnection(server.jdbcUrl("postgres"));
        dropSlots();
        sql("DROP PUBLICATION IF EXISTS ibid_shop; DROP SCHEMA IF EXISTS ibid, public CASCADE; CREATE SCHEMA public");
        sql("VACUUM pg_class, pg_attribute, pg_constraint, pg_depend, pg_index, pg_trigger, pg_type");
    }

    /** Starts a server that decides nothing by its own timing, and whose logins are cheap. */
    static LocalPostgres startServer() throws GeneralSecurityException {
        LocalPostgres server = LocalPostgres.create("fsync=off", "autovacuum=off", "jit=off", "shared_buffers=16MB");
        server.sql(
                "postgres", "ALTER ROLE " + LocalPostgres.USER + " PASSWORD '" + verifierOf(server.password()) + "'");
        return server;
    }

    /** Returns a SCRAM verifier with one iteration. Each restart of the connector logs in several times. */
    private static String verifierOf(String password) throws GeneralSecurityException {
        byte[] salted = hmac(password.getBytes(UTF_8), "salt\0\0\0\1");
        Base64.Encoder base64 = Base64.getEncoder();
        return "SCRAM-SHA-256$1:%s$%s:%s"
                .formatted(
                        base64.encodeToString("salt".getBytes(UTF_8)),
                        base64.encodeToString(
                                MessageDigest.getInstance("SHA-256").digest(hmac(salted, "Client Key"))),
                        base64.encodeToString(hmac(salted, "Server Key")));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    LocalPostgres server() {
        return server;
    }

    /** Returns the first column of the script's results. */
    List<String> sql(String script) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            for (boolean hasRows = statement.execute(script);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                ResultSet rows = statement.getResultSet();
                while (hasRows && rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    int historyPosition() throws SQLException {
        return Integer.parseInt(
                sql("SELECT last_value FROM history_position_seq").getFirst());
    }

    Map<Row, Value.Struct> rows() throws SQLException {
        Map<Row, Value.Struct> rows = new TreeMap<>();
        select(ROWS).forEach(entry -> rows.put(Row.of(entry), (Value.Struct) entry.get("fields")));
        return rows;
    }

    Map<Row, List<ModelOutcome.Version>> history() throws SQLException {
        Map<Row, List<ModelOutcome.Version>> history = new TreeMap<>();
        for (Value.Struct entry : select("history t WHERE id IS NOT NULL ORDER BY position")) {
            history.computeIfAbsent(Row.of(entry), row -> new ArrayList<>())
                    .add(new ModelOutcome.Version(
                            ((Value.Int) entry.get("position")).value(), (Value.Struct) entry.get("fields")));
        }
        return history;
    }

    private List<Value.Struct> select(String from) throws SQLException {
        return sql("SELECT to_jsonb(t) FROM " + from).stream()
                .map(json -> (Value.Struct) Json.parse(json))
                .toList();
    }

    /**
     * Commits a marker, and waits until the stream's socket holds everything up to it. So the pull's next step does not
     * block, and no race decides how much it reads.
     */
    void markStream() throws SQLException {
        sql("UPDATE marks SET n = n + 1");
        String lsn = sql("SELECT pg_current_wal_flush_lsn()").getFirst();
        awaitNone("SELECT pid FROM pg_stat_get_wal_senders() WHERE state IN ('catchup', 'streaming')"
                + " AND coalesce(sent_lsn, '0/0') < '" + lsn + "'");
    }

    /** Ends the connector's connections, and waits until PostgreSQL has released their locks and their slot. */
    void endOtherConnections() {
        awaitNone(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE client_port > 0 AND pid <> pg_backend_pid()");
    }

    void dropSlots() throws SQLException {
        endOtherConnections();
        awaitNone("SELECT slot_name FROM pg_replication_slots WHERE active");
        sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    }

    /** @param passesOldLsn whether other work then takes the log beyond its position before the rollback */
    void rollBack(boolean passesOldLsn) throws SQLException {
        int position = historyPosition();
        String lsn = sql("SELECT pg_current_wal_insert_lsn()").getFirst();
        connection.close();
        server.rollBack();
        connection = DriverManager.getConnection(server.jdbcUrl("postgres"));
        sql("SELECT setval('history_position_seq', " + position + ")");
        if (passesOldLsn) {
            sql("SELECT pg_logical_emit_message(true, 'other', repeat('x', ('%s' - pg_current_wal_insert_lsn())::int))"
                    .formatted(lsn));
        }
    }

    private void awaitNone(String query) {
        Wait.explained(() -> query).everyMs(1).untilValue(() -> sql(query), List::isEmpty);
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
