package io.ibid.bench.libibid;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.Documents;
import io.ibid.bench.ProcessCounters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A fresh process with one database. {@code dev/bench/native/app.c} lists its commands, each of which is answered with
 * a number. Confined to one thread.
 */
final class App implements AutoCloseable {
    private static final double MB_PER_MIB = 1.048576;

    /** A line of {@code -XX:+PrintGC}. */
    private static final Pattern PAUSE = Pattern.compile("(?m)\\bGC\\(\\d+\\) .* (\\d+\\.\\d+)ms$");

    private final Path log;
    private final ChildProgram program;

    /** @param logs the folder for the process's stderr */
    App(ProcessBuilder command, Path logs) throws IOException {
        log = Files.createTempFile(logs, "stderr", ".txt");
        program = new ChildProgram(command.command().getFirst(), command.redirectError(log.toFile()));
    }

    long call(String command) {
        return call(command, "");
    }

    long call(String command, Object argument) {
        try {
            return Long.parseLong(program.call(command + " " + argument));
        } catch (BenchmarkFailure failure) {
            throw withLog(failure);
        }
    }

    /** Returns the time at which the observer has seen the next update. */
    long awaitObserverMicros() {
        try {
            return Long.parseLong(program.readLine());
        } catch (BenchmarkFailure failure) {
            throw withLog(failure);
        }
    }

    /** Inserts {@link Documents}, and returns how long the process took for that. */
    double loadMs(int documents) {
        long[] nanos = {0};
        Documents.load(documents, batch -> {
            String json = batch.stream().map(Documents.Document::json).collect(Collectors.joining(",", "[", "]"));
            long startedNs = System.nanoTime();
            call("insert", json);
            nanos[0] += System.nanoTime() - startedNs;
        });
        return nanos[0] / 1e6;
    }

    /** The cost of a first sync. The processor time is that of both sides. */
    record Sync(double wallMs, double cpuMs) {}

    /** Measures from the request to connect until a query of this process counts all documents. */
    Sync syncFrom(App sender, int documents) throws IOException {
        int port = ChildProgram.freePort();
        sender.call("listen", port);
        if (call("count") != 0) {
            throw new BenchmarkFailure("the receiver has documents before its first sync");
        }
        double cpuBeforeMs = cpuMs() + sender.cpuMs();
        long startedNs = System.nanoTime();
        call("connect", port);
        long received = call("await", documents);
        Sync sync = new Sync((System.nanoTime() - startedNs) / 1e6, cpuMs() + sender.cpuMs() - cpuBeforeMs);
        if (received != documents) {
            throw new BenchmarkFailure("the receiver has " + received + " documents instead of " + documents);
        }
        return sync;
    }

    /** Returns the longest time of a durable local insert during a first sync. Only Ibid's program has the command. */
    double longestWriteMsDuringSyncFrom(App sender, int documents) throws IOException {
        int port = ChildProgram.freePort();
        sender.call("listen", port);
        call("write", 0); // the first write of a process creates the journal
        call("connect", port);
        return call("write", documents) / 1e3;
    }

    private double cpuMs() {
        return program.processorTime().toNanos() / 1e6;
    }

    double residentMb() throws IOException {
        return new ProcessCounters(program.pid()).residentMib() * MB_PER_MIB;
    }

    double peakResidentMb() throws IOException {
        return new ProcessCounters(program.pid()).peakResidentMib() * MB_PER_MIB;
    }

    double longestPauseMs() throws IOException {
        return longestPauseMs(Files.readString(log));
    }

    /** Returns NaN if the collector has logged no pause. */
    static double longestPauseMs(String log) {
        return PAUSE.matcher(log)
                .results()
                .mapToDouble(pause -> Double.parseDouble(pause.group(1)))
                .max()
                .orElse(Double.NaN);
    }

    private BenchmarkFailure withLog(BenchmarkFailure failure) {
        try {
            return new BenchmarkFailure(failure.getMessage() + "\n"
                    + Files.readAllLines(log).stream()
                            .filter(line -> !PAUSE.matcher(line).find())
                            .collect(Collectors.joining("\n")));
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }

    @Override
    public void close() {
        try {
            program.close();
        } catch (BenchmarkFailure failure) {
            throw withLog(failure);
        }
    }
}
