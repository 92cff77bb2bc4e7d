package io.ibid.cli.terminal;

import io.ibid.peer.platform.Host;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Prepares a small JVM with the Java and the classes of this process. */
public final class ChildJvm {
    /**
     * The prefixes of the JVM options that a child inherits: those for finding and sharing classes and libraries, and
     * for the JVM's own log.
     */
    private static final List<String> INHERITED = List.of(
            "--",
            "-Dibid.cache=",
            "-Xlog",
            "-Xshare",
            "-XX:SharedArchiveFile",
            "-XX:AOTCache",
            "-XX:+VerifySharedSpaces",
            "-XX:+UseCompactObjectHeaders");

    private ChildJvm() {}

    /** @param mainClass reads its arguments through {@link WindowsArguments#orElse} */
    public static ProcessBuilder of(String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (INHERITED.stream().anyMatch(flag::startsWith)) {
                command.add(flag);
            }
        }
        // Children share the processors and run only for seconds, so the C2 compiler would cost more than it gains.
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path"), mainClass));
        ProcessBuilder child = new ProcessBuilder(command);
        if (Host.current().operatingSystem().equals("Windows")) {
            child.environment().put(WindowsArguments.VARIABLE, WindowsArguments.join(arguments));
        } else {
            child.command().addAll(arguments);
        }
        return child;
    }
}
