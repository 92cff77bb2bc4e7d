package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;

import io.ibid.peer.discovery.AnnouncedAddresses;
import io.ibid.peer.discovery.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The DNS records of this peer's service on one interface, and the packets made of them. The host gets the service's
 * random name, which hides the machine's name and makes probing for conflicts unnecessary. All records travel together,
 * in one packet. Immutable.
 */
final class ServiceRecords {
    private static final int TTL_SECONDS = 120;
    static final long TTL_MS = TTL_SECONDS * 1_000L;
    /** RFC 6762, section 6.7. */
    private static final int UNICAST_TTL_SECONDS = 10;

    /** The size of a query without known answers: the header, and the question's name, type and class. */
    private static final int QUERY_BYTES = 12 + SERVICE_TYPE.length() + 1 + 4;
    /** The size of a known answer, without the service's name. */
    private static final int KNOWN_ANSWER_BYTES = 15;

    private final Discovery.Service service;
    private final List<InetAddress> addresses;
    private final List<DnsRecord> records;
    private final byte[] announcement;
    private final byte[] goodbye;

    ServiceRecords(Discovery.Service service, List<InetAddress> addresses) throws IOException {
        this.service = service;
        this.addresses = AnnouncedAddresses.choose(addresses); // all records must fit one packet
        this.records = records(TTL_SECONDS);
        this.announcement = DnsWriter.encode(DnsMessage.multicastResponse(records));
        this.goodbye = DnsWriter.encode(DnsMessage.multicastResponse(records(0)));
    }

    private List<DnsRecord> records(int ttl) throws IOException {
        String instance = service.name() + "." + SERVICE_TYPE;
        String host = service.name() + ".local.";
        List<DnsRecord> all = new ArrayList<>();
        all.add(DnsRecord.pointer(SERVICE_TYPE, ttl, instance));
        all.add(DnsRecord.service(instance, ttl, host, service.port()));
        all.add(DnsRecord.text(instance, ttl, service.attributes()));
        addresses.forEach(address -> all.add(DnsRecord.address(host, ttl, address)));
        if (ttl > 0) { // other peers share this record, so a goodbye leaves it out
            all.add(DnsRecord.pointer(MdnsMessage.ALL_TYPES, ttl, SERVICE_TYPE));
        }
        return all;
    }

    String name() {
        return service.name();
    }

    /**
     * Returns a query for the services of all peers. It lists as many known answers as fit into one packet (RFC 6762,
     * section 7.1).
     */
    byte[] query(List<ServiceCache.KnownAnswer> known) throws IOException {
        List<DnsRecord> answers = new ArrayList<>();
        int bytes = QUERY_BYTES;
        for (ServiceCache.KnownAnswer answer : known) {
            bytes += KNOWN_ANSWER_BYTES + answer.name().length();
            if (bytes > DnsWriter.PACKET_BYTES_MAX) {
                break;
            }
            answers.add(DnsRecord.pointer(SERVICE_TYPE, answer.ttlSeconds(), answer.name() + "." + SERVICE_TYPE));
        }
        return DnsWriter.encode(
                DnsMessage.query(List.of(new DnsMessage.Question(SERVICE_TYPE, DnsRecord.PTR)), answers));
    }

    byte[] announcement() {
        return announcement;
    }

    /** Returns the packet that withdraws the service. */
    byte[] goodbye() {
        return goodbye;
    }

    /** Whether the query asks for one of these records. */
    boolean answers(MdnsMessage query) {
        return records.stream().anyMatch(record -> isAsked(record, query));
    }

    /**
     * Whether the query asks for one of these records that it does not list as known already (RFC 6762, section 7.1).
     */
    boolean answersUnknown(MdnsMessage query) {
        return records.stream().anyMatch(record -> isAsked(record, query) && !isKnown(record, query));
    }

    private static boolean isAsked(DnsRecord record, MdnsMessage query) {
        return query.dns().questions().stream().anyMatch(question -> question.asksFor(record));
    }

    private static boolean isKnown(DnsRecord record, MdnsMessage query) {
        return query.dns().answers().stream()
                .anyMatch(known -> known.isSameAs(record) && known.ttlSeconds() >= TTL_SECONDS / 2);
    }

    /** Returns the response to an ordinary DNS client, such as {@code dig}, which expects its id and questions back. */
    byte[] unicastResponse(MdnsMessage query) throws IOException {
        return DnsWriter.encode(query.dns().unicastResponse(records(UNICAST_TTL_SECONDS)));
    }
}
