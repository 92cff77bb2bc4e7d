package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A program that a test runs in a folder. Its {@code JAVA_HOME} is the JDK of the tests, unless the test sets another.
 */
final class Command {
    static final Path JDK = Path.of(System.getProperty("java.home"));

    private final Path folder;
    private final ProcessBuilder builder;

    /** The exit code, and stdout together with stderr. */
    record Result(int code, String output) {}

    Command(Path folder, Object... words) {
        this.folder = folder;
        builder = new ProcessBuilder(Stream.of(words).map(Object::toString).toList()).directory(folder.toFile());
        builder.environment().put("JAVA_HOME", JDK.toString());
        builder.environment().remove("JAVA_TOOL_OPTIONS"); // a JVM announces it on stderr
    }

    Command with(String variable, Object value) {
        builder.environment().put(variable, value.toString());
        return this;
    }

    Command reading(String input) throws IOException {
        builder.redirectInput(Files.writeString(Files.createTempFile(folder, "input", ".txt"), input)
                .toFile());
        return this;
    }

    /** Starts a program that keeps running. The caller reads its stdout, and ends it. */
    Process start() throws IOException {
        return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    Result run() throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, "output", ".txt");
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(20, TimeUnit.MINUTES))
                    .as("%s ends", builder.command())
                    .isTrue();
            return new Result(process.exitValue(), Files.readString(output));
        } finally {
            end(process);
        }
    }

    /** Runs the program, which must exit with 0, and returns its output. */
    String output() throws IOException, InterruptedException {
        Result result = run();
        assertThat(result.code())
                .as("%s printed:%n%s", builder.command(), result.output())
                .isZero();
        return result.output();
    }

    /** Kills a process and its descendants. */
    static void end(Process process) throws InterruptedException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
    }
}
