package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.Statement;
import io.ibid.core.query.plan.StatementOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObservedDatesTest {
    @ParameterizedTest
    @ValueSource(strings = {"SELECT _id FROM c ORDER BY at", "SELECT _id FROM c ORDER BY at DESC LIMIT 5"})
    void an_observer_fails_while_offsets_contradict_its_order(String query) {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            run.upsert("{\"_id\":1,\"at\":\"2026-08-22T00:00:00Z\"}");
            run.watch(Statement.prepare(query, StatementOptions.FLEXIBLE), "{}");
            run.settle();
            LiveRun.Watcher watcher = run.watchers.getFirst();
            run.upsert("{\"_id\":2,\"at\":\"2026-08-22T01:00:00+09:00\"}");
            run.settle();
            assertThat(watcher.lines()).isEqualTo(LiveRun.FAILED);
            run.upsert("{\"_id\":2,\"at\":\"2026-08-22T01:00:00Z\"}");
            run.settle();
            assertThat(watcher.lines()).isNotEqualTo(LiveRun.FAILED).isEqualTo(run.now(watcher.select));
        }
    }

    @Test
    void an_observer_sees_a_date_whose_text_lies_beyond_its_bound() {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            String query = "SELECT _id FROM c WHERE at < '2026-08-21T20:00:00Z'";
            run.watch(Statement.prepare(query, StatementOptions.FLEXIBLE), "{}");
            run.settle();

            run.upsert("{\"_id\":2,\"at\":\"2026-08-22T01:00:00+09:00\"}");
            run.settle();

            assertThat(run.watchers.getFirst().lines()).containsExactly("{\"_id\":2}");
        }
    }
}
