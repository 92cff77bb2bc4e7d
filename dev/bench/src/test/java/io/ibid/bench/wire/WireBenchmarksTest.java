package io.ibid.bench.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rows at small sizes: that they measure what they say. */
@Timeout(300)
class WireBenchmarksTest {
    @TempDir
    private Path folder;

    @Test
    void the_rows_have_the_names_that_scripts_ask_for() {
        assertThat(WireBenchmarks.all().stream().map(Benchmark::name))
                .containsExactly(
                        "sync/five-hops",
                        "sync/sustained-updates",
                        "sync/hundred-peers",
                        "wire/one-field",
                        "wire/past-writers",
                        "wire/return",
                        "wire/foreign-changes",
                        "wire/scan",
                        "wire/equal-sets",
                        "wire/differences",
                        "wire/mesh",
                        "wire/signed",
                        "wire/metadata",
                        "wire/growth",
                        "wire/idle-session");
    }

    @Test
    @Tag("slow")
    void an_update_costs_more_than_its_value_and_less_than_a_document() throws Exception {
        assertThat(value(new OneFieldBenchmark("wire/test", 2))).isBetween(10.0, 200.0);
    }

    @Test
    @Tag("long")
    void a_return_is_timed_for_each_change() throws Exception {
        assertThat(value(new ReturnBenchmark("wire/test", 1_000))).isPositive();
    }

    @Test
    @Tag("long")
    void a_return_is_compared_with_a_first_sync() throws Exception {
        List<Measurement> lines = new ForeignChangesBenchmark("wire/test", 3_000).run(settings());
        assertThat(lines).extracting(Measurement::unit).containsExactly("ms", "records");
        assertThat(lines.getLast().value()).isBetween(5.0, 100.0);
    }

    @Test
    @Tag("long")
    void the_scan_of_a_remote_peer_is_timed_for_each_change() throws Exception {
        assertThat(value(new ScanBenchmark("wire/test", 1_000))).isPositive();
    }

    @Test
    @Tag("long")
    void a_first_contact_is_timed_until_both_know_that_they_are_equal() throws Exception {
        List<Measurement> lines = new EqualSetsBenchmark("wire/test", 500, 0).run(settings());
        assertThat(lines).extracting(Measurement::unit).containsExactly("docs/s", "B");
        assertThat(lines).allSatisfy(line -> assertThat(line.value()).isPositive());
        assertThat(value(new EqualSetsBenchmark("wire/test", 500, 20))).isGreaterThan(20);
    }

    @Test
    @Tag("long")
    void a_signed_catalogue_is_timed_on_each_hop_and_takes_more_bytes() throws Exception {
        List<Measurement> lines = new SignedBenchmark("wire/test", 500).run(settings());
        assertThat(lines).extracting(Measurement::unit).containsExactly("us/doc", "us/doc", "us/doc", "B/doc");
        assertThat(lines.getLast().ratio()).isGreaterThan(1.5);
    }

    @Test
    @Tag("long")
    void more_hops_take_longer_than_one() throws Exception {
        assertThat(new HopsBenchmark("wire/test", 3, 3, 10)
                        .run(settings())
                        .getFirst()
                        .ratio())
                .isGreaterThan(1);
    }

    @Test
    @Tag("long")
    void every_document_travels_once_to_each_peer_at_the_least() throws Exception {
        assertThat(value(new MeshBenchmark("wire/test", 5, 10))).isGreaterThan(1);
    }

    @Test
    void a_document_takes_at_least_its_noise_on_the_disk() throws Exception {
        assertThat(value(new MetadataBenchmark("wire/test", 1_000))).isBetween(270.0, 1_000.0);
    }

    @Test
    @Tag("slow")
    void a_store_is_measured_before_and_after_its_documents_have_changed() throws Exception {
        Measurement growth =
                new GrowthBenchmark("wire/test", 1_000, 2).run(settings()).getFirst();
        assertThat(growth.referenceValue()).isGreaterThan(270);
        assertThat(growth.ratio()).isBetween(0.9, 1.5);
    }

    @Test
    @Tag("long")
    void updates_go_through_one_link_and_documents_to_a_crowd() throws Exception {
        assertThat(value(new SustainedBenchmark("wire/test", 2, 1))).isGreaterThan(50);
        assertThat(value(new CrowdBenchmark("wire/test", 3, 20))).isGreaterThan(20);
    }

    @Test
    @Tag("long")
    void past_and_concurrent_writers_are_measured_in_bytes() throws Exception {
        assertThat(value(new PastWritersBenchmark("wire/test", 20))).isBetween(20.0, 120.0);
        assertThat(value(new MeetingBenchmark("mesh/test", 5, 10))).isPositive();
    }

    @Test
    void the_mesh_rows_have_the_names_that_scripts_ask_for() {
        assertThat(MeshBenchmarks.all().stream().map(Benchmark::name))
                .containsExactly(
                        "mesh/first-contact", "mesh/hops", "mesh/idle-bytes", "mesh/duplicates", "mesh/meeting");
    }

    @Test
    @Tag("long")
    void a_mesh_is_found_and_costs_more_than_a_pair_or_a_chain() throws Exception {
        assertThat(new FirstContactBenchmark("mesh/test").run(settings()))
                .hasSize(2)
                .allMatch(row -> row.value() > 0);
        assertThat(value(new IdleBytesBenchmark("mesh/test", 6, 8_000))).isBetween(1.0, 100.0);
        // Up to seven peers may settle as a star, which has no spare link and costs exactly as much as a chain.
        List<Measurement> duplicates = new DuplicatesBenchmark("mesh/test", 8, 20).run(settings());
        assertThat(duplicates.getLast().ratio()).isGreaterThan(1);
    }

    private double value(Benchmark benchmark) throws IOException, InterruptedException {
        return benchmark.run(settings()).getFirst().value();
    }

    private Settings settings() {
        return Settings.trial(folder);
    }
}
