package io.ibid.bench.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LinksBenchmarkTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void a_backlog_is_measured_at_the_speed_of_its_link() throws InterruptedException {
        LinksBenchmark.Case small =
                new LinksBenchmark.Case("small", new Backlog(5, 2, 4_000), Shape.steady(40_000), Duration.ofDays(1));

        List<Measurement> rows = new LinksBenchmark(List.of(small)).run(Settings.trial(folder));

        assertThat(rows)
                .extracting(Measurement::bench)
                .containsExactly("links/small-up", "links/small-up-time", "links/small-down", "links/small-down-time");
        for (Measurement row : rows) {
            if (row.unit().equals("B")) {
                assertThat(row.value()).isBetween(40_000.0, 52_000.0);
            } else {
                assertThat(row.value()).isGreaterThan(1);
            }
        }
    }
}
