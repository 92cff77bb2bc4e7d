package io.ibid.peer.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemBackportsTest {
    @Test
    void a_lone_surrogate_is_rejected_before_the_file_changes(@TempDir Path folder) throws IOException {
        Path file = SystemBackports.writeString(folder.resolve("text"), "é😀");
        assertThatThrownBy(() -> SystemBackports.writeString(file, "a\ud83d"))
                .isInstanceOf(CharacterCodingException.class);
        assertThat(Files.readString(file)).isEqualTo("é😀");
    }
}
