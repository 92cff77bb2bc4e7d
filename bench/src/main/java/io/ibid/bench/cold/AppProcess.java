package io.ibid.bench.cold;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildJava;
import io.ibid.bench.Documents;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** An {@link App} in a fresh JVM, without flags for the heap, the collector or the compilers. Confined to one thread. */
final class AppProcess implements AutoCloseable {
    /** A process that hangs is ended, which fails the row. */
    private static final int LIFETIME_MINUTES = 10;

    private final Process process;
    private final PrintWriter commands;
    private final BufferedReader responses;

    AppProcess(Path folder) throws IOException {
        process = new ProcessBuilder(ChildJava.command(App.class, List.of(), folder.toString()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        responses = process.inputReader(StandardCharsets.UTF_8);
        CompletableFuture.delayedExecutor(LIFETIME_MINUTES, TimeUnit.MINUTES).execute(process::destroyForcibly);
    }

    /** Makes a database of so many {@link Documents}, in a process of its own. */
    static void load(Path folder, int documents) throws IOException {
        try (AppProcess app = new AppProcess(folder)) {
            Documents.load(
                    documents,
                    batch -> app.call(
                            "insert",
                            batch.stream().map(Documents.Document::json).collect(Collectors.joining(",", "[", "]"))));
        }
    }

    long call(String command) {
        return call(command, "");
    }

    long call(String command, Object argument) {
        commands.println(command + " " + argument);
        return read();
    }

    /** The next number that the application prints. */
    long read() {
        try {
            String line = responses.readLine();
            if (line == null) {
                throw new BenchmarkFailure("the application has ended without a response");
            }
            return Long.parseLong(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The processor time of all its threads so far; NaN where the system does not report it. */
    double cpuMs() {
        return process.info()
                .totalCpuDuration()
                .map(time -> time.toNanos() / 1e6)
                .orElse(Double.NaN);
    }

    @Override
    public void close() {
        commands.close();
        int code = process.onExit().join().exitValue();
        if (code != 0) {
            throw new BenchmarkFailure("the application has ended with the exit code " + code);
        }
    }
}
