package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.threshold.QueryThreshold;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work and the memory of observers. {@link LiveRun} compares each of their results with the query's. */
class ObserverCostTest {
    private final MemoryAccount memory = MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS);
    private final LiveRun live = new LiveRun(1, memory);

    @AfterEach
    void close() {
        live.close();
        assertThat(memory.usedBytes()).isZero();
    }

    private static String order(int id, int level) {
        return "{\"_id\":%s,\"level\":%s,\"team\":%s,\"price\":%s.1,\"paid\":%s}"
                .formatted(id, level, level % 5, level, level % 2 == 0);
    }

    private void insert(int count) {
        write(IntStream.range(0, count).mapToObj(id -> order(id, id)).toArray(String[]::new));
    }

    private void write(String... documents) {
        live.upsert(documents);
        live.settle();
    }

    private LiveRun.Watcher watch(String text) {
        LiveRun.Watcher watcher = live.watch(text);
        live.settle();
        return watcher;
    }

    @Test
    @Tag("slow")
    void the_difference_after_a_far_move_does_not_visit_the_rows_in_between() {
        insert(10_000);
        LiveRun.Watcher watcher = watch("SELECT * FROM c ORDER BY level");
        List<ResultRow> old = Objects.requireNonNull(watcher.rows());
        write(order(10, 9_000));
        List<ResultRow> rows = Objects.requireNonNull(watcher.rows());

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long start = threads.getCurrentThreadAllocatedBytes();
        Difference difference = Differ.between(old, rows);
        long allocatedBytes = threads.getCurrentThreadAllocatedBytes() - start;

        assertThat(difference)
                .isEqualTo(
                        new Difference(List.of(), List.of(), List.of(8_999), List.of(new Difference.Move(10, 8_999))));
        assertThat(allocatedBytes).isLessThan(rows.size());
    }

    @Test
    void groups_are_updated_from_their_aggregates_alone() {
        insert(300);
        LiveRun.Watcher watcher =
                watch("SELECT team, COUNT(*), COUNT(paid), SUM(price), AVG(level) FROM c GROUP BY team");
        for (int id = 0; id < 20; id++) {
            write(order(id, 7 * id + 1));
        }
        assertThat(watcher.kept).isEqualTo(watcher.deliveries).isEqualTo(21);
        assertThat(live.loads).isOne();
        assertThat(memory.usedBytes()).isBetween(1L, 12_000L);
    }

    @Test
    void an_empty_group_releases_its_memory() {
        watch("SELECT team, MAX(level), SUM(price) FROM c GROUP BY team");
        insert(10);
        assertThat(memory.usedBytes()).isPositive();
        IntStream.range(0, 10).forEach(live::delete);
        live.settle();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void a_result_is_kept_only_while_no_document_warns() {
        LiveRun.Watcher watcher = watch("SELECT SUM(abs(level)) FROM c");
        write("{\"_id\":0,\"level\":\"high\"}");
        assertThat(watcher.rows()).isNull();
        for (int level = 0; level < QueryThreshold.OBSERVER_RUNS_BEFORE_LOAD.value(); level++) {
            write(order(0, level));
        }
        assertThat(watcher.rows()).hasSize(1);
    }
}
