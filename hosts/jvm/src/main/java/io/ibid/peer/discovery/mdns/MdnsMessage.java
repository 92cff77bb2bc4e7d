package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A received mDNS message that may concern Ibid's services. */
record MdnsMessage(DnsMessage dns) {
    /** The name that a browser queries to list all service types (RFC 6763, section 9). */
    static final String ALL_TYPES = "_services._dns-sd._udp.local.";

    private static final String TYPE_SUFFIX = "." + SERVICE_TYPE;
    private static final int FLAGS_OFFSET = 2;

    /** The TXT record of a service. It holds all that a peer needs, so SRV and address records are not read. */
    record TextRecord(String name, Map<String, String> attributes, long ttlMs) {}

    /**
     * Returns null for the traffic of other services, such as printers, without parsing it.
     *
     * @param ownName the name of this peer's service and host
     * @throws IOException if the packet is malformed
     */
    static @Nullable MdnsMessage parse(byte[] packet, String ownName) throws IOException {
        String text = new String(packet, ISO_8859_1).toLowerCase(Locale.ROOT);
        boolean isQuery = packet.length > FLAGS_OFFSET && packet[FLAGS_OFFSET] >= 0;
        if (!text.contains("_ibid") && !(isQuery && (text.contains(ownName) || text.contains("_dns-sd")))) {
            return null;
        }
        DnsMessage dns = DnsReader.decode(packet);
        return dns.isStandard() ? new MdnsMessage(dns) : null;
    }

    /**
     * Whether this is the query that peers send. A query whose known answers continue in further packets does not
     * count.
     */
    boolean asksForAllPeers() {
        return !dns.isTruncated()
                && dns.questions().stream()
                        .anyMatch(question ->
                                question.name().equalsIgnoreCase(SERVICE_TYPE) && question.type() == DnsRecord.PTR);
    }

    /** Returns the names of the services that a query lists as known answers. */
    List<String> knownServices() {
        return services(dns.answers().stream());
    }

    /** Returns the names of the services that the PTR records of a response announce. */
    List<String> announcedServices() {
        return services(records().filter(record -> record.ttlSeconds() > 0));
    }

    /** Returns the names of the services that the PTR records of a response withdraw. */
    List<String> withdrawnServices() {
        return services(records().filter(record -> record.ttlSeconds() == 0));
    }

    private static List<String> services(Stream<DnsRecord> records) {
        return records.filter(record ->
                        record.type() == DnsRecord.PTR && record.name().equalsIgnoreCase(SERVICE_TYPE))
                .map(DnsRecord::target)
                .filter(MdnsMessage::isService)
                .map(MdnsMessage::withoutType)
                .toList();
    }

    List<TextRecord> textRecords() {
        return records()
                .filter(record -> record.type() == DnsRecord.TXT && isService(record.name()))
                .map(record ->
                        new TextRecord(withoutType(record.name()), record.attributes(), record.ttlSeconds() * 1_000))
                .toList();
    }

    private Stream<DnsRecord> records() {
        return Stream.concat(dns.answers().stream(), dns.additionals().stream());
    }

    private static boolean isService(String name) {
        return name.toLowerCase(Locale.ROOT).endsWith(TYPE_SUFFIX)
                && name.length() <= DnsMessage.LABEL_BYTES_MAX + TYPE_SUFFIX.length();
    }

    private static String withoutType(String service) {
        return service.substring(0, service.length() - TYPE_SUFFIX.length()).toLowerCase(Locale.ROOT);
    }
}
