package io.ibid.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs that some tests need. */
public final class Programs {
    /** Set by {@code .ci/run}, which installs every program. */
    private static final boolean ARE_REQUIRED = System.getenv("IBID_TEST_REQUIRES_PROGRAMS") != null;

    /** Those that {@code .ci/run} has no means to install on this machine. */
    private static final List<String> OPTIONAL = List.of(
            System.getenv().getOrDefault("IBID_TEST_OPTIONAL_PROGRAMS", "").split(" "));

    private Programs() {}

    /** Returns the program's path. Where it is missing, the calling test is skipped, and in continuous integration it fails. */
    public static Path require(String name) {
        Optional<Path> found = Stream.concat(
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)),
                        Stream.of("/usr/sbin", "/sbin"))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
        if (found.isEmpty() && ARE_REQUIRED && !OPTIONAL.contains(name)) {
            throw new AssertionError("the program " + name + " is not installed");
        }
        return found.orElseGet(() -> {
            System.out.println("skipped: " + name + " is not installed"); // ./ibid test collects these lines
            return abort(name + " is not installed");
        });
    }
}
