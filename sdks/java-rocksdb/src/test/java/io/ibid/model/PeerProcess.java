package io.ibid.model;

import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.testkit.Wait;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The test's handle on an {@link App} in another JVM. The folder and the log outlive the process. */
final class PeerProcess implements AutoCloseable {

    /** A request without a result. */
    interface Command extends Serializable {
        void perform(App app) throws Exception;
    }

    private final String name;
    private final Path folder;
    private final Path log;
    private final int heapMib;
    private final String store;
    private Process process;
    private ObjectOutputStream requests;
    private ObjectInputStream answers;

    PeerProcess(String name, Path parent, int heapMib, StoreKind store) {
        this.store = System.getProperty(StoreKind.PROPERTY, store.toString());
        this.name = name;
        this.folder = parent.resolve(name);
        this.log = parent.resolve(name + ".log");
        this.heapMib = Integer.getInteger("ibid.model.heap", heapMib);
    }

    void launch() {
        var command = io.ibid.testkit.Command.java("-ea", "-Xmx" + heapMib + "m", "-XX:+ExitOnOutOfMemoryError")
                .arguments("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+DisplayVMOutputToStderr")
                .arguments("-XX:+HeapDumpOnOutOfMemoryError", "-XX:HeapDumpPath=" + folder + ".hprof")
                .arguments("-Dlogback.configurationFile=" + System.getProperty("logback.configurationFile"))
                .with(StoreKind.VARIABLE, store)
                .arguments("-cp", classPath(), App.class.getName());
        try {
            process = command.errorsTo(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            requests = new ObjectOutputStream(process.getOutputStream());
            answers = new ObjectInputStream(process.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot launch " + name, e);
        }
    }

    private static String classPath() {
        String own = System.getProperty("java.class.path");
        String otherVersion = System.getProperty("ibid.model.jars");
        return otherVersion == null ? own : otherVersion + File.pathSeparator + own;
    }

    void tell(Command command) {
        ask(app -> {
            command.perform(app);
            return true;
        });
    }

    <T> T ask(App.Request<T> request) {
        return askAndKillAfter(Wait.LIMIT, request)
                .orElseThrow(() ->
                        new AssertionError(name + " died, or did not answer within " + Wait.LIMIT.toSeconds() + " s"));
    }

    /**
     * Sends SIGKILL if the request takes longer than {@code delay}. Returns empty if the process died before it
     * responded.
     */
    @SuppressWarnings("unchecked") // the answer is what the request returned
    <T> Optional<T> askAndKillAfter(Duration delay, App.Request<T> request) {
        CompletableFuture<Void> timer = new CompletableFuture<>();
        CompletableFuture<Void> killing = timer.completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(process::destroyForcibly);
        try {
            requests.writeObject(request);
            requests.reset();
            requests.flush();
            return Optional.of((T) answers.readObject());
        } catch (IOException brokenPipe) {
            return Optional.empty();
        } catch (ClassNotFoundException e) {
            throw new AssertionError(e);
        } finally {
            if (!timer.cancel(false)) {
                killing.join();
            }
        }
    }

    App.Answer execute(Statement statement) {
        return ask(app -> app.execute(List.of(statement)).getFirst());
    }

    /** Executes a statement that must succeed. */
    Outcome require(Statement statement) {
        Outcome outcome = execute(statement).outcome();
        if (outcome instanceof Outcome.Refused) {
            throw new AssertionError(statement + " at " + name + ": " + outcome);
        }
        return outcome;
    }

    List<Map<String, Object>> select(String query) {
        return ((Outcome.Rows) require(new Statement(query))).rows();
    }

    Path folder() {
        return folder;
    }

    /** Returns the lines that all processes of this peer have written to stderr. */
    List<String> log() {
        try {
            return Files.exists(log) ? Files.readAllLines(log) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL and waits for the end. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
