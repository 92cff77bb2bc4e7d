package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.testkit.Wait;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A lone MIN or MAX is read from the end of an index of a real store. */
class IndexedExtremeTest {
    private static final String MAX = "SELECT MAX(a) AS x FROM c";

    private final OpenDatabase database =
            OpenDatabase.open(DatabaseOptions.peer(null, "t").under(Map.of()));

    @AfterEach
    void close() {
        database.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a       | MAX(a) FROM c
            a       | MIN(a) FROM c
            a DESC  | MAX(a) FROM c
            a DESC  | MIN(a) FROM c
            a       | coalesce(MAX(a), 0) + 1 FROM c
            a       | MAX(a) FROM c WHERE a < 90
            a       | MIN(a) FROM c WHERE a > 10
            a       | MAX(a) FROM c WHERE till != 3
            till, a | MAX(a) FROM c WHERE till = 1
            till, a | MAX(a) FROM c WHERE till IN (1, 2)
            till    | MAX(till) FROM c
            price   | MAX(price) FROM c
            name    | MAX(name) FROM c
            at      | MAX(at) FROM c
            at      | MIN(at) FROM c
            """)
    void the_entries_read_do_not_grow(String keys, String query) {
        run("CREATE INDEX i ON c (" + keys + ")");
        insertReceipts(0, 100);
        long few = rowsRead("SELECT " + query);
        insertReceipts(100, 1000);

        assertThat(rowsRead("SELECT " + query)).isEqualTo(few).isBetween(1L, 4L);
        assertThat(run("SELECT " + query)).isEqualTo(run("SELECT " + query.replace("FROM c", "FROM c USE INDEX ''")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            null, missing                                  | {}                      | {}
            null, 2, missing, 1                            | {"x":1}                 | {"x":2}
            1.0, 1, 1.0, 2.0, 2, 2.0                       | {"x":1}                 | {"x":2}
            1.5, 1.5, 2                                    | {"x":1.5}               | {"x":2}
            'a', true, 7, false, null                      | {"x":false}             | {"x":"a"}
            [1.0, 2], [1, 2.0], [3.0, 4], [3, 4.0]         | {"x":[1,2]}             | {"x":[3,4]}
            {'n': 1.0}, {'n': 1}, {'n': 1.0}, [9]          | {"x":[9]}               | {"x":{"n":1}}
            '2026-08-22T01:00+09:00', '2026-08-22T02:00Z'  | {"x":"2026-08-22T01:00+09:00"} | {"x":"2026-08-22T02:00Z"}
            """)
    void each_index_gives_the_plain_result(String values, String least, String greatest) {
        insertValues(values.replace("missing", "'none'"));
        run("UPDATE c UNSET a WHERE a = 'none'");
        assertExtremes(least, greatest);
    }

    @Test
    void an_empty_collection_has_no_extreme() {
        assertExtremes("{}", "{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0, -0.0", "-0.0, 0.0"})
    void the_sign_of_zero_is_that_of_the_plain_result(String values) {
        insertValues(values);
        assertExtremes(run("SELECT MIN(a) AS x FROM c"), run(MAX));
    }

    @Test
    void truncated_keys_are_told_apart() {
        String prefix = "x".repeat(5000);
        insertValues("'%1$sb', '%1$sd', '%1$sa', '%1$sc'".formatted(prefix));
        assertExtremes("{\"x\":\"" + prefix + "a\"}", "{\"x\":\"" + prefix + "d\"}");
    }

    @Test
    void a_value_that_misfits_the_schema_is_skipped() {
        insertValues("false, 1, 2, 'text'");
        run("ALTER SYSTEM SET schema = 'COLLECTION c (a INTEGER, b INTEGER)'");
        assertExtremes("{\"x\":1}", "{\"x\":2}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"MIN", "MAX"})
    void a_date_that_contradicts_the_extreme_fails(String aggregate) {
        insertValues("'2026-08-22T00:00Z', '2026-08-22T00:30Z', '2026-08-22T01:00+09:00', '2026-08-22T01:30+09:00'");
        run("CREATE INDEX i ON c (a)");
        assertThatThrownBy(() -> run("SELECT " + aggregate + "(a) FROM c")).hasMessageContaining("different offsets");
    }

    @Test
    void other_aggregates_read_all_rows() {
        insertValues("1, 2, 3");
        run("CREATE INDEX i ON c (a)");
        assertThat(run("SELECT MIN(a) AS x, MAX(a) AS y FROM c")).isEqualTo("{\"x\":1,\"y\":3}");
        assertThat(run(MAX + " HAVING COUNT(*) = 3")).isEqualTo("{\"x\":3}");
        assertThat(run(MAX + " GROUP BY a % 2")).isEqualTo("{\"x\":2}\n{\"x\":3}");
    }

    @Test
    void a_transaction_sees_its_own_writes() {
        insertValues("1, 2, 3");
        run("CREATE INDEX i ON c (a)");
        database.transaction(scope -> {
            run(scope, "DELETE FROM c WHERE a = 3");
            assertThat(run(scope, MAX)).isEqualTo("{\"x\":2}");
            run(scope, "UPDATE c SET a = 9 WHERE a = 1");
            assertThat(run(scope, MAX)).isEqualTo("{\"x\":9}");
            return TransactionScope.ROLLBACK;
        });
        assertThat(run(MAX)).isEqualTo("{\"x\":3}");
    }

    @ParameterizedTest
    @ValueSource(strings = {MAX, "SELECT (SELECT MAX(a) FROM c) AS x FROM c LIMIT 1"})
    void an_observer_follows_the_extreme(String query) throws InterruptedException {
        insertValues("1, 2, 3");
        run("CREATE INDEX i ON c (a)");
        BlockingQueue<String> results = new LinkedBlockingQueue<>();
        database.observe(
                query, Value.Struct.EMPTY, ExecuteOptions.STANDARD, result -> results.add(lines(result.rest())));

        assertThat(results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo("{\"x\":3}");
        run("DELETE FROM c WHERE a = 3");
        assertThat(results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo("{\"x\":2}");
        run("UPDATE c SET a = 9 WHERE a = 1");
        assertThat(results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo("{\"x\":9}");
    }

    /** Checks MIN and MAX without an index, and then with each kind of index. */
    private void assertExtremes(String least, String greatest) {
        assertThat(run("SELECT MIN(a) AS x FROM c")).isEqualTo(least);
        assertThat(run(MAX)).isEqualTo(greatest);
        for (String keys : List.of("a", "a DESC", "a, b")) {
            run("CREATE INDEX i ON c (" + keys + ")");
            assertThat(run("EXPLAIN " + MAX)).contains("indexScan");
            assertThat(run("SELECT MIN(a) AS x FROM c")).as(keys).isEqualTo(least);
            assertThat(run(MAX)).as(keys).isEqualTo(greatest);
            run("DROP INDEX i ON c");
        }
    }

    private void insertValues(String values) {
        Value.Struct row = (Value.Struct) Json.parse(run("SELECT [" + values + "] AS v FROM system:dual"));
        int id = 0;
        for (Value value : ((Value.Array) row.get("v")).elements()) {
            run("INSERT INTO c DOCUMENTS ({'_id': " + id++ + ", 'a': " + Json.write(value) + "})");
        }
    }

    /** Inserts one receipt a day, and for each a document with NULL and one without any field. */
    private void insertReceipts(int from, int to) {
        String documents = IntStream.range(from, to)
                .mapToObj(i -> """
                        ({'a': %1$d, 'till': %2$d, 'price': %1$d.5, 'name': 'R-%1$04d', 'at': '%3$s'}),
                        ({'a': null, 'till': %2$d}), ({})""".formatted(i, i % 4, Instant.EPOCH.plus(i, ChronoUnit.DAYS)))
                .collect(Collectors.joining(", "));
        run("INSERT INTO c DOCUMENTS " + documents);
    }

    /** Returns the number of rows that the plan's scan has produced. */
    private long rowsRead(String query) {
        Value.Struct row = (Value.Struct)
                Json.parse(run("PROFILE " + query).lines().toList().getLast());
        Value.Struct plan = (Value.Struct) ((Value.Struct) row.get("~request_profile")).get("plan");
        Value.Struct scan =
                (Value.Struct) ((Value.Array) plan.get("children")).elements().getFirst();
        return ((Value.Int) ((Value.Struct) scan.get("#stats")).get("documentsOut")).value();
    }

    private String run(String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return lines(execution.rest());
        }
    }

    private static String run(TransactionScope scope, String statement) {
        try (Result result = scope.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return lines(result.rest());
        }
    }

    private static String lines(List<ResultRow> rows) {
        return rows.stream().map(row -> Json.write(row.value())).collect(Collectors.joining("\n"));
    }
}
