package io.ibid.bench.observers;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoDiff;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.DittoStoreObserver;
import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Measures the median time from the start of an update until an observer of 10,000 orders has its result and its diff,
 * beside an observer of 20 of them. It uses the Java SDK on a durable, encrypted store.
 */
record ChangeCostBenchmark(String name, String query) implements Benchmark {
    private static final String SMALL_QUERY = "SELECT * FROM orders WHERE team = 0 ORDER BY level";
    private static final int DOCUMENTS = 10_000;
    private static final int TEAMS = 500;
    private static final int UPDATES = 200;
    private static final int KEY_BYTES = 32;
    private static final long WAIT_SECONDS = 60;
    private static final double RATIO_GOAL = 1.5;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder().resolve("observed");
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("bench")
                .persistenceDirectory(folder)
                .encryptionKey(DittoEncryptionKey.raw(new byte[KEY_BYTES]))
                .build())) {
            List<String> ids = fill(ditto);
            int updates = settings.size(UPDATES, 5 * UPDATES);
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.LOWER,
                    List.of(
                            slice -> median(ditto, query, ids, updates),
                            slice -> median(ditto, SMALL_QUERY, ids, updates)));
            return List.of(rounds.compare(name, "20 rows", 1, "us", Better.LOWER, RATIO_GOAL));
        } finally {
            Folders.delete(folder);
        }
    }

    /** Returns the ids of the small observer's orders, which all updates change. */
    private static List<String> fill(Ditto ditto) {
        Documents source = new Documents(1);
        Random random = new Random(1);
        List<String> ids = new ArrayList<>();
        for (int count = 0; count < DOCUMENTS; count += TEAMS) {
            List<Documents.Document> documents = source.next(TEAMS);
            List<Object> batch = new ArrayList<>();
            for (Documents.Document document : documents) {
                batch.add(PlainValues.map(document.struct()
                        .with("team", Value.of(batch.size()))
                        .with("level", Value.of(random.nextInt(ObservedStore.LEVELS)))));
            }
            ditto.store
                    .execute("INSERT INTO orders DOCUMENTS (:batch)", Map.of("batch", batch))
                    .close();
            ids.add(documents.getFirst().id());
        }
        return ids;
    }

    /** Each update moves its order by more than a third of all levels. */
    private static double median(Ditto ditto, String query, List<String> ids, int updates) throws InterruptedException {
        String update = "UPDATE orders SET level = (level + 37813) % " + ObservedStore.LEVELS + " WHERE _id = :id";
        Semaphore deliveries = new Semaphore(0);
        DittoStoreObserver observer =
                ditto.store.registerObserver(query, Map.of(), (DittoQueryResult result, DittoDiff diff) -> {
                    result.getItems().getFirst().materialize();
                    deliveries.release();
                });
        try {
            await(deliveries, query);
            List<Long> nanos = new ArrayList<>(updates);
            for (int i = 0; i < updates; i++) {
                long start = System.nanoTime();
                ditto.store
                        .execute(update, Map.of("id", ids.get(i % ids.size())))
                        .close();
                await(deliveries, query);
                nanos.add(System.nanoTime() - start);
            }
            return Rounds.medianMicros(nanos);
        } finally {
            observer.cancel();
        }
    }

    private static void await(Semaphore deliveries, String query) throws InterruptedException {
        if (!deliveries.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new BenchmarkFailure("an observer of " + query + " was not called");
        }
    }
}
