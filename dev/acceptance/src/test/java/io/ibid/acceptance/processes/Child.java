package io.ibid.acceptance.processes;

import io.ibid.acceptance.Launched;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.testkit.Command;
import io.ibid.testkit.VirtualNetwork;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code ibid} in a process of its own. */
public final class Child implements AutoCloseable {
    public static final String API_KEY = "key-of-the-process-tests";

    private static final Pattern READY = Pattern.compile("ready http=(\\S+)(?: peer=(\\S+))? database=\\S+");

    private final String name;
    private final Process process;
    private final Path log;
    private final Endpoint http;
    private final String peerAddress;

    /** The exit code and the output of a process. */
    public record Ended(int code, String out, String err) {}

    private Child(String name, Process process, Path log, String url, String peerAddress) {
        this.name = name;
        this.process = process;
        this.log = log;
        this.http = new Endpoint(url);
        this.peerAddress = peerAddress;
    }

    /**
     * Starts a command that serves, and waits for its line {@code ready}.
     *
     * @param folder for its stderr, in a file of its own for each start
     */
    public static Child start(String name, Path folder, String... arguments) throws IOException {
        return start(name, folder, Map.of(), command -> {}, arguments);
    }

    /** Starts a command that serves, with additional environment variables. */
    static Child start(String name, Path folder, Map<String, String> environment, String... arguments)
            throws IOException {
        return start(name, folder, environment, command -> {}, arguments);
    }

    /**
     * Starts a command that serves, in a process that cannot make a file longer than {@code fileKib}. Such a write
     * fails as on a full disk.
     */
    static Child startWithFullDisk(String name, Path folder, int fileKib, String... arguments) throws IOException {
        List<String> limited = List.of("bash", "-c", "ulimit -S -f \"$0\" && exec \"$@\"", String.valueOf(fileKib));
        return startWith(limited, name, folder, arguments);
    }

    /** Starts a command that serves, through a launcher that prepares the process and then runs its arguments. */
    static Child startWith(List<String> launcher, String name, Path folder, String... arguments) throws IOException {
        return start(name, folder, Map.of(), command -> command.addAll(0, launcher), arguments);
    }

    /** Starts a command that serves, in a process whose clock differs from the machine's. */
    static Child startWithClock(String name, Path folder, WrongClock clock, String... arguments) throws IOException {
        return start(
                name,
                folder,
                Map.of(),
                command -> Collections.replaceAll(command, Launched.CLASS_PATH, clock.classPath()),
                arguments);
    }

    /** Starts a command that serves, with the classes of another build. */
    static Child startBuild(String classPath, String name, Path folder, String... arguments) throws IOException {
        return start(
                name,
                folder,
                Map.of(),
                command -> Collections.replaceAll(command, Launched.CLASS_PATH, classPath),
                arguments);
    }

    /** Starts a command that serves on a host of a virtual network, where it may multicast on every interface. */
    static Child startOn(VirtualNetwork.Host host, String classPath, String name, Path folder, String... arguments)
            throws IOException {
        return start(
                name,
                folder,
                Map.of(InterfaceFilter.VARIABLE, "all"),
                command -> {
                    Collections.replaceAll(command, Launched.CLASS_PATH, classPath);
                    command.addAll(0, host.command(List.of()));
                },
                arguments);
    }

    /** Starts an application from the tests' classes, with a small heap. It may discover peers on loopback only. */
    static Child startApp(
            List<String> launcher, String name, Path folder, Class<?> main, String classPath, String... arguments)
            throws IOException {
        List<String> java = Launched.java("-ea", "-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        String withTests = classPath + File.pathSeparator + System.getProperty("java.class.path");
        java.addAll(List.of("-cp", withTests, main.getName()));
        java.addAll(List.of(arguments));
        Consumer<List<String>> replace = command -> {
            command.clear();
            command.addAll(launcher);
            command.addAll(java);
        };
        return start(name, folder, Map.of(InterfaceFilter.VARIABLE, "loopback"), replace, arguments);
    }

    private static Child start(
            String name,
            Path folder,
            Map<String, String> environment,
            Consumer<List<String>> change,
            String... arguments)
            throws IOException {
        Path log = Files.createTempFile(folder, name + "-", ".log");
        List<String> command = command(arguments);
        change.accept(command);
        Process process = Command.of(command).with(environment).errorsTo(log).start();
        try {
            BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
            String line = String.valueOf(out.readLine());
            Matcher ready = READY.matcher(line);
            if (!ready.matches()) {
                throw new AssertionError(
                        name + " said \"" + line + "\" instead of ready, and " + Files.readString(log));
            }
            Thread.ofVirtual().start(() -> out.lines().forEach(rest -> {}));
            return new Child(name, process, log, ready.group(1), String.valueOf(ready.group(2)));
        } catch (Throwable e) {
            process.destroyForcibly();
            throw e;
        }
    }

    /** Runs a command to its end. */
    public static Ended run(Path folder, String... arguments) throws IOException, InterruptedException {
        Path err = Files.createTempFile(folder, "run-", ".err");
        Command.Result result = Command.of(command(arguments)).errorsTo(err).run();
        return new Ended(result.code(), result.output(), Files.readString(err));
    }

    private static List<String> command(String... arguments) {
        // Most processes need only the serial collector. Servers get G1, because they must keep responding during large
        // reads.
        String collector = arguments[0].equals("serve") ? "-XX:+UseG1GC" : "-XX:+UseSerialGC";
        List<String> command = Launched.ibid("-Xmx256m", collector);
        command.addAll(List.of(arguments));
        return command;
    }

    String name() {
        return name;
    }

    Endpoint http() {
        return http;
    }

    /** Returns the root URL of the process's HTTP port, with a slash at the end. */
    public URI url() {
        return http.uri("/");
    }

    /** Returns the address at which the process listens for peers. */
    public String peerAddress() {
        return peerAddress;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns everything that the process has written to stderr. */
    public String log() throws IOException {
        return Files.readString(log);
    }

    /** Waits until the process has logged this text. */
    void awaitLog(String text) {
        Wait.explained(() -> name + " does not say " + text + ", but: " + log()).untilTrue(() -> log().contains(text));
    }

    /** Suspends the process at once. Bytes that it has sent are still delivered. */
    void freeze() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Lets a frozen process continue. */
    void thaw() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        int code = Command.of("kill", "-" + signal, process.pid()).start().waitFor();
        if (code != 0) {
            throw new AssertionError("kill -" + signal + " of " + name + " failed; it said " + log());
        }
    }

    /** {@code kill -9}. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Stops the process with SIGTERM, as a user or a service manager would, and returns its exit code. */
    int terminate(Duration limit) throws IOException, InterruptedException {
        process.destroy();
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError(name + " does not end within " + limit + " after SIGTERM; it said " + log());
        }
        return process.exitValue();
    }

    @Override
    public void close() {
        try {
            process.destroyForcibly().waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
