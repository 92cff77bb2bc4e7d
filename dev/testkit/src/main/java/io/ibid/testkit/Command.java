package io.ibid.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A program that a test starts. Its stderr joins its stdout, unless the test sends it elsewhere. A process that still
 * runs when the JVM of the tests exits is killed.
 */
public final class Command {
    public static final Path JDK = Path.of(System.getProperty("java.home"));

    private static final Set<Process> STARTED = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> STARTED.forEach(Command::kill)));
    }

    private final ProcessBuilder builder;
    private String input = "";

    /** The program's exit code and output. */
    public record Result(int code, String output) {}

    private Command(List<String> words) {
        builder = new ProcessBuilder(new ArrayList<>(words)).redirectErrorStream(true);
    }

    public static Command of(List<String> words) {
        return new Command(words);
    }

    public static Command of(Object... words) {
        return new Command(List.of()).arguments(words);
    }

    public static Command shell(String script) {
        return of("sh", "-c", script);
    }

    /**
     * Returns a command for the tests' Java, with these options, the loop's assertions, and the tests' permissions for native code, which
     * differ between JDKs.
     */
    public static Command java(String... options) {
        Stream<String> permissions = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--"));
        return of(JDK.resolve("bin/java"))
                .arguments(permissions.toArray())
                .arguments("-ea:io.ibid.peer...")
                .arguments((Object[]) options);
    }

    /** Runs a main class on the class path of the tests. */
    public static Command java(Class<?> main, String... options) {
        return java(options).arguments("-cp", System.getProperty("java.class.path"), main.getName());
    }

    public Command arguments(Object... words) {
        Stream.of(words).map(Object::toString).forEach(builder.command()::add);
        return this;
    }

    public Command in(Path folder) {
        builder.directory(folder.toFile());
        return this;
    }

    public Command with(String variable, Object value) {
        return with(Map.of(variable, value.toString()));
    }

    public Command with(Map<String, String> variables) {
        builder.environment().putAll(variables);
        return this;
    }

    public Command without(String variable) {
        builder.environment().remove(variable);
        return this;
    }

    public Command withoutVariables() {
        builder.environment().clear();
        return this;
    }

    /** Sets the program's stdin for {@link #run}. */
    public Command reading(String text) {
        input = text;
        return this;
    }

    /** Sends the output of {@link #start} to a file instead of a pipe. */
    public Command outputTo(Path file) {
        builder.redirectOutput(file.toFile());
        return this;
    }

    public Command errorsTo(Path file) {
        return errorsTo(Redirect.to(file.toFile()));
    }

    public Command errorsTo(Redirect target) {
        builder.redirectErrorStream(false).redirectError(target);
        return this;
    }

    /** Starts a program that keeps running. The caller ends it. */
    public Process start() throws IOException {
        STARTED.removeIf(process -> !process.isAlive());
        Process process = builder.start();
        STARTED.add(process);
        return process;
    }

    /** Runs the program to its end. The timeout of the test interrupts the wait, and kills the program. */
    public Result run() throws IOException, InterruptedException {
        Path output = Files.createTempFile("ibid-output", ".txt");
        Path stdin = Files.writeString(Files.createTempFile("ibid-input", ".txt"), input);
        try {
            builder.redirectInput(stdin.toFile());
            Process process = outputTo(output).start();
            try {
                int code = process.waitFor();
                return new Result(code, new String(Files.readAllBytes(output), UTF_8));
            } finally {
                kill(process);
            }
        } finally {
            Files.delete(output);
            Files.delete(stdin);
        }
    }

    /** Runs the program, which must exit with 0, and returns its output. */
    public String output() throws IOException, InterruptedException {
        Result result = run();
        if (result.code() != 0) {
            throw new AssertionError(builder.command() + " exited with " + result.code() + ":\n" + result.output());
        }
        return result.output();
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
