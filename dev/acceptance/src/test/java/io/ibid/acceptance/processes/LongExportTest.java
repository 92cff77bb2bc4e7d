package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export that is larger than the server's limit for one response. */
@Tag("long")
class LongExportTest {
    @TempDir
    private Path folder;

    @Test
    void a_collection_that_is_longer_than_an_answer_is_exported_whole() throws Exception {
        try (Child server = Child.start(
                "server",
                folder,
                "serve",
                "--data",
                folder.resolve("data").toString(),
                "--http",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY)) {
            Set<Value> ids = new HashSet<>();
            Value text = Value.of("x".repeat(4_500_000));
            for (int i = 0; i < 17; i++) {
                Value id = i % 2 == 0 ? Value.of(i) : Value.of("text " + i);
                ids.add(id);
                Value.Struct document =
                        Value.Struct.builder().put("_id", id).put("text", text).build();
                Value.Struct arguments =
                        Value.Struct.builder().put("document", document).build();
                assertThat(server.http()
                                .execute("INSERT INTO long DOCUMENTS (:document)", arguments)
                                .status())
                        .isEqualTo(200);
            }
            Path file = folder.resolve("long.jsonl");
            Child.Ended export = Child.run(
                    folder,
                    "export",
                    file.toString(),
                    "--collection",
                    "long",
                    "--where",
                    "FALSE OR TRUE",
                    "--url",
                    server.http().uri("").toString(),
                    "--api-key",
                    Child.API_KEY);
            assertThat(export).isEqualTo(new Child.Ended(0, export.out(), ""));
            assertThat(export.out()).startsWith("exported 17 documents");
            try (Stream<String> lines = Files.lines(file)) {
                assertThat(lines.map(line -> ((Value.Struct) Json.parse(line)).get("_id")))
                        .containsExactlyInAnyOrderElementsOf(ids);
            }
        }
    }
}
