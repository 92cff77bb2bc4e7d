package io.ibid.postgres.wal;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.SearchPath;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.UnreadableValue;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;
import org.postgresql.replication.ReplicationSlotInfo;

/**
 * Creates a slot, and compares the documents with the rows in the slot's snapshot. So the slot has exactly the changes
 * that the copy lacks. Memory holds one batch.
 *
 * <p>The snapshot ends with its connection. A copy that resumes keeps the slot, and reads the remaining rows in a later
 * snapshot. The slot then repeats some changes of those rows, and each change has the whole row, so the last one holds.
 */
public final class Copy {
    static final int BATCH_ROWS = 2_000;
    static final int BATCH_BYTES = 4 << 20;

    private static final String NO_TIMEOUTS =
            "SET statement_timeout = 0; SET lock_timeout = 0; SET idle_in_transaction_session_timeout = 0";
    private static final String SERIALIZATION_FAILURE = "40001";

    /** The catalog's table shows the snapshot's file, and the function today's. */
    private static final String WAS_REWRITTEN = """
            SELECT FROM pg_catalog.pg_class WHERE relfilenode <> pg_catalog.pg_relation_filenode(oid)
              AND (oid = ?::oid OR oid IN (SELECT relid FROM pg_catalog.pg_partition_tree(?::oid::regclass)))""";

    /** The side of Ibid. Its methods must not use the connections of the copy. */
    public interface Documents {
        /** Returns the next ids of a collection in their order, or none at the end. */
        List<Value> ids(String collection, @Nullable Value after, int limit);

        /** Returns the last key that an earlier attempt has reconciled, or no texts if there is none. */
        List<String> lastKey(Table table);

        /** Whether the documents without a row must be looked for, also if an earlier attempt has done that. */
        boolean needsAbsentRows(Table table);

        /** Records that all rows of a table are reconciled. */
        void complete(Table table) throws InterruptedException;

        /**
         * Settles the differences between these rows and their documents, durably.
         *
         * @param lastKey the {@link Table#keyTexts} of the last row and then the {@link Catalog#keyVersion}, or none
         *     if the rows are absent
         */
        void reconcile(Table table, List<RowImage> rows, List<String> lastKey)
                throws SQLException, InterruptedException;
    }

    private Copy() {}

    /**
     * Replaces the slot, and begins a transaction in its snapshot. The caller must close both connections after
     * {@link #read}.
     *
     * @return the LSN at which the slot's changes begin
     */
    public static long begin(Connection sql, Connection replication, String slot) throws SQLException {
        Slots.drop(sql, slot);
        Sql.execute(replication, NO_TIMEOUTS);
        ReplicationSlotInfo created = replication
                .unwrap(PGConnection.class)
                .getReplicationAPI()
                .createReplicationSlot()
                .logical()
                .withSlotName(Sql.identifier(slot))
                .withOutputPlugin("pgoutput")
                .make();
        beginTransaction(sql);
        Sql.execute(sql, "SET TRANSACTION SNAPSHOT " + Sql.literal(Objects.requireNonNull(created.getSnapshotName())));
        // This ends the export of the snapshot. Patroni would drop a slot without the option during the copy.
        Slots.enableFailover(replication, slot);
        return created.getConsistentPoint().asLong();
    }

    /** Begins the transaction of a copy whose slot exists already, and takes its snapshot. */
    public static void beginLater(Connection sql) throws SQLException {
        beginTransaction(sql);
        Sql.execute(sql, "SELECT");
    }

    private static void beginTransaction(Connection sql) throws SQLException {
        Sql.execute(sql, NO_TIMEOUTS);
        Sql.execute(sql, "SET enable_sort = off"); // a sort would write the whole table to PostgreSQL's disk first
        sql.setAutoCommit(false);
        Sql.execute(sql, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
    }

    /** For each table, reports first the documents that have no row, and then the rows. Ends the transaction. */
    public static void read(Connection sql, List<Table> tables, Documents documents)
            throws SQLException, InterruptedException {
        for (Table table : tables) {
            lock(sql, table);
        }
        for (Table table : tables) {
            if (documents.needsAbsentRows(table)) {
                reportAbsentRows(sql, table, documents);
            }
            reportRows(sql, table, documents);
            documents.complete(table);
        }
        sql.setAutoCommit(true);
    }

    /** Keeps ALTER TABLE and TRUNCATE from rewriting the table, which would then look empty in the snapshot. */
    private static void lock(Connection sql, Table table) throws SQLException {
        Sql.execute(sql, "LOCK TABLE " + table.sqlName() + " IN ACCESS SHARE MODE");
        if (Sql.exists(sql, WAS_REWRITTEN, table.oid(), table.oid())) {
            throw new SQLException(
                    "the table " + table.sqlName() + " was rewritten as its copy began", SERIALIZATION_FAILURE);
        }
    }

    private static void reportAbsentRows(Connection sql, Table table, Documents documents)
            throws SQLException, InterruptedException {
        List<Value> ids = documents.ids(table.collection(), null, BATCH_ROWS);
        while (!ids.isEmpty()) {
            report(table, TableReader.findAbsent(sql, table, ids), List.of(), documents);
            ids = documents.ids(table.collection(), ids.getLast(), BATCH_ROWS);
        }
    }

    /** Uses COPY, which delivers row by row. A cursor would fetch a fixed number of rows, whatever their size. */
    private static void reportRows(Connection sql, Table table, Documents documents)
            throws SQLException, InterruptedException {
        String version = Catalog.keyVersion(sql, table);
        List<String> after = keyToResumeAfter(documents.lastKey(table), version);
        CopyReader lines = lines(sql, table, table.selectAfter("true", table.uniqueColumns(), after));
        List<String> lastKey = List.of();
        List<RowImage> batch = new ArrayList<>();
        long batchBytes = 0;
        for (byte[] line = lines.read(true); line != null; line = lines.read(true)) {
            List<@Nullable String> values = values(line);
            batch.add(table.image(values));
            lastKey = new ArrayList<>(table.keyTexts(values));
            lastKey.add(version);
            batchBytes += line.length;
            if (batch.size() == BATCH_ROWS || batchBytes >= BATCH_BYTES) {
                report(table, batch, lastKey, documents);
                batch = new ArrayList<>();
                batchBytes = 0;
            }
        }
        report(table, batch, lastKey, documents);
    }

    /** Returns the texts of a stored key, or none if the order has changed, so that other rows may precede it now. */
    static List<String> keyToResumeAfter(List<String> lastKey, String keyVersion) {
        return !lastKey.isEmpty() && lastKey.getLast().equals(keyVersion)
                ? lastKey.subList(0, lastKey.size() - 1)
                : List.of();
    }

    static CopyReader lines(Connection sql, Table table, String query) throws SQLException {
        SearchPath.planIndexes(sql, table);
        String options = hasUncheckedText(sql) ? " (ENCODING 'SQL_ASCII')" : "";
        CopyOut copy = sql.unwrap(PGConnection.class).getCopyAPI().copyOut("COPY (" + query + ") TO STDOUT" + options);
        return new CopyReader(sql, copy, OversizedRow::readLine);
    }

    /** Whether the database accepts any bytes as text. It would fail to send those as UTF-8, so it must send them as they are. */
    static boolean hasUncheckedText(Connection sql) throws SQLException {
        return "SQL_ASCII".equals(sql.unwrap(PGConnection.class).getParameterStatus("server_encoding"));
    }

    private static void report(Table table, List<RowImage> rows, List<String> lastKey, Documents documents)
            throws SQLException, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (!rows.isEmpty()) {
            documents.reconcile(table, rows, lastKey);
        }
    }

    /** Splits a line of COPY's text format, which ends with a line feed. */
    static List<@Nullable String> values(byte[] line) {
        List<@Nullable String> values = new ArrayList<>();
        int start = 0;
        for (int end = 0; end < line.length; end++) {
            if (line[end] == '\t' || end == line.length - 1) {
                String value = UnreadableValue.decode(line, start, end);
                values.add(value.equals("\\N") ? null : unescape(value));
                start = end + 1;
            }
        }
        return values;
    }

    private static String unescape(String value) {
        if (value.indexOf('\\') < 0) {
            return value;
        }
        StringBuilder text = new StringBuilder(value.length());
        int at = 0;
        while (at < value.length()) {
            char next = value.charAt(at++);
            if (next == '\\') {
                next = value.charAt(at++);
                int control = "bfnrtv".indexOf(next);
                next = control < 0 ? next : "\b\f\n\r\t\013".charAt(control);
            }
            text.append(next);
        }
        return text.toString();
    }
}
