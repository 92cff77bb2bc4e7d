package io.ibid.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs that some tests need. */
public final class Programs {
    /** Set by {@code .ci/run}, which installs every program. */
    private static final boolean ARE_REQUIRED = System.getenv("IBID_TEST_REQUIRES_PROGRAMS") != null;

    /** The programs that {@code .ci/run} cannot install on this machine. */
    private static final List<String> OPTIONAL = List.of(
            System.getenv().getOrDefault("IBID_TEST_OPTIONAL_PROGRAMS", "").split(" "));

    private Programs() {}

    /**
     * Returns the program's path. Where it is missing, the calling test is skipped, and in continuous integration it
     * fails.
     */
    public static Path require(String name) {
        return require(name, onPath(name).findFirst());
    }

    /** Returns a file of a package that has no program, such as a header. Skips or fails as {@link #require} does. */
    public static Path requireFile(String path) {
        return require(path, Optional.of(Path.of(path)).filter(Files::exists));
    }

    /** Returns the first {@code node} of version 26 or newer on the PATH. Skips or fails as {@link #require} does. */
    public static Path requireNode() throws IOException, InterruptedException {
        for (Path node : onPath("node").toList()) {
            if (Command.of(node, "-e", "process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)")
                            .run()
                            .code()
                    == 0) {
                return node;
            }
        }
        return require("node26", Optional.empty());
    }

    private static Stream<Path> onPath(String name) {
        return Stream.concat(
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)),
                        Stream.of("/usr/sbin", "/sbin"))
                .map(folder -> Path.of(folder, name))
                .filter(Files::isExecutable);
    }

    /**
     * Returns the home of a JDK of this version, from a variable such as {@code JAVA_HOME_17} or the usual folders.
     * Skips or fails as {@link #require} does.
     */
    public static Path requireJdk(int version) {
        String home = System.getProperty("user.home");
        Stream<Path> installed = Stream.of(
                        "/usr/lib/jvm",
                        "/usr/lib64/jvm",
                        "/opt",
                        "/Library/Java/JavaVirtualMachines",
                        home + "/.sdkman/candidates/java",
                        home + "/.jdks")
                .flatMap(folder -> Stream.ofNullable(new File(folder).listFiles()))
                .flatMap(Stream::of)
                .flatMap(jdk -> Stream.of("", "lib/jvm", "Contents/Home").map(jdk.toPath()::resolve));
        return require(
                "jdk" + version,
                Stream.concat(
                                Stream.ofNullable(System.getenv("JAVA_HOME_" + version))
                                        .map(Path::of),
                                installed)
                        .filter(jdk -> isJdk(jdk, version))
                        .findFirst());
    }

    private static boolean isJdk(Path home, int version) {
        try {
            return Files.isExecutable(home.resolve("bin/javac"))
                    && Files.readString(home.resolve("release")).contains("JAVA_VERSION=\"" + version);
        } catch (IOException noJdk) {
            return false;
        }
    }

    /** Requires a Python with which {@code ./ibid docs} can build the site. */
    public static void requireSitePython() throws IOException, InterruptedException {
        Path python = require("python3");
        int code = Command.of(python, "-c", "import ensurepip, sys; sys.exit(sys.version_info < (3, 15))")
                .run()
                .code();
        require("python3-venv", code == 0 ? Optional.of(python) : Optional.empty());
    }

    /** Returns what the caller has found of a program. Skips or fails as {@link #require(String)} does. */
    public static Path require(String name, Optional<Path> found) {
        if (found.isEmpty() && ARE_REQUIRED && !OPTIONAL.contains(name)) {
            throw new AssertionError("the program " + name + " is not installed");
        }
        return found.orElseGet(() -> {
            System.out.println("skipped: " + name + " is not installed"); // ./ibid test collects these lines
            return abort(name + " is not installed");
        });
    }
}
