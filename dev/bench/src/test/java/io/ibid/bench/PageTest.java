package io.ibid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PageTest {
    private static final String OLD = """
            # Speed

            | Run | an older run |

            | Benchmark | Work | Unit | Ibid | SQLite | Ratio |
            |---|---|---|---|---|---|
            | `a/broken` | fails | ms | 1 | 2 | 0.5 |
            | `a/fine` | its speed | docs/s | 1 | 2 | 0.5 |
            | `a/fine` | its bytes | B | 1 | 2 | 0.5 |

            | Group | Work |
            |---|---|
            | `a` | stays |
            """;

    private final StringWriter progress = new StringWriter();

    @TempDir
    Path folder;

    private record Fixed(String name, Supplier<List<Measurement>> lines) implements Benchmark {
        @Override
        public List<Measurement> run(Settings settings) {
            return lines.get();
        }
    }

    @Test
    void a_failed_benchmark_loses_only_its_own_figures() throws IOException, InterruptedException {
        Path page = Files.writeString(folder.resolve("page.md"), OLD);
        Benchmark broken = new Fixed("a/broken", () -> {
            throw new IllegalStateException("no disk");
        });
        Benchmark fine = new Fixed(
                "a/fine",
                () -> List.of(
                        new Measurement(
                                "a/fine",
                                "sqlite",
                                12_345,
                                6_000,
                                "docs/s",
                                Better.HIGHER,
                                2.0575,
                                1.9,
                                2.2,
                                3.0,
                                false),
                        Figure.of("a/fine", "sqlite", List.of(62.0), 31, "B", Better.LOWER, 85.0)));

        assertThat(run(page, List.of(Step.unwarmed(broken, 1), Step.unwarmed(fine, 1))))
                .isEqualTo(1);

        assertThat(progress.toString()).contains("error: a/broken", "no disk", ">= 3x NO");
        assertThat(Files.readString(page))
                .containsPattern("\\| Run \\| Ibid \\d.* JDK \\d.* cores")
                .endsWith("""
                        | `a/broken` | fails | ms | not measured | not measured | not measured |
                        | `a/fine` | its speed | docs/s | 12,300 | 6,000 | 2.06 (1.9 to 2.2) |
                        | `a/fine` | its bytes | B | 62 | 31 | 2 |

                        | Group | Work |
                        |---|---|
                        | `a` | stays |
                        """);
    }

    @Test
    void a_row_whose_program_is_missing_is_left_out_by_name() throws IOException, InterruptedException {
        Path page = Files.writeString(folder.resolve("page.md"), OLD);
        Benchmark impossible = new Benchmark() {
            @Override
            public String name() {
                return "a/broken";
            }

            @Override
            public Optional<String> missingProgram() {
                return Optional.of("PostgreSQL");
            }

            @Override
            public List<Measurement> run(Settings settings) {
                throw new BenchmarkFailure("found no PostgreSQL");
            }
        };

        assertThat(run(page, List.of(Step.unwarmed(impossible, 1), Step.unwarmed(new Fixed("a/fine", List::of), 1))))
                .isZero();

        assertThat(progress.toString()).contains("leaving out a/broken, because this machine has no PostgreSQL");
        assertThat(Files.readString(page)).contains("| `a/broken` | fails | ms | not measured |");
    }

    @Test
    void a_row_of_stores_has_each_figure_and_the_ratio_of_the_store_with_a_key() {
        Samples samples = new Samples("a/disk", "MB");
        samples.add(StoreVariant.ROCKSDB, 10);
        samples.add(StoreVariant.SORTED, 12);
        samples.add(StoreVariant.ENCRYPTED, 15);
        String page = """
                | Benchmark | Work | Unit | RocksDB | Sorted files | With a key | Over RocksDB |
                | `a/disk` | size | MB |
                """;

        assertThat(Page.fill(page, "", samples.lines(1.3))).contains("| 10 | 12 | 15 | 1.5 |");
        assertThat(Page.fill(page, "", samples.bounded(14))).contains("| 10 | 12 | 15 | 1.5 |");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-native", "-radio", "-search", "-sharing", "-start", "-web"})
    void a_page_leaves_goals_to_the_output(String suffix) throws IOException {
        assertThat(Files.readAllLines(Path.of("../../docs/performance" + suffix + ".md")))
                .noneMatch(line -> line.contains("goal"));
    }

    @Test
    void a_file_without_tables_is_rejected_before_the_run() throws IOException, InterruptedException {
        for (Path file : List.of(Files.writeString(folder.resolve("notes.md"), "mine"), folder.resolve("absent.md"))) {
            assertThat(Bench.run(options(file), new PrintWriter(new StringWriter()), new PrintWriter(progress)))
                    .isEqualTo(2);
            assertThat(progress.toString()).contains(file + " is no page");
        }
    }

    private int run(Path page, List<Step> steps) throws IOException, InterruptedException {
        return Bench.run(steps, options(page), new PrintWriter(new StringWriter()), new PrintWriter(progress));
    }

    private Bench.Options options(Path page) {
        return new Bench.Options(List.of(), false, false, Bench.ROUNDS_MIN, null, folder, page);
    }
}
