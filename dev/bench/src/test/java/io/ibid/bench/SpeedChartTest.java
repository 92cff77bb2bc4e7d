package io.ibid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.GeneratedFile;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Reads({"docs/images/speed.svg", "docs/performance.md", "docs/performance-native.md", "docs/performance-web.md"})
final class SpeedChartTest {
    private static final Path DOCS = Checkout.ROOT.resolve("docs");

    @Test
    void the_chart_shows_the_figures_of_the_pages() throws IOException {
        new GeneratedFile("docs/images/speed.svg", getClass())
                .check(SpeedChart.draw(DOCS).lines().toList());
    }

    @Test
    void bars_are_in_proportion_to_their_figures(@TempDir Path docs) throws IOException {
        for (String name : List.of("performance.md", "performance-native.md")) {
            Files.copy(DOCS.resolve(name), docs.resolve(name));
        }
        Path chart =
                Files.createFile(Files.createDirectory(docs.resolve("images")).resolve("speed.svg"));

        SpeedChart.redrawBeside(Files.writeString(docs.resolve("performance-web.md"), """
                | Benchmark | Work | Unit | Ibid | RxDB | PouchDB |
                |---|---|---|---|---|---|
                | `web/first-10k` | a sync | ms | 2,050 | 410 | not measured |
                | `web/reload-10k` | a reload | ms | not measured | not measured | not measured |
                """));

        assertThat(chart)
                .content()
                .containsSubsequence(
                        "Chromium: first sync",
                        "width=\"205\"",
                        ">2,050 ms<",
                        "width=\"41\"",
                        ">410 ms<",
                        "width=\"0\"",
                        ">not measured<",
                        "Chromium: reload");
    }
}
