package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The memory that an open database keeps for statements and requests, and how observers behave when memory runs out.
 */
class ReadMemoryTest {
    private final OpenDatabase database =
            OpenDatabase.open(DatabaseOptions.peer(null, "t").under(Map.of()));

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void long_texts_and_large_arguments_are_not_kept() {
        Tuning tuning = Tuning.production()
                .with(QueryThreshold.CACHED_STATEMENT_CHARS, 60)
                .with(QueryThreshold.REQUEST_TEXT_CHARS, 60);
        run("ALTER SYSTEM SET dql_request_history_qualifiers = {'threshold_ms': 0}");
        try (Tuning.Scope scope = tuning.install()) {
            run("SELECT * FROM small WHERE s = :s", "x");
            run("SELECT * FROM large WHERE s = :s", "x".repeat(10_000));
            run("SELECT * FROM wordy WHERE s = '" + "x".repeat(60) + "'");
        }

        String kept =
                "SELECT substr(text, 14, 5) AS c, plan IS NOT MISSING AS p FROM system:%s WHERE text LIKE 'SELECT * %%' ORDER BY c";
        assertThat(run(kept.formatted("shared_statements")))
                .containsExactly("{\"c\":\"large\",\"p\":false}", "{\"c\":\"small\",\"p\":true}");
        assertThat(run(kept.formatted("request_history")))
                .containsExactly(
                        "{\"c\":\"large\",\"p\":false}",
                        "{\"c\":\"small\",\"p\":true}",
                        "{\"c\":\"wordy\",\"p\":false}");
        assertThat(tuning.coverage()
                        .gaps(
                                QueryThreshold.CACHED_STATEMENT_CHARS,
                                QueryThreshold.REQUEST_TEXT_CHARS,
                                QueryThreshold.KEPT_PLAN_ARGUMENT_BYTES))
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void an_observer_fails_only_after_waiting_for_memory() throws InterruptedException {
        run("INSERT INTO c DOCUMENTS ({'_id': 1, 's': :s})", "x".repeat(300_000));
        run("ALTER SYSTEM SET dql_total_memory_mb = 1");
        String distinct = "SELECT DISTINCT s FROM c";
        BlockingQueue<Integer> results = new LinkedBlockingQueue<>();
        Tuning tuning = Tuning.production().with(QueryThreshold.OBSERVER_MEMORY_WAIT_MS, Wait.LIMIT_MS);
        try (Tuning.Scope scope = tuning.install();
                LogLines log = new LogLines(Observer.class.getName())) {
            try (Execution holder =
                    database.execute("SELECT DISTINCT s, s AS t FROM c", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                assertThat(holder.next()).isNotNull();
                database.observe(
                        distinct,
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD,
                        result -> results.add(result.rest().size()));
                Wait.until(() -> tuning.coverage()
                        .gaps(QueryThreshold.OBSERVER_MEMORY_WAIT_MS)
                        .toString()
                        .contains("never crossed"));
                try (Tuning.Scope impatient =
                        tuning.with(QueryThreshold.OBSERVER_MEMORY_WAIT_MS, 0).install()) {
                    log.await("An observer's query failed", 1);
                }
            }
            run("INSERT INTO c DOCUMENTS ({'_id': 2, 's': 'y'})");

            assertThat(results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(2);
            assertThat(log.lines()).singleElement().asString().contains(distinct);
        }
        assertThat(tuning.coverage().gaps(QueryThreshold.OBSERVER_MEMORY_WAIT_MS))
                .isEmpty();
    }

    private List<String> run(String statement) {
        return run(statement, "");
    }

    private List<String> run(String statement, String argument) {
        Value.Struct arguments =
                Value.Struct.builder().put("s", Value.of(argument)).build();
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }
}
