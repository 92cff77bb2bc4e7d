package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A link breaks while its last unit is being written, and the next session starts before the write ends. The documents
 * of that unit are then neither staged nor visible. A sender that does not learn of them never reports that they have
 * left the query.
 */
class SlowDiskTest extends SessionFixture {
    private static final String BLUE = "SELECT * FROM `cars` WHERE `cars`.`color` = 'blue'";
    private static final String BIKES = "SELECT * FROM `bikes`";

    private void begin() {
        server = lab.peer(true);
        device = lab.deviceWithSlowDisk();
        lab.start(server, List.of());
    }

    private void paint(int cars, String color) {
        lab.write(server, t -> IntStream.range(0, cars).forEach(i -> Lab.insert(t, "cars", "c" + i, "color", color)));
    }

    private List<String> colors(int cars) {
        return IntStream.range(0, cars)
                .mapToObj(i -> Lab.field(device, "cars", "c" + i, "color"))
                .distinct()
                .toList();
    }

    private void breakTheLinkAndPaintRed(int cars) {
        assertThat(colors(cars)).containsExactly("nothing");
        lab.network.resetOne();
        paint(cars, "red");
        lab.run(60_000);
    }

    @Test
    void a_unit_that_is_not_yet_durable_counts_as_held() {
        begin();
        lab.start(device, List.of(server), BLUE);
        lab.run(20_000);
        paint(1, "blue");
        lab.run(20);
        breakTheLinkAndPaintRed(1);
        assertThat(colors(1)).containsExactly("red");
    }

    @Test
    void the_late_token_of_an_empty_unit_does_not_replace_that_of_the_unit_in_flight() {
        begin();
        lab.write(server, t -> Lab.insert(t, "bikes", "b", "n", 1));
        lab.start(device, List.of(server), CARS);
        lab.run(20_000);
        lab.sent.clear();
        lab.write(server, t -> Lab.insert(t, "notes", "n", "n", 1));
        while (!lab.labels().contains("ACK")) {
            lab.run(10);
        }

        lab.run(SyncThreshold.TOKEN_SAVE_MS.value() - 100);
        lab.subscribe(device, BIKES);
        lab.run(20_000);
        device.die(true);
        lab.sent.clear();
        lab.start(device, List.of(server), CARS, BIKES);
        lab.run(20_000);

        assertThat(lab.labels()).contains("RESUME").noneMatch(label -> label.startsWith("RECON"));
    }

    @Test
    void it_counts_when_sets_are_compared() {
        begin();
        lab.start(device, List.of(server));
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "blue"));
        paint(1, "blue");
        lab.run(20_000);
        lab.subscribe(device, BLUE);
        lab.run(100);
        breakTheLinkAndPaintRed(1);
        assertThat(colors(1)).containsExactly("red");
    }

    @Test
    void so_does_a_part_of_a_backfill_that_is_about_to_be_shown() {
        lab = Lab.showing(20_000);
        begin();
        paint(1_000, "blue");
        lab.start(device, List.of(server));
        lab.run(20_000);
        lab.subscribe(device, BLUE);
        lab.run(200);
        breakTheLinkAndPaintRed(1_000);
        assertThat(colors(1_000)).contains("red").doesNotContain("blue");
    }
}
