package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoStoreObserver;
import io.ibid.testkit.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads through the SDK of more data than the heap holds. {@link SmallHeapReadsTest} runs each scenario in a JVM of its
 * own.
 */
final class SmallHeapReads {

    private final Ditto ditto;

    private SmallHeapReads(Ditto ditto) {
        this.ditto = ditto;
    }

    /** The arguments are the scenario and a folder. */
    public static void main(String[] arguments) throws Exception {
        DittoConfig config =
                Peers.config("heap").persistenceDirectory(arguments[1]).build();
        try (Ditto ditto = DittoFactory.create(config)) {
            SmallHeapReads reads = new SmallHeapReads(ditto);
            switch (arguments[0]) {
                case "observers" -> reads.observers();
                case "sorts" -> reads.sorts();
                case "statements" -> reads.statements();
                default -> throw new IllegalArgumentException(arguments[0]);
            }
        }
    }

    private void observers() throws Exception {
        fill(80, 1_000_000);
        assertThat(firstResult("SELECT _id, n FROM c ORDER BY n LIMIT 1")).containsExactly("{\"_id\":\"k0\",\"n\":0}");
        assertThat(firstResult("SELECT _id, n FROM c ORDER BY n LIMIT 70")).hasSize(70);
        assertThat(firstResult("SELECT * FROM c ORDER BY n DESC LIMIT 1")).hasSize(1);

        // Each result fits, but not all of them at once.
        CountDownLatch called = new CountDownLatch(6);
        for (int i = 0; i < 6; i++) {
            ditto.getStore().registerObserver("SELECT * FROM c WHERE n < 15", result -> {
                if (result.getItems().size() == 15) {
                    called.countDown();
                }
            });
        }
        assertThat(called.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();

        BlockingQueue<Throwable> failures = new LinkedBlockingQueue<>();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> failures.add(failure));
        ditto.getStore().registerObserver("SELECT * FROM c", result -> {});
        assertThat(failures.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS))
                .hasMessageContaining("The result needs more memory");
        Thread.setDefaultUncaughtExceptionHandler(null);
    }

    private void sorts() throws Exception {
        fill(800, 100_000);
        assertThat(rows("SELECT _id FROM c ORDER BY n DESC")).hasSize(800).startsWith("{\"_id\":\"k799\"}");
        assertThat(rows("SELECT DISTINCT n FROM c ORDER BY n")).hasSize(800);
        assertThat(rows("SELECT n, COUNT(*) FROM c GROUP BY n ORDER BY n")).hasSize(800);
        assertThat(rows("SELECT * FROM c ORDER BY n LIMIT 2 OFFSET 790")).hasSize(2);
        rows("CREATE INDEX i ON c (h)");
        assertThat(rows("SELECT _id FROM c ORDER BY h, n LIMIT 1")).containsExactly("{\"_id\":\"k0\"}");
        for (String tooLarge : List.of(
                "SELECT * FROM c",
                "SELECT blob FROM c",
                "SELECT _id FROM c ORDER BY blob",
                "SELECT DISTINCT * FROM c",
                "SELECT char_length(MAX(blob)) FROM c GROUP BY n")) {
            assertThatThrownBy(() -> rows(tooLarge))
                    .as(tooLarge)
                    .isInstanceOf(DittoException.class)
                    .hasMessageContaining("dql_total_memory_mb");
        }
        assertThat(rows("SELECT * FROM c LIMIT 100")).hasSize(100);
        joinsCountARepeatedDocumentOnce();
    }

    private void joinsCountARepeatedDocumentOnce() throws Exception {
        rows("INSERT INTO parts SELECT _id, 'k0' AS owner FROM c");
        rows("CREATE INDEX by_owner ON parts (owner)");
        for (String columns : List.of("*", "c.*")) {
            String join = "SELECT " + columns + " FROM c JOIN parts ON parts.owner = c._id WHERE c._id = 'k0'";
            try (DittoQueryResult result = ditto.store.execute(join)) {
                assertThat(result.getItems().size()).isEqualTo(800);
            }
            BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
            try (DittoStoreObserver observer = ditto.getStore()
                    .registerObserver(
                            join, result -> sizes.add(result.getItems().size()))) {
                assertThat(sizes.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(800);
            }
        }
    }

    private void statements() throws Exception {
        rows("ALTER SYSTEM SET dql_request_history_qualifiers = {'threshold_ms': 0}");
        for (int i = 0; i < 1_500; i++) {
            String ids = IntStream.range(0, 300)
                    .mapToObj(id -> "'" + UUID.randomUUID() + "'")
                    .collect(Collectors.joining(", "));
            assertThat(rows("SELECT * FROM c WHERE _id IN (" + ids + ")")).isEmpty();
        }
        rows("CREATE INDEX i ON c (s)");
        for (int i = 0; i < 200; i++) {
            String statement = "SELECT * FROM c USE INDEX 'i' WHERE s = :s AND n = " + i;
            ditto.getStore()
                    .execute(statement, Map.of("s", "x".repeat(400_000)))
                    .toCompletableFuture()
                    .join();
        }
    }

    private void fill(int documents, int bytes) {
        String blob = "x".repeat(bytes);
        for (int i = 0; i < documents; ) {
            List<Map<String, Object>> batch = new ArrayList<>();
            for (int size = 0; size < 1_000_000; size += bytes, i++) {
                batch.add(Map.of("_id", "k" + i, "h", i % 4, "n", i, "blob", blob));
            }
            ditto.getStore()
                    .execute("INSERT INTO c DOCUMENTS (:docs)", Map.of("docs", batch))
                    .toCompletableFuture()
                    .join();
        }
    }

    private List<String> rows(String statement) throws Exception {
        try (DittoQueryResult result = ditto.store.execute(statement)) {
            return json(result);
        }
    }

    private List<String> firstResult(String query) throws Exception {
        BlockingQueue<List<String>> results = new LinkedBlockingQueue<>();
        try (DittoStoreObserver observer =
                ditto.getStore().registerObserver(query, result -> results.add(json(result)))) {
            return results.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static List<String> json(DittoQueryResult result) {
        return result.getItems().stream()
                .map(DittoQueryResultItem::getJsonString)
                .toList();
    }
}
