package io.ibid.peer.discovery.mdns;

import java.util.List;

/**
 * A DNS message (RFC 1035, section 4). A name has one character for each byte, and a dot after each label.
 *
 * @param additionals the records of both sections that follow the answers
 */
record DnsMessage(int id, int flags, List<Question> questions, List<DnsRecord> answers, List<DnsRecord> additionals) {
    /** Stands for a dot inside a label, which DNS-SD allows. No byte has this value. */
    static final char DOT_IN_LABEL = 0x2024;
    /** These bits mark two bytes as the offset of the rest of a name. */
    static final int NAME_POINTER = 0xC000;

    static final int LABEL_BYTES_MAX = 63;

    private static final int RESPONSE = 0x8000;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int OPCODE_AND_RCODE = 0x780F;

    record Question(String name, int type) {
        boolean asksFor(DnsRecord record) {
            return name.equalsIgnoreCase(record.name()) && (type == record.type() || type == DnsRecord.ANY);
        }
    }

    static DnsMessage query(List<Question> questions, List<DnsRecord> knownAnswers) {
        return new DnsMessage(0, 0, questions, knownAnswers, List.of());
    }

    static DnsMessage multicastResponse(List<DnsRecord> answers) {
        return new DnsMessage(0, RESPONSE | AUTHORITATIVE, List.of(), answers, List.of());
    }

    /** Returns a response that repeats the id and the questions of this query. */
    DnsMessage unicastResponse(List<DnsRecord> records) {
        return new DnsMessage(id, RESPONSE | AUTHORITATIVE, questions, records, List.of());
    }

    boolean isQuery() {
        return (flags & RESPONSE) == 0;
    }

    boolean isTruncated() {
        return (flags & TRUNCATED) != 0;
    }

    /** Multicast DNS ignores other operations and reports of errors (RFC 6762, sections 18.3 and 18.11). */
    boolean isStandard() {
        return (flags & OPCODE_AND_RCODE) == 0;
    }
}
