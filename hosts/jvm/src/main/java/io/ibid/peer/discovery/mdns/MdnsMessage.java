package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.jmdns.ServiceInfo;
import javax.jmdns.impl.DNSIncoming;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.constants.DNSRecordType;
import org.jspecify.annotations.Nullable;

/** A received mDNS message that may concern Ibid's services. */
record MdnsMessage(DNSIncoming dns) {
    /** The name that a browser queries to list all service types (RFC 6763, section 9). */
    static final String ALL_TYPES = "_services._dns-sd._udp.local.";

    private static final String TYPE_SUFFIX = "." + SERVICE_TYPE;
    private static final int MAX_LABEL_LENGTH = 63;
    private static final int FLAGS_OFFSET = 2;

    /** The TXT record of a service. It holds all that a peer needs, so the other records are not read. */
    record TextRecord(String name, Map<String, String> attributes, long ttlMs) {}

    /**
     * Returns null for the traffic of other services, such as printers, without parsing it.
     *
     * @param ownName the name of this peer's service and host
     * @throws IOException if the packet is malformed
     */
    static @Nullable MdnsMessage parse(byte[] packet, InetSocketAddress source, String ownName) throws IOException {
        String text = new String(packet, ISO_8859_1).toLowerCase(Locale.ROOT);
        boolean isQuery = packet.length > FLAGS_OFFSET && packet[FLAGS_OFFSET] >= 0;
        if (!text.contains("_ibid") && !(isQuery && (text.contains(ownName) || text.contains("_dns-sd")))) {
            return null;
        }
        return new MdnsMessage(new DNSIncoming(new DatagramPacket(packet, packet.length, source)));
    }

    /**
     * Whether this is the query that peers send. A query whose known answers continue in further packets does not
     * count.
     */
    boolean asksForAllPeers() {
        return !dns.isTruncated()
                && dns.getQuestions().stream()
                        .anyMatch(question -> question.getName().equalsIgnoreCase(SERVICE_TYPE)
                                && question.getRecordType() == DNSRecordType.TYPE_PTR);
    }

    /** Returns the names of the services that a query lists as known answers. */
    List<String> knownServices() {
        return dns.getAnswers().stream()
                .filter(record ->
                        record instanceof DNSRecord.Pointer && record.getName().equalsIgnoreCase(SERVICE_TYPE))
                .map(record -> record.getServiceInfo().getName().toLowerCase(Locale.ROOT))
                .toList();
    }

    List<TextRecord> textRecords() {
        return dns.getAllAnswers().stream()
                .filter(MdnsMessage::isTextOfPeer)
                .map(MdnsMessage::read)
                .toList();
    }

    private static boolean isTextOfPeer(DNSRecord record) {
        String name = record.getName().toLowerCase(Locale.ROOT);
        return record.getRecordType() == DNSRecordType.TYPE_TXT
                && name.endsWith(TYPE_SUFFIX)
                && name.length() <= MAX_LABEL_LENGTH + TYPE_SUFFIX.length();
    }

    private static TextRecord read(DNSRecord record) {
        String name = record.getName().toLowerCase(Locale.ROOT);
        ServiceInfo service = record.getServiceInfo();
        Map<String, String> attributes = new HashMap<>();
        for (String key : Collections.list(service.getPropertyNames())) {
            attributes.put(key, service.getPropertyString(key));
        }
        return new TextRecord(
                name.substring(0, name.length() - TYPE_SUFFIX.length()),
                attributes,
                Integer.toUnsignedLong(record.getTTL()) * 1_000);
    }
}
