package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new store id drops the resume tokens, but not what they have shown about the order of the documents. */
class BackfillHistoryTest extends SessionFixture {
    private static final String CARS = "SELECT * FROM `cars`";
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final int COUNT = 1_000;

    private void startServer() {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
    }

    private void insertCars() {
        lab.write(server, t -> {
            for (int i = 0; i < COUNT; i++) {
                Lab.insert(t, "cars", "c" + i, "text", "x".repeat(1_000) + i);
            }
        });
    }

    private static long cars(SimulatedPeer peer) {
        long known = 0;
        for (int i = 0; i < COUNT; i++) {
            known += Lab.knows(peer, "cars", "c" + i) ? 1 : 0;
        }
        return known;
    }

    private void restoreDevice() {
        device.die(false);
        device.restore(device.disk().copy(1), true);
    }

    /** Tiny storm 194509431 of release 0.6.0: the second server got a part of a transaction from the device. */
    @Test
    void a_device_with_a_new_store_id_does_not_relay_a_partial_backfill() {
        lab = Lab.showing(1_000_000);
        startServer();
        insertCars();
        lab.start(device, List.of(server), CARS);
        lab.run(600);
        assertThat(cars(device)).isBetween(1L, COUNT - 1L);
        restoreDevice();
        server.die(false);
        SimulatedPeer otherServer = lab.peer(true);
        lab.start(otherServer, List.of());

        lab.start(device, List.of(server, otherServer), CARS);
        lab.run(5_000);
        assertThat(cars(otherServer)).isZero();

        lab.start(server, List.of());
        lab.run(30_000);
        assertThat(cars(otherServer)).isEqualTo(COUNT);
    }

    @Test
    void a_new_query_of_a_restored_device_does_not_overtake_one_that_was_complete() {
        lab = Lab.slow(1_000_000);
        startServer();
        lab.write(server, t -> Lab.insert(t, "cars", "old", "version", 1));
        lab.start(device, List.of(server), CARS);
        lab.run(1_000);
        restoreDevice();
        // The store takes its new id, and drops its tokens, in an earlier run than the one that syncs.
        lab.start(device, List.of(), CARS);
        lab.run(100);
        device.die(false);
        insertCars();
        lab.write(server, t -> {
            Lab.insert(t, "cars", "part", "version", 1);
            Lab.insert(t, "bikes", "part", "version", 1);
        });

        lab.start(device, List.of(server), CARS);
        lab.run(300);
        lab.subscribe(device, BIKES);
        for (int i = 0; i < 200 && !Lab.knows(device, "bikes", "part"); i++) {
            lab.run(50);
        }

        assertThat(Lab.knows(device, "bikes", "part")).isTrue();
        assertThat(Lab.knows(device, "cars", "part")).isTrue();
    }
}
