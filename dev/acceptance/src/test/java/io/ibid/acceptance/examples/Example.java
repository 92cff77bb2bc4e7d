package io.ibid.acceptance.examples;

import io.ibid.acceptance.Launched;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** An example that runs between pipes, as the launcher starts it. */
final class Example implements AutoCloseable {

    /**
     * The class path is in the environment, because it is too long for the command line of some launchers. Examples
     * multicast on loopback only.
     */
    static final Map<String, String> ENVIRONMENT =
            Map.of("CLASSPATH", Launched.CLASS_PATH, InterfaceFilter.VARIABLE, "loopback");

    private final Process process;
    private final OutputStream in;
    private final Path out;
    private int heard;

    private Example(Process process, Path out) {
        this.process = process;
        this.in = process.getOutputStream();
        this.out = out;
    }

    /**
     * Returns the Java command that the launcher runs for {@code ./ibid example NAME ARGUMENTS}. It finds the classes
     * through {@link #ENVIRONMENT}.
     */
    static List<String> java(Path examples, String command) {
        String[] words = command.split(" ");
        String name = words[2];
        String type = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1) + ".java";
        List<String> java = Launched.java("-Xmx128m", "-XX:+UseSerialGC");
        java.add(examples.resolve(name).resolve(type).toString());
        java.addAll(List.of(words).subList(3, words.length));
        return java;
    }

    static Example start(Path examples, String command, Path folder) throws IOException {
        return start(java(examples, command), folder);
    }

    static Example start(List<String> command, Path folder) throws IOException {
        Path out = Files.createTempFile(folder, "example-", ".out");
        Process process =
                Command.of(command).in(folder).with(ENVIRONMENT).outputTo(out).start();
        return new Example(process, out);
    }

    void type(String line) throws IOException {
        in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        in.flush();
    }

    void endInput() throws IOException {
        in.close();
    }

    /** Waits until the example has printed this text, after the text that was last awaited. */
    void says(String text) throws IOException {
        Wait.explained(() -> "waited for \"" + text + "\" in: " + output())
                .untilTrue(() -> !process.isAlive() || output().indexOf(text, heard) >= 0);
        int at = output().indexOf(text, heard);
        if (at < 0) {
            throw new AssertionError("it ended without saying \"" + text + "\": " + output());
        }
        heard = at + text.length();
    }

    /** Returns all that the example has written to stdout and stderr. */
    String output() throws IOException {
        return Files.readString(out);
    }

    /** Waits for the example to end, and returns its exit code. */
    int ended() throws IOException, InterruptedException {
        if (!process.waitFor(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("it does not end; it said " + Files.readString(out));
        }
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
