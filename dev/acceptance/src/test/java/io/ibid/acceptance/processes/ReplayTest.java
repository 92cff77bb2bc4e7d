package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Some iteration orders are randomized for each JVM, so repeating a run within one JVM proves too little. */
@Tag("slow")
class ReplayTest {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 20 : 3;

    @TempDir
    private Path folder;

    private List<String> traceHashes() throws Exception {
        Child.Ended ended = Child.run(folder, "simulate", "--seeds", "1.." + SEEDS, "--peers", "3");
        assertThat(ended.code()).as(ended.err()).isZero();
        return ended.out().lines().filter(line -> line.contains(", trace ")).toList();
    }

    @Test
    @Tag("long")
    void seeds_run_alike_in_two_processes() throws Exception {
        assertThat(traceHashes()).hasSize(SEEDS).isEqualTo(traceHashes());
    }
}
