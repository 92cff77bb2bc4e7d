package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.Schemas;
import io.ibid.core.query.Statement;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObservedListTest {
    private static final StatementOptions DECLARED =
            StatementOptions.FLEXIBLE.withSchema(Schemas.parse("COLLECTION c (l LIST)"));
    private static final List<String> QUERIES = List.of(
            "SELECT * FROM c ORDER BY _id",
            "SELECT _id FROM c WHERE l = [] ORDER BY _id",
            "SELECT _id FROM c WHERE array_contains(l, 'tag') ORDER BY _id",
            "SELECT _id FROM c WHERE ANY e IN l SATISFIES e.ok END ORDER BY _id",
            "SELECT _id, l[0] AS head FROM c ORDER BY l, _id LIMIT 1",
            "SELECT SUM(array_length(l)) FROM c");
    private static final List<String> EDITS = List.of(
            "[]",
            "[{'_id': 'a'}, {'_id': 'b'}]",
            "array_append(l, 'tag')",
            "array_move(l, 'a', NULL)",
            "array_update(l, 'b', {'ok': true})",
            "array_delete(l, 'b')");

    @Test
    void an_observer_follows_each_kind_of_edit() {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            run.upsert("{\"_id\":0}", "{\"_id\":1}");
            QUERIES.forEach(query -> run.watch(Statement.prepare(query, DECLARED), "{}"));
            for (int step = 0; step < 4 * EDITS.size(); step++) {
                Statement edit = Statement.prepare(
                        "UPDATE c SET l = " + EDITS.get(step / 2 % EDITS.size()) + " WHERE _id = " + step % 2,
                        DECLARED);
                run.commit(transaction -> edit.execute(transaction, Value.Struct.EMPTY, Limits.of(0, 1 << 20))
                        .close());
                run.settle();
                for (LiveRun.Watcher watcher : run.watchers) {
                    assertThat(watcher.lines()).isNotEqualTo(LiveRun.FAILED).isEqualTo(run.now(watcher.select));
                }
            }
        }
    }
}
