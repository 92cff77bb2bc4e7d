package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A deletion reaches peers that subscribe to only a part of a collection, by the fields that the tombstone keeps. */
class DeletionTest extends SessionFixture {
    private static final String BLUE = "SELECT * FROM `cars` WHERE `cars`.`color` = 'blue'";

    private SimulatedPeer friend;

    /**
     * Sets up a server, and a device and a second peer that both subscribe to blue cars. The device is not connected
     * yet.
     */
    private void deviceAlone() {
        server = lab.peer(true);
        device = lab.peer(false);
        friend = lab.peer(false);
        lab.start(server, List.of());
        lab.start(friend, List.of(server), BLUE);
        lab.start(device, List.of(), BLUE);
        lab.run(100);
    }

    private void deviceConnectsToServer() {
        Lab.process(device).database().sync().connect(server.address());
        lab.run(3_000);
    }

    @Test
    void a_deletion_reaches_who_would_have_got_the_document_over_a_server_that_never_held_it() {
        deviceAlone();
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "blue"));
        lab.write(device, t -> Lab.delete(t, "cars", "c"));
        deviceConnectsToServer();
        assertThat(Lab.knows(friend, "cars", "c")).isTrue();
    }

    @Test
    void a_deletion_does_not_bother_who_would_not_have_got_the_document() {
        deviceAlone();
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.write(device, t -> Lab.delete(t, "cars", "c"));
        deviceConnectsToServer();
        assertThat(Lab.knows(server, "cars", "c")).isTrue();
        assertThat(Lab.knows(friend, "cars", "c")).isFalse();
    }

    /** A write that causally follows the deletion must never be visible together with the document. */
    @Test
    void an_old_copy_does_not_show_up_beside_what_depends_on_its_deletion() {
        deviceAlone();
        SimulatedPeer holder = lab.peer(false);
        lab.start(holder, List.of(device), CARS);
        lab.write(device, t -> Lab.insert(t, "cars", "c", "color", "blue"));
        lab.run(1_000);
        holder.die(false);
        lab.write(device, t -> Lab.delete(t, "cars", "c"));
        lab.write(device, t -> Lab.insert(t, "cars", "successor", "color", "blue"));
        deviceConnectsToServer();
        assertThat(Lab.field(friend, "cars", "successor", "color")).isEqualTo("blue");
        lab.start(holder, List.of(friend), CARS);
        for (int i = 0; i < 3_000; i++) {
            lab.run(1);
            assertThat(Lab.field(friend, "cars", "c", "color")).isEqualTo("nothing");
        }
        assertThat(Lab.field(holder, "cars", "c", "color")).isEqualTo("nothing");
    }
}
