package io.ibid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmarks' documents fit their schema, and give the same results under it. */
@Tag("long")
class SchemaBenchmarksTest {
    @TempDir
    Path folder;

    @Test
    void a_row_of_the_store_is_compared() throws IOException, InterruptedException {
        assertThat(Bench.named(List.of("schema/insert-1")).getFirst().run(Settings.trial(folder)))
                .allMatch(line -> line.ratio() > 0)
                .map(Measurement::reference)
                .containsExactly("no-schema");
    }
}
