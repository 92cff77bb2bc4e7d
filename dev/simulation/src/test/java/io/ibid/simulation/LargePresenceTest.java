package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.channel.ChannelId;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.Presence;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cost of presence in a large mesh, counted in bytes and in rebuilds of the graph. */
class LargePresenceTest {
    private static final int JOIN_MS = 5_000;

    private final Lab lab = new Lab();
    private long bytes;
    private int rebuilds;

    private static Presence presence(SimulatedPeer peer) {
        return Lab.process(peer).database().presence();
    }

    private static void introduce(SimulatedPeer peer, String name) {
        presence(peer).introduce(new PeerDescription(name, "Linux", "0.1.0", "{}"));
    }

    @Test
    @Tag("slow")
    void a_hundred_peers() {
        check(100);
    }

    @Test
    @Tag("long")
    void a_thousand_peers() {
        check(1_000);
    }

    /** Each peer dials one or two of those before it, which makes three links a peer. */
    private void check(int count) {
        SplittableRandom random = new SplittableRandom(count);
        for (int i = 0; i < count; i++) {
            List<SimulatedPeer> dials = i == 0
                    ? List.of()
                    : random.ints(1 + i % 2, 0, i)
                            .distinct()
                            .mapToObj(lab.peers::get)
                            .toList();
            SimulatedPeer peer = lab.peer(false);
            lab.start(peer, dials);
            introduce(peer, "device " + i);
            lab.run(JOIN_MS / count);
        }
        lab.run(6_000);
        int linkEnds = 0;
        for (SimulatedPeer peer : lab.peers) {
            PresenceGraph graph = presence(peer).graph();
            assertThat(graph.others()).hasSize(count - 1).allMatch(member -> member.description() != null);
            linkEnds += graph.connections().size();
        }
        lab.network.tap((from, to, frame) -> bytes += frame[0] == ChannelId.PRESENCE.number() ? frame.length : 0);
        presence(lab.peers.getFirst()).whenChanged(() -> rebuilds++);

        lab.run(40_000);
        assertThat(bytes).as("bytes while idle").isZero();
        assertThat(rebuilds).as("rebuilds while idle").isZero();

        int events = 50;
        for (SimulatedPeer peer : lab.peers.reversed().subList(0, events)) {
            introduce(peer, "renamed");
            lab.run(10);
        }
        lab.run(4_000);
        assertThat(bytes / events / linkEnds).as("bytes of an event on a link").isBetween(50L, 200L);
        assertThat(rebuilds).as("rebuilds for fifty events").isBetween(1, 2 + 1_500 / count);
        assertThat(presence(lab.peers.getFirst()).graph().others())
                .filteredOn(member -> member.description() != null
                        && member.description().deviceName().equals("renamed"))
                .hasSize(events);
    }
}
