package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An argument that is the same for all rows is prepared once. */
class ConstantArgumentTest {
    private static final int ROWS = 4_000;

    /** Reading the list for each row would take minutes. */
    private static final Value LIST = new Value.Array(IntStream.range(0, 20_000)
            .<Value>mapToObj(i -> Value.of("k" + 2 * i))
            .toList());

    @ParameterizedTest
    @Timeout(20)
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            array_contains(:list, k)                       | 2000
            array_position(:list, k) = 1                   | 1
            array_contains_any(tags, :list)                | 2000
            array_contains_any(:list, tags)                | 2000
            array_contains_all(:list, tags)                | 2000
            array_contains_all(tags, :list)                | 0
            array_intersect(:list, tags) = tags            | 2000
            array_except(tags, :list) = tags               | 2000
            k IN array_distinct(:list)                     | 2000
            array_contains_any(tags, array_reverse(:list)) | 2000
            k IN array_put(:list, 'k1')                    | 2001
            k IN array_flatten([:list, :list], 1)          | 2000
            k IN ARRAY lower(v) FOR v IN :list END         | 2000
            k = 'k1' OR ANY v IN :list SATISFIES v = '' END | 1
            k = 'k1' OR regexp_like(joinstr('', :list), 'k.*x') | 1
            k = 'k1' OR joinstr('', :list) LIKE '%x_%'     | 1
            """)
    void a_long_list_is_not_read_for_each_row(String condition, int matches) {
        MapStore store = new MapStore();
        for (int i = 0; i < ROWS; i++) {
            Value k = Value.of("k" + i);
            store.put("c", Value.Struct.EMPTY.with("_id", k).with("k", k).with("tags", new Value.Array(List.of(k))));
        }
        try (Result result = Statement.prepare("SELECT _id FROM c WHERE " + condition, StatementOptions.FLEXIBLE)
                .execute((Source) store, Value.Struct.EMPTY.with("list", LIST), Limits.of(0, 1 << 26))) {
            assertThat(result.rest()).hasSize(matches);
        }
    }

    @Test
    void a_loop_over_an_argument_sees_each_value_of_an_enclosing_loop() {
        assertThat(new Dql().value("ARRAY (ARRAY a + b FOR b IN :l END) FOR a IN :l END", "{\"l\":[1,2]}"))
                .isEqualTo("[[2,3],[3,4]]");
    }

    @Test
    void an_outer_value_is_prepared_anew_for_each_outer_row() {
        Dql dql = new Dql()
                .with("a", "[{\"_id\":1,\"l\":[1]},{\"_id\":2,\"l\":[2]}]")
                .with("b", "[{\"_id\":2}]");
        assertThat(dql.run("SELECT a._id FROM a WHERE EXISTS"
                        + " (SELECT 1 FROM b WHERE array_contains(array_reverse(a.l), b._id))"))
                .isEqualTo("{\"_id\":2}");
    }
}
