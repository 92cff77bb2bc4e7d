package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An unpacked archive of {@code ./ibid package}.
 *
 * @param home the folder with {@code bin} and {@code lib}
 * @param runtime the Java that runs it
 */
record Archive(Path home, Path runtime) {
    static final String NAME = "ibid-" + Project.VERSION;

    /** Unpacks the tar.gz file of the folder {@code archives} into a folder whose name has blanks. */
    static Archive unpack(Path archives, Path folder, Path runtime) throws IOException, InterruptedException {
        Path target = Files.createDirectories(folder.resolve("my  programs"));
        new Command(folder, "tar", "-xzf", archives.resolve(NAME + ".tar.gz"), "-C", target).output();
        return new Archive(target.resolve(NAME), runtime);
    }

    Command ibid(Path folder, Object... arguments) {
        Object[] words = Stream.concat(Stream.of(home.resolve("bin/ibid")), Stream.of(arguments))
                .toArray();
        return new Command(folder, words).with("JAVA_HOME", runtime);
    }

    List<Path> jars() throws IOException {
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            return jars.sorted().toList();
        }
    }

    void assertDemoAgrees(Path folder) throws IOException, InterruptedException {
        assertThat(ibid(folder, "demo", "--once").output()).contains("All agree");
        assertThat(ibid(folder, "demo", "--radio", "--once").output()).contains("simulated", "All agree");
    }

    /**
     * Starts a server with a generated shared key, writes and reads through the shell, and ends the server by SIGTERM.
     */
    void assertServerAnswersShell(Path folder) throws IOException, InterruptedException {
        String apiKey = "the-api-key-of-this-test";
        ibid(folder, "keygen", "our key.pem").output();
        Process server = ibid(
                        folder,
                        "serve",
                        "--data=server data",
                        "--shared-key=our key.pem",
                        "--api-key=" + apiKey,
                        "--http=127.0.0.1:0",
                        "--peer=127.0.0.1:0")
                .start();
        try {
            String ready = server.inputReader().readLine();
            assertThat(ready).startsWith("ready http=");
            String url = ready.split("[ =]")[2];
            String answer = ibid(folder, "shell", "--url", url, "--api-key", apiKey)
                    .reading(
                            "INSERT INTO cars DOCUMENTS ({'_id': 'c1', 'color': 'grün'});\nSELECT upper(color) FROM cars;\n")
                    .output();
            assertThat(answer).contains("GRÜN");
            server.destroy();
            assertThat(server.waitFor()).isZero();
        } finally {
            server.destroyForcibly();
        }
    }
}
