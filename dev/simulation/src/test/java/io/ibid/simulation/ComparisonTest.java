package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Once a day a receiver compares its documents with its sender's, which repairs any divergence. */
class ComparisonTest extends SessionFixture {
    private static final long HOUR_MS = 3_600_000;

    /** Leaves the device with a resume token that is more than a day old. */
    private void deviceAwayForTwoDays() {
        connect();
        insertCars(server, 100);
        lab.write(server, t -> Lab.insert(t, "cars", "rotten", "color", "red"));
        lab.run(1_000);
        assertThat(Lab.field(device, "cars", "rotten", "color")).isEqualTo("red");
        device.die(false);
        server.die(false);
        lab.run(48 * HOUR_MS);
    }

    private void deviceBack() {
        lab.sent.clear();
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(60_000);
    }

    @Test
    void equal_sets_cost_a_few_bytes_a_day() {
        deviceAwayForTwoDays();
        deviceBack();
        List<Lab.Sent> said = lab.sent.stream()
                .filter(frame -> frame.labels().contains("RECON"))
                .toList();
        assertThat(said).as("a question and its answer, both ways").hasSize(4);
        assertThat(said.stream().mapToInt(Lab.Sent::bytes).sum()).isLessThan(80);
    }

    /** The document was lost, although the resume token covers it. */
    @Test
    void a_document_that_a_disk_has_lost_comes_back_within_a_day() {
        deviceAwayForTwoDays();
        lose("rotten");
        lab.start(device, List.of(), CARS);
        assertThat(Lab.knows(device, "cars", "rotten")).isFalse();
        device.die(false);
        deviceBack();
        assertThat(Lab.field(device, "cars", "rotten", "color")).isEqualTo("red");
    }

    private void lose(String id) {
        Batch batch = new Batch();
        try (Snapshot snapshot = device.disk().snapshot();
                Cursor documents = snapshot.scan(new byte[] {'D'}, new byte[] {'E'}, false);
                Cursor changes = snapshot.scan(new byte[] {'L'}, new byte[] {'M'}, false)) {
            while (documents.next()) {
                if (isOf(documents.key(), id)) {
                    batch.remove(documents.key());
                }
            }
            while (changes.next()) {
                if (isOf(changes.key(), id)) {
                    batch.removeOnce(changes.key());
                }
            }
        }
        device.disk().write(batch);
        device.disk().sync();
    }

    private static boolean isOf(byte[] key, String id) {
        return new String(key, StandardCharsets.ISO_8859_1).contains(id);
    }
}
