package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ObservedSystemCollectionTest {
    private final LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS));

    @AfterEach
    void close() {
        run.close();
    }

    private LiveRun.Watcher watchedForTwoIntervals(String query) {
        LiveRun.Watcher watcher = run.watch(query);
        run.settle();
        run.passTime();
        run.passTime();
        return watcher;
    }

    @Test
    void an_unchanged_collection_is_read_once() {
        assertThat(watchedForTwoIntervals("SELECT name FROM system:collections").deliveries)
                .isEqualTo(1);
    }

    @Test
    void a_change_is_delivered_at_the_next_interval() {
        LiveRun.Watcher watcher = watchedForTwoIntervals("SELECT name FROM system:collections");

        run.upsert("{\"_id\":1}");
        run.passTime();

        assertThat(watcher.lines()).containsExactly("{\"name\":\"c\"}");
    }

    @Test
    void a_query_that_reads_the_clock_runs_at_every_interval() {
        assertThat(watchedForTwoIntervals("SELECT clock() FROM system:collections").deliveries)
                .isEqualTo(3);
    }
}
