package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/reference/http.md unchanged and in order, and compares their output with the page. */
final class HttpDocumentTest {
    private static final Pattern EXAMPLE = Pattern.compile("```sh\n(.*?)```\n```json\n(.*?)\n```", Pattern.DOTALL);

    @TempDir
    Path directory;

    /** A command and its output, both as printed. */
    private record Example(String command, String answer) {}

    @Test
    void every_example_gives_what_the_document_says() throws Exception {
        Programs.require("curl");
        List<Example> examples = examples();
        assertThat(examples).hasSizeGreaterThanOrEqualTo(7);
        try (RealServer server = new RealServer(directory.resolve("demo"))) {
            for (Example example : examples) {
                String command = example.command.replace("127.0.0.1:4080", "127.0.0.1:" + server.http.port());
                assertThat(command).contains("127.0.0.1:" + server.http.port());
                assertThat(run(command)).as(example.command).isEqualTo(example.answer);
            }
        }
    }

    private static List<Example> examples() throws IOException {
        Matcher found = EXAMPLE.matcher(Files.readString(Path.of("../..", "docs", "reference", "http.md")));
        List<Example> examples = new ArrayList<>();
        while (found.find()) {
            examples.add(new Example(found.group(1), found.group(2)));
        }
        return examples;
    }

    private static String run(String command) throws IOException, InterruptedException {
        return Command.shell(command).with("KEY", RealServer.KEY).run().output();
    }
}
