package io.ibid.bench.sync;

import io.ibid.bench.Benchmark;
import java.util.List;

/** The rows {@code sync/*} between two processes. */
public final class SyncBenchmarks {

    private static final int DOCUMENTS = 10_000;

    private SyncBenchmarks() {}

    public static List<Benchmark> all() {
        return List.of(
                new FirstSyncBenchmark("sync/first-10k", DOCUMENTS),
                new UpdateLatencyBenchmark("sync/update-latency", DOCUMENTS),
                new UpdateBytesBenchmark("sync/update-bytes", DOCUMENTS),
                new ListAppendBenchmark("sync/list-append", 1_000),
                new HundredChangesBenchmark("sync/hundred-changes", DOCUMENTS));
    }
}
