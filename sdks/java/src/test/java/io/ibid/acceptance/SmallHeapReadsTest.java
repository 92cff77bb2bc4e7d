package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a heap of 64 MiB, a read succeeds if its result is small, and otherwise fails with a specific error. */
@Tag("slow")
class SmallHeapReadsTest {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void observers_of_large_documents() throws Exception {
        assertThat(run("observers")).contains("An observer's query failed").doesNotContain("listener failed");
    }

    @Test
    @Tag("long")
    void sorts_and_results_of_large_documents() throws Exception {
        run("sorts");
    }

    @Test
    @Tag("long")
    void many_statements_with_long_texts_or_large_arguments() throws Exception {
        run("statements");
    }

    private String run(String scenario) throws Exception {
        return Command.java(SmallHeapReads.class, "-Xmx64m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
                .arguments(scenario, directory)
                .output();
    }
}
