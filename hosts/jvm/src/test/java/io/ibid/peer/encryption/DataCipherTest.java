package io.ibid.peer.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.file.StoreCipher;
import io.ibid.runtime.encryption.CipherProvider;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.Hkdf;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DataCipherTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final int SEGMENT = SealedStream.SEGMENT_BYTES;

    private final DataCipher cipher = DataCipher.random(JcaProvider.INSTANCE);

    private static byte[] counting(int first, int count) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            bytes[i] = (byte) (first + i);
        }
        return bytes;
    }

    private static String hkdf(byte[] salt, byte[] secret, byte[] info) {
        return HEX.formatHex(Hkdf.expand(JcaProvider.INSTANCE, Hkdf.extract(JcaProvider.INSTANCE, salt, secret), info));
    }

    @Test
    void a_truncated_archive_still_reports_its_damaged_lines(@TempDir Path folder) throws Exception {
        DataCipher own = DataCipher.random(JcaProvider.INSTANCE);
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(archive)) {
            SealedLines.writer(out, DataCipher.random(JcaProvider.INSTANCE)).accept("under another key");
            for (int line = 0; line < 1_000; line++) {
                SealedLines.writer(out, own).accept("line " + line);
            }
        }
        Path file = Files.write(folder.resolve("log.gz"), Arrays.copyOf(archive.toByteArray(), archive.size() - 100));

        assertThat(SealedLines.read(file, own, line -> {})).isEqualTo(1);
    }

    @Test
    void hkdf_gives_the_first_32_bytes_of_the_cases_1_to_3_of_rfc_5869() {
        byte[] secret = HEX.parseHex("0b".repeat(22));
        assertThat(hkdf(counting(0, 13), secret, counting(0xf0, 10)))
                .isEqualTo("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf");
        assertThat(hkdf(counting(0x60, 80), counting(0, 80), counting(0xb0, 80)))
                .isEqualTo("b11e398dc80327a1c8e7f78c596a49344f012eda2d4efad8a050cc4c19afa97c");
        assertThat(hkdf(new byte[0], secret, new byte[0]))
                .isEqualTo("8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d");
    }

    @Test
    void a_message_opens_only_as_it_was_sealed() {
        byte[] plain = counting(0, 40);
        byte[] message = cipher.seal("a", plain);
        assertThat(cipher.open("a", message)).isEqualTo(plain);
        assertThat(cipher.seal("a", plain)).isNotEqualTo(message);
        assertThat(cipher.open("b", message)).isNull();
        assertThat(DataCipher.random(JcaProvider.INSTANCE).open("a", message)).isNull();
        for (int i = 0; i < message.length; i++) {
            byte[] changed = message.clone();
            changed[i] ^= 1;
            assertThat(cipher.open("a", changed)).isNull();
            assertThat(cipher.open("a", Arrays.copyOf(message, i))).isNull();
        }
    }

    @Test
    void a_block_opens_only_at_its_place() {
        StoreCipher store = cipher.forStore();
        byte[] salt = store.newSalt();
        byte[] block = new byte[3 + 20 + CipherProvider.TAG_BYTES];
        store.forFile("a", salt).seal(7, counting(0, 30), 20, block, 3);
        byte[] plain = new byte[20];
        assertThat(store.forFile("a", salt).open(8, block, 3, 36, plain)).isFalse();
        assertThat(store.forFile("b", salt).open(7, block, 3, 36, plain)).isFalse();
        assertThat(store.forFile("a", store.newSalt()).open(7, block, 3, 36, plain))
                .isFalse();
        assertThat(store.forFile("a", salt).open(7, block, 3, 36, plain)).isTrue();
        assertThat(plain).isEqualTo(counting(0, 20));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, SEGMENT - 1, SEGMENT, SEGMENT + 1, 2 * SEGMENT})
    void a_stream_is_read_whole_or_fails(int length) throws IOException {
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        try (OutputStream out = SealedStream.sealing(cipher, "s", stored)) {
            out.write(counting(0, length));
        }
        assertThat(read(stored.toByteArray())).isEqualTo(counting(0, length));
        int withoutLastSegment = length / SEGMENT * (SEGMENT + DataCipher.OVERHEAD_BYTES);
        for (int wrongLength : List.of(withoutLastSegment, stored.size() - 1, stored.size() + 1)) {
            assertThatThrownBy(() -> read(Arrays.copyOf(stored.toByteArray(), wrongLength)))
                    .isInstanceOf(BrokenSealException.class);
        }
    }

    private byte[] read(byte[] stored) throws IOException {
        return SealedStream.opening(cipher, "s", new ByteArrayInputStream(stored))
                .readAllBytes();
    }

    @Test
    void a_damaged_line_is_told_from_a_torn_one() {
        String line = SealedLines.seal(cipher, "größe!");
        assertThat(SealedLines.open(cipher, line)).isEqualTo("größe!");
        for (int i = 0; i < line.length(); i++) {
            String changed = line.substring(0, i) + (char) (line.charAt(i) + 1) + line.substring(i + 1);
            assertThat(SealedLines.open(cipher, changed)).isNull();
            assertThat(SealedLines.isDamaged(cipher, changed)).isTrue();
            assertThat(SealedLines.open(cipher, line.substring(0, i))).isNull();
            assertThat(SealedLines.isDamaged(cipher, line.substring(0, i))).isFalse();
        }
    }
}
