package io.ibid.postgres.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testbed.LocalPostgres;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mixes the writes of mostly offline devices and of a backend with the connector's steps, restarts, and some kinds of
 * {@link ModelEvent}. One thread runs them all on a real PostgreSQL, so a seed repeats: {@code -Dibid.seeds=7..7}.
 * {@code -Dibid.events=UNDO,RETRY} replaces the seed's choice of events.
 */
@Tag("slow")
class ConnectorModelTest {
    private static final Path TRACES = Path.of("target", "connector-model");

    private static LocalPostgres postgres;

    @TempDir
    Path folder;

    @BeforeAll
    static void startPostgres() throws GeneralSecurityException {
        Programs.require("postgres", LocalPostgres.find());
        postgres = ModelPostgres.startServer();
    }

    @AfterAll
    static void stopPostgres() {
        if (postgres != null) {
            postgres.close();
        }
    }

    static LongStream seeds() {
        return Stream.of(System.getProperty("ibid.seeds", Boolean.getBoolean("ibid.long") ? "1..200" : "1..20")
                        .split(",", -1))
                .map(range -> range.split("\\.\\.", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void every_write_arrives_once_or_loses_to_a_later_one_or_is_listed(long seed) throws Exception {
        String named = System.getProperty("ibid.events");
        run(
                seed,
                named == null
                        ? ModelEvent.choose(randomOf(-seed))
                        : Stream.of(named.split(","))
                                .filter(name -> !name.isEmpty())
                                .map(ModelEvent::valueOf)
                                .toList());
    }

    @Test
    void a_seed_repeats() throws Exception {
        List<ModelEvent> all = List.of(ModelEvent.values());

        assertThat(run(1, all)).isEqualTo(run(1, all));
    }

    private String run(long seed, List<ModelEvent> events) throws IOException {
        WriteOracle oracle = new WriteOracle();
        Path file = Files.createDirectories(TRACES).resolve(seed + ".txt");
        try (ModelPostgres backend = new ModelPostgres(postgres);
                ModelRun run = new ModelRun(
                        new ModelWorld(randomOf(seed), new ModelClock(), new ModelSchema(), oracle, backend),
                        events,
                        Files.createTempDirectory(folder, "run"))) {
            String trace = run.run();
            Files.writeString(file, trace + "\n");
            return trace;
        } catch (Exception | AssertionError e) {
            String failure = "Seed " + seed + " with " + events + " fails: " + e.getMessage();
            Files.writeString(file, oracle.steps() + "\n" + failure + "\n");
            throw new AssertionError(failure + "\nIts steps are in " + file.toAbsolutePath(), e);
        }
    }

    /** The first numbers of a Random hardly depend on a small seed. */
    private static Random randomOf(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }
}
