package io.ibid.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateExportTest {
    @Test
    void only_its_owner_can_read_a_new_export(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("salaries.jsonl");
        try (OutputFile output = new OutputFile(file, /* replaces= */ false)) {
            output.commit();
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }
}
