package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.database.WritePath;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A remote peer that sends an older version receives the newer one, even if the link or the process fails in between.
 */
class RepairTest extends SessionFixture {
    private static final String BLUE = "SELECT * FROM `cars` WHERE `cars`.`color` = 'blue'";

    private static StoreId storeId(SimulatedPeer peer) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.storeId();
        }
    }

    private static int owed(SimulatedPeer peer, StoreId remote) {
        try (Published state = Lab.process(peer).database().published()) {
            return state.repairs(remote, Integer.MAX_VALUE).size();
        }
    }

    /**
     * Matches the frame by which the device has durably accepted the friend's version, and so knows that the friend is
     * behind.
     */
    private boolean isAnswer(Lab.Sent frame, SimulatedPeer friend) {
        return frame.from().equals(device.address())
                && frame.to().equals(friend.address())
                && frame.labels().contains("ACK");
    }

    /**
     * Sets up a friend with an outdated copy. The device is offline when the friend gets the document from the server.
     * The device then gets it and changes it, so that the friend will offer an old copy to a peer with a newer one. The
     * friend's subscription does not select the new version.
     */
    private SimulatedPeer friendWithAStaleCopy() {
        return friendWithStaleCopies(List.of("c"));
    }

    private SimulatedPeer friendWithStaleCopies(List<String> ids) {
        server = lab.peer(true);
        device = lab.peer(false);
        SimulatedPeer friend = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.start(friend, List.of(server, device), BLUE);
        lab.run(100);
        lab.write(server, t -> Lab.insert(t, "cars", "known", "color", "blue"));
        lab.run(40_000);
        device.die(false);
        lab.write(server, t -> ids.forEach(id -> Lab.insert(t, "cars", id, "color", "blue")));
        lab.run(5_000);
        assertThat(Lab.field(friend, "cars", ids.getLast(), "color")).isEqualTo("blue");
        friend.die(false);
        lab.start(device, List.of(server), CARS);
        lab.run(5_000);
        lab.write(device, t -> ids.forEach(id -> Lab.set(t, "cars", id, "color", "red")));
        lab.run(5_000);
        return friend;
    }

    /**
     * Cuts the device's power after it has learned that the friend needs a repair, but before it sends the repair.
     * Returns the friend's store.
     */
    private StoreId restartBeforeTheRepairArrives(SimulatedPeer friend) {
        lab.start(friend, List.of(device), BLUE);
        lab.sent.clear();
        while (lab.sent.stream().noneMatch(frame -> isAnswer(frame, friend))) {
            lab.time.runUntil(lab.time.nowUs() + 50);
        }
        StoreId friendStore = storeId(friend);
        device.die(true);
        friend.die(false);
        lab.run(5_000);
        lab.start(device, List.of(), CARS);
        return friendStore;
    }

    private static List<String> ids(int count) {
        return IntStream.range(0, count).mapToObj(i -> "c" + i).toList();
    }

    private void requireRepaired(SimulatedPeer friend, List<String> ids) {
        assertThat(ids.stream()
                        .filter(id -> !Lab.field(friend, "cars", id, "color").equals("red")))
                .as("stale copies")
                .isEmpty();
        assertThat(Collections.frequency(lab.labels(), "RESUME"))
                .as("one session, both ways")
                .isEqualTo(2);
        lab.write(device, t -> Lab.insert(t, "bikes", "b", "color", "red"));
        lab.run(100);
        assertThat(owed(device, storeId(friend))).as("settled").isZero();
    }

    @Test
    @Tag("long")
    void any_number_of_stale_copies_is_repaired_in_one_session() {
        List<String> ids = ids(21_000);
        SimulatedPeer friend = friendWithStaleCopies(ids);
        lab.sent.clear();
        lab.start(friend, List.of(device), BLUE);
        lab.run(10_000);
        requireRepaired(friend, ids);
    }

    /** The documents that the device has evicted cannot be sent, and block nothing. */
    @Test
    @Tag("long")
    void any_number_of_stale_copies_is_repaired_after_a_restart() {
        List<String> ids = ids(12_000);
        SimulatedPeer friend = friendWithStaleCopies(ids);
        StoreId friendStore = restartBeforeTheRepairArrives(friend);
        assertThat(owed(device, friendStore)).isEqualTo(ids.size());
        List<String> evicted = ids.stream().sorted().limit(8_000).toList();
        lab.write(device, t -> evicted.forEach(id -> Lab.evict(t, "cars", id)));
        lab.sent.clear();
        lab.start(friend, List.of(device), BLUE);
        lab.run(10_000);
        requireRepaired(friend, ids.stream().sorted().skip(8_000).toList());
    }

    /** The queue holds four repairs. Each document is in the device's unit twice, and must take only one place. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5, 9})
    void all_documents_are_repaired_although_their_unit_has_several_deltas_of_each(int count) {
        List<String> ids = ids(count);
        Tuning.Scope smallQueue = Tuning.production()
                .with(StoreThreshold.QUEUED_REPAIR_DOCUMENTS, 4)
                .install();
        try (smallQueue) {
            server = lab.peer(true);
            device = lab.peer(false);
            lab.start(server, List.of());
            lab.start(device, List.of(server), BLUE);
            lab.write(server, t -> ids.forEach(id -> Lab.insert(t, "cars", id, "color", "red")));
            lab.run(1_000);

            // While the server cannot apply the first unit, both edits of each car join the second one.
            WritePath writer = Lab.process(server).database().writer();
            writer.request(new IdleWrite());
            lab.write(device, t -> Lab.insert(t, "bikes", "first"));
            lab.run(100);
            for (String field : List.of("doors", "seats")) {
                lab.write(device, t -> ids.forEach(id -> Lab.insert(t, "cars", id, field, 4)));
                lab.run(100);
            }
            writer.release();
            lab.run(10_000);
        }

        assertThat(ids)
                .allSatisfy(
                        id -> assertThat(Lab.field(device, "cars", id, "color")).isEqualTo("red"));
    }

    @Test
    void a_stale_copy_is_repaired_whatever_its_holder_subscribes_to() {
        SimulatedPeer friend = friendWithAStaleCopy();
        lab.start(friend, List.of(device), BLUE);
        lab.run(3_000);
        assertThat(Lab.field(friend, "cars", "c", "color")).isEqualTo("red");
        lab.write(device, t -> Lab.insert(t, "bikes", "b", "color", "red"));
        lab.run(100);
        assertThat(owed(device, storeId(friend)))
                .as("settled by the acknowledgement")
                .isZero();
    }

    /**
     * Only the server still has the tombstone. The old copy alone would cause no commit there, but together with a new
     * change it does.
     */
    @Test
    void a_stale_copy_is_repaired_when_it_comes_with_something_new() {
        connect();
        SimulatedPeer friend = lab.peer(false);
        lab.start(friend, List.of(device), CARS);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "blue"));
        lab.run(2_000);
        friend.die(false);
        lab.write(device, t -> Lab.delete(t, "cars", "c"));
        lab.run(2_000);
        device.die(false);
        server.die(false);
        lab.run(9 * 24 * 3_600_000L);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(70_000);
        lab.write(device, t -> Lab.insert(t, "cars", "later", "color", "blue"));
        lab.run(2_000);
        assertThat(Lab.knows(device, "cars", "c")).isFalse();
        lab.start(friend, List.of(), CARS);
        lab.write(friend, t -> Lab.insert(t, "cars", "new", "color", "blue"));
        friend.die(false);
        lab.start(friend, List.of(device), CARS);
        lab.run(10_000);
        for (SimulatedPeer peer : List.of(server, device, friend)) {
            assertThat(Lab.field(peer, "cars", "new", "color")).isEqualTo("blue");
            assertThat(Lab.field(peer, "cars", "c", "color")).isEqualTo("nothing");
        }
    }

    @Test
    void the_repair_is_remembered_when_the_link_breaks_before_it_was_delivered() {
        SimulatedPeer friend = friendWithAStaleCopy();
        lab.start(friend, List.of(device), BLUE);
        lab.sent.clear();
        while (lab.sent.stream().noneMatch(frame -> isAnswer(frame, friend))) {
            lab.time.runUntil(lab.time.nowUs() + 50);
        }
        friend.die(false);
        lab.run(20_000);
        lab.start(friend, List.of(device), BLUE);
        lab.run(10_000);
        assertThat(Lab.field(friend, "cars", "c", "color")).isEqualTo("red");
    }

    @Test
    void the_repair_is_remembered_when_the_device_dies_before_it_was_delivered() {
        SimulatedPeer friend = friendWithAStaleCopy();
        StoreId friendStore = restartBeforeTheRepairArrives(friend);
        assertThat(owed(device, friendStore)).isEqualTo(1);
        lab.start(friend, List.of(device), BLUE);
        lab.run(10_000);
        assertThat(Lab.field(friend, "cars", "c", "color")).isEqualTo("red");
        lab.write(device, t -> Lab.insert(t, "bikes", "b", "color", "red"));
        lab.run(100);
        assertThat(owed(device, friendStore)).isZero();
    }
}
