package io.ibid.peer.discovery.mdns;

import io.ibid.core.env.Logs;
import io.ibid.peer.discovery.Discovery;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Publishes this peer's service on one interface, and browses for those of others. It keeps nothing that it hears. Discovery thread only. */
final class MdnsEndpoint {
    private static final Logger log = Logs.of(MdnsEndpoint.class);

    private final LocalInterface local;
    private final Discovery.Client client;
    private final LongSupplier monotonicMs;
    private final ServiceRecords records;
    private final MdnsSchedule schedule;
    private final List<MdnsSocket> sockets;
    private boolean hearsItself;

    MdnsEndpoint(LocalInterface local, Selector selector, Discovery.Client client, LongSupplier monotonicMs)
            throws IOException {
        this.local = local;
        this.client = client;
        this.monotonicMs = monotonicMs;
        this.records = new ServiceRecords(client.describe(local.addresses()), local.addresses());
        this.schedule = new MdnsSchedule(monotonicMs.getAsLong(), ThreadLocalRandom.current());
        this.sockets = Stream.of(MdnsSocket.Family.values())
                .filter(family -> local.has(family.addressType))
                .map(family -> new MdnsSocket(local, family, selector, this::onPacket))
                .toList();
    }

    LocalInterface local() {
        return local;
    }

    Discovery.Network status() {
        return local.status(hearsItself, canSend() ? null : sockets.getFirst().error());
    }

    /** One working address family is enough. */
    private boolean canSend() {
        return sockets.stream().anyMatch(socket -> socket.error() == null);
    }

    /** Sends what is due, and returns when to call again. */
    long sendDue() {
        long nowMs = monotonicMs.getAsLong();
        if (schedule.takeQuery(nowMs)) {
            multicast(records.query());
            if (!canSend()) {
                schedule.onSendFailed();
            }
        }
        if (schedule.takeAnnouncement(nowMs)) {
            multicast(records.announcement());
        }
        return schedule.nextEventMs();
    }

    private void multicast(byte[] packet) {
        sockets.forEach(socket -> socket.multicast(packet));
    }

    private void onPacket(MdnsSocket socket, byte[] packet, InetSocketAddress source) {
        try {
            MdnsMessage message = MdnsMessage.parse(packet, source, records.name());
            if (message == null) {
                return;
            }
            if (message.dns().isQuery()) {
                onQuery(message, socket, source);
            } else if (source.getPort() == MdnsSocket.PORT) { // RFC 6762, section 6
                message.textRecords().forEach(this::onTextRecord);
            }
        } catch (IOException | RuntimeException e) { // JmDNS throws unchecked exceptions for some malformed names
            // Not DEBUG, which goes to the log files: a flood would push everything else out of them.
            log.trace("{}: ignored an mDNS packet from {}", local.name(), source, e);
        }
    }

    private void onQuery(MdnsMessage query, MdnsSocket socket, InetSocketAddress source) throws IOException {
        if (!records.answer(query)) {
            return;
        }
        long nowMs = monotonicMs.getAsLong();
        if (source.getPort() == MdnsSocket.PORT) {
            schedule.requestAnnouncement(nowMs);
            if (query.asksForAllPeers()) {
                schedule.onQueryHeard(nowMs);
            }
        } else if (local.isOnLink(source.getAddress()) && schedule.takeUnicastResponse(nowMs)) {
            socket.unicast(records.unicastResponse(query), source);
        }
    }

    private void onTextRecord(MdnsMessage.TextRecord record) {
        if (!record.name().equals(records.name())) {
            schedule.onResponseHeard();
            client.onAnnounced(local.name(), record.name(), record.attributes(), record.ttlMs());
        } else if (record.ttlMs() > 0) {
            hearsItself = true;
        } else { // another host has withdrawn this peer's service (RFC 6762, section 6.6)
            schedule.requestAnnouncement(monotonicMs.getAsLong());
        }
    }

    /** Withdraws the service, through the sockets of {@code sender}: after a change of address only the successor's can send. */
    void close(MdnsEndpoint sender) {
        sender.multicast(records.goodbye());
        sockets.forEach(MdnsSocket::close);
    }
}
