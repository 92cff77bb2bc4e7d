package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.machine.Disk;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server is restored without a sign, while a device shows batches of a backfill and has no position in its history. */
class RestoreDuringEarlyRowsTest extends SessionFixture {
    /** An eviction voids the backfill's checkpoint, which is the only proof of the restore. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_device_returns_the_rows_that_the_server_has_lost(boolean evicts) {
        lab = Lab.showing(20_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server));
        lab.write(device, t -> Lab.insert(t, "notes", "own", "n", 1));
        lab.run(1_000);
        device.die(false);
        Disk backup = server.disk().copy(1);
        lab.write(server, t -> {
            for (int i = 100; i < 200; i++) {
                Lab.insert(t, "cars", "c" + i, "text", Integer.toString(i).repeat(300));
            }
        });
        lab.start(device, List.of(server), CARS);
        while (!Lab.knows(device, "cars", "c101")) {
            lab.run(1);
        }
        server.die(false);
        lab.run(100);
        assertThat(Lab.knows(device, "cars", "c199")).isFalse();
        if (evicts) {
            lab.write(device, t -> Lab.evict(t, "cars", "c100"));
        }

        server.restore(backup, false);
        lab.start(server, List.of());
        lab.run(60_000);

        assertThat(Lab.knows(server, "cars", "c101")).isTrue();
    }
}
