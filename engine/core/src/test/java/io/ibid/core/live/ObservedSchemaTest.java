package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Observers under a schema follow documents that begin and cease to fit it. */
class ObservedSchemaTest {
    private static final StatementOptions DECLARED =
            StatementOptions.FLEXIBLE.withSchema(Schemas.parse("COLLECTION c (r STRING REQUIRED, n INTEGER)"));
    private static final List<String> VALUES = List.of("1", "2", "\"a\"", "\"b\"", "null", "{\"a\":1}");
    private static final List<String> QUERIES = List.of(
            "SELECT * FROM c ORDER BY _id",
            "SELECT * FROM c WHERE n = 1 ORDER BY _id",
            "SELECT _id FROM c WHERE n IS MISSING ORDER BY _id",
            "SELECT _id, n FROM c ORDER BY n DESC, _id LIMIT 2",
            "SELECT COUNT(*) FROM c",
            "SELECT r, SUM(n) FROM c WHERE _id IN (1, 2) GROUP BY r",
            "SELECT n, COUNT(*) FROM c GROUP BY n ORDER BY n",
            "SELECT x._id, y.r FROM c x JOIN c y ON y._id = x.n ORDER BY x._id",
            "SELECT _id FROM c WHERE _id IN (SELECT n FROM c) ORDER BY _id");

    @Test
    void a_kept_result_warns_until_the_document_fits() {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            run.upsert("{\"_id\":1,\"n\":1}");
            LiveRun.Watcher watcher = run.watch(Statement.prepare(QUERIES.getFirst(), DECLARED), "{}");
            run.settle();
            assertThat(watcher.warnings).singleElement().asString().contains("is left out");
            run.upsert("{\"_id\":1,\"r\":\"a\",\"n\":true}");
            run.settle();
            assertThat(watcher.warnings).singleElement().asString().contains("holds a boolean");
            run.upsert("{\"_id\":1,\"r\":\"a\",\"n\":2}");
            run.settle();
            assertThat(watcher.warnings).isEmpty();
            run.upsert("{\"_id\":1,\"r\":7}");
            run.settle();
            assertThat(watcher.warnings).singleElement().asString().contains("is left out");
            assertThat(run.loads).isEqualTo(1);
        }
    }

    @Test
    void a_result_warns_of_a_later_value_of_another_crdt_type() {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            run.upsert("{\"_id\":1,\"r\":\"a\",\"n\":1}");
            LiveRun.Watcher watcher = run.watch(Statement.prepare(QUERIES.getFirst(), DECLARED), "{}");
            run.settle();
            run.commit(tx -> tx.update(
                    "c",
                    LiveRun.id(1),
                    List.of(new Modification.Set(Path.of("n", "a"), Value.of(5))),
                    Typing.FLEXIBLE));
            run.settle();
            assertThat(watcher.warnings).singleElement().asString().contains("n holds", "as MAP");
        }
    }

    @Test
    void each_result_equals_that_of_a_query() {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            QUERIES.forEach(query -> run.watch(Statement.prepare(query, DECLARED), "{}"));
            for (int change = 0; change < 150; change++) {
                int id = run.random.nextInt(5);
                if (run.random.nextInt(5) == 0) {
                    run.delete(id);
                } else {
                    String more = run.random.nextBoolean() ? "" : ",\"more\":1";
                    run.upsert("{\"_id\":" + id + ",\"r\":" + value(run) + ",\"n\":" + value(run) + more + "}");
                }
                run.settle();
                for (LiveRun.Watcher watcher : run.watchers) {
                    assertThat(watcher.lines()).isNotEqualTo(LiveRun.FAILED).isEqualTo(run.now(watcher.select));
                }
            }
        }
    }

    private static String value(LiveRun run) {
        return VALUES.get(run.random.nextInt(VALUES.size()));
    }
}
