package io.ibid.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.ConnectedStore;
import io.ibid.postgres.table.TestDatabase;
import io.ibid.server.feed.Connector;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Copies in a process of its own, whose heap is smaller than the data. */
@Tag("long")
class LargeCopyTest {
    private static final int ROWS = Integer.getInteger("ibid.rows", 1_000_000);
    private static final int KILLED = 137;

    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    @TempDir
    private Path folder;

    @Test
    void a_copy_of_a_million_rows_survives_a_kill() throws Exception {
        fill(ROWS);
        assertThat(server("die").run().code()).isEqualTo(KILLED);
        database.execute("DELETE FROM t WHERE n <= 10; UPDATE t SET n = -n WHERE n <= 20");

        String output = server("copy").output();

        System.out.println(output);
        assertThat(output).contains(totals());
    }

    @Test
    void a_resync_fills_an_emptied_table() throws Exception {
        fill(ROWS / 5);
        String before = totals();
        assertThat(server("copy").run().code()).isZero();
        database.execute("TRUNCATE t");

        String output = server("restore").output();

        System.out.println(output);
        assertThat(output).contains(before);
        assertThat(totals()).isEqualTo(before);
    }

    @Test
    void a_row_beyond_the_heap_is_skipped_until_it_is_shortened() throws Exception {
        fill(2);
        database.execute("UPDATE t SET note = repeat('x', 300 << 20) WHERE n = 2");
        assertThat(server("copy").output()).contains("{\"n\":1,\"total\":1}");

        database.execute("UPDATE t SET n = 3 WHERE n = 2");
        assertThat(server("await-second-rejection").output()).contains("{\"n\":1,\"total\":1}");

        database.execute("UPDATE t SET note = 'short' WHERE n = 3");
        assertThat(server("await-second-document").output()).contains(totals());
    }

    @Test
    void a_row_just_below_a_tenth_of_the_heap_is_skipped() throws Exception {
        fill(2);
        database.execute("UPDATE t SET note = repeat('x', 24 << 20) WHERE n = 2");
        assertThat(server("copy").output()).contains("{\"n\":1,\"total\":1}");

        database.execute("INSERT INTO t VALUES (gen_random_uuid(), 3, repeat('x', 24 << 20))");
        assertThat(server("await-second-rejection").output()).contains("{\"n\":1,\"total\":1}");
    }

    private void fill(int rows) throws Exception {
        database.execute(
                "CREATE TABLE t AS SELECT md5(n::text)::uuid AS id, n, repeat('note ', 20) AS note, now() AS at"
                        + " FROM generate_series(1, " + rows + ") n; ALTER TABLE t ADD PRIMARY KEY (id)");
        database.setUp("t");
    }

    private String totals() throws Exception {
        return database.strings("SELECT '{\"n\":' || count(*) || ',\"total\":' || sum(n) || '}' FROM t")
                .getFirst();
    }

    private Command server(String task) {
        return Command.java(Server.class, "-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
                .arguments(folder, Json.write(database.request("t")), task);
    }

    /** Runs the connector. It never closes the store, so each end is a crash. */
    static final class Server {
        public static void main(String[] arguments) throws InterruptedException {
            long startNanos = System.nanoTime();
            ConnectedStore store = new ConnectedStore(Path.of(arguments[0]), (Value.Struct) Json.parse(arguments[1]));
            switch (arguments[2]) {
                case "die" -> {
                    Wait.until(() -> store.status().progress().copiedRows() > 0);
                    Runtime.getRuntime().halt(KILLED);
                }
                case "restore" -> store.resync(Connector.Keep.IBID);
                case "await-second-document" ->
                    Wait.until(() -> store.execute("SELECT n FROM t").size() == 2);
                case "await-second-rejection" ->
                    Wait.until(() -> store.status().progress().rejections() == 2);
                default -> store.settle();
            }
            System.out.println("Settled after " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
            System.out.println(Json.write(store.execute("SELECT count(*) AS n, sum(n) AS total FROM t")
                    .getFirst()));
            Runtime.getRuntime().halt(0);
        }
    }
}
