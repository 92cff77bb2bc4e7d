package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_INTERFACES;
import static io.ibid.peer.threshold.DiscoveryThreshold.SLEEP_GAP_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.peer.discovery.Discovery;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.runtime.sync.LanStatus;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import javax.jmdns.impl.DNSIncoming;
import javax.jmdns.impl.DNSRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Multicasts on loopback only. Other tests may do so at the same time, so every service has a random name. */
public final class MdnsDiscoveryTest {
    private static final InterfaceFilter LOOPBACK = InterfaceFilter.parse("loopback");
    private static final InetSocketAddress GROUP = new InetSocketAddress("224.0.0.251", MdnsSocket.PORT);
    private static final List<InetAddress> ADDRESSES = List.of(InetAddress.getLoopbackAddress());
    private static final Map<String, String> ATTRIBUTES = Map.of("key", "x".repeat(240), "login", "y");

    private static Discovery.Service newService() {
        return new Discovery.Service(UUID.randomUUID().toString(), 4040, ATTRIBUTES);
    }

    private static final class Peer implements Discovery.Client, AutoCloseable {
        final List<String> names = new CopyOnWriteArrayList<>();
        final Map<String, Map<String, String>> heard = new ConcurrentHashMap<>();
        final Discovery discovery = MdnsDiscovery.start(LOOPBACK, this);

        Peer() throws IOException {}

        @Override
        public Discovery.Service describe(List<InetAddress> addresses) {
            Discovery.Service service = newService();
            names.add(service.name());
            return service;
        }

        @Override
        public void onAnnounced(String network, String name, Map<String, String> attributes, long ttlMs) {
            heard.compute(name, (key, before) -> ttlMs == 0 ? null : attributes);
        }

        String awaitName() throws InterruptedException {
            Wait.until(() -> discovery.networks().stream().anyMatch(LanStatus.Network::hearsItself));
            return names.getFirst();
        }

        @Override
        public void close() {
            discovery.close();
        }
    }

    @Test
    void an_interface_with_many_addresses_is_announced_in_one_packet() throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            addresses.add(InetAddress.getByName("fd00::" + i));
        }

        assertThat(new ServiceRecords(newService(), addresses).announcement()).hasSizeLessThan(1_400);
    }

    private static DatagramSocket sender(int port) throws IOException {
        DatagramSocket socket = new MulticastSocket(port);
        socket.setOption(
                StandardSocketOptions.IP_MULTICAST_IF, NetworkInterface.getByInetAddress(ADDRESSES.getFirst()));
        return socket;
    }

    private static void send(DatagramSocket socket, byte[] packet) throws IOException {
        socket.send(new DatagramPacket(packet, packet.length, GROUP));
    }

    @Test
    @Tag("slow")
    void peers_hear_each_other_until_one_says_goodbye() throws Exception {
        try (Peer first = new Peer()) {
            String firstName = first.awaitName();
            String secondName;
            try (Peer second = new Peer()) {
                secondName = second.awaitName();
                Wait.until(() -> first.heard.containsKey(secondName) && second.heard.containsKey(firstName));
            }
            Wait.until(() -> !first.heard.containsKey(secondName));
            assertThat(first.heard).doesNotContainKey(firstName);
            assertThat(first.discovery.networks()).singleElement().satisfies(network -> {
                assertThat(network.addresses()).containsExactly("127.0.0.1");
                assertThat(network.error()).isNull();
            });
        }
    }

    @Test
    public void malformed_and_oversized_packets_harm_nothing() throws Exception {
        ServiceRecords source = new ServiceRecords(newService(), ADDRESSES);
        ServiceRecords oversized = new ServiceRecords(newService(), ADDRESSES);
        ServiceRecords sentinel = new ServiceRecords(newService(), ADDRESSES);
        try (Peer peer = new Peer();
                DatagramSocket socket = sender(MdnsSocket.PORT)) {
            peer.awaitName();
            send(socket, Arrays.copyOf(oversized.announcement(), 1_501));
            send(socket, Arrays.copyOf(source.announcement(), 100));
            Wait.until(() -> {
                send(socket, sentinel.announcement()); // a full socket buffer may drop it
                return peer.heard.containsKey(sentinel.name());
            });
            assertThat(peer.heard).containsEntry(sentinel.name(), ATTRIBUTES);
            assertThat(peer.heard).doesNotContainKey(oversized.name());
            assertThat(peer.discovery.networks().getFirst().error()).isNull();
        }
    }

    @Test
    void an_ordinary_dns_client_gets_a_unicast_response() throws Exception {
        byte[] query = new ServiceRecords(newService(), ADDRESSES).query(List.of());
        query[1] = 42;
        try (Peer peer = new Peer();
                DatagramSocket socket = sender(0)) {
            String instance = peer.awaitName() + "." + Discovery.SERVICE_TYPE;
            send(socket, query);
            byte[] bytes = new byte[1_500];
            DNSIncoming response;
            do {
                DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
                socket.receive(packet);
                response = new DNSIncoming(packet);
            } while (response.getAnswers().stream().map(DNSRecord::getName).noneMatch(instance::equals));

            assertThat(bytes).as("the id of the query").startsWith(0, 42);
            assertThat(response.getQuestions()).hasSize(1);
            assertThat(response.getAnswers())
                    .allMatch(record -> record.getTTL() <= 10 && !record.isUnique())
                    .extracting(record -> record.getRecordType().externalName())
                    .containsExactly("ptr", "srv", "txt", "a", "ptr");
        }
    }

    /** The listener is a plain socket, because a second peer would sleep too and could miss the goodbye. */
    @Test
    @Tag("slow")
    public void after_sleep_the_service_is_published_afresh() throws Exception {
        try (DatagramSocket listener = sender(GROUP.getPort());
                Peer sleeper = new Peer()) {
            listener.joinGroup(GROUP, NetworkInterface.getByInetAddress(ADDRESSES.getFirst()));
            listener.setSoTimeout(Wait.LIMIT_MS);
            String before = sleeper.awaitName();

            try (Tuning.Scope scope =
                    Tuning.production().with(SLEEP_GAP_MS, 500).install()) {
                String withdrawn = awaitRecord(listener, sleeper, ttl -> ttl == 0);
                String announced = awaitRecord(listener, sleeper, ttl -> ttl > 0);

                assertThat(announced).isNotIn(before, withdrawn);
            }
        }
    }

    /**
     * Returns the name in the next response of the peer with such a TTL. Other tests send on loopback too, malformed
     * packets included.
     */
    private static String awaitRecord(DatagramSocket listener, Peer peer, IntPredicate ttl) throws IOException {
        while (true) {
            DatagramPacket packet = new DatagramPacket(new byte[9_000], 9_000);
            listener.receive(packet);
            String text = new String(packet.getData(), 0, packet.getLength(), StandardCharsets.ISO_8859_1);
            for (String name : peer.names) {
                if (text.contains(name)) {
                    DNSIncoming message = new DNSIncoming(packet);
                    if (message.isResponse()
                            && message.getAnswers().stream().allMatch(record -> ttl.test(record.getTTL()))) {
                        return name;
                    }
                }
            }
        }
    }

    @Test
    public void the_filter_and_the_limit_choose_the_interfaces() {
        assertThat(LocalInterface.scan(LOOPBACK)).hasSize(1);
        assertThat(LocalInterface.scan(InterfaceFilter.parse(" no-such-interface , loopback")))
                .hasSize(1);
        assertThat(LocalInterface.scan(InterfaceFilter.parse("none"))).isEmpty();
        try (Tuning.Scope scope = Tuning.production().with(MDNS_INTERFACES, 0).install()) {
            assertThat(LocalInterface.scan(LOOPBACK)).isEmpty();
        }
    }
}
