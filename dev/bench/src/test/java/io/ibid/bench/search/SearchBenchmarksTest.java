package io.ibid.bench.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.search.SearchSide.Hit;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SearchBenchmarksTest {
    @TempDir
    Path folder;

    @Test
    void without_wordnet_the_error_says_how_to_install_it() {
        assertThatThrownBy(() -> Entry.read(folder, 1)).hasMessageContaining("apt-get install wordnet-base");
    }

    @Test
    void a_missing_repeated_or_foreign_result_fails_the_run() {
        Hit tea = new Hit("n1", "tea");
        List<Hit> expected = List.of(tea, new Hit("n2", "green tea"));
        SearchSide.check("tea", expected.reversed(), expected, 20);
        SearchSide.check("tea", List.of(tea), expected, 1);

        for (List<Hit> wrong : List.of(List.of(tea), List.of(tea, tea), List.of(tea, new Hit("n3", "coffee")))) {
            assertThatThrownBy(() -> SearchSide.check("tea", wrong, expected, 20))
                    .hasMessageContaining("of the 2 that FTS5 finds");
        }
    }

    @Test
    @Tag("long")
    void a_tenth_of_wordnet_gives_the_results_of_fts5_and_the_rows_of_the_page()
            throws IOException, InterruptedException {
        Programs.requireFile("/usr/share/wordnet/data.noun");
        assertThat(Entry.read(Entry.WORDNET, 1)).hasSize(117_659);
        List<Measurement> lines = new ArrayList<>();

        for (Benchmark row :
                List.of(new QueriesBenchmark("search/queries", 10), new BuildBenchmark("search/build", 10))) {
            lines.addAll(row.run(Settings.trial(folder)));
        }

        String page = Files.readString(Path.of("../../docs/performance-search.md"));
        assertThat(lines).hasSize(QueryKind.values().length + 3).allSatisfy(line -> {
            assertThat(line.ratio()).isFinite();
            assertThat(page).containsPattern("\\| `" + line.bench() + "` \\|[^|]*\\| " + line.unit() + " \\|");
        });
    }
}
