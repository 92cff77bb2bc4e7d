package io.ibid.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.Statement;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An index finds the dates of all offsets, and reads beyond a bound only where it has several. */
class IndexedDatesTest {
    private static final Instant NOW = Instant.parse("2026-03-15T12:00:00Z");
    private static final String SINCE = "WHERE at > '2026-03-15T11:59:58Z'";
    private static final String IN_HONOLULU = "{\"_id\":-1,\"at\":\"2026-03-15T02:00:00-10:00\"}";

    private final MemoryStorage storage = new MemoryStorage();
    private int steps;

    @ParameterizedTest
    @ValueSource(strings = {SINCE, "WHERE at > clock() - 2000", "ORDER BY at DESC LIMIT 2"})
    void dates_of_one_offset_cost_only_their_result(String clauses) {
        try (TestStore store = filled()) {
            ids(store, clauses);

            assertThat(ids(store, clauses)).containsExactlyInAnyOrder(0L, 1L);
            assertThat(steps).isLessThan(70); // the clock reads from the start of its minute
        }
    }

    @Test
    void a_date_of_another_offset_is_found_once_it_is_written() {
        try (TestStore store = filled()) {
            ids(store, SINCE);

            store.upsert(IN_HONOLULU);

            assertThat(ids(store, SINCE)).containsExactlyInAnyOrder(-1L, 0L, 1L);
            assertThatThrownBy(() -> ids(store, "ORDER BY at DESC LIMIT 2")).hasMessageContaining("different offsets");
        }
    }

    @Test
    void a_date_of_another_offset_is_found_after_an_opening() {
        try (TestStore first = filled()) {
            first.upsert(IN_HONOLULU);

            try (TestStore store = new TestStore(1, storage.fork())) {
                assertThat(ids(store, SINCE)).containsExactlyInAnyOrder(-1L, 0L, 1L);
            }
        }
    }

    private TestStore filled() {
        TestStore store = new TestStore(1, storage);
        store.createIndex("i", true, "at");
        store.work(10, 10);
        for (int i = 0; i < 200; i++) {
            store.upsert("{\"_id\":" + i + ",\"at\":\"" + NOW.minusSeconds(i) + "\"}");
        }
        return store;
    }

    private List<Long> ids(TestStore store, String clauses) {
        steps = 0;
        Limits counting = new Limits() {
            @Override
            public void check() {
                steps++;
            }

            @Override
            public boolean reserve(long bytes) {
                return true;
            }

            @Override
            public void release(long bytes) {}

            @Override
            public long nowMs() {
                return NOW.toEpochMilli();
            }
        };
        try (Published snapshot = store.store.published();
                Result result = Statement.prepare(
                                "SELECT _id FROM cars USE INDEX 'i' " + clauses, StatementOptions.FLEXIBLE)
                        .execute(snapshot.source(ReadSettings.SHOWN), Value.Struct.EMPTY, counting)) {
            return result.rest().stream()
                    .map(row -> ((Value.Int) row.value().get("_id")).value())
                    .toList();
        }
    }
}
