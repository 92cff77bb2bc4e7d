package io.ibid.postgres;

import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PATIENCE_MS;

import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The last resort of a commit that can neither be divided, nor pass the other writers of its tables. Stateless. */
final class TableLocks {
    private static final long POLL_MS = 50;

    private static final String WRITERS = """
            SELECT virtualtransaction FROM pg_catalog.pg_locks
            WHERE database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = pg_catalog.current_database())
              AND relation = ANY (?::text[]::oid[]) AND mode <> 'AccessShareLock'""";

    /** A trigger, a foreign key or a cascade may need a row of any table. */
    private static final String ALL_WRITERS = """
            SELECT virtualtransaction FROM pg_catalog.pg_locks
            WHERE database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = pg_catalog.current_database())
              AND mode IN ('RowShareLock', 'RowExclusiveLock') AND pid IS DISTINCT FROM pg_catalog.pg_backend_pid()""";

    private TableLocks() {}

    /**
     * Keeps other writers out of the tables until the open transaction ends; readers continue. New writers queue behind
     * the request, so this first watches the present ones end, and locks nothing if one of them stays. Their duration
     * also limits each later wait of the transaction for a lock.
     *
     * @param othersMs how long to watch the writers of other tables. Those that end meanwhile count for that limit too,
     *     so that the transaction outlasts the queue for a row that a trigger needs
     */
    static void acquireUnlessHeld(Connection sql, Collection<Table> tables, long othersMs)
            throws SQLException, InterruptedException {
        Object oids = tables.stream().map(table -> Long.toString(table.oid())).toArray(String[]::new);
        long startNs = System.nanoTime();
        long waitedMs = 0;
        long longestMs = 0;
        Set<String> writers = new HashSet<>(Sql.strings(sql, WRITERS, oids));
        Set<String> others = new HashSet<>(Sql.strings(sql, ALL_WRITERS));
        while (!writers.isEmpty() || (!others.isEmpty() && waitedMs < othersMs)) {
            if (CONNECTOR_PATIENCE_MS.isExceededBy(waitedMs)) {
                return;
            }
            Thread.sleep(POLL_MS);
            boolean hasWriterEnded = writers.retainAll(Sql.strings(sql, WRITERS, oids));
            boolean hasOtherEnded = others.retainAll(Sql.strings(sql, ALL_WRITERS));
            waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            longestMs = hasWriterEnded || hasOtherEnded ? waitedMs : longestMs;
        }
        // A fixed order could be the opposite of the application's, and deadlock in every attempt.
        List<Table> shuffled = new ArrayList<>(tables);
        Collections.shuffle(shuffled);
        Sql.execute(sql, "SET LOCAL lock_timeout = " + (Pusher.LOCK_TIMEOUT_MS + 2 * longestMs));
        Sql.execute(
                sql,
                shuffled.stream()
                        .map(Table::sqlName)
                        .collect(Collectors.joining(", ", "LOCK TABLE ", " IN EXCLUSIVE MODE")));
    }
}
