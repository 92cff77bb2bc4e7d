package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement keeps its limits on time and memory within its work on one document. */
class LongWorkTest {
    private final TestStore store = new TestStore(1);

    /** Limits whose time is up after a number of steps. */
    private static final class StepDeadline implements Limits {
        private long stepsLeft;

        StepDeadline(long steps) {
            stepsLeft = steps;
        }

        @Override
        public void spend(long steps) {
            stepsLeft -= steps;
            if (stepsLeft < 0) {
                throw new IbidException(ErrorCode.QUERY_EXECUTION, "the time is up");
            }
        }

        @Override
        public void check() {}

        @Override
        public boolean reserve(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {}

        @Override
        public long nowMs() {
            return 0;
        }
    }

    private void run(String statement, Value argument, long steps) {
        Statement prepared = Statement.prepare(statement, StatementOptions.FLEXIBLE);
        Value.Struct arguments = Value.Struct.EMPTY.with("a", statement.contains(":a") ? argument : Value.MISSING);
        store.transact(transaction -> {
            try (Result result = prepared.execute((Target) transaction, arguments, new StepDeadline(steps))) {
                result.rest();
            }
        });
    }

    private static Value numbers(int count) {
        return new Value.Array(
                IntStream.range(0, count).<Value>mapToObj(Value::of).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "regexp_like(:a, '(a?){150}b')",
                ":a SIMILAR TO '%(a?){150}b'",
                ":a LIKE '%' || repeat('a_', 500) || 'b%'",
                ":a ILIKE '%' || repeat('a', 1000) || 'b%'"
            })
    void a_match_stops_at_the_deadline(String condition) {
        assertThatThrownBy(() -> run("SELECT " + condition, Value.of("a".repeat(100_000)), 500_000))
                .hasMessage("the time is up");
    }

    @Test
    void a_long_match_of_constants_is_left_to_the_execution() {
        assertThatThrownBy(() -> run("SELECT regexp_like(repeat('a', 1000000), '(a?){150}b')", Value.NULL, 2_000_000))
                .hasMessage("the time is up");
    }

    @Test
    void many_uses_of_a_large_argument_stop_at_the_deadline() {
        assertThatThrownBy(() -> run("SELECT " + ":a = :a AND ".repeat(100) + "true", numbers(10_000), 500_000))
                .hasMessage("the time is up");
    }

    @Test
    void the_write_of_a_list_stops_at_the_deadline() {
        String insert = "INSERT INTO COLLECTION c (l LIST) DOCUMENTS ({'_id': 1, 'l': :a})";
        assertThatThrownBy(() -> run(insert, numbers(2_000), 200_000)).hasMessageStartingWith("the time is up");
    }

    @Test
    void a_deletion_decodes_no_plain_field() {
        Value.Struct.Builder fields = Value.Struct.builder();
        IntStream.range(0, 5_000).forEach(i -> fields.put("f" + i, Value.of(1)));
        run("INSERT INTO c DOCUMENTS ({'_id': 1, 'm': :a})", fields.build(), Long.MAX_VALUE);

        run("DELETE FROM c WHERE _id = 1", Value.NULL, 100_000);

        store.transact(
                transaction -> assertThat(transaction.source().count("c")).isZero());
    }

    /** Copying the remembered epochs for each counter would take minutes. */
    @Test
    @Tag("slow")
    @Timeout(60)
    void many_counters_are_deleted_in_one_pass() {
        Value.Struct.Builder fields = Value.Struct.builder();
        IntStream.range(0, 60_000).forEach(i -> fields.put("f" + i, Value.of(1)));
        run("INSERT INTO COLLECTION c (m MAP OF COUNTER) DOCUMENTS ({'m': :a})", fields.build(), Long.MAX_VALUE);

        assertThatThrownBy(() -> run("DELETE FROM c", Value.NULL, 100_000)).hasMessageStartingWith("the time is up");
        run("DELETE FROM c", Value.NULL, Long.MAX_VALUE);

        store.transact(
                transaction -> assertThat(transaction.source().count("c")).isZero());
    }

    @Test
    void nested_lists_that_cannot_fit_are_refused_before_they_are_written() {
        String insert = "INSERT INTO COLLECTION c (l LIST OF LIST) DOCUMENTS ({'l': [" + ":a, ".repeat(19) + ":a]})";
        assertThatThrownBy(() -> run(insert, numbers(10_000), 1_000_000)).hasMessageContaining("its size is at least");
    }

    @Test
    void the_assignments_of_an_update_count_together() {
        run("INSERT INTO c DOCUMENTS ({'_id': 1})", Value.NULL, Long.MAX_VALUE);
        StringBuilder update = new StringBuilder("UPDATE c SET n = 1");
        IntStream.range(0, 20).forEach(i -> update.append(", f").append(i).append(" = :a"));
        assertThatThrownBy(() -> run(update + " WHERE _id = 1", Value.of("a".repeat(1 << 20)), Long.MAX_VALUE))
                .hasMessageContaining("its size is at least");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"UPDATE c SET m.n = 1", "INSERT INTO c DOCUMENTS ({'_id': 1, 'n': 1}) ON ID CONFLICT DO UPDATE"})
    void the_document_that_a_write_decodes_counts_as_memory(String write) {
        run("INSERT INTO c DOCUMENTS ({'_id': 1, 'a': :a})", numbers(100_000), Long.MAX_VALUE);
        String statement = write + (write.startsWith("UPDATE") ? " WHERE _id = 1" : "") + " RETURNING _id";
        assertThatThrownBy(() -> select(statement, 1 << 20)).hasMessageContaining("needs more memory");
        select(statement, 16 << 20);
        select("DELETE FROM c WHERE _id = 1 RETURNING _id", 1 << 20);
    }

    private boolean subscriptionMatches(String condition, Value field) {
        run("INSERT INTO c DOCUMENTS ({'_id': 1, 'a': :a}) ON ID CONFLICT DO UPDATE", field, Long.MAX_VALUE);
        SubscriptionQuery query = SubscriptionQuery.prepare(
                "SELECT * FROM c WHERE " + condition, StatementOptions.FLEXIBLE, Value.Struct.EMPTY);
        boolean[] matches = new boolean[1];
        store.transact(transaction -> matches[0] =
                query.matches(transaction.source().find("c", DocumentId.of(Value.of(1)), Typing.FLEXIBLE)));
        return matches[0];
    }

    @Test
    @Tag("slow")
    void a_subscription_gives_up_a_match_that_exceeds_its_budget() {
        String condition = "a LIKE '%" + "a_".repeat(500) + "b%'";
        assertThat(subscriptionMatches(condition, Value.of("a".repeat(5_000) + "b")))
                .isTrue();
        assertThat(subscriptionMatches(condition, Value.of("a".repeat(200_000) + "b")))
                .isFalse();
    }

    @Test
    void a_subscription_reads_a_large_field_often_but_not_endlessly() {
        Value nested = new Value.Array(List.of(numbers(100_000)));
        String test = "array_length(a) = 1";
        assertThat(subscriptionMatches((test + " AND ").repeat(50) + "true", nested))
                .isTrue();
        assertThat(subscriptionMatches("EVERY n IN a[0] SATISFIES " + test + " END", nested))
                .isFalse();
    }

    private void select(String statement, long memoryBytes) {
        store.transact(transaction -> {
            try (Result result = Statement.prepare(statement, StatementOptions.FLEXIBLE)
                    .execute((Target) transaction, Value.Struct.EMPTY, Limits.of(0, memoryBytes))) {
                assertThat(result.rest()).isNotEmpty();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT array_length(a) FROM c",
                "SELECT object_length(c) FROM c",
                "SELECT c.*, 1 AS n FROM c",
                "SELECT _id FROM c WHERE a = 1 OR n IS MISSING",
                "SELECT siblings(a) IS MISSING FROM c"
            })
    void a_large_field_counts_as_memory(String statement) {
        run("INSERT INTO c DOCUMENTS ({'_id': 1, 'a': :a})", numbers(20_000), Long.MAX_VALUE);
        assertThatThrownBy(() -> select(statement, 300_000)).hasMessageContaining("a large field needs more memory");
        select(statement, 1_000_000);
    }

    @Test
    void the_strings_of_many_calls_count_as_memory() {
        run("INSERT INTO c DOCUMENTS ({'s': 'a'})", Value.NULL, Long.MAX_VALUE);
        String calls = "SELECT coalesce(" + "repeat(s, 100000), ".repeat(100) + "0) IS NULL FROM c";
        assertThatThrownBy(() -> select(calls, 1_000_000)).hasMessageContaining("needs more memory");
    }

    @Test
    void a_row_is_charged_once_for_a_large_field() {
        run("INSERT INTO c DOCUMENTS ({'a': :a}), ({'a': :a}), ({'a': :a})", numbers(20_000), Long.MAX_VALUE);
        select("SELECT array_length(a) + array_length(a) + a[0] FROM c", 700_000);
        select("SELECT * FROM c WHERE _id IS NOT NULL", 0);
    }

    @Test
    void the_estimate_of_a_list_is_below_its_stored_size() {
        run("INSERT INTO COLLECTION c (l LIST) DOCUMENTS ({'_id': 1, 'l': :a})", numbers(100), Long.MAX_VALUE);
        Statement select = Statement.prepare("SELECT * FROM c", StatementOptions.FLEXIBLE);
        store.transact(transaction -> {
            try (Result result = select.execute((Target) transaction, Value.Struct.EMPTY, Limits.of(0, 1 << 20))) {
                assertThat(result.rest().getFirst().memoryBytes()).isGreaterThan(100 * 33 + 160);
            }
        });
    }
}
