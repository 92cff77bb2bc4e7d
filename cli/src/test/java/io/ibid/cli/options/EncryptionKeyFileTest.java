package io.ibid.cli.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.encryption.EncryptionKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EncryptionKeyFileTest {
    private static final String HEX = "fbff0a".repeat(10) + "200a";
    private static final byte[] KEY = HexFormat.of().parseHex(HEX);

    @TempDir
    Path folder;

    private EncryptionKey read(byte[] content) throws IOException {
        return EncryptionKeyFile.read("--key", Files.write(folder.resolve("key"), content));
    }

    @Test
    void every_form_gives_the_same_key() throws IOException {
        for (byte[] content : List.of(
                KEY,
                HEX.getBytes(UTF_8),
                ("\uFEFF" + HEX.toUpperCase(Locale.ROOT) + "\r\n").getBytes(StandardCharsets.UTF_16LE),
                (HEX.substring(0, 60) + "\n" + HEX.substring(60) + "\n").getBytes(UTF_8),
                Base64.getEncoder().encode(KEY),
                Base64.getUrlEncoder().withoutPadding().encode(KEY))) {
            assertThat(read(content)).isEqualTo(new EncryptionKey(JcaProvider.INSTANCE, KEY));
        }
    }

    @Test
    void a_malformed_key_is_rejected_without_being_quoted() {
        for (String text : List.of(
                "",
                HEX.substring(1),
                HEX.substring(0, 43),
                HEX.substring(0, 31) + "\n",
                HEX + "\n" + HEX,
                HEX + " ".repeat(5000) + "0",
                SharedKey.generatePem())) {
            assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
                    .hasMessageContainingAll(folder.toString(), "keygen --encryption")
                    .hasMessageNotContaining("fbff0a");
        }
        assertThatThrownBy(() -> EncryptionKeyFile.read("--key", Path.of(HEX)))
                .hasMessage("--key takes the name of a file, not the key itself");
    }
}
