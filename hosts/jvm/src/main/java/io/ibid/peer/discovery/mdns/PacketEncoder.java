package io.ibid.peer.discovery.mdns;

import java.nio.ByteBuffer;
import javax.jmdns.impl.DNSOutgoing;
import javax.jmdns.impl.DNSRecord;

/**
 * Encodes a message with the exact TTLs of its answers. JmDNS subtracts a record's age by the system clock, and rounds
 * down. Peers would then disagree on which services are fresh, and stop sharing their queries.
 */
final class PacketEncoder {
    private static final int HEADER_BYTES = 12;
    private static final int TYPE_AND_CLASS_BYTES = 4;

    private PacketEncoder() {}

    static byte[] encode(DNSOutgoing message) {
        ByteBuffer packet = ByteBuffer.wrap(message.data());
        int offset = HEADER_BYTES;
        for (int question = 0; question < message.getNumberOfQuestions(); question++) {
            offset = endOfName(packet, offset) + TYPE_AND_CLASS_BYTES;
        }
        for (DNSRecord answer : message.getAnswers()) {
            offset = endOfName(packet, offset) + TYPE_AND_CLASS_BYTES;
            packet.putInt(offset, answer.getTTL());
            offset += Integer.BYTES;
            offset += Short.BYTES + packet.getShort(offset);
        }
        return packet.array();
    }

    /**
     * A name ends with an empty label, or with a pointer of two bytes whose first bit is set (RFC 1035, section 4.1.4).
     */
    private static int endOfName(ByteBuffer packet, int start) {
        int offset = start;
        while (packet.get(offset) > 0) {
            offset += 1 + packet.get(offset);
        }
        return offset + (packet.get(offset) == 0 ? 1 : 2);
    }
}
