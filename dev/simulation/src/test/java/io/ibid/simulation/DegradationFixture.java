package io.ibid.simulation;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.List;

/** The shared setup of the scenarios about documents that do not sync. */
class DegradationFixture extends SessionFixture {
    static final long HOUR_MS = 3_600_000;
    static final long YEARS_MS = 3 * 365 * 24 * HOUR_MS;

    /** The rows of {@code system:sync_degradations}, each as direction, id and reason. */
    static List<String> degradations(SimulatedPeer peer) {
        return Lab.process(peer).database().sync().status().degradations().rows().stream()
                .map(row -> text(row, "direction") + " " + text(row, "document_id") + " " + text(row, "reason"))
                .toList();
    }

    private static String text(Value.Struct row, String field) {
        return row.get(field) instanceof Value.Text text ? text.value() : Json.write(row.get(field));
    }

    /** The device's {@code synced_up_to_local_commit_id} for the server. */
    long synced() {
        return MeshOracle.acknowledged(Lab.process(device), server);
    }

    /** Kills the device, and starts it with or without a link to the server. */
    void restartDevice(boolean isOnline) {
        device.die(false);
        lab.start(device, isOnline ? List.of(server) : List.of(), CARS);
    }

    void insert(SimulatedPeer peer, String id) {
        lab.write(peer, t -> Lab.insert(t, "cars", id, "x", 1));
    }
}
