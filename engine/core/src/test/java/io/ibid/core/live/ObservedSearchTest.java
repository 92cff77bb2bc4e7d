package io.ibid.core.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.value.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An observer loads a search through the index, and then tests only the documents that change. */
class ObservedSearchTest {
    private static final List<String> WORDS = List.of("tea", "team", "green", "the", "toast");
    private static final List<String> QUERIES = List.of(
            "SELECT * FROM c $ WHERE MATCH(name, 'te* NOT green') ORDER BY _id",
            "SELECT _id FROM c $ WHERE MATCH(name, 't*') ORDER BY _id LIMIT 3",
            "SELECT _id, RANK(name, 'tea OR toast') AS r FROM c $ WHERE MATCH(name, 'tea OR toast') ORDER BY r DESC LIMIT 5");

    @Test
    void changes_update_the_result_without_another_load() {
        try (LiveRun run = new LiveRun(1, MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.OBSERVERS))) {
            run.createIndex(IndexShape.inverted("c", "words", IndexShape.Kind.FULLTEXT, List.of(Path.of("name"))));
            for (int id = 0; id < 200; id++) {
                run.upsert(document(run, id));
            }
            List<LiveRun.Watcher> indexed = QUERIES.stream()
                    .map(query -> run.watch(query.replace("$", "")))
                    .toList();
            List<LiveRun.Watcher> scanned = QUERIES.stream()
                    .map(query -> run.watch(query.replace("$", "USE INDEX ''")))
                    .toList();
            run.settle();
            int loads = run.loads;
            for (int change = 0; change < 40; change++) {
                run.upsert(document(run, run.random.nextInt(200)));
                run.settle();
                for (int i = 0; i < QUERIES.size(); i++) {
                    assertThat(indexed.get(i).lines())
                            .isNotEmpty()
                            .isEqualTo(scanned.get(i).lines());
                }
            }
            assertThat(run.loads).isEqualTo(loads);
        }
    }

    private static String document(LiveRun run, int id) {
        StringBuilder name = new StringBuilder();
        for (int i = run.random.nextInt(4); i >= 0; i--) {
            name.append(WORDS.get(run.random.nextInt(WORDS.size()))).append(' ');
        }
        return "{\"_id\":" + id + ",\"name\":\"" + name + "\"}";
    }
}
