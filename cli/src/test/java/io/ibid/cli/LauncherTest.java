package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the launcher does before it builds or starts anything. */
class LauncherTest {
    private record Ended(int code, String out, String err) {}

    @TempDir
    private Path folder;

    private Ended run(Path launcher, String... arguments) throws IOException, InterruptedException {
        return run(Map.of(), launcher, arguments);
    }

    /** Without HOME, as services are started, and with further variables. */
    private Ended run(Map<String, String> environment, Path launcher, String... arguments)
            throws IOException, InterruptedException {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        List<String> command = new ArrayList<>(List.of("bash", "--norc", launcher.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().remove("HOME");
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return new Ended(
                process.exitValue(),
                Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }

    private static Path launcher() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.isRegularFile(folder.resolve("ibid"))) {
            folder = folder.getParent();
            if (folder == null) {
                throw new AssertionError("the tests run inside the project's folder");
            }
        }
        return folder.resolve("ibid");
    }

    @Test
    void the_tests_explain_themselves() throws Exception {
        Ended ended = run(launcher(), "test", "--help");
        assertThat(ended.code()).isZero();
        assertThat(ended.out()).startsWith("Usage: ./ibid test").contains("Example: ./ibid test --quick");
    }

    @Test
    void the_tests_refuse_what_they_do_not_know() throws Exception {
        Ended ended = run(launcher(), "test", "--fast");
        assertThat(ended.code()).isEqualTo(2);
        assertThat(ended.err()).isEqualTo("error: unknown option for test: --fast; see ./ibid test --help\n");
    }

    @Test
    void the_launcher_may_be_reached_by_links() throws Exception {
        Path first = Files.createSymbolicLink(folder.resolve("first"), launcher());
        Path second = Files.createSymbolicLink(folder.resolve("second"), folder.relativize(first));
        assertThat(run(second, "test", "--help").code()).isZero();
    }

    @Test
    void java_takes_text_as_utf_8_where_no_locale_says_so() throws Exception {
        Path jdk = Files.createDirectories(folder.resolve("jdk/bin")).getParent();
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"999\"\n");
        for (String program : List.of("java", "javac")) {
            Path file = Files.writeString(jdk.resolve("bin").resolve(program), "#!/bin/sh\necho \"$LC_ALL\"\n");
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        // What a build leaves, so that none begins.
        Path root = folder.toRealPath();
        Path run = Files.createDirectories(root.resolve(".ibid/run/1"));
        Files.writeString(root.resolve(".ibid/current"), root + "\n1\n");
        Files.writeString(run.resolve("stamp"), "");
        Files.writeString(run.resolve("classpath"), "\n");
        Path launcher = Files.copy(launcher(), root.resolve("ibid"));
        assertThat(run(Map.of("LC_ALL", "C", "JAVA_HOME", jdk.toString()), launcher, "status"))
                .isEqualTo(new Ended(0, "C.UTF-8\n", ""));
    }
}
