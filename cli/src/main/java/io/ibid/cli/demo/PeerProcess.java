package io.ibid.cli.demo;

import io.ibid.cli.terminal.ChildJvm;
import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A small peer that runs as a child process. */
record PeerProcess(Process process, String url, String peerAddress) implements Endpoint {
    private static final Pattern READY = Pattern.compile("ready http=(\\S+) peer=(\\S+) database=\\S+");

    /**
     * Starts a process, and waits until it is ready.
     *
     * @param arguments the arguments of {@code ibid}, beginning with the command's name
     * @param log the file for its stderr
     */
    static PeerProcess start(String name, Path log, List<String> arguments) {
        try {
            Process process = ChildJvm.of("io.ibid.cli.Main", arguments)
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

    /** Reads up to the child's ready line. Its JVM may print other lines first. */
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

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        end(process);
    }

    /** Asks the process to terminate, and kills it if it does not. */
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
