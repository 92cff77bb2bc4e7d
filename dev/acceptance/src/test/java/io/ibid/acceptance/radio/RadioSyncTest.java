package io.ibid.acceptance.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoConditionSource;
import io.ibid.DittoConnection;
import io.ibid.DittoConnectionType;
import io.ibid.DittoTransportCondition;
import io.ibid.acceptance.mesh.Fixture;
import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.peer.platform.Host;
import io.ibid.peer.sdk.PublicRadio;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.radio.Radio;
import io.ibid.testbed.radio.SimulatedAdapter;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoAdvertisementPower;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoRadio.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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
    void a_device_that_has_left_the_chain_catches_up() {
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

    @Test
    void a_pair_changes_transports_without_sending_its_documents_again() throws IOException {
        Tablet one = cabin.tablet("one", 0);
        Tablet two = cabin.tablet("two", 100);
        int port = PeerAddress.parse(Fixture.closedPort()).port();
        one.ditto()
                .updateTransportConfig(config -> config.listen()
                        .tcp()
                        .isEnabled(true)
                        .interfaceIp("127.0.0.1")
                        .port(port));
        two.rows("ALTER SYSTEM SET transports_discovered_peers = [{'address': 'tcp://127.0.0.1:" + port
                + "', 'type': 'candidate'}]");
        one.start().orderAtOnce(200, 600);
        two.start().await(Cabin.ORDERS, 200);
        one.send("over the LAN", two);
        two.send("and back", one);

        two.adapter().moveTo(5, 0);
        two.ditto().updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(false));
        two.awaitLinks("bluetooth", 1);
        one.send("over Bluetooth", two);
        assertThat(one.adapter().sentBytes() + two.adapter().sentBytes()).isLessThan(40_000);

        two.ditto().updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(true));
        two.awaitLinks("tls", 1);
        Wait.until(() -> two.adapter().linkCount() == 0);
        AtomicInteger connections = one.countConnections();
        two.ditto()
                .updateTransportConfig(
                        config -> config.peerToPeer().bluetoothLe().isEnabled(false));
        one.send("over the same link", two);
        assertThat(connections).hasValue(0);
    }

    @Test
    @Tag("long")
    void only_the_bluetooth_setting_ends_a_radio_link() {
        Tablet one = cabin.tablet("one", 0).start();
        Tablet two = cabin.tablet("two", 5).start();
        one.send("tea", two);
        Wait.until(() -> two.adapter().linkCount() == 1); // both may have dialled
        AtomicInteger connections = two.countConnections();
        one.ditto().updateTransportConfig(config -> config.peerToPeer().lan().isEnabled(false));
        one.send("coffee", two);
        assertThat(connections).hasValue(0);

        one.ditto()
                .updateTransportConfig(
                        config -> config.peerToPeer().bluetoothLe().isEnabled(false));
        two.awaitLinks("bluetooth", 0);
        one.ditto()
                .updateTransportConfig(
                        config -> config.peerToPeer().bluetoothLe().isEnabled(true));
        one.send("water", two);
        assertThat(connections).hasPositiveValue();
    }

    @Test
    void a_handshake_that_breaks_off_blames_the_range() {
        Tablet one = cabin.tablet("one", 0);
        Tablet two = cabin.tablet("two", 5);
        cabin.air.eavesdrop(packet -> one.adapter().cutLinks());
        one.start();
        two.start();
        String findings = "SELECT message, detail FROM system:sync_diagnosis";
        String said =
                Wait.until(() -> one.rows(findings) + " " + two.rows(findings), text -> text.contains("link broke"));
        assertThat(said).contains("out of range").doesNotContain("TLS", "shared key");
        cabin.air.eavesdrop(packet -> {});
        one.send("tea", two);
    }

    @Test
    void each_problem_is_a_condition_until_it_ends() {
        Tablet one = cabin.tablet("one", 0);
        one.adapter().setPowered(false);
        one.start().awaitCondition(DittoConditionSource.Bluetooth, DittoTransportCondition.BleDisabled);
        Tablet two = cabin.tablet("two", 5).start();
        Map.of(
                        Problem.Kind.NO_ADAPTER,
                        DittoTransportCondition.NoBleHardware,
                        Problem.Kind.NO_SCAN_PERMISSION,
                        DittoTransportCondition.NoBleCentralPermission,
                        Problem.Kind.NO_ADVERTISE_PERMISSION,
                        DittoTransportCondition.NoBlePeripheralPermission)
                .forEach((kind, condition) -> {
                    one.adapter().setProblems(List.of(new Problem(kind, "A cause.", "A remedy.")));
                    one.awaitCondition(DittoConditionSource.Bluetooth, condition);
                });
        one.adapter().setPowered(true);
        one.awaitCondition(DittoConditionSource.Bluetooth, DittoTransportCondition.Ok);
        one.send("tea", two);
    }

    @Test
    @Tag("long")
    void a_driver_is_reopened_after_a_failure_or_new_settings() {
        Tablet one = cabin.tablet("one", 0);
        List<DittoAdvertisementPower> powers = new CopyOnWriteArrayList<>();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        one.ditto().sync.setRadio(new DittoRadio.Driver() {
            @Override
            public DittoRadio open(DittoRadio.Listener listener) {
                if (isBroken.get()) {
                    throw new IllegalStateException("no firmware");
                }
                return one.adapter().open(listener);
            }

            @Override
            public DittoRadio open(DittoRadio.Listener listener, DittoRadio.Settings settings) {
                powers.add(settings.advertisementPower());
                return open(listener);
            }
        });
        one.start().awaitCondition(DittoConditionSource.Bluetooth, DittoTransportCondition.TemporarilyUnavailable);
        isBroken.set(false);
        Tablet two = cabin.tablet("two", 5).start();
        one.send("tea", two);
        one.ditto()
                .updateTransportConfig(
                        config -> config.peerToPeer().bluetoothLe().advertisementPower(DittoAdvertisementPower.LOW));
        one.send("coffee", two);
        assertThat(powers).startsWith(DittoAdvertisementPower.MEDIUM).endsWith(DittoAdvertisementPower.LOW);
    }

    @Test
    @Tag("long")
    void wifi_aware_replaces_bluetooth_while_it_works() {
        Host before = Host.current();
        try (SimulatedAir wifi = new SimulatedAir(SimulatedAir.Physics.FAST)) {
            List<SimulatedAdapter> adapters = List.of(wifi.add(0, 0), wifi.add(100, 0));
            Iterator<SimulatedAdapter> next = adapters.iterator();
            Host.install(new Host() {
                @Override
                public Radio.Driver wifiAware() {
                    return PublicRadio.adapt(next.next());
                }
            });
            Tablet one = cabin.tablet("one", 0).start();
            Tablet two = cabin.tablet("two", 5).start();
            one.awaitLinks("bluetooth", 1);
            adapters.get(1).moveTo(5, 0);
            one.awaitLinks("wifi-aware", 1);
            Wait.until(() -> one.adapter().linkCount() == 0);
            one.send("tea", two);

            adapters.get(0).setPowered(false);
            one.awaitCondition(DittoConditionSource.WifiAware, DittoTransportCondition.WifiDisabled);
            one.send("coffee", two);
            two.awaitLinks("bluetooth", 1);
        } finally {
            Host.install(before);
        }
    }

    @Test
    @Tag("long")
    void a_device_that_cannot_advertise_joins_as_a_client() {
        Tablet mute = cabin.tablet("mute", 0);
        mute.adapter().setProblems(List.of(new Problem(Problem.Kind.NO_ADVERTISE_PERMISSION, "A cause.", "A remedy.")));
        mute.rows("ALTER SYSTEM SET power_profile = 'BACKGROUND'");
        mute.start().send("tea", cabin.tablet("other", 5).start());
        mute.rows("ALTER SYSTEM SET mesh_chooser_max_active_ble_clients = 0");
        Wait.until(() -> mute.adapter().linkCount() == 0);
    }

    @Test
    @Tag("long")
    void a_transaction_that_outlasts_every_link_arrives_whole(@TempDir Path folder) {
        try (Cabin slow = new Cabin(folder, SimulatedAir.Physics.BLUETOOTH_LE)) {
            Tablet one = slow.tablet("one", 0).start();
            Tablet two = slow.tablet("two", 5).start();
            one.send("tea", two);
            one.send("coffee", two);
            AtomicLong carried = new AtomicLong();
            int linkBytes = 25_000;
            slow.air.eavesdrop(packet -> {
                if (carried.addAndGet(packet.length) % linkBytes < packet.length) {
                    one.adapter().cutLinks();
                }
            });
            one.orderAtOnce(1_000, 100);
            assertThat(Wait.until(() -> two.rows(Cabin.ORDERS).size(), count -> count > 2))
                    .isEqualTo(1_002);
            assertThat(carried.get()).isBetween(4L * linkBytes, 12L * linkBytes);
        }
    }
}
