package io.ibid.bench.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SyncBenchmarksTest {

    @TempDir
    Path folder;

    @Test
    void the_rows_have_the_names_that_scripts_ask_for() {
        assertThat(SyncBenchmarks.all().stream().map(Benchmark::name))
                .containsExactly(
                        "sync/first-10k",
                        "sync/update-latency",
                        "sync/update-bytes",
                        "sync/list-append",
                        "sync/hundred-changes");
    }

    @Test
    @Tag("long")
    void a_first_sync_gives_a_line_for_its_speed_and_one_for_its_bytes() throws IOException, InterruptedException {
        List<Measurement> lines = new FirstSyncBenchmark("sync/test", 300).run(Settings.trial(folder));
        assertThat(lines).extracting(Measurement::reference).containsExactly("socket+rocksdb", "json");
        assertThat(lines.get(0).value()).isGreaterThanOrEqualTo(1.0);
        assertThat(lines.get(1).met()).isTrue();
        assertThat(lines.get(1).value()).isBetween(60.0, 240.0);
    }

    @Test
    @Tag("long")
    void the_tap_records_the_turn_of_each_frame() throws IOException, InterruptedException {
        try (Sender sender = new Sender(folder.resolve("sender"), 50);
                Tap tap = new Tap(sender.address(), 50);
                ReceiverProcess receiver = new ReceiverProcess()) {
            receiver.checkClock();
            receiver.open(folder.resolve("receiver"), tap.address());
            assertThat(receiver.sync(50).commits()).isEqualTo(1);
            receiver.observe(sender.ids().subList(0, 1));
            // The first change after the backfill also brings credit for the live lane.
            sender.update(sender.ids().getFirst(), "counter", Value.of(6));
            assertThat(receiver.saw().value()).isEqualTo(6);
            tap.awaitQuiet(500);
            tap.clear();
            sender.update(sender.ids().getFirst(), "counter", Value.of(7));
            assertThat(receiver.saw().value()).isEqualTo(7);
            tap.awaitQuiet(300);
            List<Tap.Frame> frames = tap.frames();
            assertThat(frames).as("%s", frames).extracting(Tap.Frame::isUp).containsExactly(false, true);
            assertThat(frames.get(1).turn()).isEqualTo(frames.get(0).turn() + 1);
            sender.checkDurability();
        }
    }

    @Test
    @Tag("long")
    void an_append_to_a_list_sends_less_than_one_to_an_array() throws IOException, InterruptedException {
        List<Measurement> lines = new ListAppendBenchmark("sync/test", 100).run(Settings.trial(folder));

        assertThat(lines).extracting(Measurement::unit).containsExactly("ms", "B", "B");
        assertThat(lines.subList(1, 3))
                .allSatisfy(line -> assertThat(line.ratio()).isBetween(0.01, 0.5));
    }

    @Test
    void a_receiver_that_cannot_run_a_command_reports_the_error() throws IOException {
        try (ReceiverProcess receiver = new ReceiverProcess()) {
            assertThatThrownBy(receiver::start)
                    .isInstanceOf(BenchmarkFailure.class)
                    .hasMessageContaining("nothing is open");
        }
    }
}
