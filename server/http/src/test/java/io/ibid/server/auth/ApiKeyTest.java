package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApiKeyTest {
    @TempDir
    Path directory;

    @Test
    void a_key_of_fewer_than_16_characters_is_refused() {
        assertThatThrownBy(() -> ApiKey.of("123456789012345"))
                .isInstanceOf(IbidException.class)
                .hasMessage("an API key must have at least 16 characters, not 15");
        assertThatCode(() -> ApiKey.of("1234567890123456")).doesNotThrowAnyException();
    }

    @Test
    void a_key_that_no_header_can_carry_is_refused() {
        for (String key : List.of("pass wörd of 16 characters", "1234567890123456 ", "12345678\n90123456")) {
            assertThatThrownBy(() -> ApiKey.of(key)).hasMessageContaining("printable ASCII");
        }
        assertThatCode(() -> ApiKey.of("pass word of 16 characters")).doesNotThrowAnyException();
    }

    @Test
    void a_generated_key_is_read_back_without_its_text() {
        ApiKeyFile.Kept first = new ApiKeyFile(directory, DataCipher.NONE).readOrGenerate(new SecureRandom());
        assertThat(first.text()).matches("[A-Za-z0-9]{8}ibidapikey[A-Za-z0-9]{32}");
        new ApiKeyFile(directory, DataCipher.NONE).save(first.key());
        ApiKeyFile.Kept second = new ApiKeyFile(directory, DataCipher.NONE).readOrGenerate(new SecureRandom());
        assertThat(second.text()).isNull();
        assertThat(second.key().matches(first.text())).isTrue();
        assertThat(second.key().matches(first.text() + "x")).isFalse();
    }

    @Test
    void only_the_hash_of_a_generated_key_is_stored() throws IOException {
        ApiKeyFile.Kept generated = new ApiKeyFile(directory, DataCipher.NONE).readOrGenerate(new SecureRandom());
        new ApiKeyFile(directory, DataCipher.NONE).save(generated.key());
        String text = Objects.requireNonNull(generated.text());
        String content = Files.readString(directory.resolve("ditto_auth").resolve("http_api_key"));
        assertThat(content)
                .startsWith("sha256 ")
                .doesNotContain(text.substring(0, 8))
                .doesNotContain(text.substring(40));
    }

    @Test
    void a_damaged_key_file_is_named() throws IOException {
        Path file = directory.resolve("ditto_auth").resolve("http_api_key");
        Files.createDirectories(file.getParent());
        for (String content : new String[] {"", "sha256 12", "sha256 " + "g".repeat(64), "x".repeat(71)}) {
            Files.writeString(file, content);
            assertThatThrownBy(() -> new ApiKeyFile(directory, DataCipher.NONE).readOrGenerate(new SecureRandom()))
                    .isInstanceOf(IbidException.class)
                    .hasMessageContaining(file.toString());
        }
    }
}
