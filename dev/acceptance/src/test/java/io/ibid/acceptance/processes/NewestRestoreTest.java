package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server holds after the restore of its archive's newest state. */
@Tag("slow")
final class NewestRestoreTest {
    @TempDir
    private Path folder;

    @Test
    void only_the_destinations_are_held() throws Exception {
        // A container's fresh volume has this folder.
        Path archive =
                Files.createDirectories(folder.resolve("archive/lost+found")).getParent();
        String key;
        try (Child server = serve("lost", archive)) {
            key = ask(server, Child.API_KEY, "keys", "create", "--name=backend", "--role=admin")
                    .strip();
            ask(server, Child.API_KEY, "feeds", "create", "hook", "--webhook=http://127.0.0.1:1/");
        }
        ibid(List.of("restore", "--archive=" + archive, "--data=" + folder.resolve("restored")));

        try (Child server = serve("restored", archive)) {
            assertThat(ask(server, key, "hold", "show"))
                    .contains("the feed hook")
                    .doesNotContain("login", "API key");
            assertThat(ask(server, Child.API_KEY, "hold", "release")).contains("has released", "the feed hook");
        }
    }

    private Child serve(String data, Path archive) throws Exception {
        return Child.start(
                data,
                folder,
                "serve",
                "--data=" + folder.resolve(data),
                "--archive=" + archive,
                "--archive-sync",
                "--http=127.0.0.1:0",
                "--peer=127.0.0.1:0",
                "--api-key=" + Child.API_KEY);
    }

    private static String ask(Child server, String key, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--url=" + server.url(), "--api-key=" + key));
        return ibid(arguments);
    }

    private static String ibid(List<String> words) {
        StringWriter out = new StringWriter();
        StringWriter errors = new StringWriter();
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(errors), words.toArray(String[]::new)))
                .as(errors::toString)
                .isZero();
        return out.toString();
    }
}
