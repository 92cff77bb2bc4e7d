package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.Decided;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A document at the limit of its actors or dots blocks only itself, is reported, and can be deleted. */
class DocumentBoundsTest extends SessionFixture {
    /** The tuning that the tests shrink. {@link StoreThresholdTest} replaces it to record their coverage. */
    Tuning tuning = Tuning.production();

    private SimulatedPeer join() {
        SimulatedPeer peer = lab.peer(false);
        lab.start(peer, List.of(server), CARS);
        lab.run(200);
        return peer;
    }

    private static List<Value> degradations(SimulatedPeer peer) {
        return Lab.process(peer).database().sync().systemCollections().stream()
                .filter(collection -> collection.name().equals("sync_degradations"))
                .flatMap(collection -> collection.rows().stream())
                .map(row -> row.get("reason"))
                .toList();
    }

    private void writeOffline(List<SimulatedPeer> writers, int writes) {
        writers.forEach(peer -> Lab.process(peer).database().sync().stop());
        for (SimulatedPeer writer : writers) {
            for (int i = 0; i < writes; i++) {
                String field = writer.address() + i;
                lab.write(writer, t -> Lab.set(t, "cars", "busy", field, 1));
            }
            lab.write(writer, t -> Lab.insert(t, "cars", writer.address(), "n", 1));
        }
        for (SimulatedPeer writer : writers) {
            Lab.process(writer).database().sync().start();
            lab.run(2_000);
        }
    }

    private void assertOnlyTheDocumentStopsUntilItIsDeleted(SimulatedPeer refused) {
        assertThat(Lab.field(server, "cars", "busy", refused.address() + 0)).isEqualTo("nothing");
        assertThat(Lab.field(server, "cars", refused.address(), "n")).isEqualTo("1");
        assertThat(degradations(refused)).contains(Value.of("documentTooManyWriters"));
        assertThat(degradations(server)).contains(Value.of("documentTooManyWriters"));

        lab.write(server, t -> Lab.delete(t, "cars", "busy"));
        lab.run(2_000);
        assertThat(Lab.field(refused, "cars", "busy", "n")).isEqualTo("nothing");
        lab.write(refused, t -> Lab.delete(t, "cars", "busy"));
        lab.run(2_000);

        for (SimulatedPeer peer : lab.peers) {
            assertThat(Lab.field(peer, "cars", "busy", refused.address() + 0)).isEqualTo("nothing");
            assertThat(Lab.field(peer, "cars", "busy", "n")).isEqualTo("nothing");
            assertThat(degradations(peer)).isEmpty();
        }
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .noneMatch(message -> message.toString().contains("PROTOCOL"));
    }

    @Test
    void a_merge_beyond_the_bound_of_actors_is_refused() {
        try (Tuning.Scope scope = tuning.with(StoreThreshold.DOCUMENT_ACTORS, 3).install()) {
            connect();
            lab.write(server, t -> Lab.insert(t, "cars", "busy", "n", 0));
            List<SimulatedPeer> writers = List.of(device, join(), join());
            writeOffline(writers, 1);

            assertOnlyTheDocumentStopsUntilItIsDeleted(writers.getLast());
        }
    }

    @Test
    void a_merge_beyond_the_bound_of_dots_is_refused() {
        try (Tuning.Scope scope = tuning.with(StoreThreshold.DOCUMENT_DOTS, 10).install()) {
            connect();
            lab.write(server, t -> Lab.insert(t, "cars", "busy", "n", 0));
            List<SimulatedPeer> writers = List.of(device, join());
            writeOffline(writers, 6);

            assertOnlyTheDocumentStopsUntilItIsDeleted(writers.getLast());
        }
    }

    @Test
    void an_update_of_existing_scalars_stops_at_the_bound_of_dots() {
        try (Tuning.Scope scope = tuning.with(StoreThreshold.DOCUMENT_DOTS, 3).install()) {
            connect();
            lab.write(device, t -> Lab.insert(t, "cars", "busy", "a", 0, "b", 0, "c", 0));
            lab.write(device, t -> Lab.set(t, "cars", "busy", "a", 1));
            lab.write(device, t -> Lab.set(t, "cars", "busy", "b", 1));

            List<Decided> outcome = lab.begin(device, t -> Lab.set(t, "cars", "busy", "c", 1));
            lab.run(1_000);

            assertThat(((Decided.Failed) outcome.getFirst()).cause())
                    .hasMessageContainingAll("document \"busy\" in cars", "the limit is 3");
            assertThat(Lab.field(server, "cars", "busy", "b")).isEqualTo("1");
        }
    }

    @Test
    void a_merge_with_a_retained_copy_stops_at_the_bound_of_actors() {
        try (Tuning.Scope scope = tuning.with(StoreThreshold.DOCUMENT_ACTORS, 1).install()) {
            connect();
            server.die(false);
            lab.write(device, t -> Lab.insert(t, "cars", "busy", "own", 1));
            lab.write(device, t -> Lab.evict(t, "cars", "busy"));
            SimulatedPeer other = lab.peer(false);
            lab.start(other, List.of(device));
            lab.write(other, t -> Lab.insert(t, "cars", "busy", "other", 1));
            lab.run(2_000);

            assertThat(Lab.knows(device, "cars", "busy")).isFalse();
            assertThat(degradations(device)).containsExactly(Value.of("documentTooManyWriters"));
        }
    }

    @Test
    void a_large_vector_travels_in_entries_but_never_in_a_request() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.SMALL_VECTOR_ACTORS, 1).install()) {
            connect();
            lab.write(server, t -> Lab.insert(t, "cars", "busy", "n", 0));
            lab.run(200);
            lab.write(device, t -> Lab.set(t, "cars", "busy", "n", 1));
            lab.run(200);
            device.die(false);
            lab.write(server, t -> Lab.set(t, "cars", "busy", "n", 2));
            SimulatedPeer relay = join();
            lab.sent.clear();

            lab.start(device, List.of(relay), CARS);
            lab.run(2_000);

            assertThat(Lab.field(device, "cars", "busy", "n")).isEqualTo("2");
            assertThat(wantedVectorSizes()).contains(0).allMatch(size -> size <= 1);
        }
    }

    private List<Integer> wantedVectorSizes() {
        List<Integer> sizes = new ArrayList<>();
        for (Lab.Sent frame : lab.sent) {
            for (Message message : frame.messages()) {
                if (message instanceof Message.Recon recon && recon.step() instanceof ReconStep.Want want) {
                    want.documents().forEach(wanted -> sizes.add(wanted.vector().size()));
                }
            }
        }
        return sizes;
    }
}
