package io.ibid.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionsFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void a_file_may_begin_with_a_byte_order_mark(Charset encoding, @TempDir Path folder) throws IOException {
        String json = "{\"read\": {\"everything\": true}}";
        Path file = Files.writeString(folder.resolve("rights.json"), "\uFEFF" + json, encoding);
        assertThat(PermissionsFile.read("--permissions", file)).isEqualTo(Json.parse(json));
    }
}
