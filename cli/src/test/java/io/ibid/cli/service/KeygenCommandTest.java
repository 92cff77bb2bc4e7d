package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import io.ibid.peer.transport.tls.SharedKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeygenCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path folder;

    private int run(String... arguments) {
        return Main.run(new PrintWriter(out), new PrintWriter(err), arguments);
    }

    @Test
    void keygen_writes_a_new_key_for_its_owner_alone() throws IOException {
        Path first = folder.resolve("first.pem");
        Path second = folder.resolve("second.pem");
        assertThat(run("keygen", first.toString())).isZero();
        assertThat(run("keygen", second.toString())).isZero();
        String key = Files.readString(first);
        assertThat(key).startsWith("-----BEGIN PRIVATE KEY-----\n").isNotEqualTo(Files.readString(second));
        assertThat(SharedKey.parse(key)).isNotNull();
        assertThat(Files.getPosixFilePermissions(first)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(out.toString())
                .contains("--shared-key")
                .doesNotContain(key.lines().toList().get(1));
    }

    @Test
    void an_existing_file_is_kept() throws IOException {
        Path file = Files.writeString(folder.resolve("key.pem"), "the old key");
        assertThat(run("keygen", file.toString())).isEqualTo(1);
        assertThat(err.toString()).startsWith("error: cannot write a shared key to " + file + ": it exists already");
        assertThat(file).hasContent("the old key");
    }

    @Test
    void a_missing_folder_is_reported() {
        assertThat(run("keygen", folder.resolve("missing/key.pem").toString())).isEqualTo(1);
        assertThat(err.toString()).endsWith("key.pem: no such file or folder\n");
    }

    @Test
    void an_unusable_key_file_is_named_with_the_cause_and_the_remedy() throws IOException {
        assertRejected(folder.resolve("missing.pem"), "no such file");
        assertRejected(Files.write(folder.resolve("binary.der"), new byte[] {0x30, (byte) 0x81}), "not text");
        assertRejected(Files.writeString(folder.resolve("password.txt"), "open sesame!"), "not base64");
    }

    private void assertRejected(Path key, String cause) {
        Path data = folder.resolve("data");
        err.getBuffer().setLength(0);
        assertThat(run("peer", "--data", data.toString(), "--shared-key", key.toString()))
                .isNotZero();
        assertThat(err.toString()).startsWith("error: --shared-key " + key).contains(cause, "./ibid keygen FILE");
        assertThat(data).doesNotExist();
    }
}
