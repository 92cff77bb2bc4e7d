package io.ibid.bench.sdk;

import com.sun.management.OperatingSystemMXBean;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the SDK's overhead for a statement, as the processor time of the process for single-document inserts with
 * 1,000 in flight. The reference submits the same statements to a thread like the SDK's, without the SDK's stages,
 * argument conversion and result.
 */
record ExecuteBenchmark(String name) implements Benchmark {
    private static final String INSERT = "INSERT INTO orders DOCUMENTS (:document)";
    /** 100,000 statements in the minimum number of rounds. */
    private static final int STATEMENTS_PER_ROUND = 20_000;

    private static final int IN_FLIGHT = 1_000;
    private static final double RATIO_GOAL = 1.3;

    /** Begins one insert, and runs the callback when it is durable or has failed. */
    private interface Insert {
        void begin(int number, Runnable done);
    }

    @Override
    public List<Measurement> run(Settings settings) throws java.io.IOException, InterruptedException {
        AtomicLong inserted = new AtomicLong();
        try (Ditto ditto = DittoFactory.create(new DittoConfig.Builder("bench")
                        .persistenceDirectory(settings.folder().resolve("sdk").toFile())
                        .build());
                OpenDatabase bare =
                        OpenDatabase.open(DatabaseOptions.peer(settings.folder().resolve("bare"), "bench"));
                ExecutorService statementThread = Executors.newSingleThreadExecutor()) {
            Insert staged = (number, done) -> ditto.getStore()
                    .execute(
                            INSERT,
                            Map.of("document", Map.of("number", number, "state", "new")),
                            result -> result.mutatedDocumentIds().size())
                    .whenComplete((count, failure) -> {
                        inserted.addAndGet(failure == null ? count : 0);
                        done.run();
                    });
            Insert direct = (number, done) -> statementThread.execute(() -> {
                try (Execution execution = bare.execute(INSERT, arguments(number), ExecuteOptions.STANDARD)) {
                    inserted.addAndGet(execution.mutatedIds().size());
                } finally {
                    done.run();
                }
            });
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.LOWER,
                    List.of(slice -> cpuMicros(staged, inserted), slice -> cpuMicros(direct, inserted)));
            return List.of(rounds.compare(name, "bare-pool", 1, "us cpu", Better.LOWER, RATIO_GOAL));
        }
    }

    private static Value.Struct arguments(int number) {
        Value.Struct document = Value.Struct.builder(2)
                .put("number", Value.of(number))
                .put("state", Value.of("new"))
                .build();
        return Value.Struct.builder(1).put("document", document).build();
    }

    /** Returns the processor time per statement. */
    private static double cpuMicros(Insert insert, AtomicLong inserted) throws InterruptedException {
        OperatingSystemMXBean process = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        Semaphore free = new Semaphore(IN_FLIGHT);
        inserted.set(0);
        long before = process.getProcessCpuTime();
        for (int i = 0; i < STATEMENTS_PER_ROUND; i++) {
            free.acquire();
            insert.begin(i, free::release);
        }
        free.acquire(IN_FLIGHT);
        long took = process.getProcessCpuTime() - before;
        if (inserted.get() != STATEMENTS_PER_ROUND) {
            throw new BenchmarkFailure(inserted + " documents of " + STATEMENTS_PER_ROUND + " were inserted");
        }
        return took / 1e3 / STATEMENTS_PER_ROUND;
    }
}
