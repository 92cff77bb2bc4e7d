package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
            serve --archive @a --kafka 127.0.0.1:1             | --kafka needs --cluster-key
            serve --archive @a --s3-region eu-west-1           | need --archive s3://
            serve --archive @a --kafka 127.0.0.1:1 --object-store s3://objects --s3-region eu-west-1 | needs --cluster-key
            restore --archive @a --database north | --database needs --commit
            restore --archive @a --branch 1 --branch 2 | give --branch once
            serve --s3-region eu-west-1                        | need --archive s3://
            restore                                            | either a backup FILE or --archive
            restore @file --archive @a                         | either a backup FILE or --archive
            restore @.                                         | give it with --archive
            restore @file --partial                            | --partial needs --archive
            restore @file --until 2026-03-02T09:30Z            | --until, --commit and --branch need --archive
            restore --archive @a --until 2026-03-02T09:30      | expected a time with a zone
            restore --archive @a --until 2026-03-02T10:30+01:00 | it is no archive
            """)
    void a_mistake_is_refused_before_anything_is_created(String line, String message) {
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

    @Test
    @Tag("slow")
    void a_restore_names_the_resync_of_each_connector() throws InterruptedException {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(root.resolve("data/demo"), "demo"))) {
            FeedDefinition.Source tables = new FeedDefinition.Source(List.of("cars"));
            database.feeds()
                    .create(new FeedDefinition("connector:shop", tables, 1 << 20, 0, Value.Struct.EMPTY), false);
        }
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String file = root.resolve("backup").toString();
        Main.run(writer, writer, "backup", file, "--data=" + root.resolve("data"));
        Main.run(writer, writer, "restore", file, "--data=" + root.resolve("restored"));
        assertThat(output.toString()).contains("ibid connectors resync shop --keep postgres --database demo");
    }
}
