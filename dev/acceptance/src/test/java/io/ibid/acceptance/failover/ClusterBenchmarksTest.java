package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.cluster.ClusterBenchmarks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In this module, because the benchmarks start {@code ibid serve}. */
@Tag("long")
class ClusterBenchmarksTest {
    @TempDir
    private Path folder;

    @Test
    void each_row_measures_its_cluster_and_its_reference() throws Exception {
        for (Benchmark row : ClusterBenchmarks.all()) {
            List<Measurement> lines = row.run(Settings.trial(Files.createTempDirectory(folder, "row")));

            assertThat(lines.getFirst().bench()).isEqualTo(row.name());
            assertThat(lines)
                    .allSatisfy(line -> assertThat(line.ratio())
                            .as(line.json())
                            .isPositive()
                            .isFinite());
        }
    }
}
