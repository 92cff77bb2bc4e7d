package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A write that a neighbour brings back after an eviction is still the device's to deliver, under whichever actor the
 * device made it.
 */
class ReturnedWriteTest {
    private static final String CARS = "SELECT * FROM cars";

    private final Lab lab = new Lab();
    private final SimulatedPeer server = lab.peer(true);
    private final SimulatedPeer device = lab.peer(false);
    private final SimulatedPeer neighbour = lab.peer(false);

    @BeforeEach
    void writeWithoutTheServer() {
        lab.start(neighbour, List.of(), CARS);
        startDevice();
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "red"));
        lab.run(1_000);
    }

    private void startDevice() {
        lab.start(device, List.of(neighbour), CARS);
        Lab.process(device).database().sync().deliveries().expectServer();
    }

    private void evictAndGetBack() {
        lab.write(device, t -> Lab.evict(t, "cars", "own"));
        lab.run(5_000);
        assertThat(Lab.knows(device, "cars", "own")).isTrue();
    }

    private void assertArrivesAfterEviction() {
        neighbour.die(false);
        lab.write(device, t -> Lab.evict(t, "cars", "own"));
        lab.start(server, List.of());
        Lab.process(device).database().sync().connect(server.address());
        lab.run(5_000);
        assertThat(Lab.field(server, "cars", "own", "color")).isEqualTo("red");
    }

    @Test
    void a_write_of_an_earlier_epoch_is_retained() {
        try (Tuning.Scope scope =
                Tuning.production().with(StoreThreshold.EVICTION_STUBS, 1).install()) {
            for (String id : List.of("a", "b", "c")) {
                lab.write(device, t -> Lab.insert(t, "trucks", id, "color", "red"));
                lab.write(device, t -> Lab.evict(t, "trucks", id));
            }
            evictAndGetBack();
            assertArrivesAfterEviction();
        }
    }

    @Test
    void a_write_from_before_a_restore_is_retained() {
        PowerCutStorage backup = device.disk().copy(7);
        device.die(false);
        device.restore(backup, true);
        startDevice();
        evictAndGetBack();
        assertArrivesAfterEviction();
    }
}
