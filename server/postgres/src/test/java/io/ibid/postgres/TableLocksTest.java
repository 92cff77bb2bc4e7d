package io.ibid.postgres;

import static io.ibid.postgres.ConnectorThreshold.CONNECTOR_PATIENCE_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TestDatabase;
import io.ibid.testkit.Wait;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class TableLocksTest {
    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    @Test
    void a_transaction_that_is_forgotten_while_an_unrelated_one_is_watched_makes_the_push_request_no_lock()
            throws Exception {
        database.execute("CREATE TABLE staff (id int PRIMARY KEY); CREATE TABLE unrelated (n int)");
        List<Table> tables = database.setUp("staff");
        Connection push = database.connect();
        Connection forgotten = database.connect();
        Connection watcher = database.connect();
        database.execute("BEGIN; INSERT INTO unrelated VALUES (1)");
        push.setAutoCommit(false);
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_PATIENCE_MS, 2_000).install()) {
            FutureTask<Boolean> locking = new FutureTask<>(() -> {
                TableLocks.acquireUnlessHeld(push, tables, 30_000);
                return Sql.exists(
                        push,
                        "SELECT FROM pg_locks WHERE relation = 'public.staff'::regclass AND mode = 'ExclusiveLock'");
            });
            Thread.ofPlatform().start(locking);
            Wait.until(() -> Sql.exists(
                    watcher,
                    "SELECT FROM pg_stat_activity WHERE query LIKE '%RowShareLock%' AND pid <> pg_backend_pid()"));
            Sql.execute(forgotten, "BEGIN; INSERT INTO public.staff VALUES (1)");
            database.execute("COMMIT");

            // A request for the lock would fail with a timeout.
            assertThat(locking.get()).isFalse();
        }
    }
}
