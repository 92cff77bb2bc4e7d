package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DocsCommandTest {
    @AfterEach
    void leaveArchive() {
        System.clearProperty("ibid.home");
    }

    @Test
    void an_archive_names_its_site_or_else_its_markdown(@TempDir Path archive) throws IOException {
        System.setProperty("ibid.home", archive.toString());
        assertThat(run(1, "docs")).contains("unpack the whole archive");

        Path markdown =
                Files.createFile(Files.createDirectory(archive.resolve("docs")).resolve("README.md"));
        assertThat(run(0, "docs")).contains("only as Markdown", markdown.toUri().toString());

        Path site =
                Files.createFile(Files.createDirectory(archive.resolve("site")).resolve("index.html"));
        assertThat(run(0, "docs").strip()).isEqualTo(site.toUri().toString());
        assertThat(run(2, "docs", "--api")).contains("leave out the options");
    }

    private static String run(int code, String... arguments) {
        StringWriter output = new StringWriter();
        assertThat(Main.run(new PrintWriter(output), new PrintWriter(output), arguments))
                .isEqualTo(code);
        return output.toString();
    }
}
