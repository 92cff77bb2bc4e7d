package io.ibid.cli.demo;

import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A small peer that runs as a child process. */
record PeerProcess(Process process, String url, String peerAddress) implements Endpoint {
    private static final Pattern READY = Pattern.compile("ready http=(\\S+) peer=(\\S+) database=\\S+");

    /** How this JVM was told to find its classes, and what to be silent about. */
    private static final List<String> INHERITED = List.of(
            "--",
            "-Xlog",
            "-Xshare",
            "-XX:SharedArchiveFile",
            "-XX:AOTCache",
            "-XX:+VerifySharedSpaces",
            "-XX:+UseCompactObjectHeaders");

    /**
     * Starts a process and waits until it serves.
     *
     * @param arguments of {@code ibid}, from the command's name on
     * @param log where its stderr goes
     */
    static PeerProcess start(String name, Path log, List<String> arguments) {
        try {
            Process process = new ProcessBuilder(command(arguments))
                    .redirectError(log.toFile())
                    .start();
            try {
                BufferedReader out =
                        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
                Matcher ready = ready(out, name, log);
                Thread.ofVirtual().start(() -> out.lines().forEach(line -> {}));
                return new PeerProcess(process, ready.group(1), ready.group(2));
            } catch (Throwable e) {
                end(process);
                throw e;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
    }

    /** The line that says that it serves. Its JVM may have something to say before. */
    private static Matcher ready(BufferedReader out, String name, Path log) throws IOException {
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            Matcher ready = READY.matcher(line);
            if (ready.matches()) {
                return ready;
            }
        }
        throw CommandFailure.failure(name + " exited before it was ready: "
                + Files.readString(log)
                        .strip()
                        .lines()
                        .reduce("", (first, last) -> last)
                        .replaceFirst("^error: ", ""));
    }

    private static List<String> command(List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (INHERITED.stream().anyMatch(flag::startsWith)) {
                command.add(flag);
            }
        }
        // They share the processors and work for seconds: second compilers would take more than they give.
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path")));
        command.add("io.ibid.cli.Main");
        command.addAll(arguments);
        return command;
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        end(process);
    }

    /** Ends it as a user would, and makes sure that it is gone. */
    private static void end(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
