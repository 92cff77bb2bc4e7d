package io.ibid.peer.discovery.mdns;

import static java.net.StandardProtocolFamily.INET;
import static java.net.StandardProtocolFamily.INET6;
import static java.net.StandardSocketOptions.IP_MULTICAST_IF;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_REUSEPORT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;

/** The process that {@link MdnsLinuxTest} runs on a virtual host. Its argument names a step, which throws to fail. */
final class MdnsHost {
    /** Linux picks a socket by the sender's port, so each packet comes from another one. */
    private static final int PACKETS = 20;

    private static final InterfaceFilter ALL = InterfaceFilter.parse("all");

    private final Selector selector = Selector.open();
    /** The interface and family of the socket that has received each packet of {@link #send}. */
    private final List<String> receivers = new ArrayList<>();

    private MdnsHost() throws IOException {}

    public static void main(String[] arguments) throws Exception {
        switch (arguments[0]) {
            case "send" -> multicast();
            case "receive" -> new MdnsHost().receiveFromNeighbour();
            case "share" -> new MdnsHost().shareWithResponder();
            case "reuse-port" -> new MdnsHost().shareByReusePort();
            case "scan" -> LocalInterface.scan(ALL, omitted -> System.out.println("omitted " + omitted));
            default -> throw new IllegalArgumentException("unknown step " + arguments[0]);
        }
    }

    private void receiveFromNeighbour() throws Exception {
        openSockets();
        System.out.println("ready");
        expectMulticast();
    }

    /** Avahi and the peers up to 0.5.0 bind to the wildcard with both options. */
    private void shareWithResponder() throws Exception {
        try (DatagramChannel responder = bindWildcard(List.of(SO_REUSEADDR, SO_REUSEPORT))) {
            openSockets();
            responder.socket().setSoTimeout(Wait.LIMIT_MS);
            for (String address : List.of("10.9.0.2", "fd00::2")) {
                send(address);
                for (int received = 0; received < PACKETS; ) {
                    DatagramPacket packet = new DatagramPacket(new byte[1], 1);
                    responder.socket().receive(packet);
                    received += packet.getPort() == MdnsSocket.PORT ? 0 : 1;
                }
            }
            multicast();
            expectMulticast();
        }
    }

    private void shareByReusePort() throws Exception {
        try (DatagramChannel responder = bindWildcard(List.of(SO_REUSEPORT))) {
            openSockets();
        }
    }

    private static DatagramChannel bindWildcard(List<SocketOption<Boolean>> options) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        for (SocketOption<Boolean> option : options) {
            channel.setOption(option, true);
        }
        return channel.bind(new InetSocketAddress(MdnsSocket.PORT));
    }

    private void openSockets() throws Exception {
        for (LocalInterface local : LocalInterface.scan(ALL)) {
            for (MdnsSocket.Family family : MdnsSocket.Family.values()) {
                if (local.has(family.addressType)) {
                    open(local, family);
                }
            }
        }
    }

    private void open(LocalInterface local, MdnsSocket.Family family) throws Exception {
        MdnsSocket socket = new MdnsSocket(local, family, selector, (receiver, packet, source) -> {
            if (source.getPort() != MdnsSocket.PORT) {
                receivers.add(local.name() + " " + family);
            }
        });
        Wait.until(
                () -> { // a new IPv6 address is tentative at first
                    socket.multicast(new byte[1]);
                    return socket.error() == null;
                });
    }

    private void expectMulticast() throws Exception {
        Wait.until(() -> {
            selector.selectNow(key -> ((Runnable) key.attachment()).run());
            return receivers.size() >= 2 * PACKETS;
        });
        assertThat(receivers).containsOnly("eth0 IPV4", "eth0 IPV6");
    }

    private static void multicast() throws IOException {
        send("224.0.0.251");
        send("ff02::fb");
    }

    private static void send(String address) throws IOException {
        for (int i = 0; i < PACKETS; i++) {
            try (DatagramChannel channel = DatagramChannel.open(address.contains(":") ? INET6 : INET)) {
                channel.setOption(IP_MULTICAST_IF, NetworkInterface.getByName("eth0"))
                        .send(ByteBuffer.allocate(1), new InetSocketAddress(address, MdnsSocket.PORT));
            }
        }
    }
}
