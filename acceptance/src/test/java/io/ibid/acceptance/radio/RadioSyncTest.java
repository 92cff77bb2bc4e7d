package io.ibid.acceptance.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoConnection;
import io.ibid.DittoConnectionType;
import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real peers that have nothing but a simulated radio. */
@Tag("slow")
final class RadioSyncTest {
    private Cabin cabin;

    @BeforeEach
    void open(@TempDir Path folder) {
        cabin = new Cabin(folder, SimulatedAir.Physics.FAST);
    }

    @AfterEach
    void close() {
        cabin.close();
    }

    @Test
    void a_chain_agrees_and_a_device_that_has_left_catches_up() {
        Tablet front = cabin.tablet("front", 0).start();
        Tablet middle = cabin.tablet("middle", 10).start();
        Tablet rear = cabin.tablet("rear", 20).start();
        front.send("tea", rear);
        rear.send("coffee", front);
        middle.awaitLinks("bluetooth", 2);
        Wait.untilAsserted(() -> assertThat(
                        front.ditto().getPresence().getGraph().getLocalPeer().getConnections())
                .extracting(DittoConnection::getConnectionType)
                .containsExactly(DittoConnectionType.BLUETOOTH));

        rear.adapter().moveTo(100, 0);
        rear.awaitLinks("bluetooth", 0);
        rear.order("water");
        front.send("juice", middle);
        rear.adapter().moveTo(20, 0);
        front.await(Cabin.ORDERS, 4);
        rear.await(Cabin.ORDERS, 4);
    }
}
