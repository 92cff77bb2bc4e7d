package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.mdns.DnsMessage.DOT_IN_LABEL;
import static io.ibid.peer.discovery.mdns.DnsMessage.NAME_POINTER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Encodes a DNS message into one packet, and compresses its names. */
final class DnsWriter {
    /** A packet of this size fits into an Ethernet frame, also with IPv6. */
    static final int PACKET_BYTES_MAX = 1_452;

    private static final int CLASS_IN = 1;
    private static final int CACHE_FLUSH = 0x8000;

    private final ByteBuffer packet = ByteBuffer.allocate(PACKET_BYTES_MAX);
    /** The offsets of the names written so far, and of their suffixes. */
    private final Map<String, Integer> offsets = new HashMap<>();

    private DnsWriter() {}

    /**
     * Encodes a message.
     *
     * @throws IOException if the message does not fit into a packet
     */
    static byte[] encode(DnsMessage message) throws IOException {
        try {
            return new DnsWriter().message(message);
        } catch (BufferOverflowException e) {
            throw new IOException("the DNS message has more than " + PACKET_BYTES_MAX + " bytes", e);
        }
    }

    private byte[] message(DnsMessage message) {
        u16(message.id());
        u16(message.flags());
        u16(message.questions().size());
        u16(message.answers().size());
        u16(0); // the authorities
        u16(message.additionals().size());
        for (DnsMessage.Question question : message.questions()) {
            name(question.name());
            u16(question.type());
            u16(CLASS_IN);
        }
        boolean isMulticastResponse = message.questions().isEmpty();
        message.answers().forEach(record -> record(record, isMulticastResponse));
        message.additionals().forEach(record -> record(record, isMulticastResponse));
        return Arrays.copyOf(packet.array(), packet.position());
    }

    private void record(DnsRecord record, boolean isMulticastResponse) {
        name(record.name());
        u16(record.type());
        // A record replaces the cached ones of its name, unless other peers share that name (RFC 6762, section 10.2).
        u16(isMulticastResponse && record.type() != DnsRecord.PTR ? CLASS_IN | CACHE_FLUSH : CLASS_IN);
        packet.putInt((int) record.ttlSeconds());
        u16(0); // the length of the data
        int start = packet.position();
        packet.put(record.data());
        if (record.type() == DnsRecord.SRV && !isMulticastResponse) {
            offsets.clear(); // an ordinary DNS client expects an uncompressed target (RFC 6762, section 18.14)
        }
        if (record.type() == DnsRecord.SRV || record.type() == DnsRecord.PTR) {
            name(record.target());
        }
        packet.putShort(start - Short.BYTES, (short) (packet.position() - start));
    }

    private void name(String name) {
        String rest = name;
        while (!rest.isEmpty()) {
            Integer earlier = offsets.putIfAbsent(rest, packet.position());
            if (earlier != null) {
                u16(NAME_POINTER | earlier);
                return;
            }
            int length = rest.indexOf('.');
            packet.put((byte) length);
            packet.put(rest.substring(0, length).replace(DOT_IN_LABEL, '.').getBytes(ISO_8859_1));
            rest = rest.substring(length + 1);
        }
        packet.put((byte) 0);
    }

    private void u16(int value) {
        packet.putShort((short) value);
    }
}
