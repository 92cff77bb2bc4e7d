package io.ibid.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rows at small sizes: that they measure what they say. */
@Timeout(300)
class WireBenchmarksTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void a_return_is_compared_with_a_first_sync() throws Exception {
        List<Measurement> lines = new ForeignChangesBenchmark("wire/test", 3_000).run(settings());
        assertThat(lines).extracting(Measurement::unit).containsExactly("ms", "records");
        assertThat(lines.getLast().value()).isBetween(5.0, 100.0);
    }

    @Test
    @Tag("long")
    void past_and_concurrent_writers_are_measured_in_bytes() throws Exception {
        assertThat(value(new PastWritersBenchmark("wire/test", 20))).isBetween(20.0, 120.0);
        assertThat(value(new ReconnectionBenchmark("mesh/test", 5, 10))).isPositive();
    }

    private double value(Benchmark benchmark) throws IOException, InterruptedException {
        return benchmark.run(settings()).getFirst().value();
    }

    private Settings settings() {
        return Settings.trial(folder);
    }
}
