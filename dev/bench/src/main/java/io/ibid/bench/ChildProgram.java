package io.ibid.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A program that reads commands from stdin and responds in lines on stdout. It ends with its stdin, so it does not
 * outlive this JVM. Confined to one thread.
 */
public class ChildProgram implements AutoCloseable {
    /** A program that hangs is killed, which fails its benchmark. */
    private static final long RESPONSE_MINUTES = 10;

    /** A JVM may write its class cache in this time. */
    private static final long EXIT_SECONDS = 300;

    private final String name;
    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader responses;

    /** @param name names the process in errors */
    public ChildProgram(String name, ProcessBuilder builder) throws IOException {
        this.name = name;
        process = builder.start();
        commands = new PrintWriter(process.outputWriter(UTF_8), true);
        responses = process.inputReader(UTF_8);
    }

    /** Returns a port of the loopback interface on which a program can listen. */
    public static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Sends a line, and returns the next line of the program. */
    public String call(String command) {
        commands.println(command);
        return readLine();
    }

    /** @throws BenchmarkFailure if the program has ended */
    public String readLine() {
        CompletableFuture<Boolean> hasResponded = new CompletableFuture<>();
        var unused = hasResponded
                .completeOnTimeout(false, RESPONSE_MINUTES, TimeUnit.MINUTES)
                .thenAccept(inTime -> {
                    if (!inTime) {
                        process.destroyForcibly();
                    }
                });
        try {
            String line = responses.readLine();
            if (line == null) {
                throw new BenchmarkFailure(
                        name + " has ended, or did not respond within " + RESPONSE_MINUTES + " minutes");
            }
            return line;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            hasResponded.complete(true);
        }
    }

    /** Waits for a program that ends by itself. */
    public void awaitExit() throws InterruptedException {
        process.waitFor();
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the processor time that all its threads have used so far. */
    public Duration processorTime() {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() -> new BenchmarkFailure("cannot read the processor time of " + name));
    }

    /** @throws BenchmarkFailure if the program fails, or has to be killed */
    @Override
    public void close() {
        commands.close();
        try {
            process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        int code = process.destroyForcibly().onExit().join().exitValue();
        if (code != 0) {
            throw new BenchmarkFailure(name + " has ended with the exit code " + code);
        }
    }
}
