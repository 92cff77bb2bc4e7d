package io.ibid.bench.scaling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.scaling.StatementClient.Action;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.syntax.Parser;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Reads("docs/reference/commands.md")
final class ScalingBenchmarkTest {
    private static final List<StatementFeature> FEATURES = Stream.of(
                    StatementFeatures.ofDevices(), StatementFeatures.ofServers())
            .flatMap(List::stream)
            .toList();

    /** These commands read no documents, run until they are stopped, or need a further service. */
    private static final String UNMEASURED_COMMANDS = """
            classpath completion decrypt demo docs example install kafka keygen new package peer permissions \
            serve shell undo""";

    @TempDir
    private Path folder;

    @Test
    void every_function_is_measured() {
        assertThat(Functions.names())
                .allMatch(name -> FEATURES.stream()
                        .map(feature ->
                                feature.statement().toLowerCase(Locale.ROOT).replace("`", ""))
                        .anyMatch(statement -> statement.contains(" " + name + "(")));
    }

    @Test
    void every_kind_of_statement_is_measured() {
        assertThat(FEATURES.stream()
                        .filter(feature -> !feature.statement().isEmpty())
                        .map(feature -> StatementKind.of(Parser.parse(feature.statement()))))
                .contains(StatementKind.values());
    }

    @Test
    void every_system_collection_of_a_device_is_measured() {
        try (Ditto ditto = DittoFactory.create(
                new DittoConfig.Builder("scaling").persistenceDirectory(folder).build())) {
            String query = "SELECT name FROM system:all_collections WHERE datasource = 'system'";
            assertThat(ditto.store.execute(query).getItems())
                    .isNotEmpty()
                    .allSatisfy(row -> assertThat(StatementFeatures.ofDevices())
                            .extracting(StatementFeature::name)
                            .contains("system/" + row.as(Named.class).name() + "/idle"));
        }
    }

    record Named(String name) {}

    @Test
    void every_system_collection_of_a_server_is_measured() throws IOException {
        String measured = StatementFeatures.ofServers().stream()
                .map(StatementFeature::name)
                .filter(name -> name.startsWith("system/") && name.endsWith("/scan"))
                .map(name -> "'" + name.split("/", -1)[1] + "'")
                .toList()
                .toString();
        try (ServerClient server = new ServerClient(folder)) {
            assertThatThrownBy(() -> server.perform(Action.EXECUTE, "SELECT * FROM system:data_sync_info", Map.of()))
                    .hasMessageContaining("not available on a server");
            assertThat(server.count("system:all_collections WHERE datasource = 'system'"
                            + " AND name NOT IN ['logs', 'data_sync_info'] AND name NOT IN " + measured))
                    .isZero();
        }
    }

    @Test
    void every_command_is_measured_or_exempt() throws IOException {
        Stream<String> measured = CommandFeatures.LINES.stream().map(CommandFeatures.Line::name);
        assertThat(Files.readAllLines(Checkout.ROOT.resolve("docs/reference/commands.md")).stream()
                        .filter(line -> line.matches("### [a-z]+"))
                        .map(line -> line.substring("### ".length())))
                .isNotEmpty()
                .isSubsetOf(Stream.concat(measured, Stream.of(UNMEASURED_COMMANDS.split(" ")))
                        .toList());
    }

    @Test
    void a_factor_that_is_too_high_is_measured_again() throws Exception {
        double[] largeNs = {90e6};
        SizePair pair = SizePair.measure(
                "test",
                Growth.LINEAR,
                1,
                () -> new Usage(1e6, Double.NaN),
                () -> new Usage(largeNs[0] /= 3, Double.NaN));
        assertThat(pair.lines()).extracting(Measurement::ratio).containsExactly(10.0);
    }

    @Test
    void a_slow_first_run_is_no_cliff() throws Exception {
        double[] largeNs = {1e11};
        SizePair pair = SizePair.measure(
                "test",
                Growth.LINEAR,
                1,
                () -> new Usage(1e6, Double.NaN),
                () -> new Usage(largeNs[0] /= 100, Double.NaN));
        assertThat(pair.lines()).extracting(Measurement::ratio).containsExactly(10.0);
    }

    @Test
    @Tag("long")
    void no_statement_allocates_more_than_its_job_allows() throws Exception {
        assertThat(new ScalingBenchmark(List.of("scaling/java")).run(Settings.trial(folder)))
                .filteredOn(line -> line.unit().equals("kB"))
                .isNotEmpty()
                .allMatch(line -> Boolean.TRUE.equals(line.met()));
    }
}
