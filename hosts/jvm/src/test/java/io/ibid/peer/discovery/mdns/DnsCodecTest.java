package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.discovery.Discovery.SERVICE_TYPE;
import static io.ibid.peer.discovery.mdns.MdnsProtocolTest.SOURCE;
import static javax.jmdns.impl.constants.DNSRecordClass.CLASS_IN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ibid.peer.discovery.Discovery;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.jmdns.impl.DNSIncoming;
import javax.jmdns.impl.DNSOutgoing;
import javax.jmdns.impl.DNSQuestion;
import javax.jmdns.impl.DNSRecord;
import javax.jmdns.impl.HostInfo;
import javax.jmdns.impl.constants.DNSConstants;
import javax.jmdns.impl.constants.DNSRecordType;
import javax.jmdns.impl.util.ByteWrangler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The oracle is JmDNS, with which the releases up to 0.4.0 read and write their messages. */
final class DnsCodecTest {
    private static final String NAME = "0123456789abcdef";
    private static final String INSTANCE = NAME + "." + SERVICE_TYPE;
    private static final String HOST = NAME + ".local.";
    private static final int PORT = 54_321;
    private static final Map<String, String> ATTRIBUTES = Map.of("key", "x".repeat(251), "login", "y==");

    private final List<InetAddress> addresses = List.of(named("127.0.0.1"), named("::1"));
    private final ServiceRecords own = new ServiceRecords(new Discovery.Service(NAME, PORT, ATTRIBUTES), addresses);

    DnsCodecTest() throws IOException {}

    /** Without a host name in the address, JmDNS would look one up. */
    private static InetAddress named(String literal) throws IOException {
        return InetAddress.getByAddress(HOST, InetAddress.getByName(literal).getAddress());
    }

    private List<DNSRecord> recordsOfJmdns(int ttl) throws IOException {
        List<DNSRecord> all = new ArrayList<>();
        all.add(new DNSRecord.Pointer(SERVICE_TYPE, CLASS_IN, false, ttl, INSTANCE));
        all.add(new DNSRecord.Service(INSTANCE, CLASS_IN, true, ttl, 0, 0, PORT, HOST));
        all.add(new DNSRecord.Text(INSTANCE, CLASS_IN, true, ttl, ByteWrangler.textFromProperties(ATTRIBUTES)));
        for (InetAddress address : addresses) {
            all.addAll(HostInfo.newHostInfo(address, null, NAME).answers(CLASS_IN, true, ttl));
        }
        return all;
    }

    private static DNSIncoming readByJmdns(byte[] packet) throws IOException {
        return new DNSIncoming(new DatagramPacket(packet, packet.length, SOURCE));
    }

    /** Only a goodbye has fixed bytes, because JmDNS subtracts a record's age from its TTL. */
    @Test
    void a_goodbye_has_the_bytes_that_jmdns_writes() throws IOException {
        DNSOutgoing goodbye = new DNSOutgoing(DNSConstants.FLAGS_QR_RESPONSE | DNSConstants.FLAGS_AA);
        for (DNSRecord record : recordsOfJmdns(0)) {
            goodbye.addAnswer(record, 0);
        }
        assertThat(own.goodbye()).isEqualTo(goodbye.data());
    }

    @Test
    void jmdns_reads_an_announcement_and_a_query_with_their_exact_ttls() throws IOException {
        assertThat(List.<DNSRecord>copyOf(readByJmdns(own.announcement()).getAnswers()))
                .containsAll(recordsOfJmdns(120))
                .extracting(DNSRecord::getTTL)
                .hasSize(6)
                .containsOnly(120);

        DNSIncoming query = readByJmdns(own.query(List.of(new ServiceCache.KnownAnswer(NAME, 77))));
        assertThat(query.isQuery()).isTrue();
        assertThat(query.getQuestions()).extracting(DNSQuestion::getName).containsExactly(SERVICE_TYPE);
        assertThat(List.<DNSRecord>copyOf(query.getAnswers()))
                .containsExactly(recordsOfJmdns(77).getFirst())
                .allMatch(answer -> answer.getTTL() == 77 && !answer.isUnique());
    }

    @Test
    void attributes_are_found_among_the_additional_records() throws IOException {
        DNSOutgoing response = new DNSOutgoing(DNSConstants.FLAGS_QR_RESPONSE);
        response.addAuthorativeAnswer(new DNSRecord.HostInformation(HOST, CLASS_IN, true, 0, "arm", "linux"));
        for (DNSRecord record : recordsOfJmdns(0)) {
            response.addAdditionalAnswer(null, record);
        }
        assertThat(MdnsMessage.parse(response.data(), "nobody").textRecords())
                .containsExactly(new MdnsMessage.TextRecord(NAME, ATTRIBUTES, 0));
    }

    @Test
    void known_answers_of_every_type_suppress_the_response() throws IOException {
        DNSOutgoing query = new DNSOutgoing(DNSConstants.FLAGS_QR_QUERY);
        for (String name : List.of(SERVICE_TYPE, INSTANCE, HOST)) {
            query.addQuestion(DNSQuestion.newQuestion(name, DNSRecordType.TYPE_ANY, CLASS_IN, true));
        }
        for (DNSRecord record : recordsOfJmdns(4_500)) {
            assertThat(own.answersUnknown(MdnsMessage.parse(query.data(), NAME)))
                    .isTrue();
            query.addAnswer(record, 0);
        }
        assertThat(own.answersUnknown(MdnsMessage.parse(query.data(), NAME))).isFalse();
    }

    @Test
    void a_label_keeps_its_dots_and_other_bytes() throws IOException {
        byte[] query = hex("002a 0000 0001 0000 0000 0000  04 2e2eff00 01 41 00  000c 0001");
        assertThat(DnsWriter.encode(DnsReader.decode(query))).isEqualTo(query);
    }

    @Test
    void a_text_record_yields_the_first_complete_value_of_each_key() {
        byte[] data = hex("00  03 613d31  03 613d32  01 62  02 3d33  02 633d  09 643d34");
        assertThat(new DnsRecord(INSTANCE, DnsRecord.TXT, 0, data, "").attributes())
                .isEqualTo(Map.of("a", "1", "c", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "c00c, a name is too long",
        "01 61 c00c, a name is too long",
        "ffff, it ends too early",
        "40 61, a label is too long",
        "00 000c 0001 00000078 0002 00 00, a record has the wrong length",
        "00 0010 0001 00000078 ffff 00, it ends too early"
    })
    void a_malformed_record_is_rejected(String record, String reason) {
        byte[] packet = hex("0000 8400 0000 0001 0000 0000" + record);
        assertThatIOException().isThrownBy(() -> DnsReader.decode(packet)).withMessageEndingWith(reason);
    }

    @Test
    void every_truncated_packet_is_rejected() {
        for (int length = 0; length < own.announcement().length; length++) {
            byte[] packet = Arrays.copyOf(own.announcement(), length);
            assertThatIOException().isThrownBy(() -> DnsReader.decode(packet));
        }
    }

    @Test
    void what_does_not_fit_is_rejected() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> DnsRecord.text(INSTANCE, 0, Map.of("key", "x".repeat(252))))
                .withMessageContaining("the attribute key is too long");
        DnsMessage large =
                DnsMessage.multicastResponse(Collections.nCopies(6, DnsRecord.text(INSTANCE, 0, ATTRIBUTES)));
        assertThatIOException().isThrownBy(() -> DnsWriter.encode(large)).withMessageContaining("1452 bytes");
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
