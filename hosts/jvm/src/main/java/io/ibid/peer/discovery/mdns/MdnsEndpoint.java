package io.ibid.peer.discovery.mdns;

import io.ibid.core.env.Logs;
import io.ibid.peer.discovery.Discovery;
import io.ibid.runtime.sync.LanStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Connects the {@link MdnsProtocol} of one interface to its sockets. Discovery thread only. */
final class MdnsEndpoint {
    private static final Logger log = Logs.of(MdnsEndpoint.class);

    private final LocalInterface local;
    private final LongSupplier monotonicMs;
    private final ServiceRecords records;
    private final MdnsProtocol protocol;
    private final List<MdnsSocket> sockets;

    MdnsEndpoint(LocalInterface local, Selector selector, Discovery.Client client, LongSupplier monotonicMs)
            throws IOException {
        this.local = local;
        this.monotonicMs = monotonicMs;
        this.records = new ServiceRecords(client.describe(local.addresses()), local.addresses());
        this.protocol = new MdnsProtocol(
                records,
                monotonicMs.getAsLong(),
                ThreadLocalRandom.current(),
                record -> client.onAnnounced(local.name(), record.name(), record.attributes(), record.ttlMs()));
        this.sockets = Stream.of(MdnsSocket.Family.values())
                .filter(family -> local.has(family.addressType))
                .map(family -> new MdnsSocket(local, family, selector, this::onPacket))
                .toList();
    }

    LocalInterface local() {
        return local;
    }

    LanStatus.Network status() {
        return local.status(
                protocol.hearsItself(), canSend() ? null : sockets.getFirst().error());
    }

    /** One working address family is enough. */
    private boolean canSend() {
        return sockets.stream().anyMatch(socket -> socket.error() == null);
    }

    /** Sends the packets that are due, and returns when to call again. */
    long sendDue() throws IOException {
        for (byte[] packet : protocol.takeDue(monotonicMs.getAsLong())) {
            multicast(packet);
            if (!canSend()) {
                protocol.onSendFailed();
            }
        }
        return protocol.nextEventMs();
    }

    private void multicast(byte[] packet) {
        sockets.forEach(socket -> socket.multicast(packet));
    }

    private void onPacket(MdnsSocket socket, byte[] packet, InetSocketAddress source) {
        try {
            byte[] response =
                    protocol.onPacket(packet, source, local.isOnLink(source.getAddress()), monotonicMs.getAsLong());
            if (response != null) {
                socket.unicast(response, source);
            }
        } catch (IOException | RuntimeException e) { // no packet may end discovery
            // Not DEBUG, which goes to the log files: a flood would push everything else out of them.
            log.trace("{}: ignored an mDNS packet from {}", local.name(), source, e);
        }
    }

    /**
     * Withdraws the service through the sockets of {@code sender}, because after a change of address only the
     * successor's sockets can send. If all addresses have changed, the service is left to expire, since a goodbye would
     * reveal the device's old identity to the new network.
     */
    void close(MdnsEndpoint sender) {
        if (!Collections.disjoint(local.addresses(), sender.local.addresses())) {
            sender.multicast(records.goodbye());
        }
        sockets.forEach(MdnsSocket::close);
    }
}
