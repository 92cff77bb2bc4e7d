package io.ibid.simulation;

import static io.ibid.simulation.RadioLab.MANUALS;
import static io.ibid.simulation.RadioLab.NOTES;
import static io.ibid.simulation.RadioLab.hasManuals;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Crosses every threshold that saves a radio's airtime. */
class AirtimeThresholdTest {

    @Test
    @Tag("slow")
    void both_sides_of_every_threshold_give_the_right_result() {
        Tuning tuning = Tuning.production().with(TransportThreshold.PRESENCE_INTERVAL_MS, 5_000);
        try (Tuning.Scope scope = tuning.install()) {
            aNewcomerTakesItsBackfillFromOneNeighbor();
            aStalledBackfillGivesWay();
            restlessMetadataLeavesTheAirToDocuments();
            aReturningNeighborIsRememberedForTenMinutes();
        }
        assertThat(tuning.coverage().gaps(ThresholdGroup.AIRTIME.members())).isEmpty();
    }

    private record Arrival(SimulatedPeer newcomer, SimulatedPeer first, SimulatedPeer second) {}

    /** Two devices have the same 200 kB, and a newcomer meets one shortly before the other. */
    private static Arrival arrive(RadioLab radios) {
        SimulatedPeer newcomer = radios.device(100, MANUALS);
        SimulatedPeer first = radios.device(0, MANUALS);
        SimulatedPeer second = radios.device(5, MANUALS);
        radios.writeManuals(first, 200);
        radios.msUntil(() -> hasManuals(second));
        first.antenna().moveTo(90);
        radios.msUntil(() -> MeshLab.areLinked(newcomer, first));
        radios.lab.write(second, transaction -> Lab.insert(transaction, "manuals", "own", "x", 1));
        second.antenna().moveTo(110);
        radios.msUntil(() -> MeshLab.areLinked(newcomer, second));
        assertThat(hasManuals(newcomer)).isFalse();
        return new Arrival(newcomer, first, second);
    }

    private static void aNewcomerTakesItsBackfillFromOneNeighbor() {
        RadioLab radios = new RadioLab();
        SimulatedPeer newcomer = arrive(radios).newcomer();
        assertThat(radios.msUntil(() -> Lab.knows(newcomer, "manuals", "own"))).isLessThan(13_000);
        radios.lab.run(30_000);
        assertThat(newcomer.antenna().carriedBytes())
                .as("one copy, in either direction")
                .isLessThan(320_000);
    }

    private static void aStalledBackfillGivesWay() {
        RadioLab radios = new RadioLab();
        Arrival arrival = arrive(radios);
        radios.lab.network.cut(arrival.first().address(), arrival.newcomer().address());
        assertThat(radios.msUntil(() -> hasManuals(arrival.newcomer()))).isLessThan(20_000);
    }

    private static void restlessMetadataLeavesTheAirToDocuments() {
        RadioLab radios = new RadioLab();
        List<SimulatedPeer> chain =
                List.of(radios.device(0, NOTES), radios.device(10, NOTES), radios.device(20, NOTES));
        radios.lab.run(15_000);
        for (int second = 0; second < 30; second++) {
            for (SimulatedPeer device : chain) {
                MeshLab.database(device).presence().introduce(described(second));
            }
            radios.lab.run(1_000);
        }
        assertThat(chain.get(1).antenna().carriedBytes()).as("of 600 kB").isLessThan(150_000);
        radios.lab.run(10_000);
        assertThat(MeshLab.database(chain.getFirst()).presence().graph().others())
                .hasSize(2)
                .allMatch(member -> described(29).equals(member.description()));

        SimulatedPeer newcomer = radios.device(30, NOTES);
        radios.msUntil(() -> MeshLab.areLinked(newcomer, chain.getLast()));
        assertThat(radios.msUntil(() ->
                        MeshLab.database(newcomer).presence().graph().others().size() == 3))
                .as("a record of 3 kB pauses its link for 1.5 s")
                .isBetween(1_500L, 6_000L);
    }

    private static void aReturningNeighborIsRememberedForTenMinutes() {
        assertThat(presenceBytesOfReturnAfter(500_000)).isLessThan(100);
        assertThat(presenceBytesOfReturnAfter(700_000)).isGreaterThan(300);
    }

    private static long presenceBytesOfReturnAfter(long absenceMs) {
        RadioLab radios = new RadioLab();
        SimulatedPeer staying = radios.device(0, NOTES);
        SimulatedPeer leaving = radios.device(5, NOTES);
        radios.lab.run(10_000);
        leaving.antenna().moveTo(100);
        radios.lab.run(absenceMs);
        assertThat(MeshLab.database(staying).presence().graph().others()).isEmpty();
        long[] bytes = new long[1];
        radios.lab.network.onArrival(
                (end, channel, size) -> bytes[0] += channel == ChannelId.PRESENCE.number() ? size : 0);
        leaving.antenna().moveTo(5);
        radios.lab.run(10_000);
        assertThat(MeshLab.database(staying)
                        .presence()
                        .graph()
                        .member(leaving.peerKey())
                        .description())
                .isNotNull();
        return bytes[0];
    }

    private static PeerDescription described(int second) {
        return new PeerDescription("tablet", "Android", "1", "{\"a\":\"" + second + "x".repeat(3_000) + "\"}");
    }
}
