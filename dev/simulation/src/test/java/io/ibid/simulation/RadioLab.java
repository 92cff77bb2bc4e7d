package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.mesh.Connection;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Air;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** A {@link Lab} of devices with Bluetooth, which reaches 15 metres. */
final class RadioLab {
    static final String NOTES = "SELECT * FROM notes";
    static final String MANUALS = "SELECT * FROM manuals";

    final Lab lab = new Lab();
    private final Air air = new Air(lab.time, lab.network, Air.Physics.BLUETOOTH_LE, new SplittableRandom(1));
    private int notes;

    SimulatedPeer device(double metres, String... queries) {
        SimulatedPeer device = lab.peer(false);
        device.addRadio(air, metres);
        lab.start(device, List.of(), queries);
        return device;
    }

    /** Writes manuals of a kilobyte each, in one transaction. */
    void writeManuals(SimulatedPeer writer, int count) {
        lab.write(writer, transaction -> {
            for (int i = 0; i < count; i++) {
                Lab.insert(transaction, "manuals", "m" + i, "text", i + "x".repeat(1_000));
            }
        });
    }

    static boolean hasManuals(SimulatedPeer reader) {
        return Lab.knows(reader, "manuals", "m0");
    }

    /** Returns the transports of the device's links, as presence shows them. */
    static List<String> transports(SimulatedPeer device) {
        return MeshLab.database(device).presence().connections().stream()
                .map(Connection::transport)
                .toList();
    }

    long msUntil(BooleanSupplier condition) {
        long ms = 0;
        for (; !condition.getAsBoolean(); ms += 20) {
            assertThat(ms).as("the time of waiting").isLessThan(300_000);
            lab.run(20);
        }
        return ms;
    }

    long msUntilANoteArrives(SimulatedPeer writer, SimulatedPeer reader) {
        String id = "n" + notes++;
        lab.begin(writer, transaction -> Lab.insert(transaction, "notes", id, "x", 1));
        return msUntil(() -> Lab.knows(reader, "notes", id));
    }
}
