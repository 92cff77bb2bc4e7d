package io.ibid.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.data.Source;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An equality finds the rows of any system collection without testing all of them for each outer row. */
class SystemJoinTest {
    private static final int ROWS = 200;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT c._id FROM c JOIN system:losses s ON s.kind = c.kind AND s._id = c._id",
                "SELECT _id FROM c WHERE EXISTS (SELECT 1 FROM system:losses s WHERE s.kind = 'a' AND s._id = c._id)"
            })
    void each_row_is_tested_once(String query) {
        List<Value.Struct> rows = IntStream.range(0, ROWS)
                .mapToObj(i -> Value.Struct.EMPTY.with("_id", Value.of(i)).with("kind", Value.of("a")))
                .toList();
        MapStore store = new MapStore();
        store.system("losses", rows);
        rows.forEach(row -> store.put("c", row));
        FilterLimits steps = new FilterLimits(1 << 20);

        try (Result result = Statement.prepare(query, StatementOptions.FLEXIBLE)
                .execute((Source) store, Value.Struct.EMPTY, steps)) {
            assertThat(result.rest()).hasSize(ROWS);
        }

        assertThat(steps.steps()).isLessThan(10 * ROWS);
    }
}
