package io.ibid.peer.transport.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevelopmentTokenFileTest {
    @TempDir
    private Path home;

    @Test
    void the_first_server_generates_a_private_token_for_all_later_commands() throws IOException {
        DevelopmentTokenFile token = new DevelopmentTokenFile(home.resolve(".ibid/dev-token"));
        assertThat(token.find()).isEmpty();
        String generated = token.provide();
        assertThat(token.provide()).isEqualTo(generated);
        assertThat(token.find()).contains(generated);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(token.file())))
                .isEqualTo("rw-------");
    }

    @Test
    void without_a_usable_file_nobody_knows_the_token() throws IOException {
        DevelopmentTokenFile token = new DevelopmentTokenFile(
                Files.createFile(home.resolve("occupied")).resolve("dev-token"));
        assertThat(token.provide()).isNotEqualTo(token.provide());
        assertThat(token.find()).isEmpty();
    }
}
