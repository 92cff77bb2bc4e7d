package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;
import static io.ibid.peer.threshold.DiscoveryThreshold.ANNOUNCED_ADDRESSES;
import static javax.jmdns.impl.constants.DNSRecordClass.CLASS_IN;

import io.ibid.peer.discovery.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import javax.jmdns.impl.DNSOutgoing;
import javax.jmdns.impl.DNSQuestion;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.HostInfo;
import javax.jmdns.impl.constants.DNSConstants;
import javax.jmdns.impl.constants.DNSRecordType;
import javax.jmdns.impl.util.ByteWrangler;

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

    /** The size of a pointer record with the longest name, uncompressed. */
    private static final int KNOWN_ANSWER_BYTES_MAX = 112;

    private static final int RESPONSE = DNSConstants.FLAGS_QR_RESPONSE | DNSConstants.FLAGS_AA;

    private final Discovery.Service service;
    private final List<InetAddress> addresses;
    private final List<DNSRecord> records;
    private final byte[] announcement;
    private final byte[] goodbye;

    ServiceRecords(Discovery.Service service, List<InetAddress> addresses) throws IOException {
        this.service = service;
        this.addresses =
                addresses.subList(0, ANNOUNCED_ADDRESSES.cap(addresses.size())); // all records must fit one packet
        this.records = records(TTL_SECONDS);
        this.announcement = PacketEncoder.encode(withAnswers(new DNSOutgoing(RESPONSE), records));
        this.goodbye = withAnswers(new DNSOutgoing(RESPONSE), records(0)).data();
    }

    private List<DNSRecord> records(int ttl) throws IOException {
        String instance = service.name() + "." + SERVICE_TYPE;
        String host = service.name() + ".local.";
        List<DNSRecord> all = new ArrayList<>();
        all.add(new DNSRecord.Pointer(SERVICE_TYPE, CLASS_IN, false, ttl, instance));
        all.add(new DNSRecord.Service(instance, CLASS_IN, true, ttl, 0, 0, service.port(), host));
        all.add(new DNSRecord.Text(
                instance, CLASS_IN, true, ttl, ByteWrangler.textFromProperties(service.attributes())));
        for (InetAddress address : addresses) {
            // Without a host name in the address, JmDNS would look one up.
            InetAddress named = InetAddress.getByAddress(host, address.getAddress());
            all.addAll(HostInfo.newHostInfo(named, null, service.name()).answers(CLASS_IN, true, ttl));
        }
        if (ttl > 0) { // other peers share this record, so a goodbye leaves it out
            all.add(new DNSRecord.Pointer(MdnsMessage.ALL_TYPES, CLASS_IN, false, ttl, SERVICE_TYPE));
        }
        return all;
    }

    private static DNSOutgoing withAnswers(DNSOutgoing message, List<DNSRecord> answers) throws IOException {
        for (DNSRecord answer : answers) {
            message.addAnswer(answer, 0);
        }
        return message;
    }

    String name() {
        return service.name();
    }

    /**
     * Returns a query for the services of all peers. It lists as many known answers as fit into one packet (RFC 6762,
     * section 7.1).
     */
    byte[] query(List<ServiceCache.KnownAnswer> known) throws IOException {
        DNSOutgoing query = new DNSOutgoing(DNSConstants.FLAGS_QR_QUERY);
        query.addQuestion(DNSQuestion.newQuestion(SERVICE_TYPE, DNSRecordType.TYPE_PTR, CLASS_IN, false));
        for (ServiceCache.KnownAnswer answer : known) {
            if (query.availableSpace() <= KNOWN_ANSWER_BYTES_MAX) {
                break;
            }
            query.addAnswer(
                    new DNSRecord.Pointer(
                            SERVICE_TYPE, CLASS_IN, false, answer.ttlSeconds(), answer.name() + "." + SERVICE_TYPE),
                    0);
        }
        return PacketEncoder.encode(query);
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

    private static boolean isAsked(DNSRecord record, MdnsMessage query) {
        return query.dns().getQuestions().stream()
                .anyMatch(question -> question.getName().equalsIgnoreCase(record.getName())
                        && (question.getRecordType() == record.getRecordType()
                                || question.getRecordType() == DNSRecordType.TYPE_ANY));
    }

    private static boolean isKnown(DNSRecord record, MdnsMessage query) {
        return query.dns().getAnswers().stream()
                .anyMatch(known -> known.equals(record) && known.getTTL() >= TTL_SECONDS / 2);
    }

    /** Returns the response to an ordinary DNS client, such as {@code dig}, which expects its id and questions back. */
    byte[] unicastResponse(MdnsMessage query) throws IOException {
        DNSOutgoing response = new DNSOutgoing(RESPONSE, false);
        response.setId(query.dns().getId());
        for (DNSQuestion question : query.dns().getQuestions()) {
            response.addQuestion(question);
        }
        return withAnswers(response, records(UNICAST_TTL_SECONDS)).data();
    }
}
