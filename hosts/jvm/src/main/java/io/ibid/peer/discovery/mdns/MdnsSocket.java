package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_PACKET_BYTES;

import io.ibid.core.env.Logs;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The mDNS port on one interface, for IPv4 or IPv6. It is shared with other peers and with the system's responder.
 * Discovery thread only.
 */
final class MdnsSocket {
    static final int PORT = 5353;

    private static final Logger log = Logs.of(MdnsSocket.class);

    /** True on Android too. */
    private static final boolean IS_LINUX = "Linux".equals(System.getProperty("os.name"));

    /** RFC 6762, section 11. */
    private static final int HOP_LIMIT = 255;
    /** This bound keeps a flood on one socket from starving the other sockets and the timers. */
    private static final int PACKETS_PER_TURN = 64;

    enum Family {
        IPV4(Inet4Address.class, StandardProtocolFamily.INET, "224.0.0.251"),
        IPV6(Inet6Address.class, StandardProtocolFamily.INET6, "ff02::fb");

        final Class<? extends InetAddress> addressType;
        private final StandardProtocolFamily protocol;
        private final String group;

        Family(Class<? extends InetAddress> addressType, StandardProtocolFamily protocol, String group) {
            this.addressType = addressType;
            this.protocol = protocol;
            this.group = group;
        }
    }

    @FunctionalInterface
    interface Receiver {
        void onPacket(MdnsSocket socket, byte[] packet, InetSocketAddress source);
    }

    private final LocalInterface local;
    private final Family family;
    private final Selector selector;
    private final Receiver receiver;
    private final ByteBuffer buffer = ByteBuffer.allocate(MDNS_PACKET_BYTES.intValue() + 1);
    /** Null until the first multicast, and while the port cannot be opened. */
    private @Nullable DatagramChannel channel;

    private @Nullable String error;

    /** The selector's keys get a {@link Runnable} attached that reads the packets. */
    MdnsSocket(LocalInterface local, Family family, Selector selector, Receiver receiver) {
        this.local = local;
        this.family = family;
        this.selector = selector;
        this.receiver = receiver;
    }

    /** Returns why the last multicast failed, or null if it was sent. */
    @Nullable
    String error() {
        return error;
    }

    /** Opens the port first if necessary, so a failure to open it is retried with each packet. */
    void multicast(byte[] packet) {
        try {
            InetAddress group = InetAddress.getByName(family.group);
            if (channel == null) {
                channel = open(group);
            }
            channel.send(ByteBuffer.wrap(packet), new InetSocketAddress(group, PORT));
            error = null;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            String cause = "cannot multicast to " + family.group + " port " + PORT + ": " + e.getMessage();
            if (!cause.equals(error)) {
                log.debug("{}: {}", local.name(), cause);
            }
            error = cause;
        }
    }

    private DatagramChannel open(InetAddress group) throws IOException {
        DatagramChannel opened = DatagramChannel.open(family.protocol);
        try {
            opened.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            if (!IS_LINUX || !tryBindToGroup(opened, group)) {
                bindToWildcard(opened, group);
            }
            opened.setOption(StandardSocketOptions.IP_MULTICAST_IF, local.device())
                    .setOption(StandardSocketOptions.IP_MULTICAST_TTL, HOP_LIMIT)
                    .setOption(StandardSocketOptions.IP_MULTICAST_LOOP, true)
                    .join(group, local.device());
            opened.configureBlocking(false).register(selector, SelectionKey.OP_READ, (Runnable) () -> read(opened));
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /**
     * Binds to the group's address, which leaves unicast packets to the system's responder (RFC 6762, section 15.1). It
     * omits {@code SO_REUSEPORT}, with which Linux may hand an IPv4 multicast packet to another interface's socket.
     *
     * @return false if the system rejects that, for example because a program shares the port only by that option
     */
    private boolean tryBindToGroup(DatagramChannel opened, InetAddress group) throws IOException {
        InetAddress scoped =
                family == Family.IPV6 ? Inet6Address.getByAddress(null, group.getAddress(), local.index()) : group;
        try {
            opened.bind(new InetSocketAddress(scoped, PORT));
            return true;
        } catch (SocketException e) {
            if (error == null) { // a port that stays taken is retried every second
                log.debug(
                        "{}: cannot bind to {}, and tries the wildcard: {}",
                        local.name(),
                        family.group,
                        e.getMessage());
            }
            return false;
        }
    }

    private static void bindToWildcard(DatagramChannel opened, InetAddress group) throws IOException {
        reusePort(opened);
        // Android's default wildcard is ::, which an IPv4 channel rejects.
        opened.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[group.getAddress().length]), PORT));
    }

    /** Finds the option by its name, because Android has the constant only from API 33 on. */
    @SuppressWarnings("unchecked")
    private static void reusePort(DatagramChannel channel) throws IOException {
        for (SocketOption<?> option : channel.supportedOptions()) {
            if (option.name().equals("SO_REUSEPORT")) {
                channel.setOption((SocketOption<Boolean>) option, true);
            }
        }
    }

    void unicast(byte[] packet, InetSocketAddress destination) throws IOException {
        if (channel != null) {
            channel.send(ByteBuffer.wrap(packet), destination);
        }
    }

    private void read(DatagramChannel from) {
        try {
            for (int i = 0;
                    i < PACKETS_PER_TURN && from.receive(buffer.clear()) instanceof InetSocketAddress source;
                    i++) {
                if (!MDNS_PACKET_BYTES.isExceededBy(buffer.position()) && isFromThisInterface(source.getAddress())) {
                    receiver.onPacket(this, Arrays.copyOf(buffer.array(), buffer.position()), source);
                }
            }
        } catch (IOException e) {
            log.debug("{}: cannot receive from {}: {}", local.name(), family.group, e.getMessage());
            close();
        }
    }

    /**
     * Linux may hand an IPv6 socket on the wildcard the group's packets from every interface. The scope of the
     * sender's address tells them apart.
     */
    private boolean isFromThisInterface(InetAddress source) {
        if (source instanceof Inet6Address ipv6) {
            return ipv6.isLinkLocalAddress() ? ipv6.getScopeId() == local.index() : local.isOnLink(ipv6);
        }
        return family == Family.IPV4;
    }

    void close() {
        DatagramChannel open = channel;
        channel = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                log.warn("{}: cannot close the mDNS socket: {}", local.name(), e.getMessage());
            }
        }
    }
}
