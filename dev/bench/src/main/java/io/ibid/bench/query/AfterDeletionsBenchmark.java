package io.ibid.bench.query;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The processor time of a repeated query of ten documents that lie evenly among many tombstones, against the same query
 * in a database that has only ever had those ten.
 */
record AfterDeletionsBenchmark(String name, int deletions) implements Benchmark {
    private static final int LIVE = 10;
    private static final int BATCH = 1_000;
    private static final int QUERIES = 2_000;
    private static final double GOAL = 3;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (OpenDatabase drained = open(settings, "drained");
                OpenDatabase fresh = open(settings, "fresh")) {
            for (int first = 0; first < deletions; first += BATCH) {
                List<Value> ids = IntStream.range(first, first + BATCH)
                        .<Value>mapToObj(n -> Value.of(2L * n))
                        .toList();
                insert(drained, ids);
                write(drained, "DELETE FROM jobs WHERE _id IN :values", ids);
            }
            return List.of(
                    Rounds.take(settings, 4, Better.LOWER, List.of(slice -> micros(drained), slice -> micros(fresh)))
                            .compare(name, "no-deletions", 1, "us", Better.LOWER, GOAL));
        }
    }

    private OpenDatabase open(Settings settings, String folder) {
        OpenDatabase database = OpenDatabase.open(settings.stores()
                .getFirst()
                .chosenIn(DatabaseOptions.peer(settings.folder().resolve(folder), "bench")));
        insert(
                database,
                IntStream.range(0, LIVE)
                        .<Value>mapToObj(n -> Value.of(2L * n * (deletions / LIVE) + 101))
                        .toList());
        return database;
    }

    private static void insert(OpenDatabase database, List<Value> ids) {
        List<Value> jobs = ids.stream()
                .<Value>map(id -> Value.Struct.builder()
                        .put("_id", id)
                        .put("state", Value.of("open"))
                        .build())
                .toList();
        write(database, "INSERT INTO jobs DOCUMENTS (:values)", jobs);
    }

    private static void write(OpenDatabase database, String statement, List<Value> values) {
        Value.Struct arguments =
                Value.Struct.builder().put("values", new Value.Array(values)).build();
        database.execute(statement, arguments, ExecuteOptions.FLEXIBLE).close();
    }

    private static double micros(OpenDatabase database) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long begun = threads.getCurrentThreadCpuTime();
        for (int i = 0; i < QUERIES; i++) {
            int fields = 0;
            try (Execution rows = database.execute("SELECT * FROM jobs", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                for (ResultRow row = rows.next(); row != null; row = rows.next()) {
                    fields += row.value().size();
                }
            }
            if (fields != 2 * LIVE) {
                throw new BenchmarkFailure("Ibid returned " + fields + " fields of " + LIVE + " jobs");
            }
        }
        return (threads.getCurrentThreadCpuTime() - begun) / 1e3 / QUERIES;
    }
}
