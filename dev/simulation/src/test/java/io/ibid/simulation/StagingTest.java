package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Incomplete transfers use bounded space, however many remote peers send them. */
class StagingTest extends SessionFixture {
    private static final String BIKES = "SELECT * FROM `bikes`";
    private static final int DOCUMENTS = 300;

    private final List<SimulatedPeer> senders = new ArrayList<>();

    /** A device that has the cars of some senders. */
    private void connectSenders(int count, long stagingBytesMax) {
        device = lab.peer(false);
        device.stagingBytesMax = stagingBytesMax;
        for (int i = 0; i < count; i++) {
            SimulatedPeer sender = lab.peer(false);
            senders.add(sender);
            lab.start(sender, List.of());
            lab.write(sender, t -> Lab.insert(t, "cars", "first", "x", 1));
        }
        lab.start(device, senders, CARS);
        lab.run(3_000);
    }

    private void insertBikes(SimulatedPeer sender, int documentBytes) {
        lab.write(sender, t -> {
            for (int i = 0; i < DOCUMENTS; i++) {
                Lab.insert(t, "bikes", bike(sender, i), "text", "x".repeat(documentBytes));
            }
        });
    }

    private static String bike(SimulatedPeer sender, int number) {
        return sender.address() + "-" + number;
    }

    private long complete() {
        return senders.stream()
                .filter(sender -> Lab.knows(device, "bikes", bike(sender, 0))
                        && Lab.knows(device, "bikes", bike(sender, DOCUMENTS - 1)))
                .count();
    }

    @Test
    @Tag("slow")
    void downloads_end_one_after_the_other_when_not_all_of_them_can_be_staged() {
        lab = new Lab(0, 16 << 10, 256 << 20);
        connectSenders(5, 800_000);
        senders.forEach(sender -> insertBikes(sender, 1_000));
        lab.subscribe(device, BIKES);
        int most = 0;
        int changes = 0;
        for (int i = 0; i < 2_000 && complete() < senders.size(); i++) {
            lab.run(5);
            most = Math.max(most, Lab.process(device).stagedBytes() / 1_000);
            if (i % 100 == 50) {
                String id = "change" + changes++;
                lab.write(senders.get(changes % 5), t -> Lab.insert(t, "cars", id, "x", 1));
                lab.run(100);
                assertThat(Lab.knows(device, "cars", id))
                        .as("a change meanwhile")
                        .isTrue();
            }
        }
        assertThat(complete()).isEqualTo(senders.size());
        assertThat(changes).isPositive();
        assertThat(most).as("documents staged at a time").isBetween(DOCUMENTS, 900);
    }

    /** Two transactions of 8 MB, each 160 seconds in flight, and space for only one. */
    @Test
    @Tag("slow")
    void a_remote_peer_whose_changes_do_not_end_while_staging_is_full_yields_to_the_others() {
        lab = Lab.slow(50_000);
        connectSenders(2, 8_500_000);
        lab.subscribe(device, BIKES);
        lab.run(10_000);
        lab.sent.clear();
        senders.forEach(sender -> insertBikes(sender, 27_000));
        lab.run(180_000);
        assertThat(lab.labels()).contains("ERROR");
        assertThat(complete()).isEqualTo(1);
        lab.run(600_000);
        assertThat(complete()).isEqualTo(2);
    }
}
