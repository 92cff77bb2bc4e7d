package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A document that devices write, evict and write again for years does not collect an actor for each write. */
@Tag("slow")
class LongLivedDocumentTest extends SessionFixture {
    private static final DocumentKey TILL = new DocumentKey("cars", DocumentId.of(Value.of("till")));
    private static final int CROWDED = StoreThreshold.CROWDED_DOCUMENT_ACTORS.intValue();

    private List<SimulatedPeer> connectTills(int count) {
        server = lab.peer(true);
        lab.start(server, List.of());
        List<SimulatedPeer> tills = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            tills.add(lab.peer(false));
            lab.start(tills.getLast(), List.of(server));
        }
        lab.run(2_000);
        return tills;
    }

    private void upsertSyncAndEvict(SimulatedPeer till, String field, int value) {
        lab.write(till, t -> Lab.insert(t, "cars", "till", field, value));
        lab.run(100);
        assertThat(Lab.field(server, "cars", "till", field)).isEqualTo(Integer.toString(value));
        lab.write(till, t -> Lab.evict(t, "cars", "till"));
    }

    private static VersionVector vector(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.record(TILL).vv();
        }
    }

    private static boolean keepsCopy(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.retained().deliveredCopy(TILL) != null;
        }
    }

    @Test
    void repeated_evictions_do_not_grow_a_document_without_bound() {
        cycleOneDocument(300);
    }

    @Test
    @Tag("long")
    void a_document_outlives_the_limit_of_actors_of_earlier_releases() {
        cycleOneDocument(4_200);
    }

    private void cycleOneDocument(int times) {
        SimulatedPeer till = connectTills(1).getFirst();
        List<Integer> bytes = new ArrayList<>();
        for (int n = 0; n < times; n++) {
            int value = n;
            bytes.add(lab.bytesWhile(() -> upsertSyncAndEvict(till, "n", value)));
        }

        assertThat(vector(server).size()).isLessThanOrEqualTo(CROWDED + 1);
        assertThat(bytes.getLast()).isLessThan(bytes.get(2 * CROWDED) * 3 / 2);
    }

    @Test
    void devices_that_each_write_their_own_field_lose_none_across_restarts() {
        List<SimulatedPeer> tills = connectTills(5);
        for (int n = 0; n < 60; n++) {
            for (SimulatedPeer till : tills) {
                upsertSyncAndEvict(till, till.address(), n);
            }
            if (n % 20 == 19) {
                lab.run(100);
                tills.getFirst().die(false);
                lab.start(tills.getFirst(), List.of(server));
                lab.run(2_000);
            }
        }
        SimulatedPeer reader = lab.peer(false);
        lab.start(reader, List.of(server), CARS);
        lab.run(1_000);

        int restartsBeforeWrites = 2;
        assertThat(vector(reader).size()).isLessThanOrEqualTo(CROWDED + tills.size() + restartsBeforeWrites);
        tills.forEach(till ->
                assertThat(Lab.field(reader, "cars", "till", till.address())).isEqualTo("59"));
    }

    @Test
    void offline_rewrites_arrive_under_few_actors() {
        SimulatedPeer till = connectTills(1).getFirst();
        Lab.process(till).database().sync().stop();
        for (int n = 0; n < 3 * CROWDED; n++) {
            String field = "f" + n;
            lab.write(till, t -> Lab.insert(t, "cars", "till", field, 1));
            lab.write(till, t -> Lab.evict(t, "cars", "till"));
        }
        Lab.process(till).database().sync().start();
        lab.run(5_000);

        assertThat(vector(server).size()).isLessThanOrEqualTo(CROWDED + 1);
        for (int n = 0; n < 3 * CROWDED; n++) {
            assertThat(Lab.field(server, "cars", "till", "f" + n)).isEqualTo("1");
        }
    }

    @Test
    void a_deletion_elsewhere_removes_the_fields_of_a_kept_copy() {
        SimulatedPeer till = connectTills(1).getFirst();
        for (int n = 0; n < CROWDED + 5; n++) {
            upsertSyncAndEvict(till, "old", n);
        }
        assertThat(keepsCopy(till)).isTrue();
        lab.write(server, t -> Lab.delete(t, "cars", "till"));

        lab.write(till, t -> Lab.insert(t, "cars", "till", "new", 1));
        lab.run(1_000);

        for (SimulatedPeer peer : List.of(till, server)) {
            assertThat(Lab.field(peer, "cars", "till", "new")).isEqualTo("1");
            assertThat(Lab.field(peer, "cars", "till", "old")).isEqualTo("nothing");
        }
    }

    @Test
    void new_epochs_add_no_actors_to_a_crowded_document() {
        try (Tuning.Scope scope =
                Tuning.production().with(StoreThreshold.EVICTION_STUBS, 1).install()) {
            SimulatedPeer till = connectTills(1).getFirst();
            for (int n = 0; n < 3 * CROWDED; n++) {
                int value = n;
                List<String> orders = List.of("a" + n, "b" + n);
                lab.write(till, t -> Lab.insert(t, "cars", "till", "n", value));
                lab.write(till, t -> orders.forEach(id -> Lab.insert(t, "orders", id)));
                lab.run(100);
                lab.write(till, t -> orders.forEach(id -> Lab.evict(t, "orders", id)));
            }

            assertThat(vector(server).size()).isEqualTo(CROWDED + 1);
            assertThat(Lab.field(server, "cars", "till", "n")).isEqualTo(Integer.toString(3 * CROWDED - 1));
        }
    }

    @Test
    void a_write_takes_a_new_actor_once_its_copy_has_expired() {
        SimulatedPeer till = connectTills(1).getFirst();
        for (int n = 0; n < CROWDED + 5; n++) {
            upsertSyncAndEvict(till, "old", n);
        }
        int actors = vector(server).size();
        lab.run(1_000);
        till.die(false);
        server.die(false);
        lab.run(StoreThreshold.DELIVERED_EVICTION_MS.value());
        lab.start(server, List.of());
        lab.start(till, List.of(server));
        lab.run(70_000);
        lab.write(till, t -> Lab.insert(t, "dogs", "published"));
        assertThat(keepsCopy(till)).isFalse();

        upsertSyncAndEvict(till, "new", 1);

        assertThat(vector(server).size()).isEqualTo(actors + 1);
        assertThat(Lab.field(server, "cars", "till", "old")).isEqualTo(Integer.toString(CROWDED + 4));
    }

    @Test
    void a_store_that_retains_no_evicted_documents_keeps_no_copy() {
        SimulatedPeer till = connectTills(1).getFirst();
        set(till, "evict_unsynced_documents_max", Value.of(0));
        for (int n = 0; n < CROWDED + 5; n++) {
            upsertSyncAndEvict(till, "n", n);
        }

        assertThat(keepsCopy(till)).isFalse();
    }

    @Test
    void a_store_without_remote_peers_keeps_no_copy() {
        SimulatedPeer alone = lab.peer(false);
        lab.start(alone, List.of());
        for (int n = 0; n < 2 * CROWDED; n++) {
            String field = "f" + n;
            lab.write(alone, t -> Lab.insert(t, "cars", "till", field, 1));
            lab.write(alone, t -> Lab.evict(t, "cars", "till"));
        }

        assertThat(keepsCopy(alone)).isFalse();
    }
}
