package io.ibid.bench.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
@Timeout(300)
class CustodyCostBenchmarkTest {
    /** This build stands in for the release, unless the variable of the benchmark names one. */
    @ParameterizedTest
    @EnumSource
    void both_sides_take_their_orders(OrderWork work, @TempDir Path folder) throws IOException {
        String release = System.getenv().getOrDefault("IBID_BENCH_RELEASE", System.getProperty("java.class.path"));
        assertThat(new CustodyCostBenchmark(work, 5, release).run(Settings.trial(folder)))
                .singleElement()
                .satisfies(line -> assertThat(line.ratio()).isPositive().isFinite());
    }
}
