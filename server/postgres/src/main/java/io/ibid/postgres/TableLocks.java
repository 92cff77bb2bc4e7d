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
import java.util.function.LongPredicate;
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

    private record Watched(boolean haveAllEnded, long lastEndMs) {}

    private TableLocks() {}

    /**
     * Keeps other writers out of the tables until the open transaction ends; readers continue. New writers queue behind
     * the request, so this first watches the present ones end, and locks nothing if one of them stays. Their duration
     * alone limits the wait for the tables.
     *
     * @param othersMs how long to watch the writers of all tables before that. Those that end meanwhile raise the limit
     *     of each later wait for a lock, so that the transaction outlasts the queue for a row that a trigger needs
     */
    static void acquireUnlessHeld(Connection sql, Collection<Table> tables, long othersMs)
            throws SQLException, InterruptedException {
        Object oids = tables.stream().map(table -> Long.toString(table.oid())).toArray(String[]::new);
        Watched all = watch(sql, waitedMs -> waitedMs >= othersMs, ALL_WRITERS);
        Watched own = watch(sql, CONNECTOR_PATIENCE_MS::isExceededBy, WRITERS, oids);
        if (!own.haveAllEnded()) {
            return;
        }
        // A fixed order could be the opposite of the application's, and deadlock in every attempt.
        List<Table> shuffled = new ArrayList<>(tables);
        Collections.shuffle(shuffled);
        outlast(sql, own.lastEndMs());
        Sql.execute(
                sql,
                shuffled.stream()
                        .map(Table::sqlName)
                        .collect(Collectors.joining(", ", "LOCK TABLE ", " IN EXCLUSIVE MODE")));
        outlast(sql, Math.max(own.lastEndMs(), all.lastEndMs()));
    }

    /** Waits until the transactions that a query returns now have ended, or the time is up. */
    private static Watched watch(Connection sql, LongPredicate isTimeUp, String query, Object... arguments)
            throws SQLException, InterruptedException {
        long startNs = System.nanoTime();
        long waitedMs = 0;
        long lastEndMs = 0;
        Set<String> open = new HashSet<>(Sql.strings(sql, query, arguments));
        while (!open.isEmpty() && !isTimeUp.test(waitedMs)) {
            Thread.sleep(POLL_MS);
            boolean hasOneEnded = open.retainAll(Sql.strings(sql, query, arguments));
            waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            lastEndMs = hasOneEnded ? waitedMs : lastEndMs;
        }
        return new Watched(open.isEmpty(), lastEndMs);
    }

    private static void outlast(Connection sql, long transactionMs) throws SQLException {
        Sql.execute(sql, "SET LOCAL lock_timeout = " + (Pusher.LOCK_TIMEOUT_MS + 2 * transactionMs));
    }
}
