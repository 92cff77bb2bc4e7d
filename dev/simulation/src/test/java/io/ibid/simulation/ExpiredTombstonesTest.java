package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What deletions, evictions and departed devices cost after their time. */
@Tag("slow")
class ExpiredTombstonesTest extends SessionFixture {
    private static final long DAY_MS = 24 * 3_600_000L;
    private static final String FILTERED = "SELECT * FROM `cars` WHERE `_id` > 'a'";
    private static final int JOBS = 200;

    private String query = CARS;

    private void open(boolean isFiltered) {
        query = isFiltered ? FILTERED : CARS;
        server = lab.peer(true);
        device = lab.peer(false);

        lab.start(server, List.of());
        lab.start(device, List.of(server), query);
        lab.write(server, t -> Lab.insert(t, "cars", "kept", "color", "red"));
        lab.write(server, t -> IntStream.range(0, JOBS).forEach(n -> Lab.insert(t, "cars", "job" + n, "color", "red")));
        lab.run(1_000);
    }

    private void deleteJobs(int from, int to) {
        lab.write(server, t -> IntStream.range(from, to).forEach(n -> Lab.delete(t, "cars", "job" + n)));
        lab.run(1_000);
    }

    /** The device is off for some days, and then compares and purges. */
    private void returnAfter(int days) {
        device.die(false);
        lab.run(days * DAY_MS);
        lab.commits.clear();
        lab.sent.clear();
        lab.start(device, List.of(server), query);
        lab.run(130_000);
        assertThat(lab.errors()).isEmpty();
        lab.write(device, t -> Lab.insert(t, "dogs", "published", "at", "" + lab.time.nowUs()));
    }

    private List<ReconStep> stepsOfServer() {
        return lab.sent.stream()
                .filter(frame -> frame.from().equals(server.address()))
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Recon.class::isInstance)
                .map(message -> ((Message.Recon) message).step())
                .filter(ReconStep::isFromSender)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_daily_comparison_neither_lists_nor_sends_what_the_device_has_purged(boolean isFiltered) {
        open(isFiltered);
        deleteJobs(0, JOBS / 2);
        returnAfter(2);
        deleteJobs(JOBS / 2, JOBS);
        returnAfter(2);
        for (int day = 6; day <= 14; day += 2) {
            returnAfter(2);
            assertThat(stepsOfServer()).as("day %d", day).containsOnly(new ReconStep.Equal());
            assertThat(lab.commits).noneMatch(commit -> commit.contains("job"));
        }
        assertThat(Lab.knows(device, "cars", "job1")).isFalse();
        assertThat(Lab.knows(server, "cars", "job1")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_stale_copy_gets_only_its_own_expired_tombstone(boolean isFiltered) {
        open(isFiltered);
        SimulatedPeer neighbour = device;
        lab.write(neighbour, t -> Lab.insert(t, "dogs", "durable"));
        neighbour.die(false);
        deleteJobs(0, JOBS);
        lab.run(10 * DAY_MS);
        lab.start(neighbour, List.of());
        lab.write(neighbour, t -> IntStream.range(1, JOBS).forEach(n -> Lab.evict(t, "cars", "job" + n)));
        device = lab.peer(false);

        lab.start(device, List.of(neighbour), query);
        lab.run(5_000);
        neighbour.die(false);
        assertThat(Lab.field(device, "cars", "job0", "color")).isEqualTo("red");

        // The device sends no cars, so only its own comparison can find the deletion.
        device.die(false);
        lab.start(device, List.of(server), query);
        set(
                device,
                "user_collection_sync_scopes",
                Value.Struct.builder().put("cars", Value.of("LocalPeerOnly")).build());
        lab.run(5_000);

        assertThat(lab.errors()).isEmpty();
        assertThat(Lab.field(device, "cars", "job0", "color")).isEqualTo("nothing");
        assertThat(Lab.knows(device, "cars", "job1")).isFalse();
        assertThat(stepsOfServer().contains(new ReconStep.Abridged())).isEqualTo(!isFiltered);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void each_retention_has_its_own_setting(boolean ofEvictions) {
        open(false);
        device.die(false);
        set(server, ofEvictions ? "evicted_version_retention_days" : "purge_record_retention_days", Value.of(40));
        deleteJobs(0, 1);
        lab.write(server, t -> Lab.evict(t, "cars", "kept"));
        for (boolean isOver : List.of(false, true)) {
            lab.run((isOver ? 3 : 39) * DAY_MS);
            lab.write(server, t -> Lab.insert(t, "dogs", "published " + isOver));
            try (Published state = Lab.process(server).database().published()) {
                assertThat(EvictedVersion.find(state.image(), new DocumentKey("cars", DocumentId.of(Value.of("kept"))))
                                == null)
                        .isEqualTo(isOver && ofEvictions);
                assertThat(new PurgeRecords(state.image())
                                .contains(state.image().collection("cars"), DocumentId.of(Value.of("job0"))))
                        .isEqualTo(!isOver || ofEvictions);
            }
        }
    }

    @Test
    void a_server_evicts_the_report_of_a_device_until_it_returns() {
        connect();
        set(server, "tombstone_reap_batch_size", Value.of(1));
        String reports = DocumentKey.SMALL_PEER_INFO;
        String own = device.peerKey().toString();
        lab.write(device, t -> Lab.insert(t, reports, own, "os", "Linux"));
        lab.write(server, t -> Lab.insert(t, reports, "left behind", "os", "Linux"));
        returnAfter(20);
        assertThat(Lab.knows(server, reports, "left behind")).isTrue();
        device.die(false);
        lab.write(server, t -> Lab.insert(t, reports, "of another server", "os", "Linux"));
        lab.write(server, t -> Lab.insert(t, reports, "asked for logs", "last_updated_at", "2001-01-01T00:00:00Z"));

        lab.run(12 * DAY_MS);
        List<String> all = List.of(own, "left behind", "of another server", "asked for logs");
        assertThat(all).filteredOn(id -> Lab.knows(server, reports, id)).containsExactly(own, "of another server");
        lab.run(20 * DAY_MS);
        assertThat(all).noneMatch(id -> Lab.knows(server, reports, id));

        lab.start(device, List.of(server), CARS);
        lab.run(10_000);
        assertThat(Lab.knows(server, reports, own)).isTrue();
    }
}
