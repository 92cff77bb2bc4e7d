package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.mdns.DnsMessage.DOT_IN_LABEL;
import static io.ibid.peer.discovery.mdns.DnsMessage.LABEL_BYTES_MAX;
import static io.ibid.peer.discovery.mdns.DnsMessage.NAME_POINTER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Decodes a DNS message from untrusted bytes. Its time and memory are linear in their number. */
final class DnsReader {
    private static final int NAME_BYTES_MAX = 255;
    /** The longest name has fewer labels, so further pointers can only be a loop. */
    private static final int POINTERS_MAX = 128;

    private final byte[] packet;
    private int offset;

    private DnsReader(byte[] packet, int offset) {
        this.packet = packet;
        this.offset = offset;
    }

    /**
     * Decodes a packet.
     *
     * @throws IOException if the packet is malformed
     */
    static DnsMessage decode(byte[] packet) throws IOException {
        return new DnsReader(packet, 0).message();
    }

    private DnsMessage message() throws IOException {
        int id = u16();
        int flags = u16();
        int questions = u16();
        int answers = u16();
        int authorities = u16();
        int additionals = u16();
        return new DnsMessage(id, flags, questions(questions), records(answers), records(authorities + additionals));
    }

    private List<DnsMessage.Question> questions(int count) throws IOException {
        List<DnsMessage.Question> questions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            questions.add(new DnsMessage.Question(name(), u16()));
            skip(Short.BYTES); // the class
        }
        return questions;
    }

    private List<DnsRecord> records(int count) throws IOException {
        List<DnsRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(record());
        }
        return records;
    }

    private DnsRecord record() throws IOException {
        String name = name();
        int type = u16();
        skip(Short.BYTES); // the class
        long ttlSeconds = ((long) u16() << Short.SIZE) | u16();
        int length = u16();
        int end = offset + length;
        DnsRecord record = switch (type) {
            case DnsRecord.PTR -> new DnsRecord(name, type, ttlSeconds, new byte[0], name());
            case DnsRecord.SRV -> new DnsRecord(name, type, ttlSeconds, bytes(DnsRecord.SRV_DATA_BYTES), name());
            default -> new DnsRecord(name, type, ttlSeconds, bytes(length), "");
        };
        if (offset != end) {
            throw malformed("a record has the wrong length");
        }
        return record;
    }

    /** Reads a name, which may continue elsewhere in the packet (RFC 1035, section 4.1.4). */
    private String name() throws IOException {
        StringBuilder name = new StringBuilder();
        DnsReader labels = this;
        int pointers = 0;
        for (int length = u8(); length > 0; length = labels.u8()) {
            if (length <= LABEL_BYTES_MAX) {
                name.append(new String(labels.bytes(length), ISO_8859_1).replace('.', DOT_IN_LABEL))
                        .append('.');
            } else {
                int pointer = (length << Byte.SIZE) | labels.u8();
                if (pointer < NAME_POINTER) {
                    throw malformed("a label is too long");
                }
                labels = new DnsReader(packet, pointer - NAME_POINTER);
                pointers++;
            }
            if (name.length() > NAME_BYTES_MAX || pointers > POINTERS_MAX) {
                throw malformed("a name is too long");
            }
        }
        return name.toString();
    }

    private int u16() throws IOException {
        return (u8() << Byte.SIZE) | u8();
    }

    private int u8() throws IOException {
        skip(1);
        return Byte.toUnsignedInt(packet[offset - 1]);
    }

    private byte[] bytes(int length) throws IOException {
        skip(length);
        return Arrays.copyOfRange(packet, offset - length, offset);
    }

    private void skip(int length) throws IOException {
        if (offset + length > packet.length) {
            throw malformed("it ends too early");
        }
        offset += length;
    }

    private IOException malformed(String reason) {
        return new IOException("the DNS message is malformed at byte " + offset + ": " + reason);
    }
}
