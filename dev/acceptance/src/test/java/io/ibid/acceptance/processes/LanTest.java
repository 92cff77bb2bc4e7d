package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.VirtualNetwork;
import io.ibid.testkit.VirtualNetwork.Cable;
import io.ibid.testkit.VirtualNetwork.Host;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes on a virtual network are given {@code --lan} and a credential, and no address. */
@Tag("long")
final class LanTest {
    private static final Path SHOPS = Path.of("../../examples/shops").toAbsolutePath();

    private final List<Node> nodes = new ArrayList<>();
    private VirtualNetwork network;
    private int orders;

    @TempDir
    Path folder;

    @BeforeEach
    void createNetwork() throws Exception {
        network = new VirtualNetwork();
    }

    @AfterEach
    void close() {
        nodes.forEach(Node::close);
        if (network != null) {
            network.close();
        }
    }

    private String newKey() throws IOException {
        return Files.writeString(Files.createTempFile(folder, "key-", ".pem"), SharedKey.generatePem())
                .toString();
    }

    private Node peer(Host host, String... options) throws IOException {
        nodes.add(Node.lanPeer("peer-" + nodes.size(), host, folder, options));
        return nodes.getLast();
    }

    private void order(Node node, String shop) throws Exception {
        node.execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': '" + shop + "', 'number': " + ++orders + "}})");
    }

    private void orderOnEach(List<Node> peers) throws Exception {
        for (Node peer : peers) {
            order(peer, "north");
        }
    }

    /** Waits until the peers have all orders, and prints how long that took. */
    private void converge(String after, List<Node> peers) throws Exception {
        long startNs = System.nanoTime();
        for (Node peer : peers) {
            peer.awaitOrders(orders);
        }
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        System.out.println(peers.size() + " peers agreed " + elapsedMs + " ms after " + after);
    }

    @Test
    void two_peers_connect_over_link_local_ipv6_when_an_interface_comes_up() throws Exception {
        String key = newKey();
        Host early = network.host();
        Host late = network.host();
        early.connect("eth0", "shop");
        List<Node> peers = List.of(peer(early, "--shared-key", key), peer(late, "--shared-key", key));
        orderOnEach(peers);
        late.connect("wlan0", "shop");
        converge("an interface came up", peers);
    }

    @Test
    void avahi_sees_the_service_but_neither_the_database_nor_the_device() throws Exception {
        Host till = network.host();
        Host browser = network.host();
        till.connect("eth0", "shop", "10.9.0.2/24");
        browser.connect("eth0", "shop", "10.9.0.3/24");
        Node peer = peer(till, "--shared-key", newKey(), "--database", "corner-shop", "--device-name", "front-till");
        long port = ((Value.Int) peer.lan().get("port")).value();

        assertThat(Avahi.awaitService(browser, folder, "_ibid._tcp", ";10.9.0.2;"))
                .matches("=;eth0;IPv[46];([0-9a-f]{16});_ibid._tcp;local;\\1.local;10.9.0.2;" + port
                        + ";\"key=[\\w-]+\"")
                .doesNotContain("corner-shop", "front-till");
    }

    @Test
    void eight_peers_agree_through_splits_and_changes_of_their_interfaces() throws Exception {
        String key = newKey();
        List<Host> hosts = new ArrayList<>();
        List<Cable> cables = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            hosts.add(network.host());
            cables.add(hosts.get(i).connect("eth0", "shop", "10.9.0." + (i + 1) + "/24"));
        }
        Node stranger = peer(hosts.get(8), "--shared-key", newKey());
        List<Node> peers = new ArrayList<>();
        for (Host host : hosts.subList(0, 8)) {
            peers.add(peer(host, "--shared-key", key));
            order(peers.getLast(), "north");
        }
        converge("the last one was ready", peers);

        for (Cable cable : cables.subList(4, 8)) {
            cable.plugInto("annex");
        }
        int before = orders;
        orderOnEach(peers);
        for (Node peer : peers) {
            peer.awaitOrders(before + 4);
        }
        for (Cable cable : cables.subList(4, 8)) {
            cable.plugInto("shop");
        }
        converge("the halves were joined", peers);

        hosts.getFirst().ip("link set eth0 down");
        orderOnEach(peers.subList(0, 2));
        peers.getFirst().await("its links to end", () -> isAlone(peers.getFirst()));
        hosts.getFirst().ip("link set eth0 up");
        converge("an interface came up again", peers);

        hosts.get(1).ip("address flush dev eth0");
        hosts.get(1).ip("address add 10.9.0.200/24 dev eth0");
        orderOnEach(peers.subList(0, 2));
        converge("an address changed", peers);

        assertThat(stranger.orders()).isZero();
        assertThat(stranger.lan().get("neighbours")).isEqualTo(Value.of(0));
        assertThat(stranger.lan().get("other_credentials")).isNotEqualTo(Value.of(0));
    }

    @Test
    void a_device_takes_another_port_on_another_network() throws Exception {
        String key = newKey();
        Host moving = network.host();
        Host resident = network.host();
        moving.connect("eth0", "shop", "10.9.0.2/24");
        resident.connect("eth0", "annex", "10.7.0.3/24");
        List<Node> peers = List.of(peer(moving, "--shared-key", key), peer(resident, "--shared-key", key));
        Node device = peers.getFirst();
        Value port = device.lan().get("port");
        orderOnEach(peers);
        moving.ip("link set eth0 down");
        moving.connect("eth1", "annex", "10.7.0.2/24");
        device.await("another port", () -> !device.lan().get("port").equals(port));
        converge("a device has moved", peers);
    }

    private static boolean isAlone(Node peer) throws Exception {
        return peer.execute("SELECT _id FROM system:sync_peers WHERE documents.sync_session_status = 'Connected'")
                .isEmpty();
    }

    @Test
    void an_offline_shop_catches_up_through_one_device() throws Exception {
        Node server = startServer();
        order(server, "north");
        order(server, "south");
        List<Cable> uplinks = new ArrayList<>();
        List<Node> devices = new ArrayList<>();
        for (String user : List.of("ann", "ben", "sam", "max")) {
            Host host = network.host();
            int number = devices.size() + 2;
            host.connect("eth0", "shop", "10.9.0." + number + "/24");
            uplinks.add(host.connect("eth1", "internet", "10.8.0." + number + "/24"));
            String login = "--connect https://10.8.0.1:4443 --login staff:token-of-" + user + " --ca";
            List<String> options = new ArrayList<>(List.of(login.split(" ")));
            options.add(server.caFile().toString());
            devices.add(peer(host, options.toArray(String[]::new)));
        }
        Node ann = devices.get(0); // north
        Node ben = devices.get(1); // north
        Node sam = devices.get(2); // south
        Node max = devices.get(3); // both
        awaitOrders(devices, 1, 1, 1, 2);

        for (Cable uplink : uplinks) {
            uplink.unplug();
        }
        for (Node device : devices) {
            assertThat(device.process().terminate(Wait.LIMIT)).isZero();
        }
        for (Node device : devices) {
            device.restart();
        }
        order(ann, "north");
        order(ben, "north");
        order(sam, "south");
        order(max, "south");
        awaitOrders(devices, 3, 3, 3, 6);
        assertThat(sam.execute("SELECT * FROM orders WHERE _id.shop != 'south'"))
                .isEmpty();
        assertThat(ann.execute("SELECT * FROM orders WHERE _id.shop != 'north'"))
                .isEmpty();
        assertThat(server.orders()).isEqualTo(2);

        order(server, "north");
        uplinks.get(3).plugInto("internet");
        converge("one device regained the server", List.of(server, max));
        awaitOrders(devices, 4, 4, 3, 7);
    }

    /** The server and the webhook of the example {@code shops}. */
    private Node startServer() throws Exception {
        Host host = network.host();
        host.connect("eth0", "internet", "10.8.0.1/24");
        String secret = Files.writeString(folder.resolve("webhook.secret"), "c2VjcmV0".repeat(8))
                .toString();
        List<String> webhook = Launched.java("-Xmx128m", "-XX:+UseSerialGC", "-cp", Launched.CLASS_PATH);
        webhook.addAll(List.of(
                SHOPS.resolve("Shops.java").toString(),
                "4090",
                SHOPS.resolve("staff.json").toString(),
                secret,
                "demo"));
        assertThat(host.start(webhook).inputReader().readLine()).contains("listening");
        List<String> serve = new ArrayList<>(List.of("serve", "--http", "10.8.0.1:4443", "--peer", "127.0.0.1:0"));
        serve.addAll(List.of("--auth-webhook", "staff=http://127.0.0.1:4090/login", "--webhook-secret-file", secret));
        nodes.add(new Node("server", host, folder, serve));
        return nodes.getLast();
    }

    private static void awaitOrders(List<Node> devices, int... counts) throws Exception {
        for (int i = 0; i < counts.length; i++) {
            devices.get(i).awaitOrders(counts[i]);
        }
    }
}
