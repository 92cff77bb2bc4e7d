package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FolderStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code check --archive}, on an encrypted archive of format 1. */
@Tag("slow")
final class CheckArchiveTest {
    private static final Path FIXTURE =
            Path.of("../server/cluster/src/test/resources/io/ibid/cluster/archive/format-1-encrypted.zip");

    @TempDir
    private Path root;

    /** Returns the exit code and the output, in one line. */
    private String check(String... options) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        Stream<String> command =
                Stream.of("check", "--archive", "" + root.resolve("archive"), "--temp-dir", "" + root.resolve("temp"));
        int code = Main.run(out, out, Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        return code + " " + output.toString().replaceAll("\\s+", " ").strip();
    }

    @Test
    void the_exit_code_is_0_only_for_an_archive_without_damage() throws IOException {
        assertThat(check()).startsWith("1 ").contains("it is no archive");
        assertThat(root.resolve("archive")).doesNotExist();
        assertThat(check("--data", "folder")).startsWith("2 ").contains("either --data");
        assertThat(check("--salvage")).startsWith("2 ").contains("need --data");

        FolderStore archive = new FolderStore(root.resolve("archive"));
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(FIXTURE))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                archive.put(entry.getName(), zip.readAllBytes());
            }
        }
        String key = Files.writeString(root.resolve("key"), "00".repeat(32)).toString();
        assertThat(check()).startsWith("1 ").contains("--encryption-key");
        assertThat(check("--encryption-key", key))
                .startsWith("0 ")
                .contains("database north: the newest state was built and checked restorable from")
                .endsWith("has no damage");

        List<String> bases = new ArrayList<>();
        archive.list("bases/north.0/", bases::add);
        archive.put(bases.getFirst(), new byte[0]);
        assertThat(check("--encryption-key", key, "--format", "json"))
                .startsWith("1 ")
                .contains("\"problem\":\"the base bases/north.0/", "\"cost\":\"no state can be restored\"", "1 fault");
        assertThat(root.resolve("temp")).isEmptyDirectory();
    }
}
