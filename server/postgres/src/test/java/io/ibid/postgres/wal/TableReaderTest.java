package io.ibid.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TestDatabase;
import io.ibid.server.http.Fields;
import io.ibid.testkit.Command;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads rows by key in a process of its own, whose heap is smaller than the rows. */
@Tag("long")
class TableReaderTest {
    @RegisterExtension
    final TestDatabase database = new TestDatabase();

    @Test
    void a_value_beyond_the_heap_is_marked_as_unreadable() throws Exception {
        assertThat(read("SELECT 1, repeat('x', 70 << 20)"))
                .contains("find: note is unreadable", "find: 1 rows", "lock: note is unreadable", "lock: 1 rows");
    }

    @Test
    void rows_that_exceed_the_heap_together_come_in_parts() throws Exception {
        assertThat(read("SELECT n, repeat('x', 1 << 20) FROM generate_series(80, 2, -1) n"))
                .contains("find: 79 rows", "lock: 79 rows")
                .doesNotContain("unreadable");
    }

    private String read(String rows) throws Exception {
        database.execute("CREATE TABLE t (id int PRIMARY KEY, note text); INSERT INTO t " + rows);
        database.setUp("t");
        return Command.java(Reader.class, "-Xmx64m", "-XX:+ExitOnOutOfMemoryError")
                .arguments(Json.write(database.request("t")))
                .output();
    }

    static final class Reader {
        public static void main(String[] arguments) throws SQLException {
            ConnectorSettings settings = ConnectorSettings.parse(new Fields((Value.Struct) Json.parse(arguments[0])));
            for (String method : List.of("find", "lock")) {
                Connection sql = settings.connect();
                try {
                    Table table = Catalog.read(sql, settings).getFirst();
                    System.out.println(method + ": " + count(sql, table, method) + " rows");
                } finally {
                    sql.abort(Runnable::run);
                }
            }
        }

        private static long count(Connection sql, Table table, String method) throws SQLException {
            List<Value> left =
                    IntStream.rangeClosed(1, 80).<Value>mapToObj(Value::of).toList();
            long rows = 0;
            for (int limit = left.size(); !left.isEmpty(); ) {
                List<Value> ids = left.subList(0, Math.min(limit, left.size()));
                List<RowImage> part = method.equals("find")
                        ? TableReader.find(sql, table, ids)
                        : TableReader.lock(sql, table, table.columns(), ids);
                assertThat(part).map(RowImage::id).isEqualTo(ids.subList(0, part.size()));
                for (RowImage row : part) {
                    if (row.fields() != null) {
                        rows++;
                        Column unreadable = table.unreadableIn(row.fields());
                        if (unreadable != null) {
                            System.out.println(method + ": " + unreadable.name() + " is unreadable");
                        }
                    }
                }
                left = left.subList(part.size(), left.size());
                limit = 2 * part.size();
            }
            return rows;
        }
    }
}
