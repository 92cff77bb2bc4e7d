package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Wherever a first sync comes from, the commits of a device read only the differences under the write lock. */
@Tag("slow")
class SeveralSendersTest extends SessionFixture {
    private static final int CARS_SENT = 200;

    private final Tuning.Scope scope = Tuning.production()
            .with(SyncThreshold.PREBUILD_BYTES, 400)
            .with(SyncThreshold.PREBUILD_STEP_BYTES, 8_000)
            .with(SyncThreshold.PREBUILD_SPARE_COMMITS, 10)
            .install();

    /** How many deltas the device has read in the final decision of each unit that has caused a change. */
    private final List<Integer> deltasUnderLock = new ArrayList<>();

    SeveralSendersTest() {
        lab = Lab.slow(500_000);
        server = lab.peer(true);
        lab.start(server, List.of());
        insertCars(server, CARS_SENT);
        device = lab.peer(false);
        device.useFiles(new Inspection());
        device.interceptor = () -> new Interceptor() {
            @Override
            public Writer wrap(Writer writer) {
                return (decision, done) -> writer.submit(head -> counted(decision.decide(head)), done);
            }
        };
    }

    private Proposal counted(Proposal proposal) {
        if (proposal instanceof Change.Unit change) {
            try (IncomingUnit.Deltas deltas = change.unit().open()) {
                int count = 0;
                while (deltas.next() != null) {
                    count++;
                }
                deltasUnderLock.add(count);
            }
        }
        return proposal;
    }

    @AfterEach
    void check() {
        try (scope;
                Published state = Lab.process(device).database().published()) {
            assertThat(Check.run(state.image().snapshot())).isEmpty();
            assertThat(Lab.process(device).stagedBytes()).isZero();
            assertThat(Lab.process(device).stateOf(CARS)).isEqualTo("complete");
        }
    }

    /** Returns a device that has the server's cars, and has left the server since. */
    private SimulatedPeer neighbour() {
        SimulatedPeer neighbour = lab.peer(false);
        lab.start(neighbour, List.of(server), CARS);
        lab.run(2_000);
        neighbour.die(false);
        lab.start(neighbour, List.of(), CARS);
        return neighbour;
    }

    private void syncFrom(List<SimulatedPeer> senders) {
        lab.sent.clear();
        lab.start(device, senders, CARS);
        lab.run(10_000);
    }

    private static long cars(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.image().count("cars").existing();
        }
    }

    private int bytesFrom(SimulatedPeer peer) {
        return lab.sent.stream()
                .filter(frame -> frame.from().equals(peer.address()))
                .mapToInt(Lab.Sent::bytes)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void backfills_that_end_together_merge_only_their_differences(int count) {
        List<SimulatedPeer> senders =
                IntStream.range(0, count).mapToObj(i -> neighbour()).toList();
        for (SimulatedPeer sender : senders) {
            lab.write(sender, t -> Lab.insert(t, "cars", sender.address(), "n", 1));
            lab.write(sender, t -> Lab.set(t, "cars", "id-100100", "by" + sender.number(), 1));
        }
        syncFrom(senders);

        assertThat(deltasUnderLock).hasSizeGreaterThanOrEqualTo(count).allMatch(deltas -> deltas <= count + 1);
        for (SimulatedPeer sender : senders) {
            assertThat(cars(sender)).isEqualTo(CARS_SENT + count);
            assertThat(Lab.field(senders.getFirst(), "cars", "id-100100", "by" + sender.number()))
                    .isEqualTo("1");
        }
    }

    @Test
    void the_second_sender_gets_back_only_digests() {
        syncFrom(List.of(server, neighbour()));

        assertThat(cars(device)).isEqualTo(CARS_SENT);
        assertThat(bytesFrom(device)).isLessThan(bytesFrom(server) / 5);
    }

    @Test
    void senders_with_different_documents_get_those_of_each_other() {
        SimulatedPeer other = lab.peer(false);
        lab.start(other, List.of(), CARS);
        insertOwnCars(other);
        syncFrom(List.of(server, other));

        assertThat(lab.labels()).contains("NEED");
        assertThat(List.of(server, other, device)).allMatch(peer -> cars(peer) == 2 * CARS_SENT);
        assertThat(deltasUnderLock).containsOnly(0);
    }

    @Test
    void a_server_passes_on_in_full_what_two_devices_upload_at_once() {
        SimulatedPeer empty = lab.peer(true);
        List<SimulatedPeer> uploaders = List.of(lab.peer(false), lab.peer(false));
        for (SimulatedPeer uploader : uploaders) {
            lab.start(uploader, List.of(), CARS);
            insertOwnCars(uploader);
        }
        lab.start(empty, uploaders);
        syncFrom(List.of(empty));

        assertThat(lab.labels()).doesNotContain("NEED");
        assertThat(uploaders).allMatch(peer -> cars(peer) == 2 * CARS_SENT);
    }

    private void insertOwnCars(SimulatedPeer peer) {
        lab.write(peer, t -> {
            for (int i = 0; i < CARS_SENT; i++) {
                Lab.insert(t, "cars", peer.address() + "-" + i, "text", "x".repeat(200));
            }
        });
    }

    @Test
    void a_first_sync_on_the_live_lane_of_a_sender_that_was_empty_is_built_in_steps_too() {
        SimulatedPeer relay = lab.peer(false);
        lab.start(relay, List.of(), CARS);
        syncFrom(List.of(relay));
        server.die(false);
        lab.start(server, List.of(relay));
        lab.run(10_000);

        assertThat(cars(device)).isEqualTo(CARS_SENT);
        assertThat(deltasUnderLock).containsOnly(0);
    }
}
