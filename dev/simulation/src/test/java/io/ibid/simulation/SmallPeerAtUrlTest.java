package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.SyncEngine;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A URL counts as a server until a small peer answers there. */
class SmallPeerAtUrlTest extends SessionFixture {
    private static final String CARS = "SELECT * FROM `cars`";

    private SimulatedPeer smallPeer;
    private SyncEngine sync;

    @BeforeEach
    void writeBesideASmallPeer() {
        server = lab.peer(true);
        smallPeer = lab.peer(false);
        device = lab.peer(false);
        lab.start(smallPeer, List.of(), CARS);
        lab.start(device, List.of(), CARS);
        sync = Lab.process(device).database().sync();
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "red"));
    }

    private void dialAsUrl(SimulatedPeer peer) {
        sync.deliveries().expectServerAt(peer.address());
        sync.connect(peer.address());
        lab.run(2_000);
    }

    @Test
    void a_change_is_delivered_once_the_small_peer_has_it() {
        dialAsUrl(smallPeer);

        assertThat(sync.status().undeliveredWork()).isEmpty();
    }

    @Test
    void another_url_that_has_not_answered_still_counts_as_a_server() {
        dialAsUrl(server);
        dialAsUrl(smallPeer);

        assertThat(Lab.knows(smallPeer, "cars", "own")).isTrue();
        assertThat(sync.status().undeliveredWork()).hasSize(1);
    }
}
