package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Anti-entropy rounds that overlap other work of the session. They run every few seconds here. */
class AntiEntropyRacesTest extends SessionFixture {

    private static final String BLUE = "SELECT * FROM cars WHERE color = 'blue'";

    private Tuning.Scope frequentRounds;

    @BeforeEach
    void shortenTheInterval() {
        frequentRounds = Tuning.production()
                .with(SyncThreshold.ANTI_ENTROPY_INTERVAL_MS, 2_400)
                .with(SyncThreshold.ANTI_ENTROPY_PAUSE_MS, 1)
                .with(SyncThreshold.LINK_QUEUE_BYTES, 2_000)
                .install();
    }

    @AfterEach
    void restoreTheInterval() {
        frequentRounds.close();
    }

    private void insertLargeCars(int count) {
        lab.write(
                server,
                t -> IntStream.range(0, count)
                        .forEach(i -> Lab.insert(t, "cars", "large" + i, "text", "x".repeat(1_000))));
    }

    private long entriesTo(SimulatedPeer peer) {
        return lab.sent.stream()
                .filter(frame -> frame.to().equals(peer.address()))
                .flatMap(frame -> frame.messages().stream())
                .mapToLong(message ->
                        message instanceof Message.Chunk chunk ? chunk.entries().size() : 0)
                .sum();
    }

    @Test
    void a_round_does_not_ask_for_documents_that_are_in_flight() {
        lab = Lab.slow(10_000);
        connect();
        insertCars(server, 3);
        lab.run(10_000);
        lab.sent.clear();
        insertLargeCars(200);
        lab.run(60_000);
        assertThat(Lab.knows(device, "cars", "large199")).isTrue();
        assertThat(lab.labels()).contains("RECON");
        assertThat(entriesTo(device)).isLessThan(250);
    }

    @Test
    void no_round_keeps_a_reopened_collection_from_arriving() {
        lab = Lab.slow(10_000);
        connect();
        insertCars(server, 3);
        lab.run(10_000);
        scopeCars(SyncScope.LOCAL_PEER_ONLY);
        insertLargeCars(200);
        lab.run(1_000);
        lab.sent.clear();
        scopeCars(SyncScope.ALL_PEERS);
        lab.run(60_000);
        assertThat(Lab.knows(device, "cars", "large199")).isTrue();
        assertThat(entriesTo(device)).isLessThan(250);
    }

    private void scopeCars(SyncScope scope) {
        Lab.process(server).database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("cars", scope))));
    }

    /** The sender has never seen that token, and treats the query as new. */
    @Test
    void a_query_that_was_complete_at_commit_0_is_not_compared_during_its_backfill() {
        lab = Lab.slow(10_000);
        connect();
        assertThat(Lab.head(server)).isZero();
        Lab.process(device).database().sync().stop();
        insertLargeCars(200);
        lab.sent.clear();
        Lab.process(device).database().sync().start();
        lab.run(60_000);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .noneMatch(message ->
                        message instanceof Message.Fault fault && fault.code().isViolation());
        assertThat(Lab.knows(device, "cars", "large199")).isTrue();
    }

    @Test
    void a_round_may_open_while_the_sender_looks_up_the_request_of_the_one_before() {
        server = lab.peer(true);
        device = lab.peer(false);
        Withholding steps = new Withholding(device);
        lab.start(server, List.of());
        lab.start(device, List.of(server), BLUE);
        lab.write(server, t -> Lab.insert(t, "cars", "left", "color", "blue"));
        lab.run(1_000);
        // A copy that has left the query makes each round end with WANT.
        lab.write(server, t -> Lab.set(t, "cars", "left", "color", "red"));
        lab.run(1_000);
        List<ReconStep> held = new ArrayList<>();
        steps.hold(message -> message instanceof Message.Recon recon
                && (recon.step() instanceof ReconStep.Want
                        || (recon.step() instanceof ReconStep.Open && !held.isEmpty()))
                && held.add(recon.step()));
        lab.run(20_000);
        assertThat(held).hasExactlyElementsOfTypes(ReconStep.Want.class, ReconStep.Open.class);
        steps.release();
        lab.run(1_000);
        assertThat(lab.labels()).doesNotContain("ERROR");
    }

    @Test
    void a_document_that_the_sender_does_not_want_is_not_offered_in_every_round() {
        SimulatedPeer sender = lab.peer(false);
        device = lab.peer(false);
        lab.start(sender, List.of());
        lab.start(device, List.of(sender), CARS);
        insertCars(sender, 3);
        lab.write(device, t -> Lab.insert(t, "cars", "unwanted", "color", "red"));
        lab.run(2_000);
        // A query that returns makes a surplus offer if it is reconciled.
        lab.unsubscribe(device, CARS);
        lab.write(sender, t -> Lab.insert(t, "boats", "boat", "color", "red"));
        lab.run(2_000);
        lab.subscribe(device, CARS);
        lab.run(10_000);
        lab.sent.clear();
        lab.run(30_000);
        assertThat(lab.labels()).contains("RECON");
        assertThat(entriesTo(sender)).isZero();
    }
}
