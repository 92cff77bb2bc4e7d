package io.ibid.bench.libibid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NativeFiguresTest {

    @Test
    void a_language_is_compared_with_c_and_with_sqlite_if_it_has_a_binding() {
        List<Measurement> lines = ReadsBenchmark.lines(
                Map.of("c", times(2_000, 2_000), "go", times(3_000, 9_000), "dart", times(5_000, 7_000)),
                Map.of("c", times(1_000, 1_000), "go", times(6_000, 18_000)));

        assertThat(lines)
                .extracting(Measurement::bench, Measurement::reference, Measurement::value, Measurement::met)
                .containsExactly(
                        tuple("native/read-c", "sqlite", 2.0, false),
                        tuple("native/read-dart", "", 7.0, null),
                        tuple("native/row-dart", "c", 5.0, false),
                        tuple("native/read-go", "sqlite", 9.0, true),
                        tuple("native/row-go", "c", 3.0, true));
    }

    @Test
    void a_program_that_has_read_other_documents_fails_the_benchmark() {
        assertThatThrownBy(() -> new ReadsBenchmark.Times().add(List.of("row 1", "document 2", "sum 6"), 7))
                .isInstanceOf(BenchmarkFailure.class)
                .hasMessageContaining("other documents");
    }

    @Test
    void the_longest_pause_comes_from_the_log_of_the_collector() {
        String log = """
                [0.061s] GC(0) Pause Incremental GC (Collect on allocation) 12.00M->3.50M 4.210ms
                WARN a write took 99.0ms
                [0.134s] GC(1) Pause Full GC (Collect on allocation) 40.00M->9.00M 17.500ms
                """;

        assertThat(App.longestPauseMs(log)).isEqualTo(17.5);
        assertThat(App.longestPauseMs("")).isNaN();
    }

    private static ReadsBenchmark.Times times(int rowNanos, int documentNanos) {
        ReadsBenchmark.Times times = new ReadsBenchmark.Times();
        times.add(List.of("row " + rowNanos, "document " + documentNanos, "sum 7"), 7);
        return times;
    }
}
