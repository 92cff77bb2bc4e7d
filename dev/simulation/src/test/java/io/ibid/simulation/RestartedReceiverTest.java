package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backfill resumes after its receiver was killed. */
class RestartedReceiverTest extends SessionFixture {
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final int COUNT = 2_000;

    /** So long that most of the bikes have arrived. */
    private static final long KILL_MS = 7_000;

    @BeforeEach
    void startServer() {
        lab = Lab.slow(500_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
    }

    private void insertBikes(SimulatedPeer peer) {
        lab.write(peer, t -> {
            for (int i = 0; i < COUNT; i++) {
                Lab.insert(t, "bikes", "b" + i, "text", "x".repeat(2_000) + i);
            }
        });
    }

    private long sentTo(SimulatedPeer peer) {
        return lab.sent.stream()
                .filter(frame -> frame.to().equals(peer.address()))
                .flatMap(frame -> frame.messages().stream())
                .mapToLong(message ->
                        message instanceof Message.Chunk chunk ? chunk.entries().size() : 0)
                .sum();
    }

    private void killDuringBackfill(SimulatedPeer receiver) {
        lab.run(KILL_MS);
        assertThat(sentTo(receiver)).isGreaterThan(COUNT / 2);
        assertThat(Lab.knows(receiver, "bikes", "b0")).isFalse();
        receiver.die(true);
    }

    private void assertHasAllBikes(SimulatedPeer peer) {
        for (int i = 0; i < COUNT; i++) {
            assertThat(Lab.knows(peer, "bikes", "b" + i)).as("bike %d", i).isTrue();
        }
    }

    @Test
    void an_upload_resumes_after_a_restart_of_the_server() {
        lab.start(device, List.of());
        insertBikes(device);
        Lab.process(device).database().sync().connect(server.address());
        killDuringBackfill(server);

        lab.start(server, List.of());
        lab.run(20_000);

        assertHasAllBikes(server);
        assertThat(sentTo(server)).isLessThan(COUNT * 5 / 4);
        assertThat(Lab.process(server).stagedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_device_defers_its_merges_only_while_it_saves_a_backfill(boolean isInterrupted) {
        insertBikes(server);
        lab.start(device, List.of(server), BIKES);
        lab.run(KILL_MS);
        assertThat(Lab.process(device).defersMerges()).isTrue();

        if (isInterrupted) {
            server.die(true);
        }
        lab.run(40_000);

        assertThat(Lab.knows(device, "bikes", "b0")).isNotEqualTo(isInterrupted);
        assertThat(Lab.process(device).defersMerges()).isFalse();
    }

    @Test
    void a_backfill_resumes_although_the_restarted_app_subscribes_only_after_it_has_connected() {
        insertBikes(server);
        lab.start(device, List.of(server), BIKES);
        killDuringBackfill(device);

        lab.start(device, List.of(server));
        lab.run(10_000);
        lab.subscribe(device, BIKES);
        lab.run(20_000);

        assertHasAllBikes(device);
        assertThat(sentTo(device)).isLessThan(COUNT * 5 / 4);
    }

    @Test
    void a_saved_backfill_is_dropped_if_the_restarted_app_does_not_subscribe_to_it() {
        insertBikes(server);
        lab.start(device, List.of(server), BIKES);
        killDuringBackfill(device);

        lab.start(device, List.of(server));
        lab.run(70_000);
        lab.sent.clear();
        lab.subscribe(device, BIKES);
        lab.run(20_000);

        assertThat(sentTo(device)).isEqualTo(COUNT);
    }

    @Test
    void the_progress_continues_after_a_restart() {
        insertBikes(server);
        lab.start(device, List.of(server), BIKES);
        killDuringBackfill(device);

        lab.start(device, List.of(server), BIKES);
        lab.run(200);

        Value progress = Lab.row(device, "sync_subscriptions", BIKES).get("progress");
        assertThat(((Value.Float) progress).value()).isBetween(0.6, 0.95);
    }

    /** Each run of staged entries has a changed document, so only the saved checkpoint can spare it. */
    @Test
    void a_backfill_resumes_although_the_sender_has_changed_documents_all_over_it() {
        insertBikes(server);
        lab.start(device, List.of(server), BIKES);
        killDuringBackfill(device);
        lab.write(server, t -> {
            for (int i = 0; i < COUNT; i += 5) {
                Lab.set(t, "bikes", "b" + i, "text", "changed");
            }
        });

        lab.start(device, List.of(server), BIKES);
        lab.run(20_000);

        assertHasAllBikes(device);
        assertThat(Lab.field(device, "bikes", "b0", "text")).isEqualTo("changed");
        assertThat(sentTo(device)).isLessThan(COUNT * 3 / 2);
    }

    @Test
    void a_document_that_the_backfill_has_skipped_returns_if_it_was_evicted_meanwhile() {
        SimulatedPeer neighbour = lab.peer(false);
        lab.start(neighbour, List.of(server), BIKES);
        lab.write(server, t -> Lab.insert(t, "bikes", "a", "text", "early"));
        lab.run(500);
        server.die(false);
        lab.start(device, List.of(neighbour), BIKES);
        lab.run(500);
        neighbour.die(false);
        device.die(false);
        lab.start(server, List.of());
        insertBikes(server);
        lab.start(device, List.of(server), BIKES);
        killDuringBackfill(device);
        lab.start(device, List.of());
        lab.write(device, t -> Lab.evict(t, "bikes", "a"));
        device.die(false);

        lab.start(device, List.of(server), BIKES);
        lab.run(20_000);

        assertHasAllBikes(device);
        assertThat(Lab.knows(device, "bikes", "a")).isTrue();
    }
}
