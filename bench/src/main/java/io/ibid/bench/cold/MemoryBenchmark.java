package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.util.List;

/** The receiver's peak resident memory up to the end of a first sync: heap, compilers, code and RocksDB. Needs Linux. */
record MemoryBenchmark(String name, int documents) implements Benchmark {
    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        Measurement memory =
                new FirstSyncBenchmark(name, documents).run(settings).getLast();
        if (Double.isNaN(memory.value())) {
            throw new BenchmarkFailure("resident memory is read from /proc, which this system lacks");
        }
        return List.of(ColdBenchmarks.median(name, List.of(memory.value()), memory.unit(), memory.goal()));
    }
}
