package io.ibid.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Rights;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames of the channel of presence: both ways, pinned, and whatever else may come. */
class PresenceCodecTest {
    static final PeerRecord RECORD = new PeerRecord(
            key(1),
            new Version(300, 2),
            new PeerDescription("till", "Linux", "0.1.0", "{\"a\":1}"),
            true,
            List.of(new Connection(key(2), "tcp"), new Connection(key(3), "tls")),
            null);

    static PeerKey key(int number) {
        byte[] bytes = new byte[PeerKey.LENGTH];
        bytes[0] = 2;
        bytes[PeerKey.LENGTH - 1] = (byte) number;
        return PeerKey.of(bytes);
    }

    /** As if it were signed. */
    static SignedRecord signed(PeerRecord record) {
        byte[] signature = new byte[Signatures.BYTES];
        Arrays.fill(signature, (byte) 0x55);
        return new SignedRecord(record, PresenceCodec.bytes(record), signature);
    }

    static byte[] frame(PresenceMessage... messages) {
        ByteWriter frame = PresenceCodec.frame();
        for (PresenceMessage message : messages) {
            PresenceCodec.append(frame, message);
        }
        return frame.toByteArray();
    }

    static List<PresenceMessage> messages(byte[] frame) {
        return PresenceCodec.messages(frame, (owner, version) -> true);
    }

    static PresenceMessage known() {
        TreeMap<Long, Version> versions = new TreeMap<>();
        versions.put(PresenceMessage.nameOf(key(1)), new Version(300, 2));
        versions.put(PresenceMessage.nameOf(key(2)), new Version(0, 0));
        return new PresenceMessage.Known(versions);
    }

    @Test
    void messages_are_read_as_they_were_written() {
        byte[] frame = frame(known(), new PresenceMessage.News(signed(RECORD)));
        List<PresenceMessage> read = messages(frame);
        assertThat(read).first().isEqualTo(known());
        assertThat(((PresenceMessage.News) read.getLast()).record().record()).isEqualTo(RECORD);
        assertThat(frame(read.toArray(PresenceMessage[]::new))).isEqualTo(frame);
    }

    @Test
    void the_bytes_are_pinned() {
        assertThat(HexFormat.of().formatHex(frame(known())))
                .isEqualTo("0110" + "01" + "02" + "0000000000000001" + "ac02" + "02" + "0000000000000002" + "0000");
        String one = "02" + "00".repeat(31) + "01";
        String two = "02" + "00".repeat(31) + "02";
        String three = "02" + "00".repeat(31) + "03";
        assertThat(HexFormat.of().formatHex(frame(new PresenceMessage.News(signed(RECORD)))))
                .isEqualTo("0110" + "02" + "8901" + one + "ac02" + "02" + "01" + "0474696c6c" + "054c696e7578"
                        + "05302e312e30" + "077b2261223a317d" + "02" + two + "03746370" + three + "03746c73"
                        + "55".repeat(64));
    }

    @Test
    void details_follow_the_fields_of_the_first_version() {
        Grant grant = new Grant("ann", Permissions.ALL, Value.Struct.EMPTY, false, 5, 6);
        PeerDetails details = new PeerDetails(
                7,
                SubscriptionSummary.NONE,
                Attestation.of(grant, signed(RECORD).signature()),
                true);
        PeerRecord record = new PeerRecord(key(1), RECORD.version(), RECORD.description(), true, List.of(), details);

        assertThat(HexFormat.of().formatHex(PresenceCodec.bytes(record)))
                .contains("ac02" + "02" + "07" + "0474696c6c")
                .endsWith("7d" + "00" + "07" + "00" + "01" + "03616e6e" + "a0" + "05" + "06" + "55".repeat(64));
        assertThat(messages(frame(new PresenceMessage.News(signed(record)))))
                .singleElement()
                .extracting(news -> ((PresenceMessage.News) news).record().record())
                .isEqualTo(record);
    }

    @Test
    void unknown_fields_survive_a_relay() {
        byte[] more = Arrays.copyOf(PresenceCodec.bytes(RECORD), 200);
        SignedRecord later = new SignedRecord(RECORD, more, signed(RECORD).signature());
        byte[] frame = frame(new PresenceMessage.News(later));
        byte[] longer = new ByteWriter().bytes(frame).u8(200).blob(new byte[3]).toByteArray();
        PresenceMessage.News read = (PresenceMessage.News) messages(longer).getFirst();
        assertThat(read.record().record()).isEqualTo(RECORD);
        assertThat(frame(read)).isEqualTo(frame);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0210", // another channel
                "0120", // another version
                "0110" + "00", // no type
                "0110" + "03", // a type to come
                "0110" + "01" + "ff7f", // more than there is
                "0110" + "02" + "0102" // cut short
            })
    void what_is_no_frame_of_ours_is_refused(String hex) {
        assertThatThrownBy(() -> messages(HexFormat.of().parseHex(hex))).isInstanceOf(MalformedException.class);
    }

    @Test
    void a_malformed_record_is_refused() {
        for (PeerRecord wrong : List.of(
                new PeerRecord(
                        key(1), new Version(1, 1), new PeerDescription("", "", "", "[1]"), false, List.of(), null),
                new PeerRecord(
                        key(1),
                        new Version(1, 1),
                        RECORD.description(),
                        false,
                        List.of(new Connection(key(3), "tcp"), new Connection(key(2), "tcp")),
                        null),
                new PeerRecord(
                        key(1),
                        new Version(1, 1),
                        new PeerDescription("x".repeat(257), "", "", "{}"),
                        false,
                        List.of(),
                        null))) {
            assertThatThrownBy(() -> messages(frame(new PresenceMessage.News(signed(wrong)))))
                    .isInstanceOf(MalformedException.class);
        }
    }

    @Test
    void rights_are_an_optional_suffix_of_the_details() {
        Rights north =
                Rights.of(Permissions.parse("{\"read\":{\"queriesByCollection\":{\"c\":[\"_id.shop == 'north'\"]}}}"));
        PeerRecord record = new PeerRecord(
                key(1),
                RECORD.version(),
                RECORD.description(),
                false,
                List.of(
                        new Connection(key(2), "tls", Rights.ALL),
                        new Connection(key(3), "tls"),
                        new Connection(key(4), "tls", north)),
                PeerDetails.INITIAL.withRights(north));
        byte[] bytes = PresenceCodec.bytes(record);
        String all = "01" + "00000000" + "01" + "00";

        assertThat(HexFormat.of().formatHex(bytes))
                .endsWith("02" + "01" + "00000063" + "01" + "01" + "98db9a1537171d54" + "00" + all + all + "01"
                        + "020001");
        assertThat(decoded(record, bytes)).isEqualTo(record);

        bytes[bytes.length - 1] = 3;
        assertThat(decoded(record, bytes).details()).isEqualTo(PeerDetails.INITIAL);
    }

    private static PeerRecord decoded(PeerRecord record, byte[] bytes) {
        SignedRecord signed = new SignedRecord(record, bytes, signed(RECORD).signature());
        return ((PresenceMessage.News)
                        messages(frame(new PresenceMessage.News(signed))).getFirst())
                .record()
                .record();
    }
}
