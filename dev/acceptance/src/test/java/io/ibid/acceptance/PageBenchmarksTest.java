package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Bench;
import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** In this module, because the benchmarks start {@code ibid serve}. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PageBenchmarksTest {
    @TempDir
    private Path folder;

    @Test
    void the_run_of_the_main_page_fills_every_cell() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        assertFillsEveryCell("performance.md");
    }

    @Test
    void the_run_of_the_page_on_radios_fills_every_cell() throws Exception {
        assertFillsEveryCell("performance-radio.md");
    }

    @Test
    void the_run_of_the_page_on_sharing_fills_every_cell() throws Exception {
        assertFillsEveryCell("performance-sharing.md");
    }

    @Test
    void the_run_of_the_page_on_fleets_fills_every_cell() throws Exception {
        Programs.require("postgres", LocalPostgres.find());
        assertFillsEveryCell("performance-fleet.md");
    }

    private void assertFillsEveryCell(String name) throws Exception {
        Path page = Files.copy(Path.of("../../docs", name), folder.resolve("page.md"));
        StringWriter progress = new StringWriter();

        assertThat(Bench.runTrial(page, folder, new PrintWriter(progress)))
                .as("%s", progress)
                .isZero();

        assertThat(Files.readAllLines(page)).noneMatch(line -> line.contains("| not measured"));
    }
}
