package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If several senders have the same change, one sends it and the others only announce it. */
class LazyLinksTest extends SessionFixture {
    private SimulatedPeer friend;
    private int written;

    /** Sets up three fully connected peers with the same subscription, which have already exchanged changes. */
    private void triangle() {
        connect();
        friend = lab.peer(false);
        lab.start(friend, List.of(server, device), CARS);
        lab.run(1_000);
        for (int i = 0; i < 30; i++) {
            insert(List.of(server, device, friend).get(i % 3));
        }
        lab.run(1_000);
        lab.sent.clear();
    }

    private void insert(SimulatedPeer author) {
        written++;
        lab.write(author, t -> Lab.insert(t, "cars", "c" + written, "text", "x".repeat(500)));
        lab.run(50);
    }

    private boolean has(SimulatedPeer peer) {
        return Lab.knows(peer, "cars", "c" + written);
    }

    /** Returns the number of entries that contained new data. */
    private long brought() {
        return lab.sent.stream()
                .flatMap(frame -> frame.messages().stream())
                .filter(message -> message instanceof Message.Chunk)
                .flatMap(message -> ((Message.Chunk) message).entries().stream())
                .filter(entry -> !entry.delta().isDigest())
                .count();
    }

    @Test
    void each_change_travels_once_to_each_peer() {
        triangle();
        for (int i = 0; i < 30; i++) {
            insert(List.of(server, device, friend).get(i % 3));
            assertThat(List.of(server, device, friend)).allMatch(this::has);
        }
        assertThat(brought()).isEqualTo(60);
    }

    @Test
    void the_digests_of_a_burst_share_a_unit() {
        triangle();
        for (int i = 0; i < 20; i++) {
            String id = "burst-" + i;
            lab.write(device, t -> Lab.insert(t, "cars", id, "text", "x"));
            lab.run(10);
        }
        lab.run(200);
        assertThat(brought()).isEqualTo(40);
        // Two links carry a unit for each change, and the two directions of the third about one in 100 ms.
        assertThat(lab.labels()).filteredOn("ACK"::equals).hasSizeBetween(40, 50);
    }

    /** The peers form a ring, with a chord at every second peer. */
    @Test
    @Tag("slow")
    void in_a_mesh_of_twenty_too() {
        SplittableRandom random = new SplittableRandom(3);
        List<SimulatedPeer> mesh = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            List<SimulatedPeer> dials = new ArrayList<>();
            if (i > 0) {
                dials.add(mesh.get(i - 1));
            }
            if (i == 19) {
                dials.add(mesh.getFirst());
            } else if (i > 2 && i % 2 == 0) {
                dials.add(mesh.get(random.nextInt(i - 1)));
            }
            mesh.add(lab.peer(false));
            lab.start(mesh.getLast(), dials, CARS);
        }
        lab.run(1_000);
        for (int i = 0; i < 20; i++) {
            insert(mesh.get(i));
        }
        lab.run(1_000);
        lab.sent.clear();
        for (int i = 0; i < 20; i++) {
            insert(mesh.get(i));
            assertThat(mesh).allMatch(this::has);
        }
        assertThat(brought()).isEqualTo(20 * 19);
    }

    @Test
    void a_change_that_no_other_peer_sends_is_requested_soon() {
        triangle();
        for (SimulatedPeer away : List.of(server, friend)) {
            away.die(true); // nobody is told, so that links seem to be there
            SimulatedPeer left = away == server ? friend : server;
            insert(left);
            lab.run(400);
            assertThat(has(device)).isTrue();
            lab.start(away, away == server ? List.of() : List.of(server, device), CARS);
            lab.run(20_000);
        }
    }

    /** Each response to a NEED arrives with an announcement of newer changes. */
    @Test
    @Tag("slow")
    void it_comes_although_the_changes_never_pause() {
        for (int away = 0; away < 3; away++) {
            lab = new Lab();
            triangle();
            lab.peers.get(away).die(true);
            String first = "c" + (written + 1);

            for (int i = 0; i < 60; i++) {
                insert(lab.peers.get((away + 1) % 3));
            }

            assertThat(Lab.knows(lab.peers.get((away + 2) % 3), "cars", first)).isTrue();
        }
    }

    @Test
    void when_the_one_that_sends_is_gone_another_one_does() {
        triangle();
        friend.die(false);
        lab.run(10);
        insert(server);
        assertThat(has(device)).isTrue();
        assertThat(lab.labels()).doesNotContain("NEED");
    }
}
