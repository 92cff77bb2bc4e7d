package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.testkit.Command;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports in a process whose heap is a quarter of the file's size. */
@Tag("slow")
class LargeImportTest {
    private static final int HEAP_MB = 48;

    @TempDir
    private Path folder;

    private Command.Result importFile(Path file) throws IOException, InterruptedException {
        List<String> command = Launched.ibid("-Xmx" + HEAP_MB + "m", "-Dibid.progress=true");
        command.addAll(List.of(
                "import",
                file.toString(),
                "--collection",
                "c",
                "--data",
                folder.resolve("data").toString()));
        return Command.of(command).run();
    }

    private Path write(String start, int records, int padding) throws IOException {
        Path file = folder.resolve("large.json");
        try (Writer out = Files.newBufferedWriter(file)) {
            out.write(start);
            for (int i = 0; i < records; i++) {
                out.write((i == 0 ? "" : ",\n") + "{\"_id\":" + i + ",\"t\":\"" + "x".repeat(padding) + "\"}");
            }
            out.write("]}");
        }
        return file;
    }

    @Test
    @Tag("long")
    void a_file_larger_than_the_heap_is_imported_with_a_progress_bar() throws Exception {
        Command.Result ended = importFile(write("{\"items\":[", 4 * HEAP_MB * 1_000, 1_000));
        assertThat(ended.output()).contains("checking [", "importing [", "imported 192,000 documents into c");
        assertThat(ended.code()).isZero();
    }

    @Test
    void one_huge_object_is_refused_by_its_line() throws Exception {
        Command.Result ended = importFile(write("\n{\"_id\":1,\"list\":[", 600_000, 0));
        assertThat(ended.output())
                .contains("large.json, line 2: ", "the limit of a document")
                .doesNotContain("OutOfMemory");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(folder.resolve("data")).doesNotExist();
    }
}
