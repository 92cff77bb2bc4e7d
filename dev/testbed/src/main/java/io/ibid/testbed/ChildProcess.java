package io.ibid.testbed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A process that can be killed, paused, and started again on the same folder and ports. It never outlives this JVM.
 * Thread-safe.
 */
public abstract class ChildProcess {
    /** Only a hung process takes this long, even on a busy machine. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final Path log;
    private volatile @Nullable Process process;
    private volatile boolean paused;

    ChildProcess(String name, Path log) {
        this.name = name;
        this.log = log;
    }

    /** Prepares a start and returns its command, which must end with its stdin, as {@link Tethered} does. */
    abstract List<String> prepare() throws IOException;

    /** Returns whether the most recently started process serves requests. */
    abstract boolean isReady();

    /** Is called with each new process. */
    void launched(long pid) throws IOException {}

    /** Returns the file with the output of all its starts. */
    public Path log() {
        return log;
    }

    public long pid() {
        return process().pid();
    }

    /** Returns whether the process exists, even if it is paused. */
    public boolean isAlive() {
        Process current = process;
        return current != null && current.isAlive();
    }

    public boolean isPaused() {
        return paused;
    }

    /** Starts the process unless it runs, and waits until it serves. */
    public void start() {
        launch();
        awaitReady();
    }

    /** Starts the process unless it runs, without waiting. */
    public synchronized void launch() {
        if (isAlive()) {
            return;
        }
        try {
            ProcessBuilder builder = new ProcessBuilder(prepare())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            // The user's variables configure the user's own server, not these processes. One only moves the default
            // token.
            builder.environment()
                    .keySet()
                    .removeIf(variable -> variable.startsWith("IBID_") && !variable.equals("IBID_USER_DIR"));
            Process started = builder.start();
            process = started;
            paused = false;
            launched(started.pid());
        } catch (IOException e) {
            throw new ClusterFailure("cannot start " + name, e);
        }
    }

    public void awaitReady() {
        awaitReady(List.of(this));
    }

    /** Waits until all of them serve, and fails as soon as one of them exits. */
    static void awaitReady(List<? extends ChildProcess> children) {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        for (ChildProcess child : children) {
            while (!child.isReady()) {
                for (ChildProcess any : children) {
                    if (!any.isAlive()) {
                        throw any.failure("exited before it was ready");
                    }
                }
                if (System.nanoTime() - deadline > 0) {
                    throw child.failure("was not ready after " + START_TIMEOUT.toSeconds() + " s");
                }
                sleep(50, child.name);
            }
        }
    }

    /** Sends SIGKILL and waits for the end. */
    public void kill() {
        Process current = process;
        if (current != null) {
            current.destroyForcibly().onExit().join();
            paused = false;
        }
    }

    /** Sends SIGTERM and waits for the end. A process that ignores it is killed. */
    public void stop() {
        stop(List.of(this));
    }

    static void stop(List<? extends ChildProcess> children) {
        List<ChildProcess> running = children.stream()
                .filter(ChildProcess::isAlive)
                .map(ChildProcess.class::cast)
                .toList();
        try {
            // Process.destroy would also close stdin, at which the child halts.
            running.forEach(child -> child.process().toHandle().destroy());
            long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
            for (ChildProcess child : running) {
                if (!child.paused) {
                    child.process().waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.forEach(ChildProcess::kill);
        }
    }

    /** Sends SIGSTOP. */
    public void pause() {
        signal("STOP");
        paused = true;
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
        paused = false;
    }

    void signal(String signal) {
        try {
            Process kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid()).start();
            if (kill.onExit().join().exitValue() != 0) {
                throw failure("did not take SIG" + signal);
            }
        } catch (IOException e) {
            throw new ClusterFailure("cannot send SIG" + signal + " to " + name, e);
        }
    }

    private Process process() {
        Process current = process;
        if (current == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return current;
    }

    private ClusterFailure failure(String what) {
        List<String> lines = lines(log).stream()
                .filter(line -> !line.isBlank() && !Character.isWhitespace(line.charAt(0)))
                .toList();
        return new ClusterFailure(
                name + " " + what + (lines.isEmpty() ? "" : ": " + lines.getLast()) + "; its log is " + log);
    }

    @Override
    public String toString() {
        return name;
    }

    /** Returns the start of a command that runs the Java of this JVM. The caller appends to it. */
    static List<String> java(String... options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        if (Runtime.version().feature() >= 23) {
            command.add("--sun-misc-unsafe-memory-access=allow");
        }
        command.addAll(List.of(options));
        return command;
    }

    static List<String> lines(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            throw new ClusterFailure("cannot read " + file, e);
        }
    }

    static void sleep(long millis, String awaited) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw ClusterFailure.interrupted(awaited);
        }
    }
}
