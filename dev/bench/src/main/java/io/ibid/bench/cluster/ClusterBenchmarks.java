package io.ibid.bench.cluster;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.testbed.ClusterFailure;
import java.io.IOException;
import java.util.List;

/** The rows {@code cluster/*}. Each has a new cluster. */
public final class ClusterBenchmarks {
    private ClusterBenchmarks() {}

    public static List<Benchmark> all() {
        return List.of(
                new Row("cluster/writes", ClusterWrites::measure), new Row("cluster/failover", Failover::measure));
    }

    @FunctionalInterface
    private interface Work {
        List<Measurement> measure(String name, Testbed testbed, Settings settings)
                throws IOException, InterruptedException;
    }

    private record Row(String name, Work work) implements Benchmark {
        @Override
        public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
            try (Testbed testbed = new Testbed(settings)) {
                testbed.start();
                return work.measure(name, testbed, settings);
            } catch (ClusterFailure e) {
                throw new BenchmarkFailure(String.valueOf(e.getMessage()), e);
            }
        }
    }
}
