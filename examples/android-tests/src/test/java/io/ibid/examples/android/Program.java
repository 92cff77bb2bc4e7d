package io.ibid.examples.android;

import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

/** A running JVM that a test types into and reads from. It finds peers on loopback only. */
class Program implements AutoCloseable {
    private final Path log;
    private final Process process;

    Program(Path folder, Object... javaArguments) throws IOException {
        log = Files.createTempFile(folder, "output", ".txt");
        process = Command.java("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g")
                .arguments(javaArguments)
                .with("IBID_LAN_INTERFACES", "loopback")
                .in(folder)
                .outputTo(log)
                .start();
    }

    final void type(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    final String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    final void says(String text) {
        await(text, output -> output.contains(text));
    }

    final void await(String what, Predicate<String> isInOutput) {
        Wait.explained(() -> "waited for " + what + " in:\n" + output()).untilTrue(() -> {
            if (!process.isAlive()) {
                throw new AssertionError("the process ended before " + what + ":\n" + output());
            }
            return isInOutput.test(output());
        });
    }

    /** Sends SIGKILL. */
    @Override
    public final void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
