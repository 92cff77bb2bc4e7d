package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs that some tests need. */
public final class Programs {
    /** Set by {@code .ci/run}, which installs every program. */
    private static final boolean ARE_REQUIRED = System.getenv("IBID_TEST_REQUIRES_PROGRAMS") != null;

    /** One that {@code .ci/run} has no means to install on this machine. */
    private static final String OPTIONAL = System.getenv("IBID_TEST_OPTIONAL_PROGRAM");

    private Programs() {}

    /** Returns the program's path. Where it is missing, the calling test is skipped, and in continuous integration it fails. */
    public static Path require(String name) {
        Optional<Path> found = Stream.concat(
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)),
                        Stream.of("/usr/sbin", "/sbin"))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable)
                .findFirst();
        if (ARE_REQUIRED && !name.equals(OPTIONAL)) {
            assertThat(found).as("the program " + name).isPresent();
        }
        assumeTrue(found.isPresent(), name + " is not installed");
        return found.orElseThrow();
    }
}
