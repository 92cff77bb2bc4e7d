package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A device whose folder was restored to an older state. No change that other peers have is lost, and none of its new
 * writes is dropped.
 */
class RestoreTest {
    private static final String CARS = "SELECT * FROM cars";

    private Lab lab = new Lab();
    private SimulatedPeer one = lab.peer(false);
    private SimulatedPeer other = lab.peer(false);

    private void begin() {
        lab = new Lab();
        one = lab.peer(false);
        other = lab.peer(false);
        lab.start(one, List.of(), CARS);
        lab.start(other, List.of(one), CARS);
        lab.run(100);
        lab.write(one, t -> Lab.insert(t, "cars", "both", "color", "red"));
        lab.run(1_000);
    }

    /** Restores a state that is older than the one that the other peer has seen. */
    private void restore(boolean isNoticed) {
        PowerCutStorage backup = one.disk().copy(7);
        lab.write(one, t -> Lab.insert(t, "cars", "after", "color", "blue"));
        lab.write(one, t -> Lab.set(t, "cars", "both", "seen", "by others"));
        lab.run(1_000);
        assertThat(Lab.field(other, "cars", "both", "seen")).isEqualTo("by others");
        one.die(false);
        one.restore(backup, isNoticed);
        lab.start(one, List.of(), CARS);
    }

    private static StoreId storeId(SimulatedPeer peer) {
        try (Published published = Lab.process(peer).database().published()) {
            return published.storeId();
        }
    }

    @Test
    void a_restored_folder_is_another_store_from_its_first_write_on() {
        begin();
        StoreId before = storeId(one);
        restore(true);
        assertThat(storeId(one)).isNotEqualTo(before);
        lab.write(one, t -> Lab.set(t, "cars", "both", "written", "after"));
        lab.run(10_000);
        for (SimulatedPeer peer : List.of(one, other)) {
            assertThat(Lab.field(peer, "cars", "after", "color")).isEqualTo("blue");
            assertThat(Lab.field(peer, "cars", "both", "seen")).isEqualTo("by others");
            assertThat(Lab.field(peer, "cars", "both", "written")).isEqualTo("after");
        }
    }

    /**
     * The write has come back from a neighbour, so only its actor identifies its author, and a restored store has
     * another actor.
     */
    @Test
    void an_eviction_after_a_restore_retains_the_former_stores_undelivered_write() {
        SimulatedPeer server = lab.peer(true);
        one = lab.peer(false);
        other = lab.peer(false);
        lab.start(server, List.of());
        lab.start(other, List.of(), CARS);
        lab.start(one, List.of(server, other), CARS);
        lab.write(one, t -> Lab.insert(t, "cars", "first", "color", "red"));
        lab.run(1_000);
        server.die(false);
        lab.write(one, t -> Lab.insert(t, "cars", "own", "color", "red"));
        lab.run(1_000);
        lab.write(one, t -> Lab.evict(t, "cars", "own"));
        lab.run(5_000);
        assertThat(Lab.knows(one, "cars", "own")).isTrue();
        other.die(false);
        PowerCutStorage backup = one.disk().copy(7);
        one.die(false);
        one.restore(backup, true);
        lab.start(one, List.of(server));
        lab.write(one, t -> Lab.evict(t, "cars", "own"));
        lab.start(server, List.of());
        lab.run(10_000);
        assertThat(Lab.field(server, "cars", "own", "color")).isEqualTo("red");
    }

    /**
     * The other peer still has a half-open session with the former store, while the restored one is being backfilled.
     */
    @Test
    void acknowledgements_of_the_former_store_do_not_count_for_the_restored_one() {
        lab = Lab.slow(20_000);
        one = lab.peer(false);
        other = lab.peer(false);
        lab.start(other, List.of(), CARS);
        lab.start(one, List.of(other), CARS);
        lab.run(1_000);
        PowerCutStorage backup = one.disk().copy(7);
        lab.write(other, t -> Lab.insert(t, "cars", "large", "photo", "x".repeat(100_000)));
        lab.run(10_000);
        assertThat(MeshOracle.acknowledged(Lab.process(other), one)).isEqualTo(Lab.head(other));

        one.die(true);
        one.restore(backup, true);
        lab.start(one, List.of(other), CARS);
        lab.run(1_000);
        lab.write(other, t -> Lab.insert(t, "cars", "small", "color", "red"));
        lab.run(1_000);

        assertThat(Lab.knows(one, "cars", "large")).isFalse();
        assertThat(MeshOracle.acknowledged(Lab.process(other), one)).isZero();
        lab.run(20_000);
        assertThat(MeshOracle.acknowledged(Lab.process(other), one)).isEqualTo(Lab.head(other));
    }

    @Test
    void an_unnoticed_restore_is_proved_by_the_first_remote_peer_that_has_seen_more() {
        begin();
        StoreId before = storeId(one);
        restore(false);
        assertThat(storeId(one)).isEqualTo(before);
        // As many commits as the remote peer has seen, but different ones.
        lab.write(one, t -> Lab.insert(t, "cars", "new1", "color", "green"));
        lab.write(one, t -> Lab.insert(t, "cars", "new2", "color", "green"));
        lab.run(10_000);
        assertThat(lab.resets()).contains(Message.Reset.Reason.CHAIN);
        assertThat(storeId(one)).isNotEqualTo(before);
        for (SimulatedPeer peer : List.of(one, other)) {
            assertThat(Lab.field(peer, "cars", "after", "color")).isEqualTo("blue");
            assertThat(Lab.field(peer, "cars", "new1", "color")).isEqualTo("green");
            assertThat(Lab.field(peer, "cars", "new2", "color")).isEqualTo("green");
        }
    }

    @Test
    void a_remote_peer_that_has_seen_commits_beyond_the_newest_proves_it_too() {
        begin();
        StoreId before = storeId(one);
        restore(false);
        lab.run(10_000);
        assertThat(lab.resets()).contains(Message.Reset.Reason.AHEAD);
        assertThat(storeId(one)).isNotEqualTo(before);
        assertThat(Lab.field(one, "cars", "after", "color")).isEqualTo("blue");
        assertThat(Lab.field(one, "cars", "both", "seen")).isEqualTo("by others");
    }

    @Test
    void without_comparing_the_chain_writes_of_the_restored_device_are_dropped() {
        try (Tuning.Scope broken = Ablation.SKIP_COMMIT_CHAIN_CHECK.install()) {
            begin();
            restore(false);
            lab.write(one, t -> Lab.insert(t, "cars", "new1", "color", "green"));
            lab.write(one, t -> Lab.insert(t, "cars", "new2", "color", "green"));
            lab.run(10_000);
            assertThat(Lab.field(other, "cars", "new1", "color")).isEqualTo("nothing");
        }
    }
}
