package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.scenario.Scenarios;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Peers that are offline for longer than other peers keep their tombstones. */
class AbsenceTest extends SessionFixture {
    private static final int SEEDS = Boolean.getBoolean("ibid.long") ? 40 : 10;

    private static final String DOGS = "SELECT * FROM `dogs`";
    private static final long DAY_MS = 24 * 3_600_000L;

    @BeforeAll
    static void silenceLogs() {
        ((Logger) LoggerFactory.getLogger("io.ibid")).setLevel(Level.OFF);
    }

    /** In the end, no write is missing and no deleted document has returned. */
    @Test
    @Tag("slow")
    void an_absence_of_less_than_a_month_keeps_every_invariant() {
        for (long seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            SimulationRun.Report report = SimulationRun.run(Scenarios.plan(
                    seed,
                    Ablation.NONE,
                    Scenarios.serverAndTwoDevices(),
                    driver -> Scenarios.weeksOfAbsence(driver, random)));
            assertThat(report.violation())
                    .as(report + "\n" + String.join("\n", report.trace()))
                    .isNull();
        }
    }

    /** All queries are reconciled, so that they stay in order. */
    @Test
    void only_the_differences_are_sent_after_deletions_were_purged() {
        SimulatedPeer one = lab.peer(false);
        SimulatedPeer other = lab.peer(false);
        lab.start(one, List.of(), CARS, DOGS);
        lab.start(other, List.of(one), CARS, DOGS);
        lab.write(one, t -> {
            Lab.insert(t, "cars", "old", "color", "red");
            Lab.insert(t, "cars", "kept", "color", "red");
            Lab.insert(t, "dogs", "d", "color", "red");
        });
        lab.run(1_000);
        other.die(false);
        lab.write(one, t -> Lab.delete(t, "cars", "old"));
        lab.run(500);
        one.die(false);
        lab.run(9 * DAY_MS);
        lab.start(one, List.of(), CARS, DOGS);
        lab.run(70_000);
        lab.write(one, t -> Lab.insert(t, "dogs", "new", "color", "red"));
        lab.sent.clear();
        lab.start(other, List.of(one), CARS, DOGS);
        lab.run(5_000);
        List<Message> said = lab.sent.stream()
                .filter(frame -> frame.from().equals(one.address()))
                .flatMap(frame -> frame.messages().stream())
                .toList();
        assertThat(said).contains(new Message.Reset(Message.Reset.Reason.REAPED, List.of()));
        assertThat(said.stream()
                        .filter(message -> message instanceof Message.Chunk)
                        .flatMap(message -> ((Message.Chunk) message).entries().stream())
                        .map(entry -> Oracle.name(entry.key())))
                .containsExactly("dogs/new", "cars/old");
        assertThat(Lab.field(other, "dogs", "new", "color")).isEqualTo("red");
        assertThat(Lab.field(one, "cars", "old", "color")).isEqualTo("nothing");
        assertThat(Lab.field(other, "cars", "old", "color")).isEqualTo("nothing");
    }

    /** A peer lists its documents even if it has more than ten times as many as the remote peer. */
    @Test
    @Tag("slow")
    void a_forgotten_collection_is_not_resurrected_by_a_late_peer() {
        connect();
        SimulatedPeer friend = lab.peer(false);
        lab.start(friend, List.of(device), CARS);
        for (int i = 0; i < 2_000; i += 500) {
            int from = i;
            lab.write(device, t -> {
                for (int id = from; id < from + 500; id++) {
                    Lab.insert(t, "cars", "c" + id, "color", "red");
                }
            });
        }
        lab.run(5_000);
        friend.die(false);
        lab.write(device, t -> {
            for (int id = 0; id < 2_000; id++) {
                Lab.delete(t, "cars", "c" + id);
            }
        });
        lab.run(5_000);
        device.die(false);
        server.die(false);
        lab.run(9 * DAY_MS);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(70_000);
        lab.write(device, t -> Lab.insert(t, "cars", "new", "color", "red"));
        assertThat(Lab.knows(device, "cars", "c7")).isFalse();
        lab.start(friend, List.of(device), CARS);
        lab.run(30_000);
        for (SimulatedPeer peer : List.of(friend, device, server)) {
            assertThat(visible(peer)).isEqualTo(1);
        }
    }

    private static long visible(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.source(ReadSettings.SHOWN).count("cars");
        }
    }
}
