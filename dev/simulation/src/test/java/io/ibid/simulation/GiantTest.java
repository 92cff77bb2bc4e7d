package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.change.Change;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A document may grow beyond the size of one entry: many devices write the same field offline, and all their values are
 * kept.
 */
class GiantTest extends SessionFixture {
    private static final int DEVICES = 5;

    @BeforeEach
    void let_a_document_grow() {
        server = lab.peer(true);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "giant", "x", 1));
        List<SimulatedPeer> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            SimulatedPeer one = lab.peer(false);
            devices.add(one);
            lab.start(one, List.of(server), CARS);
        }
        lab.run(1_000);
        for (SimulatedPeer one : devices) {
            one.die(false);
            lab.start(one, List.of(), CARS);
            String photo = one.address().repeat((4 << 20) / one.address().length());
            lab.write(one, t -> Lab.set(t, "cars", "giant", "photo", photo));
        }
        for (SimulatedPeer one : devices) {
            one.die(false);
            lab.start(one, List.of(server));
            lab.run(1_000);
            one.die(false);
        }

        device = lab.peer(false);
        lab.start(device, List.of(server), CARS);
    }

    @Test
    @Tag("slow")
    void the_remote_peer_is_led_past_it_only_when_a_crash_cannot_make_the_sender_forget_that() {
        lab.sent.clear();
        for (int i = 0; i < 2_000; i++) { // they keep the note waiting
            Lab.process(server).database().writer().submit(head -> Change.NOTHING, ignored -> {});
        }
        while (lab.sent.stream()
                .noneMatch(frame ->
                        frame.from().equals(device.address()) && frame.labels().contains("ACK"))) {
            lab.run(1);
        }
        server.die(false);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "other", "x", 2));
        lab.run(20_000);
        assertThat(Lab.field(device, "cars", "other", "x")).isEqualTo("2");
        assertThat(confirmed()).isZero();
    }

    @Test
    @Tag("slow")
    void an_oversized_document_holds_up_only_itself() {
        lab.write(server, t -> Lab.insert(t, "cars", "other", "x", 2));
        lab.run(2_000);
        assertThat(Lab.field(device, "cars", "other", "x")).isEqualTo("2");
        assertThat(Lab.field(device, "cars", "giant", "x")).isEqualTo("nothing");
        assertThat(Lab.row(server, "sync_peers", device.peerKey().toString())
                        .get("last_error")
                        .toString())
                .contains("giant", "cannot be sent");
        assertThat(confirmed()).isZero();

        server.die(false);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.set(t, "cars", "other", "x", 4));
        lab.run(20_000);
        assertThat(Lab.field(device, "cars", "other", "x")).isEqualTo("4");
        assertThat(confirmed()).as("after a restart").isZero();

        lab.write(server, t -> Lab.set(t, "cars", "giant", "x", 3));
        lab.run(1_000);
        assertThat(Lab.field(device, "cars", "giant", "x")).isEqualTo("nothing");
        assertThat(confirmed()).isZero();

        lab.write(server, t -> Lab.set(t, "cars", "giant", "photo", "small"));
        lab.run(2_000);
        assertThat(Lab.field(device, "cars", "giant", "photo")).isEqualTo("small");
        assertThat(Lab.field(device, "cars", "giant", "x")).isEqualTo("3");
        assertThat(lab.labels()).doesNotContain("ERROR");
        assertThat(confirmed()).isPositive();
    }

    private long confirmed() {
        return MeshOracle.acknowledged(Lab.process(server), device);
    }
}
