package io.ibid.bench.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ColdBenchmarksTest {

    @TempDir
    Path folder;

    @Test
    void the_rows_have_the_names_that_scripts_ask_for() {
        assertThat(ColdBenchmarks.all().stream().map(Benchmark::name))
                .containsExactly(
                        "cold/open",
                        "cold/first-10k",
                        "cold/first-row",
                        "cold/peers",
                        "cold/first-100k",
                        "cold/small-heap",
                        "cold/write-wait",
                        "cold/update",
                        "cold/wake-ups");
    }

    @Test
    @Tag("long")
    void updates_follow_a_first_sync_between_fresh_processes() throws IOException, InterruptedException {
        List<Measurement> lines = new UpdateBenchmark("cold/test", 100, 10).run(Settings.trial(folder));
        assertThat(lines).extracting(Measurement::bench).containsExactly("cold/test", "cold/test-p99", "cold/test-cpu");
        assertThat(lines.get(0).value())
                .isPositive()
                .isLessThanOrEqualTo(lines.get(1).value());
    }

    /** The heap is too small to stage or commit the documents in memory. */
    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void a_first_sync_writes_at_most_three_times_its_documents() throws IOException, InterruptedException {
        assertThat(FirstSyncBenchmark.withSmallHeap("cold/test", 50_000)
                        .run(Settings.trial(folder).withAllStores()))
                .filteredOn(line -> line.bench().contains("-written"))
                .hasSize(3)
                .allSatisfy(line -> assertThat(line.value()).isBetween(0.8, 3.0));
    }

    @Test
    @Tag("long")
    @EnabledOnOs(OS.LINUX)
    void an_idle_device_in_the_background_wakes_less_than_once_a_second() throws IOException, InterruptedException {
        assertThat(new WakeUpBenchmark("cold/test").run(Settings.trial(folder).withAllStores()))
                .filteredOn(line -> !line.bench().contains("-jvm"))
                .hasSize(3)
                .allSatisfy(line -> assertThat(line.value()).isStrictlyBetween(0.0, 1.0));
    }
}
