package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscriptionMatcherTest {
    private static SubscriptionQuery where(String condition) {
        return SubscriptionQuery.ofCanonical("SELECT * FROM tasks WHERE " + condition, Value.Struct.EMPTY);
    }

    private static Row row(String json) {
        return StructRow.of((Value.Struct) Json.parse(json), Typing.FLEXIBLE);
    }

    /** Returns how often a test reads a row that none of so many equalities selects. */
    private static int readsBeside(int equalities) {
        Row unselected = row("{\"k\": -1}");
        AtomicInteger reads = new AtomicInteger();
        Row counting = (Row) Proxy.newProxyInstance(
                Row.class.getClassLoader(), new Class<?>[] {Row.class}, (proxy, method, arguments) -> {
                    reads.incrementAndGet();
                    return method.getName().equals("withTyping") ? proxy : method.invoke(unselected, arguments);
                });
        List<SubscriptionQuery> queries =
                IntStream.range(0, equalities).mapToObj(k -> where("k = " + k)).toList();
        assertThat(new SubscriptionMatcher(queries).matches(counting)).isFalse();
        return reads.get();
    }

    @Test
    void equalities_on_one_field_are_looked_up_together() {
        assertThat(readsBeside(200)).isEqualTo(readsBeside(2));
    }

    @Test
    void a_document_matches_exactly_if_one_of_the_queries_does() {
        List<SubscriptionQuery> queries = List.of(
                where("k = 1"),
                where("k = 2 AND open"),
                where("k IN (3, 'x')"),
                where("k > 10 AND k < 20"),
                where("k IS MISSING"),
                where("k % 7 = 0"),
                where("a.b = 1"));
        List<Row> rows = List.of(
                row("{\"k\": 1.0}"),
                row("{\"k\": 2}"),
                row("{\"k\": 2, \"open\": true}"),
                row("{\"k\": \"x\"}"),
                row("{\"k\": 10}"),
                row("{\"k\": 11}"),
                row("{\"k\": 21}"),
                row("{\"k\": null}"),
                row("{\"k\": 4, \"a\": {\"b\": 1}}"),
                row("{}"));
        for (int from = 0; from <= queries.size(); from++) {
            List<SubscriptionQuery> some = queries.subList(from, queries.size());
            SubscriptionMatcher matcher = new SubscriptionMatcher(some);
            for (Row row : rows) {
                assertThat(matcher.matches(row)).isEqualTo(some.stream().anyMatch(query -> query.matches(row)));
            }
        }
    }
}
