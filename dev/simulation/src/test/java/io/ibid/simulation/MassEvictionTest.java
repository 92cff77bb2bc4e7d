package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscribed documents come back however many are evicted at once, and no peer reports a protocol violation. */
class MassEvictionTest extends SessionFixture {
    private static final int CARS_EVICTED = 300;
    private static final Tuning FEW_IN_RESUME = Tuning.production().with(SyncThreshold.RESUME_EVICTIONS, 10);

    /** The errors that ended sessions until all cars were back. */
    private List<FaultCode> evictAllWhileConnected(Tuning tuning) {
        try (Tuning.Scope scope = tuning.install()) {
            connect();
            insertCars(server, CARS_EVICTED);
            lab.run(2_000);
            lab.write(device, t -> ids().forEach(id -> Lab.evict(t, "cars", id)));
            lab.run(10_000);
            assertThat(ids()).allMatch(id -> Lab.knows(device, "cars", id));
        }
        return lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Fault.class::isInstance)
                .map(fault -> ((Message.Fault) fault).code())
                .toList();
    }

    private static List<String> ids() {
        return IntStream.range(0, CARS_EVICTED)
                .mapToObj(i -> "id-" + (100_000 + i))
                .toList();
    }

    @Test
    void evictions_within_the_limits_keep_the_session() {
        assertThat(evictAllWhileConnected(FEW_IN_RESUME.with(SyncThreshold.REMEMBERED_EVICTIONS, 10)))
                .isEmpty();
    }

    @Test
    void a_receiver_with_too_many_to_name_reconnects_once() {
        assertThat(evictAllWhileConnected(FEW_IN_RESUME.with(SyncThreshold.UNCONFIRMED_EVICTIONS, 50)))
                .containsExactly(FaultCode.BUSY);
        assertThat(lab.labels()).doesNotContain("FORGET");
    }

    @Test
    void the_frame_size_setting_splits_a_long_list_of_evictions() {
        assertThat(largestFrameOfMassEviction(1 << 20)).isGreaterThan(65_536);
        assertThat(largestFrameOfMassEviction(65_536)).isLessThanOrEqualTo(65_536);
    }

    private static int largestFrameOfMassEviction(int frameBytesMax) {
        List<String> ids = ids().stream().map(id -> id + "-".repeat(240)).toList();
        Lab scenario = new Lab();
        SimulatedPeer sender = scenario.peer(true);
        SimulatedPeer receiver = scenario.peer(false);
        receiver.frameBytesMax = frameBytesMax;
        scenario.start(sender, List.of());
        scenario.start(receiver, List.of(sender), CARS);
        scenario.write(sender, t -> ids.forEach(id -> Lab.insert(t, "cars", id, "color", "red")));
        scenario.run(2_000);
        scenario.write(receiver, t -> ids.forEach(id -> Lab.evict(t, "cars", id)));
        scenario.run(10_000);
        assertThat(ids).allMatch(id -> Lab.knows(receiver, "cars", id));
        return scenario.sent.stream().mapToInt(Lab.Sent::bytes).max().orElseThrow();
    }

    /** Earlier releases name any number of evictions. */
    @Test
    void a_sender_that_receives_too_many_evictions_reconnects_once() {
        assertThat(evictAllWhileConnected(FEW_IN_RESUME.with(SyncThreshold.QUEUED_EVICTIONS, 100)))
                .containsExactly(FaultCode.BUSY);
    }

    /**
     * The device has only staged the cars when the server compares, and would assume that the server holds the
     * documents that came from it.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_server_with_too_many_to_name_gets_back_what_a_resumed_backfill_had_staged(boolean isKilledAfterwards) {
        try (Tuning.Scope scope = FEW_IN_RESUME.install()) {
            lab = Lab.slow(5_000);
            server = lab.peer(true);
            device = lab.peer(false);
            lab.start(server, List.of());
            lab.start(device, List.of(server));
            lab.write(device, t -> Lab.insert(t, "notes", "note"));
            insertCars(server, CARS_EVICTED);
            lab.run(2_000);
            lab.subscribe(device, CARS);
            lab.run(4_000);
            Lab.process(device).database().sync().disconnect(server.address());
            lab.run(3_000);
            List<String> evicted = ids().subList(0, 20);
            lab.write(server, t -> evicted.forEach(id -> Lab.evict(t, "cars", id)));
            assertThat(Lab.knows(device, "cars", evicted.getFirst())).isFalse();

            Lab.process(device).database().sync().connect(server.address());
            while (!Lab.knows(device, "cars", ids().getLast())) {
                lab.run(10);
            }
            assertThat(evicted).allMatch(id -> Lab.knows(device, "cars", id));
            if (isKilledAfterwards) {
                lab.write(device, t -> Lab.insert(t, "notes", "another note"));
                lab.run(200);
                server.die(false);
                lab.start(server, List.of());
            }
            lab.run(30_000);

            assertThat(evicted).allMatch(id -> Lab.knows(server, "cars", id));
            lab.sent.clear();
            lab.run(30_000);
            assertThat(lab.labels()).doesNotContain("HELLO");
        }
    }
}
