package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backfill that no session will resume must leave the staging area at once, and not after a day. */
class AbandonedBackfillTest extends SessionFixture {

    private static final String BIKES = "SELECT * FROM bikes";

    AbandonedBackfillTest() {
        lab = new Lab(2_000, 4_096, 256 << 20);
    }

    private void insertBikes(SimulatedPeer sender) {
        lab.write(
                sender,
                t -> IntStream.range(0, 1_000).forEach(i -> Lab.insert(t, "bikes", "b" + i, "text", "x".repeat(400))));
    }

    private void stagePartOfTheBikes() {
        for (int ms = 0; ms < 1_000 && Lab.process(device).stagedBytes() < 150_000; ms++) {
            lab.run(1);
        }
        assertThat(Lab.process(device).stagedBytes()).isPositive();
        assertThat(Lab.knows(device, "bikes", "b0")).isFalse();
    }

    @Test
    void when_its_sender_was_restored() {
        connect();
        insertBikes(server);
        PowerCutStorage backup = server.disk().copy(1);
        lab.subscribe(device, BIKES);
        stagePartOfTheBikes();
        server.die(false);
        server.restore(backup, true);
        lab.start(server, List.of());
        lab.run(20_000);
        assertThat(Lab.knows(device, "bikes", "b999")).isTrue();
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    @Test
    void when_only_complete_queries_are_left_of_it() {
        connect();
        insertCars(server, 3);
        insertBikes(server);
        lab.run(2_000);
        // Without a CUT in between, the resume token still marks the query for cars as complete.
        lab.unsubscribe(device, CARS);
        lab.run(100);
        lab.subscribe(device, CARS);
        lab.subscribe(device, BIKES);
        stagePartOfTheBikes();
        Lab.process(device).database().sync().stop();
        lab.unsubscribe(device, BIKES);
        lab.run(100);
        Lab.process(device).database().sync().start();
        lab.write(server, t -> Lab.insert(t, "cars", "next", "color", "red"));
        lab.run(20_000);
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }

    /** Which of two links stays depends on the keys of the peers. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void when_its_half_open_session_ends_after_the_next_one_has_begun(boolean deviceHasSmallerKey) {
        SimulatedPeer first = lab.peer(false);
        SimulatedPeer second = lab.peer(false);
        device = deviceHasSmallerKey ? first : second;
        SimulatedPeer sender = deviceHasSmallerKey ? second : first;
        lab.start(sender, List.of(device));
        insertBikes(sender);
        lab.start(device, List.of(), BIKES);
        stagePartOfTheBikes();
        sender.die(true);
        lab.start(sender, List.of(device));
        lab.run(30_000);
        assertThat(Lab.knows(device, "bikes", "b999")).isTrue();
        assertThat(Lab.process(device).stagedBytes()).isZero();
    }
}
