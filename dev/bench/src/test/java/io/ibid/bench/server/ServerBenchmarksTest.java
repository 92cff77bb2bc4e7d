package io.ibid.bench.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerBenchmarksTest {
    private static final Duration TURN = Duration.ofMillis(20);

    @TempDir
    Path folder;

    @Test
    void the_rows_have_the_names_that_scripts_ask_for() {
        assertThat(ServerBenchmarks.all())
                .extracting(Benchmark::name)
                .containsExactly(
                        "server/reads",
                        "server/writes",
                        "server/archive",
                        "server/neighbour",
                        "server/flood",
                        "server/idle-1000",
                        "server/warm-1000",
                        "server/idle-devices",
                        "fanout/unconcerned",
                        "fanout/unpermitted",
                        "fanout/all",
                        "fanout/reconnect-storm",
                        "sharing/share",
                        "sharing/unconcerned");
    }

    @Test
    @Tag("slow")
    void reads_report_throughput_and_latency_beside_bare_helidon() throws IOException, InterruptedException {
        List<Measurement> lines = new ReadsBenchmark("reads", 50, TURN).run(Settings.trial(folder));

        assertThat(lines)
                .extracting(Measurement::bench, Measurement::reference)
                .containsExactly(
                        tuple("reads", "helidon"), tuple("reads-p50", "helidon"), tuple("reads-p99", "helidon"));
        assertThat(lines)
                .allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
        assertThat(lines.get(1).value()).isLessThanOrEqualTo(lines.get(2).value());
    }

    @Test
    @Tag("long")
    void a_neighbour_of_a_noisy_tenant_gets_every_response() throws IOException, InterruptedException {
        List<Measurement> lines = new NeighbourBenchmark("neighbour", 20, false, TURN).run(Settings.trial(folder));

        assertThat(lines)
                .extracting(Measurement::bench, Measurement::reference)
                .containsExactly(tuple("neighbour", "alone"), tuple("neighbour-writes", "alone"));
        assertThat(lines)
                .allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("slow")
    void writes_report_throughput_and_latency_beside_group_commit() throws IOException, InterruptedException {
        List<Measurement> lines = new WritesBenchmark("writes", TURN).run(Settings.trial(folder));

        assertThat(lines)
                .extracting(Measurement::bench, Measurement::reference)
                .containsExactly(
                        tuple("writes", "helidon+group-commit"),
                        tuple("writes", "group-commit"),
                        tuple("writes-p50", "helidon+group-commit"),
                        tuple("writes-p99", "helidon+group-commit"));
        assertThat(lines)
                .allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("slow")
    void an_archive_is_measured_beside_a_server_without_one() throws IOException, InterruptedException {
        List<Measurement> lines = new ArchiveBenchmark("archive", TURN).run(Settings.trial(folder));

        assertThat(lines)
                .extracting(Measurement::bench, Measurement::reference)
                .containsExactly(tuple("archive", "no-archive"));
        assertThat(lines.getFirst().ratio()).isPositive().isFinite();
        assertThat(folder.resolve("archive")).isNotEmptyDirectory();
    }

    @Test
    void an_unexpected_response_fails_the_row() {
        try (BareHelidon helidon = new BareHelidon("{\"items\":[]}", body -> {})) {
            Load load = Load.overHttp(TURN, helidon.port(), number -> "{}", "\"items\":[{");

            assertThatThrownBy(() -> load.measure(0))
                    .isInstanceOf(BenchmarkFailure.class)
                    .hasMessageContaining("the response lacks");
        }
    }

    @Test
    @Tag("long")
    void idle_devices_are_measured_at_a_real_server() throws IOException, InterruptedException {
        List<Measurement> lines =
                new IdleDevicesBenchmark("idle", 20, 0, Duration.ofMillis(100)).run(Settings.trial(folder));

        assertThat(lines)
                .extracting(Measurement::bench)
                .containsExactly("idle", "idle-cpu", "idle-connect", "idle-connect-cpu");
        assertThat(lines.getFirst().value()).isPositive();
    }

    @Test
    @Tag("long")
    void a_reconnect_storm_is_measured_in_each_variant() throws IOException, InterruptedException {
        List<Measurement> lines = new ReconnectStormBenchmark("storm", 20).run(Settings.trial(folder));

        assertThat(lines)
                .extracting(Measurement::bench)
                .containsExactly(
                        "storm",
                        "storm-heap",
                        "storm-cpu",
                        "storm-retries",
                        "storm-tls",
                        "storm-tls-heap",
                        "storm-tls-cpu",
                        "storm-tls-retries",
                        "storm-tls-outage",
                        "storm-tls-outage-heap",
                        "storm-tls-outage-cpu",
                        "storm-tls-outage-retries");
        assertThat(lines.getFirst().value()).isPositive();
    }

    @Test
    @Tag("long")
    void a_write_reaches_all_devices_or_just_one() throws IOException, InterruptedException {
        List<Measurement> all = new BroadcastBenchmark("all", 20, 2).run(Settings.trial(folder));
        List<Measurement> one = new UnconcernedBenchmark("one", Filter.CONDITION, 2, 20, 40, Duration.ofMillis(500))
                .run(Settings.trial(folder));

        assertThat(all).extracting(Measurement::bench).containsExactly("all", "all-p50", "all-max");
        assertThat(all.get(1).value()).isPositive();
        assertThat(all.getFirst().value())
                .isBetween(all.get(1).value(), all.getLast().value());
        assertThat(one).extracting(Measurement::bench).containsExactly("one", "one-40");
        assertThat(one).allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("long")
    void a_write_reaches_just_the_device_that_may_read_it() throws IOException, InterruptedException {
        List<Measurement> one = new UnconcernedBenchmark("one", Filter.PERMISSIONS, 2, 20, 40, Duration.ofMillis(500))
                .run(Settings.trial(folder));

        assertThat(one).extracting(Measurement::bench).containsExactly("one", "one-40");
        assertThat(one).allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("long")
    void a_share_reaches_a_real_device() throws IOException, InterruptedException {
        List<Measurement> lines = new SharingBenchmark("share", 1_200, 6_000, 2).run(Settings.trial(folder));

        assertThat(lines).extracting(Measurement::bench).containsExactly("share", "share-cpu");
        assertThat(lines)
                .allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("long")
    void users_with_sets_are_measured_beside_users_without() throws IOException, InterruptedException {
        List<Measurement> lines =
                new UnchangedSetsBenchmark("sets", 20, Duration.ofMillis(500)).run(Settings.trial(folder));

        assertThat(lines).extracting(Measurement::bench).containsExactly("sets", "sets-member");
        assertThat(lines)
                .allSatisfy(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("long")
    void a_tenant_is_served_beside_a_flood() throws IOException, InterruptedException {
        assertThat(new FloodBenchmark("flood", 2, 16, TURN).run(Settings.trial(folder)))
                .singleElement()
                .satisfies(line -> assertThat(line.ratio()).isPositive().isFinite());
    }

    @Test
    @Tag("long")
    void a_device_with_permissions_resumes_after_a_broken_session() throws IOException, InterruptedException {
        try (Deployment deployment = Deployment.start(folder, 1, 1, false, Filter.PERMISSIONS);
                HttpConnection http = deployment.connect()) {
            deployment.disconnectAll();
            deployment.writeToStore(http, 0);
            deployment.reconnectAll();
            deployment.requireAllConnected();
        }
    }
}
