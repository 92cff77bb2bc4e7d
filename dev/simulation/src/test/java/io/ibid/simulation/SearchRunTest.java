package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Full-text and array indexes give the rows of a scan under merges, evictions, crashes and restores. */
@Tag("slow")
class SearchRunTest {

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Boolean.getBoolean("ibid.long") ? 300 : 2);
    }

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void storms_keep_every_invariant(int seed) {
        RunOptions options = seed % 2 == 0 ? RunOptions.STORMY : RunOptions.STORMY.tiny();
        assertThat(SimulationRun.run(options.withSearch().plan(seed)).violation())
                .isNull();
    }
}
