package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.database.Database;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.mesh.CandidateStatus;
import io.ibid.core.mesh.Neighbor;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A {@link Lab} of whole databases that know of each other by discovery. */
final class MeshLab {
    static final String EVERYTHING = "SELECT * FROM c";
    static final long SETTLE_MS = 30_000;

    final Lab lab;
    private int documents;

    MeshLab() {
        this(new Lab());
    }

    MeshLab(Lab lab) {
        this.lab = lab;
    }

    SimulatedPeer peer(String... queries) {
        SimulatedPeer peer = lab.peer(false);
        start(peer, queries);
        return peer;
    }

    List<SimulatedPeer> peers(int count, String... queries) {
        return new ArrayList<>(
                IntStream.range(0, count).mapToObj(i -> peer(queries)).toList());
    }

    void start(SimulatedPeer peer, String... queries) {
        lab.start(peer, List.of(), queries);
        database(peer).presence().introduce(new PeerDescription(peer.address(), "Linux", "1", "{}"));
    }

    static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    static Candidate announcement(SimulatedPeer peer) {
        return Candidate.onLan(List.of(peer.address()), peer.peerKey().toString());
    }

    static void report(SimulatedPeer peer, Candidate... candidates) {
        database(peer).chooser().setCandidates("test", List.of(candidates));
    }

    static void discover(SimulatedPeer peer, List<SimulatedPeer> others) {
        report(peer, others.stream().map(MeshLab::announcement).toArray(Candidate[]::new));
    }

    /** As with multicast, each peer hears its own announcement too. */
    static void discoverEachOther(List<SimulatedPeer> peers) {
        peers.forEach(peer -> discover(peer, peers));
    }

    static void set(SimulatedPeer peer, String parameter, Value value) {
        database(peer).parameters().set(parameter, value);
        database(peer).parametersChanged();
    }

    static List<Neighbor> neighbors(SimulatedPeer peer) {
        return database(peer).sync().meshLinks().neighbors();
    }

    static boolean areLinked(SimulatedPeer a, SimulatedPeer b) {
        return neighbors(a).stream().anyMatch(neighbor -> neighbor.key().equals(b.peerKey()));
    }

    /** Returns the status of the first candidate. */
    static CandidateStatus status(SimulatedPeer peer) {
        return database(peer).chooser().statuses().getFirst();
    }

    MeshShape shape(List<SimulatedPeer> peers) {
        return MeshShape.of(
                peers.stream().map(SimulatedPeer::number).toList(),
                number -> peers.stream()
                        .filter(other -> areLinked(lab.peers.get(number), other))
                        .map(SimulatedPeer::number)
                        .toList());
    }

    /** Runs for a while, and returns the number of connections that were made. */
    long connectionsDuring(long ms) {
        lab.sent.clear();
        lab.run(ms);
        return lab.labels().stream().filter("HELLO"::equals).count() / 2;
    }

    /** Lets the mesh settle, and checks that it is connected and then makes no connection for a minute. */
    MeshShape assertSettles(List<SimulatedPeer> peers) {
        lab.run(SETTLE_MS);
        MeshShape shape = shape(peers);
        assertThat(shape.islands()).as("islands").isEqualTo(1);
        assertThat(connectionsDuring(60_000))
                .as("connections of a settled mesh")
                .isZero();
        assertThat(shape(peers)).isEqualTo(shape);
        return shape;
    }

    /**
     * Writes a document into {@code c} at each writer, and checks that each reader gets them all within a few seconds.
     */
    void assertDocumentsArrive(List<SimulatedPeer> writers, List<SimulatedPeer> readers, Object... fields) {
        List<String> ids = new ArrayList<>();
        for (SimulatedPeer writer : writers) {
            String id = "document-" + documents++;
            lab.write(writer, transaction -> Lab.insert(transaction, "c", id, fields));
            ids.add(id);
        }
        lab.run(10_000);
        for (SimulatedPeer reader : readers) {
            assertThat(ids).as("at " + reader.address()).allMatch(id -> Lab.knows(reader, "c", id));
        }
    }
}
