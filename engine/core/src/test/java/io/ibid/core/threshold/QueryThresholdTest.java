package io.ibid.core.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.live.LiveOracleTest;
import io.ibid.core.query.Dql;
import io.ibid.core.query.JoinOracleTest;
import io.ibid.core.query.MutationOracleTest;
import io.ibid.core.query.OracleTest;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Warnings;
import io.ibid.core.query.legacy.LegacyCondition;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.storage.cache.CacheHistory;
import io.ibid.core.store.DeletionModelTest;
import io.ibid.core.store.IndexModelTest;
import io.ibid.core.store.IndexSortTest;
import io.ibid.core.store.SchemaOracleTest;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Reads give the same results on both sides of every tunable threshold, and every limit is enforced where it is
 * declared.
 */
@Tag("slow")
class QueryThresholdTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 1_000 : 24;

    /** These need an open database. {@code ReadMemoryTest} of the JVM host crosses them. */
    private static final Set<QueryThreshold> OF_THE_RUNTIME = EnumSet.of(
            QueryThreshold.CACHED_STATEMENT_CHARS,
            QueryThreshold.REQUEST_TEXT_CHARS,
            QueryThreshold.KEPT_PLAN_ARGUMENT_BYTES,
            QueryThreshold.OBSERVER_MEMORY_WAIT_MS);

    private final ThresholdCoverage coverage = new ThresholdCoverage();
    private final Dql dql = new Dql().with("c", "[{\"_id\":1,\"n\":1},{\"_id\":2,\"n\":2},{\"_id\":3,\"n\":3}]");

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void both_sides_of_every_threshold_are_right() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Tuning tuning = Tuning.tiny(seed).recordingTo(coverage);
            try (Tuning.Scope scope = tuning.install()) {
                runOracles(seed);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed + " with " + tuning, failure);
            }
        }
        // A tiny census rarely lists enough documents to cross this one.
        try (Tuning.Scope scope = with(QueryThreshold.STRAY_LOOKUP_DOCUMENTS, 1)) {
            SchemaOracleTest.run(0);
        }
        checkSyntaxLimits();
        checkEvaluationLimits();
        checkBoundedAnswers();

        Set<QueryThreshold> expected = EnumSet.complementOf(EnumSet.copyOf(OF_THE_RUNTIME));
        assertThat(coverage.gaps(expected.toArray(Threshold[]::new))).isEmpty();
    }

    private static void runOracles(int seed) {
        CacheHistory.run(seed, 300);
        IndexModelTest.run(seed);
        DeletionModelTest.run(seed);
        IndexSortTest.compareWithScan(seed);
        if (seed % 8 == 0) {
            SchemaOracleTest.run(seed);
        }
        for (int run = 0; run < 4; run++) {
            LiveOracleTest.check(4L * seed + run);
        }
        OracleTest.run(100L * seed, 100L * seed + 100);
        new JoinOracleTest().run(50 * seed, 50 * seed + 50);
        new MutationOracleTest().run(seed);
    }

    private void checkSyntaxLimits() {
        assertLimit(QueryThreshold.STATEMENT_BYTES, 15, "SELECT 'äää'", "SELECT 'ääää'");
        assertLimit(QueryThreshold.NAME_BYTES, 8, "SELECT abcdefgh FROM c", "SELECT abcdefghi FROM c");
        assertLimit(QueryThreshold.NAME_BYTES, 8, "SELECT `ääää` FROM c", "SELECT `ääääa` FROM c");
        assertLimit(QueryThreshold.STATEMENT_NESTING_LEVELS, 6, "SELECT [[1]]", "SELECT [[[[[[[1]]]]]]]");
        assertLimit(
                QueryThreshold.DOCUMENT_ID_BYTES,
                4,
                "INSERT INTO d DOCUMENTS ({'_id': [1, 2, 3]})",
                "INSERT INTO d DOCUMENTS ({'_id': [1, 2, 3, 4]})");
        assertLimit(
                QueryThreshold.VALUE_NESTING_LEVELS,
                3,
                "INSERT INTO d DOCUMENTS ({'_id': 1, 'a': [[1]]})",
                "INSERT INTO d DOCUMENTS ({'_id': 2, 'a': [[[1]]]})");
        try (Tuning.Scope scope = with(QueryThreshold.ARGUMENT_BYTES, 10)) {
            assertThat(dql.value(":a", "{\"a\":\"123456\"}")).isEqualTo("\"123456\"");
            assertThatThrownBy(() -> dql.value(":a", "{\"a\":\"1234567\"}")).hasMessageContaining("limit is 10");
        }
        try (Tuning.Scope scope = with(QueryThreshold.LEGACY_QUERY_LEVELS, 3)) {
            assertThat(LegacyCondition.toDql("(a == 1)", Value.Struct.EMPTY, "c"))
                    .isNotEmpty();
            assertThatThrownBy(() -> LegacyCondition.toDql("((((a == 1))))", Value.Struct.EMPTY, "c"))
                    .hasMessageContaining("deeper than 3");
        }
    }

    private void checkEvaluationLimits() {
        String join = "/*+ {\"#max_joins\": 1000} */ SELECT a._id FROM c a JOIN c b ON b._id = a._id";
        assertLimit(QueryThreshold.JOINS, 1, join, join + " JOIN c ON c._id = a._id");
        assertLimit(QueryThreshold.FUNCTION_RESULT_BYTES, 6, "SELECT repeat('ä', 3)", "SELECT repeat('ä', 4)");
        assertLimit(
                QueryThreshold.DATE_RANGE_ELEMENTS,
                5,
                "SELECT date_range(0, 5, 'ms', 1)",
                "SELECT date_range(0, 6, 'ms', 1)");
        try (Tuning.Scope scope = with(QueryThreshold.LIKE_PATTERN_CHARS, 3)) {
            assertThat(dql.value("'abcd' LIKE 'a_%'")).isEqualTo("true");
            assertThatThrownBy(() -> dql.value("'abcd' LIKE 'a_c%'")).hasMessageContaining("too long");
        }
        try (Tuning.Scope scope = with(QueryThreshold.REGEX_INSTRUCTIONS, 20)) {
            assertThat(dql.value("regexp_like('aaa', 'a{1,3}')")).isEqualTo("true");
            assertThatThrownBy(() -> dql.value("regexp_like('aaa', 'a{1,30}')")).isInstanceOf(IbidException.class);
        }
        try (Tuning.Scope scope = with(QueryThreshold.FILTER_STEPS, 10)) {
            assertThat(subscriptionMatches("ANY x IN a SATISFIES x = 1 END", 5)).isTrue();
            assertThat(subscriptionMatches("ANY x IN a SATISFIES x = 1 END", 20))
                    .isFalse();
        }
        try (Tuning.Scope scope = with(QueryThreshold.FILTER_MEMORY_BYTES, 100_000)) {
            assertThat(subscriptionMatches("array_length(ARRAY x FOR x IN a END) > 0", 5))
                    .isTrue();
            assertThat(subscriptionMatches("array_length(ARRAY x FOR x IN a END) > 0", 20_000))
                    .isFalse();
        }
    }

    /** Tests a document whose array {@code a} has so many zeros and then a one. */
    private static boolean subscriptionMatches(String condition, int zeros) {
        Value.Struct document = (Value.Struct) Json.parse("{\"_id\":1,\"a\":[" + "0,".repeat(zeros) + "1]}");
        return SubscriptionQuery.prepare(
                        "SELECT * FROM c WHERE " + condition, StatementOptions.FLEXIBLE, Value.Struct.EMPTY)
                .matches(StructRow.of(document, Typing.FLEXIBLE));
    }

    private void checkBoundedAnswers() {
        dql.run("CREATE INDEX by_n ON c (n)");
        String join =
                "SELECT y._id FROM c x JOIN c y ON (y.a IS MISSING OR y.b = 1) AND (y.n = x.n OR y._id = 2) WHERE x._id = 2";
        try (Tuning.Scope scope = with(QueryThreshold.PLANNED_UNIONS, 2)) {
            assertThat(dql.run(join)).isEqualTo("{\"_id\":2}");
        }
        try (Tuning.Scope scope = with(QueryThreshold.PLANNED_UNIONS, 1)) {
            assertThatThrownBy(() -> dql.run(join)).hasMessageContaining("without appropriate index support");
        }
        try (Tuning.Scope scope = with(QueryThreshold.STATEMENT_WARNINGS, 2)) {
            Warnings warnings = new Warnings();
            List.of("a", "b", "c").forEach(warnings::add);
            assertThat(warnings.list()).hasSize(2);
            assertThat(warnings.total()).isEqualTo(3);
        }
        try (Tuning.Scope scope = with(QueryThreshold.ADVISE_SAMPLE_DOCUMENTS, 2)) {
            assertThat(dql.run("ADVISE SELECT * FROM c WHERE m = 1")).contains("suggestedIndexes");
        }
    }

    /**
     * Asserts that the first statement just fits, and that the second is rejected with an error that names the limit.
     */
    private void assertLimit(QueryThreshold limit, long value, String within, String beyond) {
        try (Tuning.Scope scope = with(limit, value)) {
            assertThat(dql.run(within)).isNotEmpty();
            assertThatThrownBy(() -> dql.run(beyond))
                    .as(beyond)
                    .isInstanceOf(IbidException.class)
                    .hasMessageContaining(" " + value + " ");
        }
    }

    private Tuning.Scope with(QueryThreshold threshold, long value) {
        return Tuning.production().with(threshold, value).recordingTo(coverage).install();
    }
}
