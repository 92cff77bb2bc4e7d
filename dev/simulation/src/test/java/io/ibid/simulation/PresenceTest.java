package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.simulation.machine.SimulatedPeer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The view of the mesh that peers build from their neighbours' presence records. */
class PresenceTest {
    private static final int CHANNEL = 1;
    private static final long REST_MS = 60_000;

    private final Lab lab = new Lab();

    private SimulatedPeer peer(SimulatedPeer... dials) {
        SimulatedPeer peer = lab.peer(false);
        start(peer, List.of(dials));
        return peer;
    }

    private void start(SimulatedPeer peer, List<SimulatedPeer> dials) {
        lab.start(peer, dials);
        tell(peer, "{}");
    }

    private static void tell(SimulatedPeer peer, String metadata) {
        Lab.process(peer)
                .database()
                .presence()
                .introduce(new PeerDescription("device " + peer.number(), "Linux", "1", metadata));
    }

    /** Returns the peer's own links, and each other peer's metadata and links: {@code [1] 1{}[0, 2] 2{}[1]}. */
    private static String seen(SimulatedPeer peer) {
        PresenceGraph graph = graph(peer);
        StringBuilder seen = new StringBuilder(links(graph.connections()));
        for (PresenceGraph.Member member : graph.others()) {
            PeerDescription description = member.description();
            seen.append(' ')
                    .append(number(member.key().bytes()))
                    .append(description == null ? "?" : description.metadata())
                    .append(member.hasServer() ? "s" : "")
                    .append(links(member.connections()));
        }
        return seen.toString();
    }

    private static PresenceGraph graph(SimulatedPeer peer) {
        return Lab.process(peer).database().presence().graph();
    }

    private static String links(List<Connection> connections) {
        return connections.stream()
                .map(it -> number(it.peer().bytes()))
                .toList()
                .toString();
    }

    private static int number(byte[] key) {
        return key[key.length - 1];
    }

    @Test
    void only_a_neighbour_is_seen_before_its_record_arrives() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        SimulatedPeer c = peer(b);
        SimulatedPeer d = peer(c);
        lab.run(50);
        assertThat(seen(a)).isEqualTo("[1] 1?[0]");
        lab.run(4_000);
        assertThat(seen(a)).isEqualTo("[1] 1{}[0, 2] 2{}[1, 3] 3{}[2]");
        assertThat(seen(b)).isEqualTo("[0, 2] 0{}[1] 2{}[1, 3] 3{}[2]");
        assertThat(seen(d)).isEqualTo("[2] 0{}[1] 1{}[0, 2] 2{}[1, 3]");
    }

    @Test
    void a_peer_that_leaves_disappears_everywhere_with_the_peers_behind_it() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        SimulatedPeer c = peer(b);
        SimulatedPeer d = peer(c);
        lab.run(4_000);
        Lab.process(c).database().sync().stop();
        lab.run(2_500);
        assertThat(seen(a)).isEqualTo("[1] 1{}[0]");
        assertThat(seen(c)).isEqualTo("[]");
        assertThat(seen(d)).isEqualTo("[]");
        Lab.process(c).database().sync().start();
        lab.run(8_000);
        assertThat(seen(a)).isEqualTo("[1] 1{}[0, 2] 2{}[1, 3] 3{}[2]");
    }

    @Test
    void two_peers_that_reconnect_send_no_record() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        lab.run(4_000);
        Lab.process(b).database().sync().stop();
        lab.run(5_000);
        List<Integer> frames = new ArrayList<>();
        lab.network.tap((from, to, frame) -> {
            if (frame[0] == CHANNEL) {
                frames.add(frame.length);
            }
        });

        Lab.process(b).database().sync().start();
        lab.run(4_000);

        assertThat(seen(a)).isEqualTo("[1] 1{}[0]");
        assertThat(seen(b)).isEqualTo("[0] 0{}[1]");
        assertThat(frames).as("one KNOWN each").hasSize(2).allMatch(bytes -> bytes < 40);
    }

    @Test
    void changes_made_while_a_peer_had_no_links_are_announced_when_it_returns() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        lab.run(4_000);
        Lab.process(b).database().sync().stop();
        lab.run(5_000);
        tell(b, "{\"n\":1}");
        lab.run(5_000);

        Lab.process(b).database().sync().start();
        lab.run(4_000);

        assertThat(seen(a)).isEqualTo("[1] 1{\"n\":1}[0]");
    }

    @Test
    void a_new_neighbour_never_sees_the_links_that_a_peer_had_before_it_was_alone() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        lab.run(4_000);
        Lab.process(b).database().sync().stop();
        lab.run(5_000);

        SimulatedPeer c = peer(a);
        for (int i = 0; i < 400; i++) {
            lab.run(10);
            assertThat(seen(c)).doesNotContain("1{}");
        }
        assertThat(seen(c)).isEqualTo("[0] 0{}[2]");
    }

    @Test
    void the_description_of_an_application_reaches_all_peers() {
        SimulatedPeer a = peer();
        SimulatedPeer c = peer(peer(a));
        lab.run(4_000);
        tell(c, "{\"role\":\"till\"}");
        lab.run(500);
        assertThat(seen(a)).isEqualTo("[1] 1{}[0, 2] 2{\"role\":\"till\"}[1]");
    }

    @Test
    void what_changes_again_while_it_is_told_arrives_in_its_last_form() {
        SimulatedPeer a = peer();
        SimulatedPeer c = peer(peer(a));
        for (int i = 0; i <= 500; i++) {
            tell(c, "{\"n\":" + i + "}");
            lab.run(7);
        }
        lab.run(2_500);
        assertThat(seen(a)).isEqualTo("[1] 1{}[0, 2] 2{\"n\":500}[1]");
    }

    @Test
    void a_record_that_a_relay_has_changed_is_not_believed() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        SimulatedPeer c = peer(b);
        lab.run(4_000);
        int[] changed = new int[1];
        lab.network.tap((from, to, frame) -> {
            String text = new String(frame, StandardCharsets.ISO_8859_1);
            int at = text.indexOf("till");
            if (at >= 0 && to.equals(a.address())) {
                frame[at] = 'b';
                changed[0]++;
            }
        });
        tell(c, "{\"role\":\"till\"}");
        lab.run(4_000);
        assertThat(changed[0]).isPositive();
        assertThat(seen(b)).isEqualTo("[0, 2] 0{}[1] 2{\"role\":\"till\"}[1]");
        assertThat(seen(a)).isEqualTo("[1] 1{}[0, 2] 2{}[1]");
    }

    @Test
    void a_device_that_comes_back_with_an_earlier_clock_is_believed() {
        SimulatedPeer a = peer();
        SimulatedPeer b = peer(a);
        SimulatedPeer c = peer(b);
        lab.run(4_000);
        tell(c, "{\"old\":1}");
        lab.run(4_000);
        c.die(false);
        c.jumpClock(-86_400_000);
        start(c, List.of(b));
        lab.run(4_000);
        assertThat(seen(a)).isEqualTo("[1] 1{}[0, 2] 2{}[1]");
    }

    @Test
    void a_server_shows_only_as_a_flag() {
        SimulatedPeer server = lab.peer(true);
        lab.start(server, List.of());
        SimulatedPeer a = peer(server);
        SimulatedPeer b = peer(a);
        SimulatedPeer stranger = peer(server);
        Set<String> said = new TreeSet<>();
        lab.network.tap((from, to, frame) -> {
            if (frame[0] == CHANNEL && (from + to).contains(server.address())) {
                said.add(from + ">" + to);
            }
        });
        lab.run(4_000);
        assertThat(seen(b)).isEqualTo("[1] 1{}s[2]");
        assertThat(seen(a)).isEqualTo("[2] 2{}[1]");
        assertThat(graph(a).hasServer()).isTrue();
        assertThat(seen(stranger)).isEqualTo("[]");
        assertThat(said)
                .as("only a device with neighbours reports")
                .containsExactly(a.address() + ">" + server.address());
    }

    @Test
    void a_server_follows_the_devices_behind_its_devices() {
        SimulatedPeer server = lab.peer(true);
        lab.start(server, List.of());
        SimulatedPeer a = peer(server);
        SimulatedPeer b = peer(a);
        SimulatedPeer c = peer(b);
        peer(c, server);
        lab.run(4_000);
        assertThat(seen(server)).isEqualTo("[1, 4] 1{}s[0, 2] 2{}[1, 3] 3{}[2, 4] 4{}s[0, 3]");

        lab.network.cut(a.address(), server.address());
        lab.run(20_000);
        assertThat(seen(server)).isEqualTo("[4] 1{}[2] 2{}[1, 3] 3{}[2, 4] 4{}s[0, 3]");

        b.die(false);
        lab.run(15_000);
        assertThat(seen(server)).isEqualTo("[4] 3{}[4] 4{}s[0, 3]");

        lab.run(REST_MS + 5_000);
        b.jumpClock(-86_400_000);
        start(b, List.of(a));
        lab.run(20_000);
        assertThat(seen(server)).isEqualTo("[4] 1{}[2] 2{}[1, 3] 3{}[2, 4] 4{}s[0, 3]");
    }

    @Test
    void peers_without_a_description_send_no_presence() {
        SimulatedPeer a = lab.peer(false);
        SimulatedPeer b = lab.peer(false);
        List<Integer> said = new ArrayList<>();
        lab.network.tap((from, to, frame) -> said.add((int) frame[0]));
        lab.start(a, List.of());
        lab.start(b, List.of(a));
        lab.run(4_000);
        assertThat(said).isNotEmpty().doesNotContain(CHANNEL);
        assertThat(seen(a)).isEqualTo("[1] 1?[0]");
    }

    @Test
    void presence_costs_bytes_only_when_something_changes() {
        List<SimulatedPeer> ring = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            ring.add(i == 0 ? peer() : peer(ring.getLast()));
        }
        Lab.process(ring.getFirst()).database().sync().connect(ring.getLast().address());
        lab.run(20_000);
        long[] bytes = new long[1];
        lab.network.tap((from, to, frame) -> bytes[0] += frame[0] == CHANNEL ? frame.length : 0);
        lab.run(REST_MS);
        assertThat(bytes[0]).isZero();
        tell(ring.get(3), "{\"a\":1}");
        lab.run(5_000);
        assertThat(bytes[0]).isBetween(12 * 150L, 13 * 250L);
    }

    /**
     * Links break in every way, and devices crash, lose their clock and return, some after their presence records have
     * expired.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    @Tag("slow")
    void all_peers_see_the_same_graph_after_any_sequence_of_faults(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int count = random.nextInt(3, 12);
        List<List<SimulatedPeer>> dials = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<SimulatedPeer> dialled = new ArrayList<>();
            for (int links = i == 0 ? 0 : random.nextInt(1, 3); links > 0; links--) {
                dialled.add(lab.peers.get(random.nextInt(i)));
            }
            dials.add(dialled);
            peer(dialled.toArray(SimulatedPeer[]::new));
        }
        for (int event = random.nextInt(5, 40); event > 0; event--) {
            happen(random, dials);
            lab.run(random.nextLong(random.nextInt(4) == 0 ? 45_000 : 1_500));
        }
        lab.network.healAll();
        for (int i = 0; i < count; i++) {
            if (lab.peers.get(i).process() == null) {
                start(lab.peers.get(i), dials.get(i));
            }
            tell(lab.peers.get(i), "{\"last\":" + i + "}");
        }
        lab.run(REST_MS);
        for (SimulatedPeer peer : lab.peers) {
            assertThat(seen(peer)).as("seed " + seed + ", " + peer.address()).isEqualTo(truth(peer));
        }
    }

    private void happen(SplittableRandom random, List<List<SimulatedPeer>> dials) {
        int chosen = random.nextInt(lab.peers.size());
        SimulatedPeer peer = lab.peers.get(chosen);
        SimulatedPeer other = lab.peers.get(random.nextInt(lab.peers.size()));
        switch (random.nextInt(7)) {
            case 0 -> lab.network.cut(peer.address(), other.address());
            case 1 -> lab.network.heal(peer.address(), other.address());
            case 2 -> lab.network.resetOne();
            case 3 -> lab.network.leaveOneHalfOpen();
            case 4 -> peer.die(random.nextBoolean());
            case 5 -> peer.jumpClock(random.nextLong(-100_000, 100_000));
            default -> {
                if (peer.process() == null) {
                    start(peer, dials.get(chosen));
                } else {
                    tell(peer, "{\"at\":" + random.nextInt(100) + "}");
                }
            }
        }
    }

    /**
     * Returns the expected view, computed from each peer's own links. A peer that violated the protocol may still be
     * blocked.
     */
    private String truth(SimulatedPeer own) {
        List<SimulatedPeer> reached = new ArrayList<>(List.of(own));
        for (int i = 0; i < reached.size(); i++) {
            for (Connection link : graph(reached.get(i)).connections()) {
                SimulatedPeer other = lab.peers.get(number(link.peer().bytes()));
                if (!reached.contains(other)) {
                    reached.add(other);
                }
            }
        }
        StringBuilder truth = new StringBuilder(links(graph(own).connections()));
        reached.stream()
                .filter(peer -> peer != own)
                .sorted(Comparator.comparing(SimulatedPeer::number))
                .forEach(peer -> truth.append(" " + peer.number() + "{\"last\":" + peer.number() + "}"
                        + links(graph(peer).connections())));
        return truth.toString();
    }
}
