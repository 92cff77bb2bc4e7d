package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plans, costs and limits of subqueries, and where they are rejected. The corpus has their results. */
class SubqueryTest {
    private static final int JOBS = 200;
    private static final int PHOTOS = 4_000;
    private static final String COUNTS =
            "SELECT SUM((SELECT COUNT(*) FROM photos p WHERE p._id.job = j._id)) AS n FROM jobs j";
    private static final String OF_ONE_JOB = " FROM photos WHERE _id.job IN (SELECT _id FROM jobs WHERE n = 7)";

    private final Dql dql = new Dql();

    SubqueryTest() {
        for (int i = 0; i < JOBS; i++) {
            dql.with("jobs", "[{\"_id\":%d,\"n\":%d,\"team\":%d}]".formatted(i, i, i % 3));
        }
        for (int i = 0; i < PHOTOS; i++) {
            dql.with("photos", "[{\"_id\":{\"job\":%d,\"n\":%d}}]".formatted(i % JOBS, i));
        }
    }

    private int scansOf(String collection) {
        return Collections.frequency(dql.store.takeCalls(), "scan " + collection);
    }

    private Result execute(String text, Limits limits) {
        return Statement.prepare(text, StatementOptions.FLEXIBLE)
                .execute((Target) dql.store, Value.Struct.EMPTY, limits);
    }

    @Test
    void an_uncorrelated_subquery_runs_once_also_inside_a_correlated_one() {
        assertThat(dql.run("SELECT COUNT(*) AS n FROM jobs j WHERE EXISTS (SELECT 1 FROM jobs k"
                        + " WHERE k._id = j.n AND k.n IN (SELECT p._id.job FROM photos p WHERE p._id.n < 5))"))
                .isEqualTo("{\"n\":5}");
        assertThat(scansOf("photos")).isEqualTo(1);
    }

    @Test
    void the_outer_statement_looks_up_the_values_of_a_subquery() {
        assertThat(dql.run("SELECT n FROM jobs WHERE _id IN (SELECT _id.job FROM photos WHERE _id.n = 203)"))
                .isEqualTo("{\"n\":3}");
        assertThat(scansOf("jobs")).isZero();
        dql.run("CREATE INDEX by_job ON photos (_id.job)");
        assertThat(dql.run("EVICT" + OF_ONE_JOB).lines()).hasSize(PHOTOS / JOBS);
        assertThat(scansOf("photos")).isZero();
    }

    @Test
    void a_correlated_subquery_uses_the_advised_index() {
        assertThat(dql.run("ADVISE " + COUNTS)).contains("ON default:`photos` (`_id`.`job` ASC)");
        dql.run("CREATE INDEX by_job ON photos (_id.job)");
        assertThat(dql.run("EXPLAIN " + COUNTS)).contains("\"correlated\":true", "by_job", "<j._id>");
        dql.store.takeCalls();
        assertThat(dql.run(COUNTS + " WHERE n < 5")).isEqualTo("{\"n\":100}");
        assertThat(scansOf("photos")).isZero();
    }

    @Test
    void without_an_index_three_scans_serve_all_rows() {
        assertThat(dql.run("PROFILE " + COUNTS))
                .startsWith("{\"n\":4000}")
                .contains("\"runs\":200", "\"temporaryIndex\":true");
        assertThat(scansOf("photos")).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            p._id.job IN (SELECT k._id FROM jobs k WHERE k.n = j.n)   | 4000
            p._id.job IN (0, j.n, j.n * 1.0, NULL)                    | 7980
            p._id.job IN CASE WHEN j.n < 100 THEN [j.n, j.n + 1] END  | 4000
            p._id.n IN [j.n, j.n + 1, j.n + 200] AND p._id.job = j.n  | 400
            p._id.n IN [j.n, j.n + 1] AND p._id.job IN [j.n]          | 200
            """)
    void the_temporary_index_serves_in(String condition, int count) {
        assertThat(dql.run("SELECT SUM((SELECT COUNT(*) FROM photos p WHERE " + condition + ")) AS n FROM jobs j"))
                .isEqualTo("{\"n\":" + count + "}");
        assertThat(scansOf("photos")).isEqualTo(3);
    }

    @Test
    void a_temporary_index_that_does_not_fit_leaves_the_result_right() {
        try (Result result = execute(COUNTS + " WHERE n < 5", Limits.of(0, 300_000))) {
            assertThat(result.rest().getFirst().value().get("n")).isEqualTo(Value.of(100));
            assertThat(result.warnings().toString()).contains("scans photos for each row");
        }
    }

    @Test
    void equal_outer_values_share_a_run() {
        assertThat(dql.run("PROFILE SELECT 1 FROM jobs j WHERE n > (SELECT AVG(n) FROM jobs k WHERE k.team = j.team)"))
                .containsPattern("\"runs\":3\\b");
    }

    @Test
    void cached_values_do_not_fill_the_memory() {
        String large = "SELECT COUNT((SELECT repeat('x', 9000 + j.n))) AS n FROM jobs j";
        assertThat(execute(large, Limits.of(0, 300_000))
                        .rest()
                        .getFirst()
                        .value()
                        .get("n"))
                .isEqualTo(Value.of(JOBS));
    }

    @Test
    void collected_values_count_towards_the_memory() {
        requireMemory("SELECT ARRAY_AGG(_id) FROM photos", "ARRAY_AGG");
        requireMemory("SELECT 1 IN (SELECT _id FROM photos)", "A subquery");
        requireMemory(
                "DELETE FROM photos p WHERE EXISTS (SELECT 1 FROM photos WHERE p.x IS MISSING) RETURNING COUNT(*)",
                "reads its target");
    }

    private void requireMemory(String statement, String operator) {
        Limits small = Limits.of(0, 300_000);
        assertThatThrownBy(() -> execute(statement, small).rest())
                .hasMessageContaining(operator + " needs more memory");
        assertThat(small.availableBytes()).isEqualTo(300_000);
        assertThat(execute(statement, Limits.of(0, 8_000_000)).rest()).hasSize(1);
    }

    @Test
    void a_limit_on_work_stops_a_subquery_that_the_planner_runs() {
        dql.run("CREATE INDEX by_n ON jobs (n)");
        String quadratic = "SELECT * FROM jobs WHERE n IN (SELECT (SELECT COUNT(*) FROM photos q"
                + " WHERE q._id.n < p._id.n) FROM photos p)";
        assertThatThrownBy(() -> execute(quadratic, new FilterLimits(10_000)).rest())
                .isInstanceOf(IbidException.class);
        assertThat(scansOf("photos")).isBetween(2, PHOTOS / 10);
    }

    private static String tower(int subqueries) {
        return "SELECT " + "(SELECT ".repeat(subqueries) + "j.n"
                + " FROM jobs WHERE n = 1 ORDER BY team)".repeat(subqueries) + " AS n FROM jobs j USE IDS 7";
    }

    @Test
    void the_deepest_nesting_runs_on_a_small_stack() throws Exception {
        FutureTask<String> deepest = new FutureTask<>(() -> dql.run("PROFILE " + tower(31)));
        new Thread(null, deepest, "stack", 640 << 10).start();
        assertThat(deepest.get()).startsWith("{\"n\":7}");
        assertThat(dql.error(tower(32))).contains("nested deeper than 256 levels");
    }

    @Test
    void a_statement_names_the_collections_of_its_subqueries() {
        Statement statement = Statement.prepare(
                "SELECT (SELECT (SELECT 1 FROM system:logs) FROM b) FROM a WHERE _id = 1", StatementOptions.FLEXIBLE);
        assertThat(statement.collections()).containsExactly("a", "b");
        assertThat(statement.systemCollections()).containsExactly("logs");
        assertThat(statement.isReadById()).isFalse();
    }

    @Test
    void only_local_statements_have_subqueries() {
        String condition = "_id IN (SELECT job FROM shares)";
        StatementOptions options = StatementOptions.FLEXIBLE;
        List<ThrowingCallable> uses = List.of(
                () -> SubscriptionQuery.prepare("SELECT * FROM jobs WHERE " + condition, options, Value.Struct.EMPTY),
                () -> SubscriptionQuery.prepare("SELECT * FROM jobs LIMIT (SELECT 1)", options, Value.Struct.EMPTY),
                () -> new ColumnQuery("SELECT _id FROM jobs WHERE " + condition, Value.Struct.EMPTY),
                () -> new FeedDefinition.Source("jobs", condition, false),
                () -> RemoteQuery.prepare("SYNC CONTEXT (PEERS WHERE " + condition + ") SELECT 1", options),
                () -> dql.run("ALTER SYSTEM SET dql_strict_mode = (SELECT true)"),
                () -> dql.run("CREATE INDEX i ON jobs ((SELECT 1))"));
        uses.forEach(use -> assertThatThrownBy(use)
                .isInstanceOf(IbidException.class)
                .hasMessageContainingAll("A subquery", "is not supported"));
        assertThatThrownBy(() -> Schemas.parse("COLLECTION jobs (n INTEGER CHECK (n IN (SELECT n FROM shares)))"))
                .isInstanceOf(IbidException.class)
                .hasMessageContaining("the CHECK of n depends on a subquery");
    }
}
