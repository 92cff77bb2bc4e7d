package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArchiveCommandsTest {
    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            serve --archive-retention 3d                       | --archive-retention needs --archive
            serve --archive-sync                               | --archive-sync needs --archive
            serve --archive @a --archive-retention 0d          | expected a duration such as 7d
            serve --archive @a --kafka 127.0.0.1:1             | --archive cannot be used with --kafka
            serve --archive @a --s3-region eu-west-1           | need --archive s3://
            serve --s3-region eu-west-1                        | need --archive s3://
            restore                                            | either a backup FILE or --archive
            restore @file --archive @a                         | either a backup FILE or --archive
            restore @.                                         | give it with --archive
            restore @file --partial                            | --partial needs --archive
            restore @file --until 2026-03-02T09:30Z            | --until, --commit and --branch need --archive
            restore --archive @a --until 2026-03-02T09:30      | expected a time with a zone
            restore --archive @a --until 2026-03-02T10:30+01:00 | it is no archive
            """)
    void a_mistake_is_named_and_creates_nothing(String line, String message) {
        String[] words = Stream.of((line + " --data @data").split(" "))
                .map(word ->
                        word.startsWith("@") ? root.resolve(word.substring(1)).toString() : word)
                .toArray(String[]::new);
        StringWriter errors = new StringWriter();
        assertThat(Main.run(new PrintWriter(new StringWriter()), new PrintWriter(errors), words))
                .isNotZero();
        assertThat(errors.toString()).contains(message);
        assertThat(root).isEmptyDirectory();
    }
}
