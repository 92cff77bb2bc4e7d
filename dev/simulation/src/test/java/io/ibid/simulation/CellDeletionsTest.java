package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A cell purges the tombstones of its own collections as a single server does, although its centre never gets them. */
class CellDeletionsTest extends SessionFixture {
    private static final long DAY_MS = 24 * 3_600_000L;

    @Test
    void a_cell_keeps_only_tombstones_that_its_centre_lacks() {
        server = lab.peer(true);
        SimulatedPeer cell = lab.peer(true);
        cell.isRegional = true;
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(cell, List.of(server));
        Lab.process(cell)
                .database()
                .sync()
                .restrictTo(new SyncScopes(new TreeMap<>(Map.of("cars", SyncScope.SMALL_PEERS_ONLY))));
        lab.start(device, List.of(cell), CARS);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.write(cell, t -> Lab.insert(t, "bikes", "c", "color", "red"));
        lab.run(2_000);
        List<SimulatedPeer> all = List.of(server, cell, device);
        all.forEach(peer -> Lab.process(peer).database().sync().stop());
        lab.write(cell, t -> Lab.delete(t, "cars", "c"));
        lab.write(cell, t -> Lab.delete(t, "bikes", "c"));

        lab.run(29 * DAY_MS);
        assertThat(hasRecord(cell, "cars")).isTrue();
        lab.run(11 * DAY_MS);
        assertThat(hasRecord(cell, "cars")).isFalse();
        assertThat(hasRecord(cell, "bikes")).isTrue();

        all.forEach(peer -> Lab.process(peer).database().sync().start());
        lab.run(60_000);
        assertThat(Lab.field(device, "cars", "c", "color")).isEqualTo("nothing");
        assertThat(Lab.field(cell, "cars", "c", "color")).isEqualTo("nothing");
        assertThat(Lab.field(server, "bikes", "c", "color")).isEqualTo("nothing");
    }

    private boolean hasRecord(SimulatedPeer peer, String collection) {
        // A purge becomes visible with the next commit.
        lab.write(peer, t -> Lab.insert(t, "notes", "n" + lab.commits.size(), "color", "red"));
        try (Published now = Lab.process(peer).database().published()) {
            return now.record(new DocumentKey(collection, DocumentId.of(Value.of("c")))) != null;
        }
    }
}
